/** The animation of a swap. It only transforms elements that stay clear of the QR code, so it delays neither a scan nor a press. */

import { h, redraw } from "../../lib/ui/draw.js";

const arrival = () => document.querySelector(".meeting .arrival");

/** The copy flies off the top of the screen, and the pin below it grows back. @param {HTMLElement} copy */
function animateLeaving(copy) {
	const { bottom } = copy.getBoundingClientRect();
	copy.previousElementSibling?.animate([
		{ opacity: 0, scale: .4, offset: 0 },
		{ opacity: 0, scale: .4, offset: .6, easing: "ease-out" },
	], { id: "swap", duration: 1100 });
	return copy.animate([
		{ transform: "none", easing: "ease-out" },
		{ transform: "translateY(10px) rotate(6deg)", offset: .25, easing: "cubic-bezier(.6, 0, .9, .5)" },
		{ transform: `translateY(${-bottom - 40}px) rotate(-40deg) scale(.7)` },
	], { id: "swap", duration: 650 });
}

/** The friend's pin arrives from below. @param {Element} theirs */
function animateArrival(theirs) {
	const { x, width } = theirs.getBoundingClientRect();
	const card = (theirs.closest(".meeting") ?? theirs).getBoundingClientRect();
	const toCentre = card.x + card.width / 2 - x - width / 2;
	const below = `translate(${toCentre}px, 200px) scale(.6) rotate(50deg)`;
	const large = `translateX(${toCentre}px) scale(${Math.max(150 / width, 1.2)})`;
	theirs.animate([
		{ transform: below, opacity: 0 },
		{ transform: below, opacity: 0, offset: .15, easing: "cubic-bezier(.2, 1.2, .4, 1)" },
		{ transform: `${large} rotate(-8deg)`, opacity: 1, offset: .5 },
		{ transform: `${large} rotate(3deg)`, opacity: 1, offset: .75, easing: "ease-in-out" },
		{ transform: "none", opacity: 1 },
	], { id: "swap", duration: 1400 });
}

/** While a swap runs, further friends take the place of the first without another animation. */
export function pinSwap() {
	let leaving = false;

	function start() {
		if (matchMedia("(prefers-reduced-motion: reduce)").matches || arrival()?.getAnimations().length) return;
		leaving = true;
	}

	function finish() {
		leaving = false;
		redraw();
	}

	/** @param {HTMLElement} copy */
	function animate(copy) {
		animateLeaving(copy).finished.then(finish, finish);
		const theirs = arrival();
		if (theirs) animateArrival(theirs);
	}

	/** Draws the wearer's pin, and its copy during a swap. @param {import("../../lib/ui/draw.js").Child} pin */
	const draw = pin => h("span", { className: "own-pin" }, pin, leaving && h("span", { className: "leaving", onmount: animate }, pin));

	return { start, draw };
}
