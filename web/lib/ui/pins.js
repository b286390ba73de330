/** Enamel pins for views. A pin is painted again only if its design changes. */

import { enamelPin } from "../enamel.js";
import { component, memo } from "./draw.js";

/** @import { Pin } from "../enamel.js" */

const picture = component((/** @type {{ json: string, className: string }} */ _) => {
	const create = memo((/** @type {string} */ json) => enamelPin(JSON.parse(json)));
	return ({ json, className }) => {
		const element = create(json);
		if (element.className !== className) element.className = className;
		return element;
	};
});

/** A square, decorative pin of class "enamel". Set its width in CSS. @param {Pin} pin @param {string} [className] more classes */
export const pinImage = (pin, className = "") => picture({ json: JSON.stringify(pin), className: `enamel ${className}`.trim() });

/** @param {string} medal such as "gold" @param {boolean} [earned] false greys it out */
export const medalImage = (medal, earned = true) => pinImage({ medal }, earned ? "medal" : "medal unearned");
