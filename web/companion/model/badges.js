/** The wearer's own badges. Changing them needs the network. */

import { Resource } from "../../lib/ui/resource.js";

/**
 * @import { MyBadges } from "../../lib/messages.js"
 * @import { Store } from "./store.js"
 * @import { Visit } from "./visit.js"
 */

/** The enabled badges, oldest first. An account that an earlier release stored has no list. @param {Visit} visit */
export const ownBadges = ({ store }) => store.state.account?.badges ?? [];

/**
 * A resource for a part of the store. Its saves appear before the stream reports them, and never replace the stream's newer value.
 * @template T @param {Store} store @param {{ load: () => Promise<T>, read: () => T | undefined, write: (value: T) => void }} part
 */
function storedResource(store, { load, read, write }) {
	const resource = new Resource(load);
	/** The last value that was copied in either direction. @type {T | undefined} */
	let copied;

	/** @param {T | undefined} value @param {(value: T) => void} receive */
	function copy(value, receive) {
		if (value === undefined || value === copied) return;
		copied = value;
		receive(value);
	}

	const followStore = () => copy(read(), value => resource.set(value));
	followStore();
	store.addEventListener("change", followStore);
	resource.addEventListener("change", () => copy(resource.value, write));
	return resource;
}

/** @param {Visit} visit */
const createResources = ({ app, store }) => ({
	badges: storedResource(store, {
		load: async () => (await app.call("BadgeService/ListMyBadges")).badges,
		read: () => store.state.account?.badges,
		write(badges) {
			const { account } = store.state;
			if (account) store.set({ account: { ...account, badges, topicVersion: undefined } });
		},
	}),
	printOnBadge: storedResource(store, {
		load: async () => (await app.call("CollectionService/GetDesign")).printOnBadge,
		read: () => store.state.design?.printOnBadge,
		write(printOnBadge) {
			const { design } = store.state;
			if (design) store.set({ design: { ...design, printOnBadge, topicVersion: undefined } });
		},
	}),
});

/** @type {WeakMap<Visit, ReturnType<typeof createResources>>} */
const resources = new WeakMap();

/** @param {Visit} visit */
function resourcesOf(visit) {
	const own = resources.get(visit) ?? createResources(visit);
	resources.set(visit, own);
	return own;
}

/** @param {Visit} visit @param {() => Promise<MyBadges>} write */
const changeBadges = (visit, write) => resourcesOf(visit).badges.save(write, response => response.badges);

/** Makes a blank badge the wearer's. @param {Visit} visit @param {string} id */
export const claimBadge = (visit, id) => changeBadges(visit, () => visit.app.call("BadgeService/ClaimBadge", { id }));

/** @param {Visit} visit @param {string} id */
export const disableBadge = (visit, id) => changeBadges(visit, () => visit.app.call("BadgeService/DisableMyBadge", { id }));

/** Creates a badge and returns its id. @param {Visit} visit */
export async function createBadge(visit) {
	const { created } = await changeBadges(visit, () => visit.app.call("BadgeService/CreateMyBadge", {}));
	return created;
}

/** Stores whether the wearer's pin is printed on their badge. @param {Visit} visit @param {boolean} wanted */
export function setPrintOnBadge(visit, wanted) {
	const write = () => visit.app.call("CollectionService/SetDesign", { printOnBadge: wanted });
	return resourcesOf(visit).printOnBadge.save(write, response => response.printOnBadge);
}
