/** The dialog that shows and edits one guest, or adds one. */

import { Refused } from "../../../lib/api.js";
import { Action, button, form, submitButton } from "../../../lib/ui/action.js";
import { showDialog } from "../../../lib/ui/dialog.js";
import { focus, focusIfLost, h, redraw, withProps } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import { copyButton } from "../../../lib/ui/share.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/guests.js";
import main from "../../../words/board/main.js";
import { findSamePerson } from "../../desk/sameperson.js";
import { field, FieldErrors, fieldErrors } from "../../field.js";
import { same } from "../../merge.js";
import { actions, announce, callout, linkButton, openPerson, pageURL, technical } from "../../parts.js";
import { applyAction, confirmAction, confirmDeletion, guestActions } from "./actions.js";
import { detailNames, Details, hasJoined } from "./details.js";
import { explain, isClosed, mailingWarning, nameOf, statusChip, statusOf, statusText } from "./status.js";

/**
 * @import { Attendee, Guest } from "../../../lib/messages.js"
 * @typedef {{ attendee: Attendee, was: Attendee, keepLink: boolean }} Entry what the form holds
 */

/** Translates the gateway's refusal of a detail. @param {unknown} error */
function translated(error) {
	if (!(error instanceof Refused)) return error;
	const { field: name, problem } = error.metadata;
	const text = /** @type {Record<string, string>} */ (main.detailProblems)[problem];
	if (!text) return error;
	return new FieldErrors({ [name === "name" ? "attendee.name" : name]: text });
}

/** @param {Guest} guest @param {{ now: number, locked: boolean }} options */
function drawStatus(guest, { now, locked }) {
	const status = statusOf(guest);
	const joined = hasJoined(guest);
	return h("div", { className: "guest-status" },
		h("p", {}, statusChip(status, statusText(guest, now)), " ", h("small", {}, guest.lists.join(", ") || words.noList)),
		h("p", {}, words.statuses[status][1]),
		!joined && guest.mailFailure && technical(guest.mailFailure),
		joined && !locked && h("p", { className: "quiet" }, main.correctName.means),
		!joined && guest.newAddress && h("p", { className: "quiet" }, words.earlierAddress));
}

/** Draws the invitations that a new person may already have. @param {Guest[]} matches @param {(guest: Guest) => void} choose */
function drawMatches(matches, choose) {
	const rows = matches.map(guest => {
		const { organisation, email, ticket } = guest.attendee ?? {};
		return h("li", { key: guest.id }, h("button", { type: "button", subject: guest.id, onclick: () => choose(guest) },
			h("strong", {}, h("bdi", {}, nameOf(guest))),
			statusChip(statusOf(guest)),
			h("small", {}, [organisation, email, ticket].map(text => text && h("bdi", {}, text)))));
	});
	return callout("warning", h("p", {}, main.alreadyInvited.means), h("ul", { className: "same-person" }, rows));
}

/**
 * @param {import("../../router.js").Board} board @param {import("./list.js").Guests} list @param {Guest} [listed] undefined adds a person
 * @returns {Promise<Guest | undefined>} when the dialog closes, the existing guest whom the organiser chose instead of adding a person
 */
