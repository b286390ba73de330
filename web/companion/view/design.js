/** The editor for the wearer's enamel pin. */

import { brand, collectibleName } from "../../lib/brand.js";
import { completeDesign, loadParts, randomDesign } from "../../lib/enamel.js";
import { button } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import { Resource } from "../../lib/ui/resource.js";
import companionWords from "../../words/companion.js";
import words from "../../words/design.js";
import partWords from "../../words/parts.js";
import tradeWords from "../../words/trading.js";
import { setDesign } from "../model/outbox.js";
import { allMedals, medalName } from "./awards.js";
import { actionMenu, problem } from "./screen.js";
import { wearLink } from "./wear.js";
import { wearableNote, wearableStatus } from "./wearable.js";
import { ownCopy, ribbonOf, wear, wearStatus, wornDesign } from "./wearing.js";

/**
 * @import { Parts } from "../../lib/enamel.js"
 * @import { Design, GetAwardsResponse } from "../../lib/messages.js"
 * @import { Child } from "../../lib/ui/draw.js"
 * @typedef {{ name: string, parts: Partial<Design>, locked?: boolean }} Option parts is what choosing it changes
 * @typedef {{ part: keyof typeof words.parts, options: Option[], hint?: string }} Row
 * @typedef {{ row: Row, design: Partial<Design>, wearer: string, note: Child, choose: (parts: Partial<Design>) => void }} RowProps
 */

/** @type {Record<string, Record<string, string>>} */
const partNames = partWords;
const plainParts = /** @type {const} */ (["palette", "shape", "pattern", "metal"]);
/** How many locked backgrounds the editor shows. Awards shows them all. */
const lockedShown = 3;

/** Reports whether a design has all of these parts. @param {Partial<Design>} design @param {Partial<Design>} parts */
const has = (design, parts) => Object.entries(parts).every(([key, id]) => (design[/** @type {keyof Design} */ (key)] ?? "") === id);

/** @param {Row} row @param {Partial<Design>} design */
const chosenIn = ({ options }, design) => options.find(option => !option.locked && has(design, option.parts));

/** @param {Option} option @param {RowProps} props */
function drawOption({ name, parts, locked = false }, { row, design, wearer, choose }) {
	return h("label", { key: parts[row.part], className: locked ? "locked" : "", title: name },
		h("input", {
			type: "radio",
			name: row.part,
			ariaLabel: locked ? words.locked({ name }) : name,
			disabled: locked,
			checked: !locked && has(design, parts),
			onchange: () => choose(parts),
		}),
		h("span", {}, pinImage({ design: { ...design, ribbon: "", ...parts }, wearer })));
}

/** A radio group whose options are pins. */
const choiceRow = component((/** @type {RowProps} */ _) => {
	/** @type {HTMLElement | undefined} */
	let revealed;

	/** Scrolls a newly chosen option into view. @param {HTMLElement} strip */
	function reveal(strip) {
		const chosen = strip.querySelector(":checked")?.parentElement;
		if (!chosen || chosen === revealed) return;
		revealed = chosen;
		const left = chosen.offsetLeft - strip.scrollLeft;
		const room = strip.clientWidth - chosen.offsetWidth;
		if (left < 0 || left > room) strip.scrollLeft = chosen.offsetLeft - room / 2;
	}

	return props => h("fieldset", {},
		h("legend", {}, words.parts[props.row.part], " ", h("span", { ariaHidden: "true" }, chosenIn(props.row, props.design)?.name)),
		h("div", { className: "strip", ondraw: reveal }, props.row.options.map(option => drawOption(option, props))),
		h("small", {}, props.row.hint),
		props.note);
});

/** The unlocked backgrounds, and the next ones to earn. @param {GetAwardsResponse | undefined} awards @returns {Row} */
function backgroundRow(awards) {
	const held = awards?.backgrounds.filter(award => !award.revoked).map(award => award.background) ?? [];
	const next = awards?.nextBackground;
	const candidates = new Set(next?.background ? [next.background, ...brand.collectibles.map(({ id }) => id)] : []);
	const locked = Array.from(candidates).filter(id => !held.includes(id)).slice(0, lockedShown);
	return {
		part: "background",
		options: [...held, ...locked].map(id => ({ name: collectibleName(id), parts: { background: id }, locked: locked.includes(id) })),
		hint: next && companionWords.next({ n: next.friendsMore, what: collectibleName(next.background, next.name) }),
	};
}

