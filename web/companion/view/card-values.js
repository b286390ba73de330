/** Converts between a card and the values of its editor's controls. */

import { kindLabels } from "../../lib/contact.js";
import { everyone, friends, onlyMe } from "./form.js";

/**
 * @import { Attendee, Audience, Field } from "../../lib/messages.js"
 * @import { Draft } from "../model/outbox.js"
 */
/**
 * @typedef {object} Contact
 * @property {number} id identifies its row
 * @property {string} kind "", one of kindLabels, or otherKind. It becomes the label, from which the gateway recognises the kind
 * @property {string} label is used with otherKind
 * @property {string} text
 * @property {Audience} audience
 * @property {Draft["handles"][number]} [stored] has what the gateway recognised, until the contact is edited
 */

export const otherKind = "Other";
export const textNames = /** @type {const} */ (["name", "organisation", "note"]);

/** A first card from an invitation. Only the wearer sees its email address. @param {Attendee} details @returns {Draft} */
export const suggestedCard = ({ name, organisation, email }) => ({
	name: { text: name, audience: friends },
	organisation: { text: organisation, audience: friends },
	handles: email ? [{ label: "", text: email, audience: onlyMe }] : [],
});

/** @param {Field} [field] @returns {Field} */
const editable = field => field?.text ? { text: field.text, audience: field.audience } : { text: "", audience: friends };

export class CardValues {
	name = editable();
	organisation = editable();
	note = editable();
	/** @type {Contact[]} */
	contacts = [];
	ghost = false;
	unlisted = false;
	/** The one choice that names the wearer in public, as at joining. It sets the values that would contradict it, and follows them. */
	named = false;
	/** A narrower consent to the wall, which stays until the wearer changes it. @type {{ checked: boolean, withPin: boolean } | undefined} */
	narrow;
	/** The name's audience if the wearer stops being named in public. @type {Audience} */
	#unnamed = friends;
	#lastID = 0;

	/** Replaces every value. Contacts keep the ids of their positions, so the focus stays. @param {Partial<Draft>} card */
	load(card) {
		for (const name of textNames) this[name] = editable(card[name]);
		const ids = this.contacts.map(contact => contact.id);
		this.contacts = [];
		const handles = card.handles?.length ? card.handles : [undefined];
		handles.forEach((handle, i) => this.addContact(handle, ids[i]));
		this.ghost = !!card.ghost;
		this.unlisted = !!card.unlisted;
		this.named = !!card.onWall && !!card.pinOnWall && this.name.audience === everyone;
		this.narrow = card.onWall && !this.named ? { checked: true, withPin: !!card.pinOnWall } : undefined;
		this.#unnamed = this.name.audience === everyone ? friends : this.name.audience;
	}

	/** @returns {Draft} */
	toCard() {
		const pinOnWall = this.named || this.#onWallOnly;
		return {
			name: { ...this.name },
			organisation: { ...this.organisation },
			note: { ...this.note },
			handles: this.contacts.map(({ kind, label, text, audience }) => ({ label: kind === otherKind ? label : kind, text, audience })),
			ghost: this.ghost,
			unlisted: this.unlisted,
			onWall: this.named || !!this.narrow?.checked,
			...pinOnWall && { pinOnWall }, // older gateways reject pinOnWall, even if it is false
		};
	}

	/** Names the input for a field of SetCard, such as "note", or "text 3" for the contact with id 3. @param {string} [path] */
	inputAt(path = "") {
		const [, index, part] = /^card\.handles\[(\d+)\]\.(label|text)$/.exec(path) ?? [];
		const contact = this.contacts[Number(index)];
		return contact ? `${part} ${contact.id}` : textNames.find(name => path === `card.${name}.text`);
	}

	/** @param {Contact["stored"]} [stored] */
	addContact(stored, id = ++this.#lastID) {
		const { label = "", text = "", audience = friends } = stored ?? {};
		const isCustom = label !== "" && !kindLabels.includes(label);
		this.contacts.push({ id, kind: isCustom ? otherKind : label, label: isCustom ? label : "", text, audience, stored });
	}

	/** @param {number} id @param {Partial<Contact>} changes */
	changeContact(id, changes) {
		this.contacts = this.contacts.map(contact => contact.id === id ? { ...contact, ...changes } : contact);
	}

	/** @param {number} id */
	removeContact(id) {
		this.contacts = this.contacts.filter(contact => contact.id !== id);
	}

	/** @param {typeof textNames[number]} name @param {Audience} audience */
	setAudience(name, audience) {
		this[name].audience = audience;
		if (name !== "name") return;
		if (audience !== everyone) {
			this.named = false;
		} else if (this.narrow && this.#onWallOnly) {
			this.narrow.checked = false;
			this.named = !this.unlisted;
		}
	}

	/** @param {boolean} named */
	setNamed(named) {
		this.named = named;
		this.name.audience = named ? everyone : this.#unnamed;
		if (!named) return;
		this.unlisted = false;
		if (this.narrow) this.narrow.checked = false;
	}

	/** @param {boolean} checked */
	setNarrow(checked) {
		if (!this.narrow) return;
		this.narrow.checked = checked;
		if (checked) this.named = false;
		if (this.narrow.withPin && this.name.audience === everyone) this.name.audience = this.#unnamed;
	}

	/** @param {boolean} unlisted */
	setUnlisted(unlisted) {
		this.unlisted = unlisted;
		if (unlisted) this.named = false;
	}

	/** Whether the wall shows the name and the pin, although the name is not public elsewhere. */
	get #onWallOnly() {
		return !!this.narrow?.checked && this.narrow.withPin;
	}
}
