/** Trading pins in a timeline: their names, and the lists of their owners. */

import { component, h, withProps } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { describeError } from "../errors.js";
import { more } from "../parts.js";
import { loadNames, personLabel } from "./names.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {import("../board.js").Call} Call
 * @typedef {import("./person.js").Tools} Tools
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
	const limit = editions[copy.edition]?.limit;
	const name = editionName(copy.edition, editions);
	const { number } = copy;
	return limit ? trading.limitedCopy({ name, number, limit }) : trading.copy({ name, number });
}

/** The values for the wording of a trading event. @param {Message} detail an EventDetail @param {Editions} editions */
export function tradingValues(detail, editions) {
	const copy = copyName(detail.copy, editions);
	const edition = detail.edition ? editionName(detail.edition, editions) : "";
	/** @type {Record<string, string>} */
	const reasons = trading.why;
	return {
		copy, edition, given: copyName(detail.given, editions), terms: edition ? trading.swap({ copy, edition }) : trading.gift({ copy }),
		why: reasons[detail.offerEnding] ?? reasons[detail.tradeRefusal] ?? "",
	};
}

/** A name in a timeline, which opens that person. @param {string} name @param {() => unknown} open */
export const personLink = (name, open) => h("button", { type: "button", className: "other", dir: "auto", onclick: open }, name);

/** @param {Message} copy */
const copyID = ({ edition, number }) => `${edition}/${number}`;

/** @param {Call} call @param {Message} copy */
async function loadOwners(call, copy) {
	/** @type {Message[]} */
	const events = (await call("GetTimeline", { copy, pageSize: 500 })).events;
	return { events, names: await loadNames(call, events.map(event => event.other)) };
}

/** It loads whenever it is opened. */
const ownerList = component((/** @type {{ tools: Tools, copy: Message, name: string }} */ { tools: { call, open }, copy }) => {
	const owners = new Resource(() => loadOwners(call, copy));

	/** @param {Event} event */
	function ontoggle({ target }) {
		if (/** @type {HTMLDetailsElement} */ (target).open) void owners.refresh();
	}

	function drawOwners() {
		if (owners.error) return h("p", { role: "alert" }, describeError(owners.error));
		if (!owners.value) return undefined;
		const { events, names } = owners.value;
		return [
			h("p", { className: "quiet" }, trading.newestFirst({ id: copyID(copy) })),
			events.map(({ seq, other, storedMs }) => h("p", { key: seq },
				personLink(personLabel(names, other), () => open(other)), " ", h("time", {}, formatTime(storedMs, "exact")))),
		];
	}

	return ({ name }) => withProps(more(trading.owners({ copy: name }), h("div", { className: "owners" }, drawOwners())), { ontoggle });
});

/** A folded list of owners for each copy in an event. @param {Tools} tools @param {Message | undefined} detail @param {Editions} editions */
export function ownerLists(tools, detail, editions) {
	const copies = [detail?.given, detail?.copy].filter(Boolean);
	return copies.map(copy => ownerList({ key: copyID(copy), tools, copy, name: copyName(copy, editions) }));
}
