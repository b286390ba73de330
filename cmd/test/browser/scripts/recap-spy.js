// recapSpy records the text that is drawn on the latest recap, with its bounds, and the last file that was saved or shared.
// window.shareError makes the share sheet fail.
{
	const { fillText } = CanvasRenderingContext2D.prototype, { createObjectURL } = URL;
	let latest;
	CanvasRenderingContext2D.prototype.fillText = function (text, x, y, width) {
		if (this.canvas.height === 1350) {
			if (latest !== this) [latest, window.drawn] = [this, []];
			const m = this.measureText(text);
			drawn.push({ text, direction: this.direction, left: x - m.width / 2, right: x + m.width / 2, top: y - m.actualBoundingBoxAscent, bottom: y + m.actualBoundingBoxDescent });
		}
		fillText.call(this, text, x, y, width);
	};
	URL.createObjectURL = blob => (window.sent = { how: "saved", file: blob }, createObjectURL(blob));
	document.addEventListener("click", () => window.sent = undefined, { capture: true });
	navigator.canShare = () => true;
	navigator.share = async ({ files: [file] }) => {
		if (window.shareError) throw new DOMException("", shareError);
		window.sent = { how: "shared " + file.name, file, text: drawn.map(line => line.text) };
	};
}
