/** The wearer's own badges. Changing them needs the network. */

/** @import { MyBadges } from "../../lib/messages.js" */
/** @import { Visit } from "./visit.js" */

/** The enabled badges, oldest first. An account that an earlier release stored has no list. @param {Visit} visit */
export const ownBadges = ({ store }) => store.state.account?.badges ?? [];

/** Applies a response before the stream reports it. @param {Visit} visit @param {Pick<MyBadges, "badges">} response */
function apply({ store }, { badges }) {
	const { account } = store.state;
	if (account) store.set({ account: { ...account, badges, topicVersion: undefined } });
}

/** Makes a blank badge the wearer's. @param {Visit} visit @param {string} id */
export const claimBadge = async (visit, id) => apply(visit, await visit.app.call("BadgeService/ClaimBadge", { id }));

/** @param {Visit} visit @param {string} id */
export const disableBadge = async (visit, id) => apply(visit, await visit.app.call("BadgeService/DisableMyBadge", { id }));

/** Creates a badge and returns its id. @param {Visit} visit */
export async function createBadge(visit) {
	const response = await visit.app.call("BadgeService/CreateMyBadge", {});
	apply(visit, response);
	return response.created;
}

/** Stores whether the wearer's pin is printed on their badge. @param {Visit} visit @param {boolean} wanted */
export async function setPrintOnBadge({ app, store }, wanted) {
	const response = await app.call("CollectionService/SetDesign", { printOnBadge: wanted });
	store.set({ design: { ...store.state.design ?? response, printOnBadge: response.printOnBadge, topicVersion: undefined } });
}
