/** The controls of the card editor. */

import { kindLabels, kindOf } from "../../lib/contact.js";
import { button } from "../../lib/ui/action.js";
import { focus, h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import words from "../../words/friends.js";
import { otherKind, textNames } from "./card-values.js";
import { kindName } from "./contact.js";
import { box, everyone, friends, onlyMe, verbatim, withProblem } from "./form.js";

/**
 * @import { Audience } from "../../lib/messages.js"
 * @import { CardValues, Contact } from "./card-values.js"
 */
/**
 * @typedef {object} Editor
 * @property {CardValues} values
 * @property {Map<string, string>} problems the error of each input, by CardValues.inputAt
 * @property {() => void} markChanged is for changes without an input event
 * @property {() => void} save
 */

const maxContacts = 10;

/** @param {{ label: string, value: Audience, set: (audience: Audience) => void, mayBePublic?: boolean }} options */
function drawAudience({ label, value, set, mayBePublic }) {
	const offered = mayBePublic ? [onlyMe, friends, everyone] : [onlyMe, friends];
	return h("select", { ariaLabel: `${label}: ${words.seenBy}`, ...bind(value, set) },
		offered.map((audience, i) => h("option", { value: audience }, words.audiences[i])));
}

/** One text of the card and its audience. @param {Editor} editor @param {typeof textNames[number]} name */
function drawText({ values, problems }, name) {
	/** @param {string} text */
	function change(text) {
		values[name].text = text;
		problems.delete(name);
	}
	const label = words[name];
	const props = { ariaLabel: label, dir: "auto", ...bind(values[name].text, change) };
	const input = name === "note" ? h("textarea", props) : h("input", { ...props, autocomplete: name === "name" ? "name" : undefined });
	return h("label", { className: "field" },
		h("span", {}, label),
		withProblem(input, problems.get(name)),
		drawAudience({ label, value: values[name].audience, set: audience => values.setAudience(name, audience), mayBePublic: name !== "note" }));
}

/** Says how the gateway understood a contact. @param {Contact} contact */
function recognition({ stored }) {
	if (stored?.link) return `${kindName(kindOf(stored))} → ${stored.link.replace(/^\w+:\/*/, "")}`;
	if (!stored?.kind) return "";
	return stored.label || kindOf(stored) ? words.copyOnly : words.chooseKind;
}

/** @param {Editor} editor @param {Contact} contact */
function drawContact({ values, problems, markChanged }, contact) {
	const { id } = contact;

	/** @param {"kind" | "label" | "text"} part */
	const bindPart = part => bind(contact[part], value => {
		values.changeContact(id, { [part]: value, stored: undefined });
		problems.delete(`${part} ${id}`);
	});

	/** @param {"label" | "text"} part @param {string} label @param {import("../../lib/ui/draw.js").Props<HTMLInputElement>} props */
	const drawInput = (part, label, props) =>
		withProblem(h("input", { ...props, placeholder: label, ariaLabel: label, ...bindPart(part) }), problems.get(`${part} ${id}`));

	function remove() {
		values.removeContact(id);
		markChanged();
		focus(".card .handles + button");
	}

	return h("li", { key: id },
		h("select", { ariaLabel: words.kind, ...bindPart("kind") },
			h("option", { value: "" }, words.automatic),
			[...kindLabels, otherKind].map(value => h("option", { value }, kindName(value)))),
		drawAudience({ label: words.handles, value: contact.audience, set: audience => values.changeContact(id, { audience }) }),
		button("×", { ariaLabel: words.remove, title: words.remove, subject: `contact ${id}`, run: remove }),
		drawInput("label", words.handleLabel, { hidden: contact.kind !== otherKind, dir: "auto" }),
		drawInput("text", words.handleText, verbatim),
		h("small", { className: "recognised" }, recognition(contact)));
}

/** @param {Editor} editor */
function drawContacts(editor) {
	const { values } = editor;
	function add() {
		values.addContact();
		focus(".card .handles li:last-child input");
	}
	return h("fieldset", {},
		h("legend", {}, words.handles),
		h("ul", { className: "handles" }, values.contacts.map(contact => drawContact(editor, contact))),
		button(words.addHandle, { hidden: values.contacts.length >= maxContacts, run: add }));
}

/** @param {Editor} editor */
function drawVisibility({ values, save }) {
	const { narrow } = values;
	return [
		narrow && box(narrow.withPin ? words.onWallOnly : words.onWallWithoutPin, bind(narrow.checked, checked => values.setNarrow(checked))),
		box(words.onWall, bind(values.named, checked => values.setNamed(checked))),
		box(words.unlisted, bind(values.unlisted, checked => values.setUnlisted(checked))),
		box(words.ghost, {
			...bind(values.ghost, checked => { values.ghost = checked; }),
			subject: "ghost",
			onchange: () => values.ghost && save(), // hiding takes effect immediately
		}),
	];
}

/** @param {Editor} editor */
export const cardFields = editor => [textNames.map(name => drawText(editor, name)), drawContacts(editor), drawVisibility(editor)];
