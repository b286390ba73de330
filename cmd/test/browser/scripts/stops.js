// stops marks what the tabulator is to reach, in the order of the document, within the top dialog if one is open, and returns how many there
// are. Of a radio group, it reaches only the checked button.
(() => {
	const within = document.querySelector("dialog[open]:last-of-type") ?? document;
	const list = () => [...within.querySelectorAll("a[href], button, input:enabled, select, textarea, summary")].filter(e => e.tabIndex >= 0 && e.checkVisibility());
	window.controls = list();
	window.controlsChanged = false;
	window.controlsObserver = new MutationObserver(() => {
		const now = list();
		controlsChanged ||= now.length !== controls.length || now.some((e, i) => e !== controls[i]);
	});
	controlsObserver.observe(document.body, { childList: true, attributes: true, subtree: true });
	window.stops = controls.filter(e => e.type !== "radio" || e.checked);
	return stops.length;
})()
