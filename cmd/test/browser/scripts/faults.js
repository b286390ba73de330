// faults lists what is hard to see or to hit in what the page shows: text that differs too little from what is behind it, and on a phone
// what a thumb misses.
(() => {
	const pen = Object.assign(document.createElement("canvas"), { width: 1, height: 1 }).getContext("2d", { willReadFrequently: true });
	const luminance = colours => {
		for (const colour of colours) {
			pen.fillStyle = colour;
			pen.fillRect(0, 0, 1, 1);
		}
		const [r, g, b] = Array.from(pen.getImageData(0, 0, 1, 1).data, c => (c /= 255) <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
		return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
	};
	const behind = e => e ? [...behind(e.parentElement), getComputedStyle(e).backgroundColor] : [matchMedia("(prefers-color-scheme: dark)").matches ? "#000" : "#fff"];
	const faults = [], within = document.querySelector("dialog[open]:last-of-type") ?? document.body, walk = document.createTreeWalker(within, NodeFilter.SHOW_TEXT);
	const judge = (e, { color, fontSize, fontWeight }, text) => {
		const ground = behind(e), [a, b] = [luminance(ground), luminance([...ground, color])], ratio = Math.max(a, b) / Math.min(a, b);
		const large = parseFloat(fontSize) >= 24 || parseFloat(fontSize) >= 18.66 && fontWeight >= 700;
		if (ratio < (large ? 3 : 4.5)) faults.push("contrast " + ratio.toFixed(2) + ": " + text);
	};
	while (walk.nextNode()) {
		const text = walk.currentNode.data.trim(), e = walk.currentNode.parentElement;
		if (text && e.checkVisibility({ visibilityProperty: true })) judge(e, getComputedStyle(e), text);
	}
	for (const e of within.querySelectorAll("[placeholder]")) judge(e, getComputedStyle(e, "::placeholder"), e.placeholder);
	for (const e of controls) {
		const { width, height } = (e.matches("[type=checkbox], [type=file]") ? e.closest("label") : e).getBoundingClientRect();
		if (innerWidth < 500 && Math.min(width, height) < 43.9) faults.push(width.toFixed() + " x " + height.toFixed() + " pixels: " + (e.innerText || e.ariaLabel || e.outerHTML));
	}
	if (document.documentElement.scrollWidth > innerWidth) faults.push("wider than the screen");
	return faults;
})()
