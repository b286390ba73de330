/** Shows the trading pin that someone wears instead of their own design. */

import { h } from "../../lib/ui/draw.js";
import { locale } from "../../lib/words.js";
import { numberText, pinName } from "./trade-pin.js";

/**
 * @import { Pin } from "../../lib/enamel.js"
 * @import { Copy, Friend } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */
/**
 * @typedef {object} WornCopy
 * @property {Pin} pin
 * @property {string} name
 * @property {string} number such as "No. 17 of 40"
 * @property {string} serial such as "17/40", for the plate on the pin
 */

/** Returns undefined without a copy, or until its edition has arrived. @param {Visit} visit @param {Copy} [copy] @returns {WornCopy | undefined} */
export function wornCopy({ store }, copy) {
	const { editions } = store.state;
	if (!copy || !editions) return undefined;
	const edition = [...editions.series.flatMap(series => series.editions), ...editions.places].find(({ id }) => id === copy.edition);
	if (!edition) return undefined;
	const [number, limit] = [copy.number, edition.limit].map(n => n.toLocaleString(locale));
	return {
		pin: { design: edition.design, edition: edition.id },
		name: pinName(edition),
		number: numberText(edition, copy.number),
		serial: edition.limit ? `${number}/${limit}` : `#${number}`,
	};
}

/** The pin that a friend shows now. @param {Visit} visit @param {Friend} friend @returns {Pin} */
export const friendPin = (visit, { design, wearer, worn }) => wornCopy(visit, worn)?.pin ?? { design, wearer };

/** @param {WornCopy} worn */
const wornLabel = ({ name, number }) => `\u2068${name}\u2069 · ${number}`;

/** The plate with a worn copy's number. Put it before the pin, in the same box. @param {WornCopy} [worn] */
export const serialPlate = worn => worn && h("b", { className: "serial", dir: "ltr", role: "img", ariaLabel: wornLabel(worn) }, worn.serial);
