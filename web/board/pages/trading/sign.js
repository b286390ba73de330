/** The sign of a place. It has the poster's size and head. */

import { fill, make } from "../../../lib/dom.js";
import { qrCode } from "../../../lib/qr.js";
import { languages } from "../../../lib/words.js";
import texts from "../../../words/all/place-sign.js";
import { fittedText, head, headKey } from "../poster/sheet.js";
import { describeDays } from "./days.js";
import { pinName } from "./editions.js";
import { pinCanvas } from "./pin.js";

/** @import { Edition, Sign } from "../../../lib/messages.js" */

/** About 200 dpi on A4. An event may print hundreds at once. */
const pinPixels = 640;

/** Without a public address, the link has this page's. @param {Sign} sign */
export const linkOf = ({ link, code }) => link || code && `${location.origin}/#place=${code}`;

export function signSheet() {
	const element = make("div", { className: "poster-sheet sign-sheet" }), pin = pinCanvas(pinPixels);
	return {
		element,
		/** Resolves to whether the pin is drawn. @param {Edition} place @param {Sign | undefined} sign @param {string} language @param {string} [picture] an unsaved one */
		show(place, sign, language, picture) {
			const words = texts[language], link = sign ? linkOf(sign) : "", name = pinName(place);
			const terms = [place.limit > 0 ? words.limit({ n: place.limit }) : "", describeDays(place, language)].filter(Boolean);
			[element.lang, element.dir] = [language, languages[language].direction];
			fill(element, [link, language, name, terms, headKey()], () => [make("div", {}, head(), fittedText(name),
				make("div", { className: "sign-code" }, pin.element, link && qrCode(link, words.qr)),
				make("div", { className: "sign-call" }, make("p", { className: "poster-call" }, words.call), make("p", {}, ...terms.map(term => make("span", {}, term)))),
				make("p", { className: "poster-typed" }, words.how))]);
			return pin.show(place, picture);
		},
	};
}
