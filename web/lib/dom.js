/** Creates elements for the wall and the check page. The companion and the board use ui/draw.js. */

/**
 * Makes an element with these properties.
 * @template {keyof HTMLElementTagNameMap} N
 * @param {N} name
 * @param {Partial<HTMLElementTagNameMap[N]>} [properties]
 * @param {...(Node | string | false | undefined)} within what is false or undefined is left out
 * @returns {HTMLElementTagNameMap[N]}
 */
export function make(name, properties = {}, ...within) {
	const made = Object.assign(document.createElement(name), properties);
	made.append(.../** @type {(Node | string)[]} */ (within.filter(part => part !== false && part !== undefined)));
	return made;
}
