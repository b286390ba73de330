/** The editor for the wearer's own card. */

import { button, make } from "../lib/dom.js";
import { inLanguage } from "../lib/words.js";
import * as languages from "../words/companion.js";

/** @typedef {import("../lib/api.js").Message} Message */

const words = inLanguage(languages);
const audiences = ["AUDIENCE_UNSPECIFIED", "AUDIENCE_FRIENDS", "AUDIENCE_EVERYONE"];
/** So many handles a card has at most. */
const mostHandles = 10;

/** Who sees a field. Only a name and an organisation may be for everyone. @param {string} label @param {string} value @param {number} [most] */
function audience(label, value, most = 2) {
	const select = make("select", { ariaLabel: `${label}: ${words.seenBy}` }, ...audiences.slice(0, most).map((value, i) => make("option", { value }, words.audiences[i])));
	select.value = value;
	return select;
}

/**
 * One text of the card, and who sees it.
 * @param {string} label @param {Message | undefined} field @param {number} size characters at most @param {number} [most] audiences
 */
function field(label, field, size, most) {
	const text = make(size > 100 ? "textarea" : "input", { value: field?.text ?? "", maxLength: size, ariaLabel: label });
	const to = audience(label, field?.text ? field.audience : "AUDIENCE_FRIENDS", most);
	return { row: make("label", { className: "field" }, make("span", {}, label), text, to), read: () => ({ text: text.value, audience: to.value }) };
}

/** @param {Message} [handle] */
function handleRow(handle = { label: "", text: "", audience: "AUDIENCE_FRIENDS" }) {
	const [label, text] = [make("input", { value: handle.label, maxLength: 30, placeholder: words.handleLabel, ariaLabel: words.handleLabel }),
		make("input", { value: handle.text, maxLength: 200, placeholder: words.handleText, ariaLabel: words.handleText })];
	const to = audience(words.handles, handle.audience, 2);
	return { row: make("li", {}, label, text, to), read: () => ({ label: label.value, text: text.value, audience: to.value }) };
}

/** @param {string} text @param {boolean} [checked] */
function box(text, checked = false) {
	const input = make("input", { type: "checkbox", checked });
	return { row: make("label", { className: "box" }, input, " ", text), read: () => input.checked };
}

/** The form of the own card. @param {import("../lib/memory.js").Memory} memory @param {Message} mine */
export function cardForm(memory, { card = {}, version, hidden }) {
	const status = make("p", { role: "status", className: "status" }, hidden ? words.fromBackup : "");
	const [name, organisation, note] = [field(words.name, card.name, 80, 3), field(words.organisation, card.organisation, 80, 3), field(words.note, card.note, 500)];
	const handles = (card.handles ?? []).map(handleRow);
	const list = make("ul", { className: "handles" });
	const more = button(words.addHandle, () => { handles.push(handleRow()); drawHandles(); });
	const drawHandles = () => {
		list.replaceChildren(...handles.map((/** @type {{ row: Node }} */ handle) => handle.row));
		more.hidden = handles.length >= mostHandles;
	};
	if (!handles.length) handles.push(handleRow());
	drawHandles();
	const [ghost, unlisted, onWall] = [box(words.ghost, card.ghost), box(words.unlisted, card.unlisted), box(words.onWall, card.onWall)];
	const read = () => ({
		name: name.read(), organisation: organisation.read(), note: note.read(),
		handles: handles.map((/** @type {{ read: () => Message }} */ handle) => handle.read()).filter((/** @type {Message} */ handle) => handle.text),
		ghost: ghost.read(), unlisted: unlisted.read(), onWall: onWall.read(),
	});
	let changed = false; // since it was sent
	memory.addEventListener("sent", event => {
		const { method, said } = /** @type {CustomEvent} */ (event).detail;
		if (method !== "SetCard") return;
		version = said.version;
		if (!changed) status.textContent = words.saved;
		void memory.see("GetMyCard", said);
	});
	const send = button(words.save, async () => {
		changed = false;
		if (await memory.send("SetCard", { replaces: version, card: read() })) status.textContent = words.waiting;
	}, { className: "act" });
	ghost.row.addEventListener("change", () => ghost.read() && send.click()); // who hides means now, and nothing half written is shown by it
	const oninput = () => {
		if (!changed) status.textContent = words.unsaved;
		changed = true;
	};
	return make("form", { oninput, onsubmit: event => event.preventDefault() }, make("h2", {}, words.card), name.row, organisation.row, note.row,
		make("fieldset", {}, make("legend", {}, words.handles), list, more), ghost.row, unlisted.row, onWall.row, send, status);
}
