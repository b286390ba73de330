/** The dialog that shows and edits one guest, or adds one. */

import { Refused } from "../../../lib/api.js";
import { button, copy, make } from "../../../lib/dom.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/guests.js";
import { loadDraft, saveDraft } from "../../drafts.js";
import { field, showFieldErrors } from "../../field.js";
import { actions, announce, callout, linkButton, openPerson, pageURL } from "../../parts.js";
import { applyAction, confirmAction, guestActions } from "./actions.js";
import { explain, isClosed, mailingWarning, nameOf, statusChip, statusOf, statusText } from "./status.js";

/** @import { Attendee, Guest } from "../../../lib/messages.js" */

const keys = /** @type {const} */ (["name", "email", "organisation", "ticket"]);
/** @param {(key: typeof keys[number]) => string | undefined} value @returns {Attendee} */
const details = value => ({ name: value("name") ?? "", email: value("email") ?? "", organisation: value("organisation") ?? "", ticket: value("ticket") ?? "" });

/** Resolves when the dialog closes. @param {import("../../router.js").Board} board @param {Guest} [guest] undefined adds a person */
export function guestDialog({ api, store, operator }, guest) {
	const draftName = `guest ${guest?.id ?? "new"}`, closed = isClosed(store);
	/** @type {{ was: Attendee, typed: Attendee } | undefined} */
	const draft = guest?.state === "GUEST_STATE_JOINED" ? undefined : loadDraft(operator.games, draftName);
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
	}

	/** Reads the guest again. Fields that were not edited get the stored values. @returns {Promise<string[]>} what has changed in the others */
	async function refresh() {
		const [now] = (await api.call("GuestService/ListGuests", { selection: { ids: [guest?.id ?? ""] } })).guests;
		if (!now) throw new Error(words.gone);
		const mine = typed(), before = was;
		[guest, was] = [now, details(key => now.attendee?.[key])];
		setTyped(details(key => mine[key] === before[key] ? was[key] : mine[key]));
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
		const usable = !!one.link && !closed;
		return actions(usable && copyLink, usable && one.mail !== "MAIL_STATE_NO_ADDRESS" && linkButton(words.sendOne, pageURL("mail", query)),
			usable && linkButton(words.print, pageURL("print", query)), ...changes,
			one.state === "GUEST_STATE_JOINED" && button(words.atDesk, () => openPerson(one.wearer || one.id)));
	}

	function describe() {
		const locked = closed || guest?.state === "GUEST_STATE_JOINED";
		for (const input of inputs) input.readOnly = locked;
		[title.textContent, submit.hidden] = [guest ? nameOf(guest) : words.add, locked];
		if (!guest) return about.replaceChildren(make("p", { className: "quiet" }, words.addMeans), mailingWarning(store));
		const status = statusOf(guest), unused = guest.state !== "GUEST_STATE_JOINED";
		about.replaceChildren(make("div", { className: "guest-status" },
			make("p", {}, statusChip(status, statusText(guest, store.now())), " ", make("small", {}, guest.lists.join(", ") || words.noList)),
			make("p", {}, words.statuses[status][1]),
			unused && !!guest.mailFailure && make("p", { className: "quiet" }, words.serverSaid, " ", make("span", { lang: "en" }, guest.mailFailure)),
			unused && guest.newAddress && make("p", { className: "quiet" }, words.earlierAddress)), controls(guest));
	}

	async function save() {
		try {
			if (guest) await api.call("GuestService/EditGuest", { id: guest.id, attendee: typed(), was, keepLink: keepLink.get() });
			else await api.call("GuestService/AddGuest", { attendee: typed() });
			announce(guest ? shared.saved : words.added({ name: typed().name.trim() || typed().email.trim() }));
			finish();
		} catch (error) {
			if (showFieldErrors(fields, error)) return;
			if (!guest || !(error instanceof Refused && ["STALE", "CODE_SPENT"].includes(error.reason))) throw error;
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
		resolve(undefined);
	}));
}