export async function guestDialog({ api, store, operator, may }, list, listed) {
	/** It has no value until a new person is added. @type {Resource<Guest>} */
	const stored = new Resource(load);
	const matches = new Resource((/** @type {Attendee} */ typed) => findSamePerson(typed, search));
	const details = new Details(operator.games, listed);
	const action = new Action();
	const closed = isClosed(store);
	let keepLink = false;
	/** @type {Record<string, string>} */
	let errors = {};
	/** What someone else has changed meanwhile. @type {string[]} */
	let conflict = [];
	/** @type {Guest | undefined} */
	let chosen;
	let wanted = true;

	const isLocked = () => closed || hasJoined(stored.value) && !may("support");

	async function load() {
		const { guests } = await api.call("GuestService/ListGuests", { selection: { ids: [stored.value?.id ?? ""] }, everyone: true });
		if (!guests.length) throw new Error(words.gone);
		return guests[0];
	}

	/** @param {string} query */
	async function search(query) {
		return (await api.call("GuestService/ListGuests", { selection: { query } })).guests;
	}

	function close() {
		wanted = false;
		redraw();
	}

	/** @param {Guest} [other] the guest to show instead */
	function discard(other) {
		chosen = other;
		details.discard();
		matches.clear();
		close();
	}

	/** @param {keyof Attendee} name @param {string} value */
	function edit(name, value) {
		details.edit({ [name]: value });
		delete errors[`attendee.${name}`];
		if (matches.value) matches.clear();
	}

	function followStored() {
		if (stored.error) throw stored.error;
		if (stored.value) details.follow(stored.value);
	}

	/** Closes the dialog, unless something was typed during the save. @param {Guest} guest @param {Attendee} sent */
	function finishSave(guest, sent) {
		details.follow(guest, sent);
		keepLink = false;
		conflict = [];
		if (!details.isEdited) close();
	}

	/** Adds a person, unless they may already have an invitation. @param {Attendee} attendee */
	async function addIfNew(attendee) {
		matches.clear();
		const found = await matches.open(attendee);
		if (matches.error) throw matches.error;
		if (!found) return; // the entry was discarded
		if (!found.length) await add(attendee);
		else if (same(attendee, details.typed)) focus(".guest-dialog .same-person button");
		else matches.clear(); // the next press checks the edited text
	}

	/** @param {Attendee} attendee */
	async function add(attendee) {
		const response = await list.save(() => api.call("GuestService/AddGuest", { attendee }));
		const guest = /** @type {Guest} */ (response.guest);
		stored.set(guest);
		matches.clear();
		announce(words.added({ name: attendee.name.trim() || attendee.email.trim() }));
		finishSave(guest, attendee);
	}

	/** @param {Guest} guest @param {Entry} entry @returns {Promise<Guest>} the guest afterwards */
	async function write(guest, entry) {
		const { id } = guest;
		if (!hasJoined(guest)) return /** @type {Guest} */ ((await api.call("GuestService/EditGuest", { id, ...entry })).guest);
		await api.call("OrganiserService/CorrectName", { id, name: entry.attendee.name, was: entry.was.name });
		// The gateway may have normalised the name. The save has succeeded even if reading it fails.
		return load().catch(() => ({ ...guest, attendee: entry.attendee }));
	}

	/** @param {Guest} guest @param {Entry} entry */
	async function save(guest, entry) {
		try {
			const saved = await stored.save(() => list.save(() => write(guest, entry)), response => response);
			announce(shared.saved);
			finishSave(saved, entry.attendee);
		} catch (error) {
			if (!(wanted && error instanceof Refused && ["STALE", "CODE_SPENT"].includes(error.reason))) throw error;
			await stored.refresh();
			followStored();
			const changed = detailNames.filter(name => details.was[name] !== entry.was[name]);
			const theirs = changed.map(name => shared.theirValue({ field: words.fields[name], value: details.was[name] }));
			conflict = [error.reason === "STALE" ? shared.stale : words.joinedMeanwhile, ...theirs];
		}
	}

	/** @param {{ guest?: Guest, offered: Guest[] }} shown */
	async function submit({ guest, offered }) {
		if (isLocked()) return;
		const attendee = details.typed;
		errors = {};
		try {
			if (guest) await save(guest, { attendee, was: details.was, keepLink });
			else if (offered.length) await add(attendee);
			else await addIfNew(attendee);
		} catch (error) {
			errors = fieldErrors(translated(error));
			const explained = wanted && focus(".guest-dialog [aria-invalid=true]");
			if (!explained) throw translated(error);
		}
	}

	/** @param {import("./actions.js").GuestAction} name @param {Guest} guest */
	async function change(name, guest) {
		if (!await confirmAction(name, nameOf(guest))) return;
		await stored.save(() => list.save(() => applyAction(api, name, { ids: [guest.id] })));
		followStored();
		focusIfLost(".guest-dialog menu button");
	}

	/** @param {Guest} guest */
	async function deleteGuest(guest) {
		const deleteThem = await confirmDeletion(api, { ids: [guest.id] }, nameOf(guest));
		if (!deleteThem) return;
		await list.save(deleteThem);
		discard();
	}

	/** The controls apply to the stored details, which must be the ones on screen. */
	function refuseUnsaved() {
		focus(".guest-dialog menu .act");
		throw new Error(words.saveFirst);
	}

	/** @param {string} label @param {() => unknown} run */
	const drawButton = (label, run) => button(label, { action, run: details.isEdited ? refuseUnsaved : run });

	/** @param {string} label @param {string} href */
	const drawLink = (label, href) => withProps(linkButton(label, href), {
		onclick(event) {
			if (!details.isEdited) return;
			event.preventDefault();
			void action.run(refuseUnsaved);
		},
	});

	/** @param {Guest} guest */
	function drawControls(guest) {
		const query = { selection: JSON.stringify({ ids: [guest.id] }) };
		const joined = hasJoined(guest);
		return actions(
			!closed && guest.link && [
				details.isEdited ? drawButton(words.copyLink, refuseUnsaved) : copyButton({ label: words.copyLink, text: guest.link }),
				guest.mail !== "MAIL_STATE_NO_ADDRESS" && drawLink(words.sendOne, pageURL("mail", query)),
				drawLink(words.print, pageURL("print", query)),
			],
			!closed && guestActions.map(({ name, appliesTo }) =>
				appliesTo.states?.includes(guest.state) && drawButton(words.actions[name].one, () => change(name, guest))),
			!closed && !joined && drawButton(words.delete.one, () => deleteGuest(guest)),
			!closed && joined && guest.attendee?.name && drawLink(main.badges.print, pageURL("print", { ...query, kind: "badges" })),
			joined && drawButton(words.atDesk, () => openPerson(guest.wearer || guest.id)));
	}

	function drawFields() {
		const { was, typed } = details;
		const newAddress = was.email && typed.email.trim().toLowerCase() !== was.email.toLowerCase();
		return [
			detailNames.map(name => field({
				label: words.fields[name],
				error: errors[`attendee.${name}`],
				readOnly: isLocked() || hasJoined(stored.value) && name !== "name",
				dir: "auto", autocomplete: "off", spellcheck: false,
				...name === "email" && { inputMode: "email", autocapitalize: "off" },
				...bind(typed[name], value => edit(name, value)),
			})),
			newAddress && field({ label: words.keepLink, hint: words.keepLinkHint, ...bind(keepLink, checked => keepLink = checked) }),
		];
	}

	/** @param {Guest[]} offered */
	function drawSubmit(offered) {
		if (!offered.length) return submitButton(stored.value ? shared.save : words.addYes, { action });
		return submitButton(main.alreadyInvited.someoneElse, { action, className: "", subject: offered.map(({ id }) => id).join() });
	}

	function draw() {
		const guest = stored.value;
		const offered = matches.value ?? [];
		const locked = isLocked();
		return h("dialog", { className: "guest-dialog", "aria-labelledby": "guest-title" },
			form({ action, run: () => submit({ guest, offered }), onmount: (_, signal) => addEventListener("hashchange", close, { signal }) },
				h("h2", { id: "guest-title", dir: "auto" }, guest ? nameOf(guest) : words.add),
				h("div", { className: "stack" },
					guest && [drawStatus(guest, { now: store.now(), locked }), drawControls(guest)],
					!guest && [h("p", { className: "quiet" }, words.addMeans), mailingWarning(store)]),
				h("div", { role: "alert" },
					offered.length > 0 && drawMatches(offered, discard),
					conflict.length > 0 && callout("warning", conflict.map(text => h("p", {}, text)))),
				drawFields(),
				h("p", { className: "error", role: "alert" }, explain(action.error)),
				h("menu", {},
					button(details.isEdited ? shared.discard : shared.close, { subject: details.isEdited ? "edits" : undefined, run: () => discard() }),
					!locked && drawSubmit(offered))));
	}

	if (listed) stored.set(listed);
	await showDialog(() => wanted ? draw() : undefined);
	wanted = false;
	return chosen;
}
