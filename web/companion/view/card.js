/** The editor for the wearer's own card, and the short form that a new wearer sees first. */

import { Refused } from "../../lib/api.js";
import { kindLabels, kindOf } from "../../lib/contact.js";
import { button, make } from "../../lib/dom.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/friends.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {import("../../lib/memory.js").Memory} Memory
 * @typedef {HTMLInputElement | HTMLTextAreaElement} Input
 */

const words = inLanguage(languages);
const audiences = ["AUDIENCE_UNSPECIFIED", "AUDIENCE_FRIENDS", "AUDIENCE_EVERYONE"], [onlyMe, friends, everyone] = audiences;
const maxHandles = 10;
/** Keeps phone keyboards from changing addresses and usernames. */
const verbatim = { autocapitalize: "none", spellcheck: false, inputMode: "email", dir: "auto" };

/** The translated name of a contact kind. @param {string} label */
export const kindName = label => words.kinds[/** @type {"Email"} */ (label)] ?? label;

/** Shows below an input why the gateway refused its text, until the text changes. @param {Input} input @param {Refused} error */
export function showProblem(input, { metadata: { problem, limit } }) {
	const text = (words.problems[/** @type {"too_long"} */ (problem)] ?? words.problems.other)(limit);
	const message = make("small", { className: "invalid", role: "alert", id: `problem-${crypto.randomUUID()}` }, text);
	clearProblem(input);
	input.after(message);
	input.ariaInvalid = "true";
	input.setAttribute("aria-describedby", message.id);
	input.addEventListener("input", () => clearProblem(input), { once: true });
}

/** @param {Element} input */
export function clearProblem(input) {
	if (input.ariaInvalid) input.nextElementSibling?.remove();
	input.ariaInvalid = null;
	input.removeAttribute("aria-describedby");
}

/** Shows a SetCard error at its input and returns whether there is one. @param {unknown} error @param {Record<string, Input>} inputs by field path */
function showAtField(error, inputs) {
	const input = error instanceof Refused && inputs[error.metadata.field];
	if (!input) return false;
	showProblem(input, error);
	input.focus();
	return true;
}

/** Runs save on submit, one at a time, and reports its errors to the page. @param {HTMLFormElement} form @param {() => Promise<unknown>} save */
function onSubmit(form, save) {
	let queue = Promise.resolve();
	form.addEventListener("submit", event => {
		event.preventDefault();
		queue = queue.then(async () => {
			form.querySelectorAll("[aria-invalid]").forEach(clearProblem);
			await save();
		}).catch(detail => void form.dispatchEvent(new CustomEvent("problem", { bubbles: true, detail })));
	});
}

/**
 * Returns the details of the wearer's invitation. They are a convenience, so a failure gives undefined, as for no invitation.
 * @param {import("../../lib/app.js").App} app @returns {Promise<Message | undefined>}
 */
export const invitationDetails = app =>
	app.call("InvitationService/GetMyInvitation", {}, { signal: AbortSignal.timeout(5_000) }).then(({ attendee }) => attendee, () => undefined);

/** A first card from an invitation. Only the wearer sees its email address. @param {Message} details */
const suggestedCard = ({ name, organisation, email }) => ({
	name: { text: name, audience: friends }, organisation: { text: organisation, audience: friends }, handles: email ? [{ label: "", text: email, audience: onlyMe }] : [],
});

/** Shows the card that waits to be sent, or else the cached card and then the gateway's. @param {Memory} memory @param {(mine: Message) => void} show */
async function loadCard(memory, show) {
	const waiting = await memory.waiting("SetCard");
	if (waiting) show({ card: waiting.card, version: waiting.replaces, waiting: true });
	else await memory.read("GetMyCard", {}, show);
}

/** @param {string} label @param {string} value @param {number} [count] how many audiences to offer */
function audience(label, value, count = 2) {
	const select = make("select", { ariaLabel: `${label}: ${words.seenBy}` }, ...audiences.slice(0, count).map((value, i) => make("option", { value }, words.audiences[i])));
	select.value = value;
	return select;
}

/** One text of the card and its audience. @param {string} label @param {Message | undefined} field @param {Input} text @param {number} [count] */
function field(label, field, text, count) {
	Object.assign(text, { value: field?.text ?? "", ariaLabel: label, dir: "auto" });
	const to = audience(label, field?.text ? field.audience : friends, count);
	return { text, row: make("label", { className: "field" }, make("span", {}, label), text, to), read: () => ({ text: text.value, audience: to.value }) };
}

