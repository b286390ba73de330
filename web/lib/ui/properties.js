/** Writes an element's properties. Only those whose description has changed are written, so typed text and open sections stay. */

/** @import { Props } from "./patch.js" */

/** These are not plain properties. */
const special = new Set(["key", "onmount", "ondraw", "value", "checked"]);
/** @type {Record<string, string>} */
const attributeNames = { className: "class", htmlFor: "for", subject: "data-subject" };

/** @param {HTMLElement} element @param {Props} props @param {Props} before @param {(type: string) => void} listen */
export function setProperties(element, props, before, listen) {
	/** @param {string} name */
	function update(name) {
		if (props[name] === before[name] || special.has(name)) return;
		if (name === "style") setStyle(element, props.style ?? {}, before.style ?? {});
		else if (!name.startsWith("on")) setProperty(element, name, props[name]);
		else if (!before[name]) listen(name.slice(2));
	}
	for (const name in before) {
		if (!(name in props)) update(name);
	}
	for (const name in props) update(name);
}

/** @param {HTMLElement} element @param {Props} style @param {Props} before */
function setStyle(element, style, before) {
	for (const name in { ...before, ...style }) {
		if (style[name] !== before[name]) element.style.setProperty(name, String(style[name] ?? ""));
	}
}

/** @param {any} element @param {string} name @param {unknown} value */
function setProperty(element, name, value) {
	const attribute = attributeNames[name] ?? name.replace(/^aria[A-Z].*/, aria => `aria-${aria.slice(4).toLowerCase()}`);
	const isAttribute = attribute !== name || name === "list" || name === "form" || !(name in element) || element instanceof SVGElement;
	if (value === undefined || value === null) element.removeAttribute(attribute);
	else if (isAttribute) element.setAttribute(attribute, value);
	else element[name] = value;
}

/**
 * Writes a control's value or its tick.
 * @param {any} control @param {Props} props @param {Props} before
 * @param {boolean} changed whether it has had input, or has other options. A choice that the page did not accept is then reverted
 */
export function setControlState(control, { value, checked }, before, changed) {
	if (checked !== undefined && (changed || checked !== before.checked)) control.checked = checked;
	if (value === undefined) {
		if (before.value !== undefined) control.removeAttribute("value");
	} else if (value !== before.value || changed && control instanceof HTMLSelectElement) {
		setValue(control, value);
	}
}

/** The caret keeps its distance from the end of the text. @param {any} control @param {string | number} value */
function setValue(control, value) {
	if (control !== document.activeElement) {
		control.value = value;
		return;
	}
	if (control.value === String(value)) return;
	const hasCaret = typeof control.selectionEnd === "number";
	const fromEnd = control.value.length - control.selectionEnd;
	control.value = value;
	const caret = Math.max(control.value.length - fromEnd, 0);
	if (hasCaret) control.setSelectionRange(caret, caret);
}
