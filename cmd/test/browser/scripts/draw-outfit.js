// drawOutfit is a function that draws every picture of an outfit. It lists the text that overlaps other text or leaves the visible area.
async (outfit, lockArea) => {
	const [{ brand }, colour, paper] = await Promise.all([import("/web/lib/brand.js").then(async module => (await module.loadBrand(), module)),
		import("/web/companion/view/wear-colour.js"), import("/web/companion/view/wear-paper.js")]);
	brand.collectibles = [{ id: "own", en: "Own", picture: "/web/icon-512.png" }];
	const formats = { lock: colour.drawLockScreen, roundPin: colour.drawRoundPin, roundCode: outfit.link && colour.drawRoundCode, smallPaper: paper.drawSmallPaper, largePaper: paper.drawLargePaper };
	const pens = CanvasRenderingContext2D.prototype, { fillText } = pens, pictures = {};
	const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
	for (const [id, draw] of Object.entries(formats).filter(([, draw]) => draw)) {
		const lines = [];
		pens.fillText = function (text, x, y, width) {
			const m = this.measureText(text);
			lines.push({ text, direction: this.direction, left: x - m.width / 2, right: x + m.width / 2, top: y - m.actualBoundingBoxAscent + 1, bottom: y + m.actualBoundingBoxDescent - 1 });
			fillText.call(this, text, x, y, width);
		};
		const canvas = await draw({ name: "", medal: 0, medalName: "", link: "", caption: "Scan to meet me", ...outfit });
		const [left, top, right, bottom] = id === "lock" ? lockArea : [0, 0, canvas.width, canvas.height];
		const visible = (x, y) => id.startsWith("round") ? Math.hypot(x - 180, y - 180) < 174 : left <= x && x <= right && top <= y && y <= bottom;
		pictures[id] = {
			file: canvas.toDataURL(id === "lock" ? "image/jpeg" : "image/png", 0.93).split(",")[1],
			text: lines.map(a => a.text).join(" "), rightToLeft: lines.some(a => a.direction === "rtl"),
			misplaced: lines.filter(a => ![a.left, a.right].every(x => visible(x, a.top) && visible(x, a.bottom)) || lines.some(b => overlap(a, b))).map(a => a.text),
		};
	}
	pens.fillText = fillText;
	return pictures;
}
