/** One person's page. Each person who is opened gets their own, so a late response cannot reach someone else's. */

import { reportProblem } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import words from "../../words/board/main.js";
import { describeError } from "../errors.js";
import { hasSteps } from "../steps.js";
import { drawAccount, drawInvited } from "./account.js";
import { actionButton, describeOutcome, showCode } from "./action.js";
import { drawBadges } from "./badges.js";
import { historyView } from "./history.js";
import { nameOf } from "./invitation.js";
import { knownName, operatorLabel, personLabel } from "./names.js";
import { loadPerson } from "./record.js";
import { drawRestriction } from "./restriction.js";

/** @import { Description } from "../../lib/ui/draw.js" */
/** @import { DeskAction } from "./action.js" */
/** @import { Message, Person } from "./record.js" */
/**
 * @typedef {object} PersonPage
 * @property {() => string} id it changes from the invitation's to the wearer's when the person joins
 * @property {() => Promise<void>} load it rejects after a failure
 * @property {() => Promise<void>} poll
 * @property {() => Description | undefined} draw
 */
/**
 * @typedef {object} Tools what the parts of the page get, for the person as they are drawn
 * @property {import("../board.js").Call} call
 * @property {import("../board.js").May} may
 * @property {string} title the page's heading
 * @property {(action: DeskAction) => Description} act draws an action's button
 * @property {<R>(write: () => Promise<R>) => Promise<R>} save makes a change, and loads the person again
 * @property {(wearer: string) => unknown} open shows another wearer
 * @property {(operator: string) => string} staff describes a member of the staff
 * @property {() => Promise<Record<string, string>>} loadCollectibles returns their names by id
 */
/**
 * @typedef {object} Desk
 * @property {import("./history.js").Shared} shared
 * @property {Set<string>} seen receives the person's wearer id and pin ids
 * @property {Tools["open"]} open
 * @property {(page: PersonPage) => boolean} isShown
 * @property {(page: PersonPage) => void} finished is called after each change
 */

/** The name to show to the attendee too, or "". @param {Person} person */
const ownName = ({ invitation, names = {}, found }) => nameOf(invitation) || knownName(names, found?.wearer);

/** @param {Person} person */
function titleOf(person) {
	const { found, names = {} } = person;
	if (ownName(person)) return ownName(person);
	if (!found) return words.unnamed;
	return found.wearer ? personLabel(names, found.wearer) : words.nobody;
}

/** @param {Tools} tools @param {Person} person */
function drawHead(tools, person) {
	if (person.found) return h("div", { key: "account" }, drawAccount(tools, person));
	if (person.invitation) return h("div", { key: "invited" }, drawInvited(tools, person.invitation));
	return h("div", { key: "revoked" }, h("h2", {}, words.revoked));
}

/** Reports a failure after the operator has moved on to someone else. @param {Person} person @param {string} text */
const showLateOutcome = (person, text) => ask({ title: titleOf(person), lines: [text], cancel: words.close });

/** Loads a resource again, and throws its error. @template T @param {Resource<T>} resource */
async function reload(resource) {
	const value = await resource.refresh();
	if (!value) throw resource.error;
	return value;
}

/** @param {import("../router.js").Board} board @param {string} id @param {Desk} desk @returns {PersonPage} */
export function personPage(board, id, { shared, seen, open, isShown, finished }) {
	const { api: { desk: call }, may, store } = board;
	/** @type {Resource<Person>} */
	const record = new Resource(() => loadPerson(board, history.withOlder() ?? { id }));
	const history = historyView(call, record, shared);
	const loadCollectibles = () => reload(shared.collectibles);
	const staff = (/** @type {string} */ name) => operatorLabel(board, name);
	const page = { id: () => record.value?.id ?? id, load, poll, draw };
	let outcome = "";

	record.addEventListener("change", () => {
		const { wearer, pins = [] } = record.value?.found ?? {};
		if (wearer) seen.add(wearer);
		for (const { pin } of pins) seen.add(pin);
	});

	async function load() {
		await Promise.all([reload(record), loadCollectibles()]);
	}

	async function poll() {
		await record.poll();
		if (record.error) reportProblem(record.error);
	}

	/** @type {Tools["save"]} */
	async function save(write) {
		const response = await record.save(write);
		if (record.error) reportProblem(record.error);
		finished(page);
		return response;
	}

	/** @param {Person} person @param {DeskAction["name"]} name @param {() => Promise<Message>} write */
	async function perform(person, name, write) {
		try {
			const response = await save(async () => {
				const written = await write();
				const owner = isShown(page) ? ownName(person) : titleOf(person);
				if (written.code) await showCode(name, owner, written); // the reload then shows whether the code was used
				return written;
			});
			outcome = response.code ? "" : describeOutcome(name, response);
			if (response.notice && !isShown(page)) await showLateOutcome(person, response.notice);
		} catch (error) {
			if (isShown(page) || board.operator.ended.aborted) throw error;
			await showLateOutcome(person, describeError(error));
		}
	}

	/** @param {Person} person @returns {Tools} */
	function toolsFor(person) {
		const title = titleOf(person);
		/** @type {Tools["act"]} */
		const act = action => actionButton({ who: title, ...action }, write => perform(person, action.name, write));
		return { call, may, title, act, save, open, staff, loadCollectibles };
	}

	function draw() {
		const person = record.value;
		if (!person) return undefined;
		const tools = toolsFor(person);
		return h("section", { key: id, id: "desk" },
			drawHead(tools, person),
			h("div", { id: "badges" }, person.badges && drawBadges(tools, person)),
			h("div", { id: "restriction" }, person.moderation && drawRestriction(tools, person.moderation)),
			h("p", { role: "status", className: "status" }, outcome),
			person.timeline && history.draw(tools, { withSteps: hasSteps(store) }));
	}

	return page;
}
