// recordShifts defines takeShifts, which resolves to the layout shifts since its last call. It omits the frame that replaces the screen.
// It counts frames and ignores hadRecentInput, because windows of real time are unreliable on a busy machine.
{
	const shifts = [], replacements = [];
	const frame = () => new Promise(requestAnimationFrame);
	new MutationObserver(async changes => {
		if (!changes.some(({ target }) => target.localName === "main")) return;
		const period = { from: performance.now(), to: Infinity };
		replacements.push(period);
		await frame();
		await frame();
		period.to = performance.now();
	}).observe(document, { childList: true, subtree: true });
	const observer = new PerformanceObserver(list => shifts.push(...list.getEntries()));
	observer.observe({ type: "layout-shift" });
	window.takeShifts = async () => {
		for (let i = 0; i < 3; i++) await frame();
		return [...shifts.splice(0), ...observer.takeRecords()]
			.filter(({ startTime }) => !replacements.some(({ from, to }) => from <= startTime && startTime <= to))
			.map(({ value, sources }) => ({ value, elements: sources.map(({ node, previousRect: from, currentRect: to }) =>
				"y " + from.y + " to " + to.y + ", height " + from.height + " to " + to.height + ": " + (node?.outerHTML ?? node?.textContent ?? "").slice(0, 200)) }));
	};
}
