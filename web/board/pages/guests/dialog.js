/** The dialog that shows and edits one guest, or adds one. */

import { Refused } from "../../../lib/api.js";
import { button, copy, make } from "../../../lib/dom.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/guests.js";
import main from "../../../words/board/main.js";
import { findSamePerson } from "../../desk/sameperson.js";
import { loadDraft, saveDraft } from "../../drafts.js";
import { field, FieldErrors, showFieldErrors } from "../../field.js";
import { actions, announce, callout, linkButton, openPerson, pageURL, technical } from "../../parts.js";
import { applyAction, confirmAction, confirmDeletion, guestActions } from "./actions.js";
import { explain, isClosed, mailingWarning, nameOf, statusChip, statusOf, statusText } from "./status.js";

/** @import { Attendee, Guest } from "../../../lib/messages.js" */

const keys = /** @type {const} */ (["name", "email", "organisation", "ticket"]);
/** @param {(key: typeof keys[number]) => string | undefined} value @returns {Attendee} */
const details = value => ({ name: value("name") ?? "", email: value("email") ?? "", organisation: value("organisation") ?? "", ticket: value("ticket") ?? "" });

/** Translates the gateway's refusal of a detail. @param {unknown} error */
function translated(error) {
	if (!(error instanceof Refused)) return error;
	const { field: name, problem } = error.metadata, text = /** @type {Record<string, string>} */ (main.detailProblems)[problem];
	return text ? new FieldErrors({ [name === "name" ? "attendee.name" : name]: text }) : error;
}

/**
 * @param {import("../../router.js").Board} board @param {Guest} [guest] undefined adds a person
 * @returns {Promise<Guest | undefined>} when the dialog closes, the existing guest whom the organiser chose instead of adding a person
 */
