/** Trading pins in a timeline: their names, and the lists of their owners. */

import { button, make } from "../../lib/dom.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { describeError } from "../errors.js";
import { more } from "../parts.js";
import { loadNames, personLabel } from "./names.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {import("../board.js").Call} Call
 * @typedef {Record<number, { name: string, limit: number }>} Editions by id
 */

const { trading } = words;

/** @param {Call} call @returns {Promise<Editions>} */
export async function loadEditions(call) {
	const [{ series, places }, { default: parts }] = await Promise.all([call("TradingService/ListEditions"), import("../../words/parts.js")]);
	/** @type {Record<string, string>} */
	const motifs = parts.motifs;
	return Object.fromEntries([...series.flatMap((/** @type {Message} */ s) => s.editions), ...places]
		.map(({ id, name, design, limit }) => [id, { name: name || motifs[design?.motif], limit }]));
}

/** @param {number} id @param {Editions} editions */
const editionName = (id, editions) => editions[id]?.name || trading.edition({ id: String(id) });

/** Names a copy as the attendee's album does. @param {Message | undefined} copy @param {Editions} editions */
function copyName(copy, editions) {
	if (!copy) return "";
	const limit = editions[copy.edition]?.limit, name = editionName(copy.edition, editions), { number } = copy;
	return limit ? trading.limitedCopy({ name, number, limit }) : trading.copy({ name, number });
}

/** The values for the wording of a trading event. @param {Message} detail an EventDetail @param {Editions} editions */
export function tradingValues(detail, editions) {
	const copy = copyName(detail.copy, editions), edition = detail.edition ? editionName(detail.edition, editions) : "";
	/** @type {Record<string, string>} */
	const reasons = trading.why;
	return {
		copy, edition, given: copyName(detail.given, editions), terms: edition ? trading.swap({ copy, edition }) : trading.gift({ copy }),
		why: reasons[detail.offerEnding] ?? reasons[detail.tradeRefusal] ?? "",
	};
}

/**
 * Returns a folded list of owners for each copy in an event. A list loads whenever it is opened.
 * @param {Call} call @param {Message | undefined} detail @param {Editions} editions @param {(wearer: string) => unknown} open shows a wearer
 */
export function ownerLists(call, detail, editions, open) {
	return [detail?.given, detail?.copy].filter(Boolean).map(copy => {
		const body = make("div", { className: "owners" }), folded = more(trading.owners({ copy: copyName(copy, editions) }), body);
		async function load() {
			/** @type {Message[]} */
			const events = (await call("GetTimeline", { copy, pageSize: 500 })).events, names = await loadNames(call, events.map(e => e.other));
			return [make("p", { className: "quiet" }, trading.newestFirst({ id: `${copy.edition}/${copy.number}` })), ...events.map(({ other, storedMs }) =>
				make("p", {}, button(personLabel(names, other), () => open(other), { className: "other", dir: "auto" }), " ", make("time", {}, formatTime(storedMs, "exact"))))];
		}
		folded.addEventListener("toggle", async () => {
			if (folded.open) body.replaceChildren(...await load().catch(error => [make("p", { role: "alert" }, describeError(error))]));
		});
		return folded;
	});
}