/** One contact. Choosing a kind sets the label, from which the gateway recognises the kind. @param {Message} [handle] */
function handleRow(handle = { label: "", text: "", audience: friends }) {
	const custom = handle.label && !kindLabels.includes(handle.label);
	const kind = make("select", { ariaLabel: words.kind, onchange: () => { label.hidden = kind.value !== "Other"; } },
		make("option", { value: "" }, words.automatic), ...[...kindLabels, "Other"].map(value => make("option", { value }, kindName(value))));
	kind.value = custom ? "Other" : handle.label;
	const label = make("input", { value: custom ? handle.label : "", hidden: !custom, placeholder: words.handleLabel, ariaLabel: words.handleLabel, dir: "auto" });
	const text = make("input", { ...verbatim, value: handle.text, placeholder: words.handleText, ariaLabel: words.handleText });
	const to = audience(words.handles, handle.audience);
	const recognised = make("small", { className: "recognised" }, handle.link ? `${kindName(kindOf(handle))} → ${handle.link.replace(/^\w+:\/*/, "")}`
		: !handle.kind ? "" : handle.label || kindOf(handle) ? words.copyOnly : words.chooseKind);
	const remove = button("×", () => {
		row.dispatchEvent(new Event("input", { bubbles: true }));
		row.dispatchEvent(new Event("remove"));
	}, { ariaLabel: words.remove, title: words.remove });
	const row = make("li", { oninput: event => event.target === to || recognised.replaceChildren() }, kind, to, remove, label, text, recognised);
	return { row, label, text, read: () => ({ label: label.hidden ? kind.value : label.value, text: text.value, audience: to.value }) };
}

/** @param {string} text @param {boolean} [checked] */
function box(text, checked = false) {
	const input = make("input", { type: "checkbox", checked });
	return { input, row: make("label", { className: "box" }, input, " ", text) };
}

/** The inputs of the editor, filled in from a card. @param {Message} card */
function cardFields(card) {
	const name = field(words.name, card.name, make("input", { autocomplete: "name" }), 3);
	const organisation = field(words.organisation, card.organisation, make("input"), 3), note = field(words.note, card.note, make("textarea"));
	/** @type {ReturnType<typeof handleRow>[]} */
	const handles = [];
	const list = make("ul", { className: "handles" }), more = button(words.addHandle, () => add().text.focus());
	/** @param {Message} [handle] */
	function add(handle) {
		const added = handleRow(handle);
		added.row.addEventListener("remove", () => {
			handles.splice(handles.indexOf(added), 1);
			added.row.remove();
			more.hidden = false;
			more.focus();
		});
		list.append(added.row);
		more.hidden = handles.push(added) >= maxHandles;
		return added;
	}
	for (const handle of card.handles?.length ? card.handles : [undefined]) add(handle);
	const [ghost, unlisted, onWall] = [box(words.ghost, card.ghost), box(words.unlisted, card.unlisted), box(words.onWall, card.onWall)];
	ghost.input.addEventListener("change", () => ghost.input.checked && ghost.input.form?.requestSubmit()); // hiding takes effect immediately
	return {
		rows: [name.row, organisation.row, note.row, make("fieldset", {}, make("legend", {}, words.handles), list, more), ghost.row, unlisted.row, onWall.row],
		read: () => ({
			name: name.read(), organisation: organisation.read(), note: note.read(), handles: handles.map(handle => handle.read()),
			ghost: ghost.input.checked, unlisted: unlisted.input.checked, onWall: onWall.input.checked,
		}),
		/** @returns {Record<string, Input>} */
		inputs: () => Object.fromEntries([["card.name.text", name.text], ["card.organisation.text", organisation.text], ["card.note.text", note.text],
			...handles.flatMap(({ label, text }, i) => [[`card.handles[${i}].label`, label], [`card.handles[${i}].text`, text]])]),
	};
}

