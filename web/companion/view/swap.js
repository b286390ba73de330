/** The animation of a swap. It only transforms elements that stay clear of the QR code, so it delays neither a scan nor a press. */

import { make } from "../../lib/dom.js";

/**
 * A copy of the wearer's pin flies off the top of the screen, and the friend's pin arrives from below.
 * While it runs, further friends take the place of the first without another animation.
 * @param {HTMLElement} mine @param {HTMLElement} copy of the wearer's pin @param {HTMLElement} theirs
 */
export function swapPins(mine, copy, theirs) {
	if (matchMedia("(prefers-reduced-motion: reduce)").matches || theirs.getAnimations().length > 0) return;
	const leaving = make("span", { className: "leaving" }, copy), remove = () => leaving.remove();
	mine.append(leaving);
	leaving.animate([
		{ transform: "none", easing: "ease-out" },
		{ transform: "translateY(10px) rotate(6deg)", offset: .25, easing: "cubic-bezier(.6, 0, .9, .5)" },
		{ transform: `translateY(${-mine.getBoundingClientRect().bottom - 40}px) rotate(-40deg) scale(.7)` },
	], { id: "swap", duration: 650 }).finished.then(remove, remove);
	mine.firstElementChild?.animate([{ opacity: 0, scale: .4, offset: 0 }, { opacity: 0, scale: .4, offset: .6, easing: "ease-out" }], { id: "swap", duration: 1100 });

	const { x, width } = theirs.getBoundingClientRect(), card = (theirs.closest(".meeting") ?? theirs).getBoundingClientRect();
	const toCentre = card.x + card.width / 2 - x - width / 2, scale = Math.max(150 / width, 1.2), large = `translateX(${toCentre}px) scale(${scale})`;
	theirs.animate([
		{ transform: `translate(${toCentre}px, 200px) scale(.6) rotate(50deg)`, opacity: 0 },
		{ transform: `translate(${toCentre}px, 200px) scale(.6) rotate(50deg)`, opacity: 0, offset: .15, easing: "cubic-bezier(.2, 1.2, .4, 1)" },
		{ transform: `${large} rotate(-8deg)`, opacity: 1, offset: .5 },
		{ transform: `${large} rotate(3deg)`, opacity: 1, offset: .75, easing: "ease-in-out" },
		{ transform: "none", opacity: 1 },
	], { id: "swap", duration: 1400 });
}
