/** The sign of a place. It has the poster's size and head. */

import { h } from "../../../lib/ui/draw.js";
import { qrImage } from "../../../lib/ui/qr.js";
import { languages } from "../../../lib/words.js";
import texts from "../../../words/all/place-sign.js";
import { fittedText, head } from "../poster/sheet.js";
import { describeDays } from "./days.js";
import { pinName } from "./editions.js";
import { pinCanvas } from "./pin.js";

/** @import { Edition, Sign } from "../../../lib/messages.js" */

/** About 200 dpi on A4. An event may print hundreds at once. */
const pinPixels = 640;

/** Without a public address, the link has this page's. @param {Sign} sign */
export const linkOf = ({ link, code }) => link || code && `${location.origin}/#place=${code}`;

/** @param {Edition} place @param {{ sign?: Sign, language: string, picture?: string }} options the picture is the URL of an unsaved one */
export function signSheet(place, { sign, language, picture }) {
	const words = texts[language];
	const link = sign && linkOf(sign);
	const terms = [place.limit > 0 && words.limit({ n: place.limit }), describeDays(place, language)];
	return h("div", { className: "poster-sheet sign-sheet", lang: language, dir: languages[language].direction },
		h("div", {},
			head(),
			fittedText(pinName(place)),
			h("div", { className: "sign-code" }, pinCanvas(place, { pixels: pinPixels, picture }), link && qrImage({ text: link, label: words.qr })),
			h("div", { className: "sign-call" },
				h("p", { className: "poster-call" }, words.call),
				h("p", {}, terms.map(term => term && h("span", {}, term)))),
			h("p", { className: "poster-typed" }, words.how)));
}
