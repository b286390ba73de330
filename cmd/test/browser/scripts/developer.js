// Lists the developer text that a board page shows. Folded details and the values of fields do not count.
(() => {
	const patterns = [
		/(^|\s)--[a-z][a-z-]+/, /\bpinfold (admin|status|up|init)\b/, /\b[A-Za-z]+_[A-Za-z_]+\b(?![@.])/, /\[".*"\]/, /dial tcp/, /\b\w+\.(txt|json|yaml|go)\b/,
		/\b[a-z2-7]{26}\b/, /\b(gateway|halves|vault|undefined|NaN)\b/i, /\[object /, /\{[a-z]+\}(?<!\{(name|event|link|dates|organisation|ticket|code)\})/,
	];
	const text = document.body.innerText.replace(/https?:\/\/\S+/g, "");
	return patterns.flatMap(pattern => text.match(pattern)?.[0] ?? []);
})()
