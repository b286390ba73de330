/** Shows a person without their card, by what the wearer has already seen or written. */

import { h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import words from "../../words/former.js";

/**
 * @typedef {object} Likeness
 * @property {string} title stands for the name
 * @property {import("../../lib/enamel.js").Pin} [pin] absent if the wearer saw none, or it is no longer known
 * @property {string[]} times such as when the two met; empty ones are left out
 * @property {string} note the wearer's own
 */

/** The empty place of a pin. */
export const noPin = () => h("i", { className: "empty-pin", ariaHidden: "true" });

/** A likeness in one line, which tells people with the same title apart. @param {Likeness} likeness */
export const labelOf = ({ title, times }) => [title, times.find(Boolean)].filter(Boolean).join(" · ");

/** @param {Likeness} likeness */
export const portrait = ({ title, pin, times, note }) => h("div", { className: "former-person" },
	pin ? pinImage(pin) : noPin(),
	h("div", {},
		h("strong", {}, title),
		times.map(time => time && h("small", {}, time)),
		note && h("small", { className: "note" }, words.ownNote, h("bdi", { className: "breakable" }, note))));
