/** Downloads the certificate of a rare pin from its sheet. */

import { Refused } from "../../lib/api.js";
import { toText } from "../../lib/bytes.js";
import { pack } from "../../lib/link.js";
import { publicURL } from "../../lib/site.js";
import { button } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import words from "../../words/awards.js";
import { download, downloadHelp } from "./download.js";
import { drawProof } from "./proof.js";
import { actionMenu } from "./screen.js";
import { numberText, pinName } from "./trade-pin.js";

/**
 * @import { Entry } from "../model/editions.js"
 * @import { Visit } from "../model/visit.js"
 */

const helpPlace = "copy certificate";

const drawUnrecorded = () => h("span", { onmount: text => text.scrollIntoView({ block: "nearest" }) }, words.unrecorded);

/** A button for each of the wearer's copies of a certified edition. A keepsake offers only the stored certificates. */
export const certificateButtons = component((/** @type {{ visit: Visit, entry: Entry }} */ { visit }) => {
	const { certificates, finished } = visit;
	/** The last download. It has no link if the copy has no certificate. @type {{ number: number, link?: import("./proof.js").Link } | undefined} */
	let result;

	/** @param {Entry} entry @param {number} number */
	async function save(entry, number) {
		const copy = { edition: entry.id, number };
		try {
			const file = finished && certificates.stored(copy) || await certificates.get(copy);
			download(helpPlace, { name: `pin-${entry.id}-${number}.json`, type: "application/json", content: toText(file) });
			result = { number, link: { title: pinName(entry), url: `${publicURL}/check#${await pack(file)}` } };
		} catch (error) {
			if (!(error instanceof Refused && error.metadata.unrecorded)) throw error;
			result = { number };
		}
	}

	/** @param {Entry} entry @param {number} number */
	const label = (entry, number) => entry.numbers.length > 1 ? words.download({ name: numberText(entry, number) }) : words.copyCertificate;

	return ({ entry }) => {
		const numbers = entry.numbers.filter(number => !finished || certificates.stored({ edition: entry.id, number }));
		if (!entry.certified || numbers.length === 0) return undefined;
		const shown = result && numbers.includes(result.number) ? result : undefined;
		return h("div", { className: "certificate" },
			actionMenu(action => numbers.map(number => button(label(entry, number), { key: number, action, run: () => save(entry, number) }))),
			h("p", { role: "status", className: "status" }, shown && (shown.link ? drawProof(shown.link) : drawUnrecorded())),
			shown?.link && downloadHelp(helpPlace));
	};
});
