/** Links to the keepsakes that this browser stores. */

import { make } from "../../lib/dom.js";
import { eventState } from "../../lib/event.js";
import { areaInUse } from "../../lib/store.js";
import words from "../../words/friends.js";
import keepsakeWords from "../../words/keepsake.js";
import { allKeepsakes, ownKeepsake } from "../model/keepsakes.js";

/** The address of a keepsake, or without one, of the current event. @param {{ area: number, wearer: string }} [keepsake] */
export function addressOf(keepsake) {
	const url = new URL(location.search, location.origin);
	if (keepsake) url.searchParams.set("keepsake", `${keepsake.area}-${keepsake.wearer}`);
	else url.searchParams.delete("keepsake");
	return url.href;
}

/** Returns an element that gets one link for each keepsake, except for those of the area in use. */
export function earlierContacts() {
	const list = make("ul", { className: "rows" }), element = make("div", { className: "earlier", hidden: true }, make("h2", {}, words.earlierEvents), list);
	Promise.all([allKeepsakes(), areaInUse()]).then(([keepsakes, shown]) => {
		for (const keepsake of keepsakes.filter(({ area }) => area !== shown)) {
			list.append(make("li", {}, make("a", { href: addressOf(keepsake) }, make("bdi", {}, keepsake.event), make("small", {}, words.count({ n: keepsake.friends.length })))));
			element.hidden = false;
		}
	}, console.warn);
	return element;
}

/**
 * A link from an open account to its keepsake. It appears after the finish, and while the gateway is unreachable once it may have shut down for good.
 * @param {import("../model/visit.js").Visit} visit
 */
export function copyLink({ app, store }) {
	const element = make("a", { className: "button", hidden: true }, keepsakeWords.open);
	/** @type {Promise<{ area: number, own?: import("../model/keepsakes.js").Keepsake }> | undefined} */
	let stored;
	async function render() {
		const { area, own } = await (stored ??= eventState().then(async ({ area, archives }) => ({ area, own: await ownKeepsake(archives) })));
		const { finished, cardsKeptUntilMs } = store.state.games ?? {}, gone = !app.online && app.nowMs > (Number(cardsKeptUntilMs) || Infinity);
		const keepsake = finished && own || gone && { area, wearer: app.wearer ?? "" };
		element.hidden = !keepsake;
		if (keepsake) element.href = addressOf(keepsake);
	}
	return { element, render: () => void render().catch(console.warn) };
}
