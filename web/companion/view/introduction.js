/** The screens that follow the redemption of a code: choosing what to share, or saving the next recovery link. */

import { sleep } from "../../lib/api.js";
import { SoftwarePin } from "../../lib/pin.js";
import { Action, button, form, submitButton } from "../../lib/ui/action.js";
import { focus, h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import companionWords from "../../words/companion.js";
import friendWords from "../../words/friends.js";
import { codePanel } from "./account.js";
import { explained } from "./explained.js";
import { box, everyone, friends, onlyMe, problemText, verbatim, withProblem } from "./form.js";
import { failure, screen } from "./screen.js";
import { ownPin } from "./wearing.js";

/**
 * @import { Audience } from "../../lib/messages.js"
 * @import { Draft } from "../model/outbox.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {"name" | "organisation" | "contact"} InputName
 * @typedef {Record<InputName, string> & { onWall: boolean }} Values
 */

const words = { ...companionWords, ...friendWords };
/** How long the introduction waits for the invitation's details. */
const detailsTimeoutMs = 5_000;
/** The input for each field of SetCard. @type {Record<string, InputName | undefined>} */
const inputs = {
	"card.name.text": "name",
	"card.organisation.text": "organisation",
	"card.handles[0].text": "contact",
	"card.handles[0].label": "contact",
};

/** The introduction never changes a card that exists, for example from another tab. @param {Visit} visit */
function hasCard({ store, outbox }) {
	const card = outbox.get("SetCard")?.request.card ?? store.state.card?.card;
	return !!card && (card.ghost || [card.name, card.organisation, card.note, ...card.handles].some(field => field?.text));
}

/** @param {Values} values @param {Audience} audience of everything but the name @returns {Draft} */
const cardOf = ({ name, organisation, contact, onWall }, audience) => ({
	name: { text: name, audience: onWall ? everyone : friends },
	organisation: { text: organisation, audience },
	handles: [{ label: "", text: contact, audience }],
	nameWithCode: true,
	...onWall && { onWall: true, pinOnWall: true },
});

/**
 * Saves the first card. If the gateway refuses an input's text, it undoes the save and returns the error.
 * @param {Visit} visit @param {Draft} card
 */
async function saveCard({ outbox, store, taps }, card) {
	outbox.put({ method: "SetCard", request: { replaces: store.state.card?.version ?? "0", card } });
	const earlier = { named: taps?.state.named, namedSync: taps?.state.namedSync, namedIn: taps?.state.namedIn };
	// The card must be queued first, or naming.js would save the choice in a card of its own.
	const [refused] = await Promise.all([outbox.cardSettled(), taps?.replaceNamed(earlier, { named: true })]);
	const input = refused && inputs[refused.metadata.field];
	if (!input) return undefined;
	await taps?.replaceNamed({ named: true }, earlier);
	await outbox.discard("SetCard"); // the form still has the text
	return { input, text: problemText(refused) };
}

/** @param {Visit} visit @param {Values} values */
const drawPreview = (visit, { name, organisation, contact }) => h("div", { className: "preview" },
	h("h2", {}, words.friendsGet),
	h("div", { className: "person" },
		ownPin(visit),
		h("div", {},
			h("strong", {}, h("bdi", {}, name.trim() || words.unnamed)),
			" ",
			h("small", {}, h("bdi", {}, organisation)),
			h("p", {}, h("bdi", { className: "breakable" }, contact.trim() || words.noContactYet)))));

/**
 * Asks for a name and one contact, and shows what friends will get, until that is saved or skipped.
 * @param {Visit} visit @returns {Promise<void>}
 */
const introduce = visit => new Promise(done => {
	const invited = visit.store.state.account?.attendee;
	const action = new Action();
	/** @type {Values} */
	const values = { name: invited?.name ?? "", organisation: invited?.organisation ?? "", contact: invited?.email ?? "", onWall: false };
	/** @type {{ input: InputName, text: string } | undefined} */
	let problem;
	/** A save ends the screen, so an edit during it would be lost. */
	const isLocked = () => action.busy && !problem;

	/** @param {Audience} audience @returns {typeof problem} */
	function findMissing(audience) {
		if (!values.name.trim()) return { input: "name", text: words.needsName };
		return audience === friends && !values.contact.trim() ? { input: "contact", text: words.needsContact } : undefined;
	}

	/** @param {Audience} audience of everything but the name */
	async function save(audience) {
		if (hasCard(visit)) return done();
		problem = findMissing(audience);
		problem ??= await saveCard(visit, cardOf(values, audience));
		if (problem) focus(".introduction [aria-invalid]");
		else done();
	}

	/** @param {InputName} name @param {import("../../lib/ui/draw.js").Props<HTMLInputElement>} [props] */
	function drawField(name, props) {
		/** @param {string} text */
		function change(text) {
			values[name] = text;
			if (problem?.input === name) problem = undefined;
		}
		const input = h("input", { name, dir: "auto", readOnly: isLocked(), ...props, ...bind(values[name], change) });
		return h("label", {}, words[name], withProblem(input, problem?.input === name && problem.text));
	}

	screen(() => form({ className: "introduction", action, run: () => save(friends) },
		h("h1", {}, words.introduce),
		drawField("name", { autocomplete: "name" }),
		invited?.organisation && drawField("organisation"),
		drawField("contact", { ...verbatim, autocomplete: "email", placeholder: words.contactPlaceholder }),
		drawPreview(visit, values),
		h("small", {}, words.whoSees),
		box(words.onWall, { disabled: isLocked(), ...bind(values.onWall, checked => { values.onWall = checked; }) }),
		submitButton(words.shareAndContinue, { type: "submit", action }),
		failure(action),
		h("menu", {}, button(words.shareNameOnly, { action, run: () => save(onlyMe) }), button(words.skip, { run: () => done() })),
		explained(words.goodToKnow, words.onWallMeans, words.changeLater)));
});

/** Shows the recovery link that replaces the used one. @param {string} code @returns {Promise<void>} */
const showNextLink = code => new Promise(done => screen(() => [
	h("h1", {}, words.recovered),
	h("p", {}, words.newRecoveryLink),
	codePanel(code, { asFile: true }),
	button(words.proceed, { className: "act", subject: "leave link", run: () => done() }),
]));

/** Waits until the stream has brought the card and the invitation's details. @param {Visit} visit */
async function detailsLoaded({ store, signal }) {
	const loaded = new AbortController();
	const check = () => { if (store.state.card && store.state.account) loaded.abort(); };
	store.addEventListener("change", check, { signal: loaded.signal });
	check();
	await sleep(detailsTimeoutMs, loaded.signal, signal);
	loaded.abort();
}

/** Shows the screen that follows redemption, once. @param {Visit} visit */
export async function firstRun(visit) {
	const { pin, store, signal } = visit;
	if (!(pin instanceof SoftwarePin)) return;
	const { firstRun: kind, nextCode } = await pin.record();
	if (kind === "CODE_KIND_JOIN") {
		if (!store.state.friends) store.setFriends([]); // so that the first friend counts as new
		await detailsLoaded(visit);
		if (signal.aborted) return;
		if (!hasCard(visit)) await introduce(visit);
	}
	if (kind === "CODE_KIND_RECOVERY" && nextCode) await showNextLink(nextCode);
	if (kind) await pin.finishFirstRun();
}