/** The editor of the whole card. refresh loads the card, unless that would discard unsaved changes. @param {import("../companion.js").Visit} visit */
export function cardEditor({ app, memory }) {
	const status = make("p", { role: "status", className: "status" }), rows = make("div", { className: "fields" });
	const element = make("form", { className: "card", hidden: true }, make("h2", {}, words.card), rows, make("button", { className: "act" }, words.save), status);
	let fields = cardFields({}), version = "0", drawn = "", changed = false, saves = 0;
	/** The invitation's details, which fill the form until a card is saved. @type {Message | undefined} */
	let invited;
	const isBlank = (/** @type {Message} */ mine) => mine.version === "0" && !mine.waiting;

	/** @param {Message} mine */
	function show(mine) {
		const suggested = isBlank(mine) && invited && suggestedCard(invited), card = suggested || mine.card;
		const state = JSON.stringify([card, mine.version, mine.hidden]);
		if (changed || state === drawn) return;
		const controls = () => Array.from(rows.querySelectorAll("input, select, textarea")), focused = controls().findIndex(one => one === document.activeElement);
		[fields, version, drawn] = [cardFields(card ?? {}), mine.version, state];
		rows.replaceChildren(...suggested ? [make("small", {}, words.prefilled)] : [], ...fields.rows);
		/** @type {HTMLElement | undefined} */ (controls()[focused])?.focus();
		status.textContent = mine.hidden ? words.fromBackup : mine.waiting ? words.waiting : "";
		element.hidden = false;
	}

	/** Shows a SetCard error in the form and returns whether it could. @param {unknown} error */
	function refused(error) {
		const stale = error instanceof Refused && error.reason === "STALE" && error.metadata.version;
		if (element.hidden || !stale && !showAtField(error, fields.inputs())) return false;
		[version, changed] = [stale || version, true];
		status.textContent = stale ? words.stale : words.unsaved;
		return true;
	}

	element.addEventListener("input", () => {
		changed = true;
		status.textContent = words.unsaved;
	});
	onSubmit(element, async () => {
		changed = false;
		try {
			if (await memory.send("SetCard", { replaces: version, card: fields.read() })) status.textContent = words.waiting;
		} catch (error) {
			changed = true;
			if (!refused(error)) throw error;
		}
	});
	memory.addEventListener("refused", event => refused(/** @type {CustomEvent} */ (event).detail));
	memory.addEventListener("sent", event => {
		const { method, said } = /** @type {CustomEvent} */ (event).detail;
		if (method !== "SetCard") return;
		const visible = !element.hidden;
		version = said.version;
		saves++;
		show(said);
		if (visible && !changed) status.textContent = words.saved;
		void memory.see("GetMyCard", said);
	});
	return {
		element,
		refresh() {
			const before = saves;
			return loadCard(memory, async mine => {
				if (isBlank(mine)) invited ??= await invitationDetails(app);
				if (saves === before) show(mine); // a save in the meantime is newer
			});
		},
	};
}

/**
 * Asks a new wearer for a name and one contact, and calls done once they are saved or skipped.
 * @param {{ memory: Memory }} visit @param {() => void} done @param {Message} [invited] the invitation's details, which fill the form
 */
export function introduction({ memory }, done, invited) {
	const name = make("input", { name: "name", autocomplete: "name", dir: "auto", value: invited?.name ?? "" });
	const organisation = make("input", { name: "organisation", dir: "auto", value: invited?.organisation ?? "" });
	const contact = make("input", { ...verbatim, name: "contact", placeholder: words.contactPlaceholder, value: invited?.email ?? "" });
	const isPublic = box(words.publicName), shareContact = box(words.shareContact, !invited?.email);
	const form = make("form", { className: "introduction" }, make("h1", {}, words.introduce), invited && make("p", {}, words.prefilled),
		make("label", {}, words.name, name), !!invited?.organisation && make("label", {}, words.organisation, organisation), make("label", {}, words.contact, contact),
		!!invited?.email && shareContact.row, make("p", {}, invited?.email || invited?.organisation ? words.whoSeesInvited : words.whoSees), isPublic.row,
		make("button", { className: "act" }, words.proceed), button(words.skip, done));
	let finished = false;
	onSubmit(form, async () => {
		if (finished) return;
		if ([name, organisation, contact].some(input => input.value.trim())) {
			/** @type {Message} */
			let mine = {};
			await loadCard(memory, loaded => { mine = loaded; }); // another device may have saved a card already
			const card = { ...mine.card, handles: [{ label: "", text: contact.value, audience: shareContact.input.checked ? friends : onlyMe }, ...mine.card?.handles ?? []] };
			if (name.value.trim()) card.name = { text: name.value, audience: isPublic.input.checked ? everyone : friends };
			if (organisation.value.trim()) card.organisation = { text: organisation.value, audience: friends };
			try {
				await memory.send("SetCard", { replaces: mine.version ?? "0", card });
			} catch (error) {
				if (showAtField(error, { "card.name.text": name, "card.organisation.text": organisation, "card.handles[0].text": contact, "card.handles[0].label": contact })) return;
				throw error;
			}
		}
		finished = true;
		done();
	});
	return form;
}