/** @param {GetAwardsResponse | undefined} awards @returns {Row} */
function ribbonRow(awards) {
	const held = awards?.medals.map(award => award.medal) ?? [];
	const next = awards?.nextMedal;
	const ribbons = allMedals.map(medal => ({ name: medalName(medal), parts: { ribbon: ribbonOf(medal) }, locked: !held.includes(medal) }));
	return {
		part: "ribbon",
		options: [{ name: words.noRibbon, parts: { ribbon: "" } }, ...ribbons],
		hint: next && companionWords.next({ n: next.friendsMore, what: medalName(next.medal) }),
	};
}

/** @param {Parts} catalogue @param {GetAwardsResponse | undefined} awards @returns {Row[]} */
const rowsOf = (catalogue, awards) => [
	{ part: "motif", options: catalogue.motifs.map(({ id }) => ({ name: partNames.motifs[id], parts: { motif: id, background: "" } })) },
	backgroundRow(awards),
	...plainParts.map(part => ({
		part,
		options: catalogue[`${part}s`].map(({ id }) => ({ name: partNames[`${part}s`][id], parts: { [part]: id } })),
	})),
	ribbonRow(awards),
];

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function design(visit) {
	const { app, outbox, store } = visit;
	const catalogue = new Resource(() => loadParts());
	/** The choices since the last press of Wear it. @type {Partial<Design>} */
	let draft = {};
	let submitted = false;

	const refusal = () => outbox.get(setDesign)?.refused;
	const hasDraft = () => !!catalogue.value && !has(completeDesign(catalogue.value, wornDesign(visit), app.wearer), draft);

	/** @param {Partial<Design>} parts */
	function choose(parts) {
		draft = { ...draft, ...parts };
	}

	/** @param {Partial<Design>} edited */
	function submit(edited) {
		wear(visit, edited);
		draft = {};
		submitted = true;
	}

	function discard() {
		draft = {};
		submitted = false;
		return outbox.discard(setDesign);
	}

	function statusText() {
		const refused = refusal();
		if (refused) return refused.reason === "NOT_EARNED" ? words.notEarned : words.refusedPin;
		const copy = ownCopy(visit);
		if (copy) return tradeWords.wornInstead({ name: `\u2068${copy.name}\u2069` });
		if (hasDraft()) return words.notWorn;
		const state = wearStatus(visit);
		if (state === "waiting") return words.wornOffline;
		return submitted && state === "saved" ? words.worn : words.everyoneGetsOne;
	}

	/** @param {Parts} parts @param {Partial<Design>} edited */
	const drawMenu = (parts, edited) => actionMenu(action => [
		button(words.shuffle, { run: () => choose({ ...randomDesign(parts), background: "", ribbon: edited.ribbon ?? "" }) }),
		button(words.wear, { className: "act", run: () => submit(edited) }),
		refusal() && button(words.keepPin, { action, subject: "refused design", run: discard }),
	]);

	function draw() {
		const wearer = app.wearer ?? "";
		const parts = catalogue.value;
		/** The worn design, or a refused one, with the draft's choices. */
		const edited = { ...outbox.get(setDesign)?.request.design ?? wornDesign(visit), ...draft };
		const shown = parts ? completeDesign(parts, edited, wearer) : edited;
		const rows = parts ? rowsOf(parts, store.state.awards) : [];
		const ariaLabel = rows.flatMap(row => chosenIn(row, shown)?.name ?? []).join(", ");
		const noteFor = (/** @type {Row} */ row) => row.part === "background" && wearableNote(visit, "background");
		return h("section", { className: "design" },
			h("div", { className: "heading" }, h("h1", {}, words.myPin), wearLink()),
			h("div", { className: "stage" },
				h("div", { className: "showcase", role: "img", ariaLabel }, pinImage({ design: shown, wearer })),
				h("p", { role: "status", className: refusal() && "error" }, statusText()),
				wearableStatus(visit, { draft: hasDraft() || !!refusal() })),
			parts && h("div", { className: "choices" },
				rows.map(row => choiceRow({ key: row.part, row, design: shown, wearer, note: noteFor(row), choose })),
				drawMenu(parts, edited)));
	}

	return {
		draw,
		async open() {
			submitted = false;
			await catalogue.refresh();
			if (catalogue.error) problem(catalogue.error);
		},
	};
}