export function guestDialog({ api, store, operator, may }, guest) {
	const hasJoined = () => guest?.state === "GUEST_STATE_JOINED";
	/** @type {Guest | undefined} */
	let chosen;
	let offered = false; // whether the existing invitations for the typed details are on screen
	const draftName = `guest ${guest?.id ?? "new"}`, closed = isClosed(store);
	/** @type {{ was: Attendee, typed: Attendee } | undefined} */
	const draft = hasJoined() ? undefined : loadDraft(operator.games, draftName);
	let was = draft?.was ?? details(key => guest?.attendee?.[key]);

	const inputs = keys.map(key => make("input", { dir: "auto", autocomplete: "off", spellcheck: false, ...key === "email" && { inputMode: "email", autocapitalize: "off" } }));
	const fields = Object.fromEntries(keys.map((key, i) => [`attendee.${key}`, field(words.fields[key], inputs[i])]));
	const typed = () => details(key => inputs[keys.indexOf(key)].value);
	const keepLink = field(words.keepLink, make("input", { type: "checkbox" }), words.keepLinkHint);
	const about = make("div", { className: "stack" }), conflict = make("div", { role: "alert" }), failure = make("p", { className: "error", role: "alert" });
	const title = make("h2", { id: "guest-title", dir: "auto" }), submit = make("button", { className: "act" }, guest ? shared.save : words.addYes);
	const cancel = button("", finish);
	const form = make("form", {}, title, about, conflict, ...Object.values(fields).map(one => one.element), keepLink.element, failure, make("menu", {}, cancel, submit));
	const dialog = make("dialog", { className: "guest-dialog" }, form);

	function finish() {
		saveDraft(operator.games, draftName, undefined);
		dialog.close();
	}

	/** @param {Attendee} values */
	function setTyped(values) {
		keys.forEach((key, i) => { inputs[i].value = values[key]; });
		edited();
	}

	function edited() {
		const now = typed(), dirty = keys.some(key => now[key] !== was[key]);
		saveDraft(operator.games, draftName, dirty ? { was, typed: now } : undefined);
		keepLink.element.hidden = !was.email || now.email.trim().toLowerCase() === was.email.toLowerCase();
		cancel.textContent = dirty ? shared.discard : shared.close;
		if (offered) offer([]);
	}

	/** Shows the invitations that a new person may already have. @param {Guest[]} existing */
	function offer(existing) {
		offered = existing.length > 0;
		submit.textContent = offered ? main.alreadyInvited.someoneElse : words.addYes;
		submit.classList.toggle("act", !offered);
		conflict.replaceChildren(...offered ? [callout("warning", make("p", {}, main.alreadyInvited.means), make("ul", { className: "same-person" }, ...existing.map(existingRow)))] : []);
		conflict.querySelector("button")?.focus();
	}

	/** @param {Guest} one */
	function existingRow(one) {
		const { organisation, email, ticket } = one.attendee ?? {}, row = button("", () => {
			chosen = one;
			finish();
		});
		row.append(make("strong", {}, make("bdi", {}, nameOf(one))), statusChip(statusOf(one)),
			make("small", {}, ...[organisation, email, ticket].map(text => text && make("bdi", {}, text))));
		return make("li", {}, row);
	}

	/** Reads the guest again. Fields that were not edited get the stored values. @returns {Promise<string[]>} what has changed in the others */
	async function refresh() {
		const [now] = (await api.call("GuestService/ListGuests", { selection: { ids: [guest?.id ?? ""] }, everyone: true })).guests;
		if (!now) throw new Error(words.gone);
		const mine = typed(), before = was;
		[guest, was] = [now, details(key => now.attendee?.[key])];
		setTyped(details(key => mine[key] === before[key] || hasJoined() && key !== "name" ? was[key] : mine[key]));
		describe();
		return keys.filter(key => was[key] !== before[key]).map(key => shared.theirValue({ field: words.fields[key], value: was[key] }));
	}

	/** @param {() => Promise<unknown>} task */
	async function attempt(task) {
		failure.textContent = "";
		await task().catch(error => { failure.textContent = explain(error); });
	}

	/** @param {Guest} one */
	function controls(one) {
		const copyLink = button(words.copyLink, () => copy(one.link, copyLink)), query = { selection: JSON.stringify({ ids: [one.id] }) };
		const changes = guestActions.filter(([, { states }]) => !closed && states?.includes(one.state)).map(([action]) =>
			button(words.actions[action].one, () => attempt(async () => {
				if (!await confirmAction(action, nameOf(one))) return;
				await applyAction(api, action, { ids: [one.id] });
				await refresh();
				cancel.focus();
			})));
		const remove = !closed && one.state !== "GUEST_STATE_JOINED" && button(words.delete.one, () => attempt(async () => {
			const deleteThem = await confirmDeletion(api, { ids: [one.id] }, nameOf(one));
			await deleteThem?.().then(finish);
		}));
		const usable = !!one.link && !closed;
		return actions(usable && copyLink, usable && one.mail !== "MAIL_STATE_NO_ADDRESS" && linkButton(words.sendOne, pageURL("mail", query)),
			usable && linkButton(words.print, pageURL("print", query)), ...changes, remove,
			hasJoined() && !closed && !!one.attendee?.name && linkButton(main.badges.print, pageURL("print", { ...query, kind: "badges" })),
			one.state === "GUEST_STATE_JOINED" && button(words.atDesk, () => openPerson(one.wearer || one.id)));
	}

	function describe() {
		const locked = closed || hasJoined() && !may("support");
		inputs.forEach((input, i) => { input.readOnly = locked || hasJoined() && keys[i] !== "name"; });
		[title.textContent, submit.hidden] = [guest ? nameOf(guest) : words.add, locked];
		if (!guest) return about.replaceChildren(make("p", { className: "quiet" }, words.addMeans), mailingWarning(store));
		const status = statusOf(guest), unused = guest.state !== "GUEST_STATE_JOINED";
		about.replaceChildren(make("div", { className: "guest-status" },
			make("p", {}, statusChip(status, statusText(guest, store.now())), " ", make("small", {}, guest.lists.join(", ") || words.noList)),
			make("p", {}, words.statuses[status][1]),
			unused && !!guest.mailFailure && technical(guest.mailFailure),
			!unused && !locked && make("p", { className: "quiet" }, main.correctName.means),
			unused && guest.newAddress && make("p", { className: "quiet" }, words.earlierAddress)), controls(guest));
	}

	async function save() {
		try {
			if (!guest && !offered) {
				offer(await findSamePerson(typed(), async query => (await api.call("GuestService/ListGuests", { selection: { query } })).guests));
				if (offered) return;
			}
			if (guest && hasJoined()) await api.call("OrganiserService/CorrectName", { id: guest.id, name: typed().name, was: was.name });
			else if (guest) await api.call("GuestService/EditGuest", { id: guest.id, attendee: typed(), was, keepLink: keepLink.get() });
			else await api.call("GuestService/AddGuest", { attendee: typed() });
			announce(guest ? shared.saved : words.added({ name: typed().name.trim() || typed().email.trim() }));
			finish();
		} catch (error) {
			if (showFieldErrors(fields, translated(error))) return;
			if (!guest || !(error instanceof Refused && ["STALE", "CODE_SPENT"].includes(error.reason))) throw translated(error);
			const theirs = await refresh();
			conflict.replaceChildren(callout("warning", make("p", {}, error.reason === "STALE" ? shared.stale : words.joinedMeanwhile), ...theirs.map(text => make("p", {}, text))));
		}
	}

	// The actions apply to the stored details, which must be the ones on screen.
	about.addEventListener("click", event => {
		if (!/** @type {Element} */ (event.target).closest("a, button") || keys.every(key => typed()[key] === was[key])) return;
		event.preventDefault();
		event.stopPropagation();
		failure.textContent = words.saveFirst;
		submit.focus();
	}, { capture: true });
	form.addEventListener("input", edited);
	form.addEventListener("submit", async event => {
		event.preventDefault();
		if (submit.hidden || submit.ariaDisabled === "true") return;
		submit.ariaDisabled = "true";
		await attempt(save);
		submit.ariaDisabled = "false";
	});
	setTyped(draft?.typed ?? was);
	describe();
	dialog.setAttribute("aria-labelledby", title.id);
	document.body.append(dialog);
	dialog.showModal();
	const leave = () => dialog.close();
	addEventListener("hashchange", leave);
	return new Promise(resolve => dialog.addEventListener("close", () => {
		removeEventListener("hashchange", leave);
		dialog.remove();
		resolve(chosen);
	}));
}
