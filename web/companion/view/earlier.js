/** Links to the keepsakes that this browser stores. */

import { eventState } from "../../lib/event.js";
import { areaInUse } from "../../lib/store.js";
import { component, h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import words from "../../words/friends.js";
import keepsakeWords from "../../words/keepsake.js";
import { allKeepsakes, ownKeepsake } from "../model/keepsakes.js";

/**
 * @import { Keepsake } from "../model/keepsakes.js"
 * @import { Visit } from "../model/visit.js"
 */

/** The address of a keepsake, or without one, of the current event. @param {{ area: number, wearer: string }} [keepsake] */
export function addressOf(keepsake) {
	const url = new URL(location.search, location.origin);
	if (keepsake) url.searchParams.set("keepsake", `${keepsake.area}-${keepsake.wearer}`);
	else url.searchParams.delete("keepsake");
	return url.href;
}

async function loadOtherKeepsakes() {
	const shown = await areaInUse();
	return (await allKeepsakes()).filter(({ area }) => area !== shown);
}

/** @param {Keepsake} keepsake */
const drawRow = keepsake => h("li", { key: addressOf(keepsake) },
	h("a", { href: addressOf(keepsake) }, h("bdi", {}, keepsake.event), h("small", {}, words.count({ n: keepsake.friends.length }))));

const keepsakeList = component(() => {
	const keepsakes = new Resource(loadOtherKeepsakes);
	return () => h("div", { className: "earlier", hidden: !keepsakes.value?.length, onmount: () => keepsakes.refresh() },
		h("h2", {}, words.earlierEvents),
		h("ul", { className: "rows" }, keepsakes.value?.map(drawRow)));
});

/** One link for each keepsake, except for those of the area in use. */
export const earlierContacts = () => keepsakeList({});

const keepsakeLink = component((/** @type {{ visit: Visit }} */ { visit: { app, store } }) => {
	const stored = new Resource(async () => {
		const { area, archives } = await eventState();
		return { area, own: await ownKeepsake(archives) };
	});

	function address() {
		if (!stored.value) return undefined;
		const { area, own } = stored.value;
		const { finished, cardsKeptUntilMs } = store.state.games ?? {};
		if (finished && own) return addressOf(own);
		const isGone = !app.online && app.nowMs > (Number(cardsKeptUntilMs) || Infinity);
		return isGone ? addressOf({ area, wearer: app.wearer ?? "" }) : undefined;
	}

	return () => h("a", { className: "button", href: address(), hidden: !address(), onmount: () => stored.refresh() }, keepsakeWords.open);
});

/**
 * A link from an open account to its keepsake. It appears after the finish, and while the gateway is unreachable once it may have
 * shut down for good.
 * @param {Visit} visit
 */
export const copyLink = visit => keepsakeLink({ visit });
