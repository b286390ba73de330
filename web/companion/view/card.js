/** The editor for the wearer's own card. It follows the store, unless that would discard unsaved changes. */

import { Action, form, submitButton } from "../../lib/ui/action.js";
import { focus, h } from "../../lib/ui/draw.js";
import words from "../../words/friends.js";
import { editedPart } from "../model/outbox.js";
import { cardFields } from "./card-fields.js";
import { CardValues, suggestedCard } from "./card-values.js";
import { problemText } from "./form.js";
import { actionButton } from "./screen.js";

/** @param {import("../model/visit.js").Visit} visit */
export function cardEditor({ store, outbox }) {
	const action = new Action();
	const values = new CardValues();
	/** @type {Map<string, string>} */
	const problems = new Map();
	/** The editedPart of the card that the values were loaded from or saved as. */
	let base = "";
	/** The version that a save replaces. */
	let version = "0";
	/** The version that the gateway gave a card which is still in the outbox, or 0. The next edit must replace that version. */
	let confirmed = 0;
	/** The JSON of the refusal that has been shown. */
	let reported = "";
	let prefilled = false;
	let changed = false;
	let submitted = false;

	const refusal = () => outbox.get("SetCard")?.refused;

	function followStore() {
		const { card: mine, account } = store.state;
		const request = outbox.get("SetCard")?.request;
		const suggested = !request && mine?.version === "0" && account?.attendee && suggestedCard(account.attendee);
		const card = suggested || request?.card || mine?.card || {};
		if (!request) confirmed = 0;
		version = request ? String(Math.max(Number(request.replaces), confirmed)) : mine?.version ?? "0";
		if (base === editedPart(card)) return;
		base = editedPart(card);
		values.load(card);
		prefilled = !!suggested;
		problems.clear();
		reported = "";
	}

	/** Shows a new refusal at its input. */
	function reportRefusal() {
		const refused = refusal();
		if (reported === JSON.stringify(refused)) return;
		reported = JSON.stringify(refused);
		const input = refused && values.inputAt(refused.metadata.field);
		if (!input) return;
		problems.set(input, problemText(refused));
		focus(".card [aria-invalid]");
	}

	function update() {
		const edit = outbox.get("SetCard");
		const mine = store.state.card;
		submitted ||= !!edit && !edit.refused;
		if (!changed) followStore();
		else if (!edit && mine && base === editedPart(mine.card)) version = mine.version; // a change of nameWithCode alone is no conflict
		reportRefusal();
	}

	function markChanged() {
		changed = true;
	}

	function save() {
		const card = values.toCard();
		const replaces = refusal()?.metadata.version ?? version; // the wearer has seen the conflict
		problems.clear();
		changed = false;
		base = editedPart(card);
		outbox.put({ method: "SetCard", request: { replaces, card } });
	}

	function discard() {
		changed = false;
		submitted = false;
		base = "";
		return outbox.discard("SetCard");
	}

	function statusText() {
		const state = outbox.status("SetCard");
		const refused = refusal();
		if (refused?.reason === "STALE") return words.stale;
		if (changed) return words.unsaved;
		if (refused && !values.inputAt(refused.metadata.field)) return words.problems.other;
		if (state !== "saved") return words[state];
		if (store.state.card?.hidden) return words.fromBackup;
		return submitted ? words.saved : "";
	}

	const draw = () => form({ className: "card", hidden: !store.state.card && !outbox.get("SetCard"), action, run: save, oninput: markChanged },
		h("div", { className: "fields" }, prefilled && h("small", {}, words.prefilled), cardFields({ values, problems, markChanged, save })),
		submitButton(words.save, { action }),
		h("p", { role: "status", className: "status" }, statusText()),
		refusal() && actionButton(words.discard, { subject: "refused card", run: discard }));

	outbox.addEventListener("card", event => {
		version = /** @type {CustomEvent} */ (event).detail.version;
		confirmed = Number(version);
	});
	return { draw, update, isUnsaved: () => changed };
}
