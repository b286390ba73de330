/** Loads what the help desk knows about one person: their invitation, account, badges and timeline. */

import { describeError } from "../errors.js";
import { byID, isWholeID } from "./format.js";
import { loadNames } from "./names.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {import("../board.js").Call} Call
 * @typedef {{ events: Message[], nextPageToken: string }} Timeline newest first
 */
/**
 * @typedef {object} Person A revoked invitation has only its id.
 * @property {string} id a pin id or a wearer id, or an invitation's id until the person joins
 * @property {Message} [invitation]
 * @property {Message} [found] a FoundWearer
 * @property {Timeline} [timeline]
 * @property {Message} [moderation] a Moderation, or { error }
 * @property {{ badges?: Message[], error?: string }} [badges]
 * @property {import("./names.js").Names} [names]
 */

/** Extends a timeline with the older events of another. @param {Timeline} newer @param {Timeline} [other] @returns {Timeline} */
export function extend(newer, other) {
	const oldest = Number(newer.events.at(-1)?.seq);
	const older = other?.events.filter(event => Number(event.seq) < oldest) ?? [];
	return other && older.length ? { events: [...newer.events, ...older], nextPageToken: other.nextPageToken } : newer;
}

/** Makes a failure part of the result, so that the rest of the person's page still works. @param {Promise<Message>} response */
const orError = response => response.catch(error => ({ error: describeError(error) }));

/** @param {Call} call @param {Message} request @returns {Promise<Message | undefined>} */
const findInvitation = async (call, request) => (await call("InvitationService/FindInvitations", request)).invitations[0];

/** The parts that need the role support. @param {Call} call @param {string} wearer */
async function loadForSupport(call, wearer) {
	const [invitation, badges, moderation] = await Promise.all([
		findInvitation(call, { wearer }),
		orError(call("BadgeService/FindBadges", { wearer })),
		orError(call("ModerationService/GetModeration", { wearer })),
	]);
	return { invitation, badges, moderation };
}

/**
 * @param {import("../router.js").Board} board
 * @param {Person} known what was loaded before. Its older events stay, and the names in them are loaded again
 * @returns {Promise<Person>}
 */
export async function loadPerson(board, known) {
	const { api: { desk: call }, may } = board;
	const { id } = known;
	if (!isWholeID(id)) {
		const invitation = await findInvitation(call, { query: id });
		if (!invitation) return { id };
		if (invitation.wearer) return loadPerson(board, { id: invitation.wearer });
		return { id, invitation, badges: await orError(call("BadgeService/FindBadges", { invitation: invitation.id })) };
	}
	const [found, newest] = await Promise.all([call("FindWearer", byID(id)), call("GetTimeline", byID(id))]);
	const timeline = extend(/** @type {Timeline} */ (newest), known.timeline);
	const [names, details] = await Promise.all([
		loadNames(call, [found.wearer, ...timeline.events.map(event => event.other)]),
		may("support") && found.wearer && !found.erased ? loadForSupport(call, found.wearer) : {},
	]);
	return { id, found, timeline, ...details, names: { ...known.names, ...names } };
}
