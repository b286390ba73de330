/** One person's page: loads their invitation, account and timeline, and reloads them after each action. */

import { translatedName } from "../../lib/brand.js";
import { fill, make } from "../../lib/dom.js";
import words from "../../words/board/main.js";
import { zoneVersion } from "../dates.js";
import { hasSteps } from "../steps.js";
import { drawAccount, drawInvited } from "./account.js";
import { actionButton, reasons, showCode } from "./action.js";
import { describeError } from "../errors.js";
import { drawBadges, loadBadges } from "./badges.js";
import { byID, isWholeID } from "./format.js";
import { historyView } from "./history.js";
import { nameOf } from "./invitation.js";
import { knownName, loadNames, operatorLabel, personLabel } from "./names.js";
import { drawRestriction, restrictionTag } from "./restriction.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 *
 * id is a pin id or a wearer id, or an invitation's id until the person joins. A revoked invitation has only its id.
 * @typedef {{ id: string, invitation?: Message, found?: Message, page?: Message, moderation?: Message, badges?: import("./badges.js").Badges, names?: import("./names.js").Names }} Person
 */

/** The name to show to the attendee too, or "". @param {Person} [person] */
const ownName = person => nameOf(person?.invitation) || knownName(person?.names ?? {}, person?.found?.wearer);

/** The heading of a person's page. @param {Person} [person] */
function titleOf(person) {
	const { found, names = {} } = person ?? {};
	return ownName(person) || (!found ? words.unnamed : found.wearer ? personLabel(names, found.wearer) : words.nobody);
}

/** @param {import("../router.js").Board} board @param {(wearer: string) => unknown} open shows another wearer */
export function personPage(board, open) {
	const { api: { desk: call }, may, store } = board, staff = (/** @type {string} */ name) => operatorLabel(board, name);
	const head = make("div"), badges = make("div", { id: "badges" }), done = make("p", { role: "status", className: "status" });
	const restriction = make("div", { id: "restriction" }), mark = make("span");
	const act = (/** @type {import("./action.js").Action} */ action) => actionButton({ subject: titleOf(current), ...action }, finished);
	const tools = { call, may, act, staff, loadCollectibles };
	const history = historyView(tools, open, (friendship, other) => may("direct") && act({
		name: "friendship", id: friendship, subject: words.pair({ first: titleOf(current), second: other }), style: "danger",
		fields: () => [reasons("REVOCATION", "fraud", "error")], run: reason => call("RevokeFriendship", { friendship, reason }),
	}));
	const element = make("section", { id: "desk", hidden: true }, head, badges, restriction, done, history.element);
	/** The pin ids and wearer ids that were shown. @type {Set<string>} */
	const seen = new Set();
	/** @type {Record<string, string>} */
	let collectibles = {};
	/** @type {Person | undefined} */
	let current;
	let reloads = 0, shownReload = 0;

	async function loadCollectibles() {
		const { rules } = await call("GetRules");
		collectibles = Object.fromEntries(rules.sports.map((/** @type {Message} */ s) => [s.id, translatedName({ en: s.english, ja: s.japanese, fr: s.french })]));
		return collectibles;
	}

	/** @param {Message} request @returns {Promise<Message | undefined>} */
	const findInvitation = async request => (await call("InvitationService/FindInvitations", request)).invitations[0];

	/** @param {string} id @returns {Promise<Person>} */
	async function load(id) {
		if (!isWholeID(id)) {
			const invitation = await findInvitation({ query: id });
			return invitation?.wearer ? load(invitation.wearer) : { id, invitation, badges: invitation && await loadBadges(call, { invitation: invitation.id }) };
		}
		const [found, page] = await Promise.all([call("FindWearer", byID(id)), call("GetTimeline", byID(id)), id === current?.id || loadCollectibles()]);
		const { wearer } = found, names = loadNames(call, [wearer, ...history.others(id, page)]);
		if (!may("support") || !wearer || found.erased) return { id, found, page, names: await names };
		const [invitation, badges, moderation] = await Promise.all([findInvitation({ wearer }), loadBadges(call, { wearer }),
			call("ModerationService/GetModeration", { wearer }).catch(error => ({ error: describeError(error) }))]); // the other actions work without it
		return { id, found, page, invitation, badges, moderation, names: await names };
	}

	/** Shows a person, or hides the page. @param {Person} [person] */
	function show(person) {
		if (person?.id !== current?.id) done.textContent = "";
		current = person;
		element.hidden = !person;
		if (!person) return;
		const { id, invitation, found, page, moderation, names = {} } = person, title = titleOf(person);
		fill(head, [{ ...found, seq: 0 }, title, invitation, zoneVersion], () =>
			found ? drawAccount(tools, found, title, invitation) : invitation ? drawInvited(tools, invitation) : [make("h2", {}, words.revoked)]);
		const tag = moderation && restrictionTag(moderation); // on a phone, the restriction's own part is below the fold
		head.querySelector("h2")?.append(mark);
		mark.replaceChildren(...tag ? [" ", tag] : []);
		fill(badges, [id, title, invitation, person.badges, zoneVersion], () => person.badges ? drawBadges(tools, person, reload) : []);
		fill(restriction, [id, title, moderation, store.get("StaffService/ListStaff")?.members.length, zoneVersion], () => moderation ? drawRestriction(tools, moderation) : []);
		history.element.hidden = !page;
		if (!found || !page) return;
		history.show(id, page, { names, collectibles, title, steps: hasSteps(store), severalPins: found.pins.length > 1 });
		for (const one of [found.wearer, ...found.pins.map((/** @type {Message} */ p) => p.pin)]) if (one) seen.add(one);
	}

	async function reload() {
		if (!current) return;
		const { id } = current, turn = ++reloads, person = await load(id);
		if (turn < shownReload || id !== current?.id) return; // a later request has answered first
		shownReload = turn;
		show(person);
	}

	/** Moves the focus to the person's name, from which Tab reaches the main action. */
	function focus() {
		const heading = head.querySelector("h2");
		if (heading) Object.assign(heading, { tabIndex: -1, onblur: () => heading.removeAttribute("tabindex") }).focus();
	}

	/** @param {import("./action.js").ActionName} name @param {Message} response */
	async function finished(name, response) {
		if (response.code) await showCode(name, ownName(current), response);
		await reload();
		done.textContent = response.code ? "" : response.notice ?? (response.already ? words.already : words.done({ act: words.acts[name][0] }));
		if (document.activeElement === document.body) focus(); // the button has gone
	}

	return { element, seen, load, show, reload, focus };
}
