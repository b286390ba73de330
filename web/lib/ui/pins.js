/** Enamel pins for views. A pin is painted again only if its design changes. */

import { enamelPin } from "../enamel.js";
import { component } from "./draw.js";

/** @import { Pin } from "../enamel.js" */

const picture = component((/** @type {{ pin: Pin, className: string }} */ { pin: shown }) => {
	let element = enamelPin(shown);
	return ({ pin, className }) => {
		if (pin !== shown && JSON.stringify(pin) !== JSON.stringify(shown)) element = enamelPin(pin);
		shown = pin;
		if (element.className !== className) element.className = className;
		return element;
	};
});

/** A square, decorative pin of class "enamel". Set its width in CSS. @param {Pin} pin must not be modified later @param {string} [className] more classes */
export const pinImage = (pin, className = "") => picture({ pin, className: `enamel ${className}`.trim() });

/** @param {string} medal such as "gold" @param {boolean} [earned] false greys it out */
export const medalImage = (medal, earned = true) => pinImage({ medal }, earned ? "medal" : "medal unearned");
