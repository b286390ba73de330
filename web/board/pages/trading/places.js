/** The card with the places: it adds, edits and removes them, and prints their signs. */

import { Action, button, form, submitButton } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focus, h } from "../../../lib/ui/draw.js";
import { bind, Edits } from "../../../lib/ui/edits.js";
import { lang, languageNames } from "../../../lib/words.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { describeError } from "../../errors.js";
import { field } from "../../field.js";
import { actions, announce, callout, card, isLocal, technical } from "../../parts.js";
import { describeDays, missesEvent } from "./days.js";
import { change, itemOf, pinName, sameName, setupOf, signOf } from "./editions.js";
import { nameInput, placeForm } from "./forms.js";
import { pinCanvas } from "./pin.js";
import { linkOf, signSheet } from "./sign.js";
import { dropPictures } from "./transfer.js";

/**
 * @import { Edition, Editions, Sign } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 */

/** A place's name identifies it here, so adding it again after a lost response creates no second one. @param {Board} board @param {string} name */
async function addPlace(board, name) {
	if (sameName(name, "")) throw new Error(words.noName);
	const isIn = (/** @type {Editions} */ { places }) => places.some(place => sameName(place.name, name));
	const existed = isIn(setupOf(board).editions);
	await change(board, editions => {
		if (isIn(editions)) return false;
		editions.places.push({ id: 0, name, limit: 0, weight: 0, firstDay: "", lastDay: "", issued: 0 });
	});
	announce(existed ? words.exists({ name }) : words.added({ name }));
}

/** @param {Board} board @param {Edition} place @param {string | undefined} code the one that was shown */
async function replaceCode(board, place, code) {
	const title = words.replaceAsk({ name: pinName(place) });
	if (code && !await confirmDanger({ title, lines: [words.replaceMeans], confirm: words.replace, cancel: common.cancel })) return;
	const unlessReplaced = () => signOf(board, place)?.code === code ? undefined : false;
	await change(board, unlessReplaced, { replaceCodes: [place.id] });
	announce(words.replaced);
}

/** @param {Board} board @param {Edition} place */
async function removePlace(board, place) {
	const title = words.removeAsk({ name: pinName(place) });
	if (!await confirmDanger({ title, lines: [words.placeLoss], confirm: words.remove, cancel: common.cancel })) return;
	await change(board, editions => {
		editions.places = editions.places.filter(({ id }) => id !== place.id);
	});
	announce(words.removed);
	await dropPictures(board, [place]);
}

/** @param {Board} board @param {Edition} place @param {Sign | undefined} sign */
const describePlace = (board, place, sign) => [
	words.visits({ n: sign?.visits ?? 0 }),
	place.limit && words.left({ n: place.limit - place.issued, limit: place.limit }),
	describeDays(place, lang),
	missesEvent(place, board) && words.outside,
	!sign?.code && !setupOf(board).finished && words.noCode,
].filter(Boolean).join(" · ");

/** @param {Sign} sign */
function drawLinkWarning(sign) {
	const local = isLocal(linkOf(sign));
	if (sign.link && !local) return undefined;
	return callout("warning", h("p", {}, local ? words.localLink : words.noPublicURL({ host: location.host })), technical("Set --public-url."));
}

/** @param {Board} board */
function newPlaceForm(board) {
	const id = "new-place";
	const empty = { name: "" };
	/** @type {Edits<typeof empty>} */
	const edits = new Edits();
	const action = new Action();

	async function run() {
		const sent = edits.over(empty);
		focus(`#${id}`);
		await addPlace(board, sent.name.trim());
		edits.saved(sent);
	}

	return {
		draw: () => form({ className: "edition-add", action, run, oninput: () => action.dismiss() },
			field({
				id,
				label: words.newPlace,
				placeholder: words.placeExample,
				error: describeError(action.error),
				...nameInput,
				...edits.bind("name", empty),
			}),
			submitButton(words.addPlace, { action })),
	};
}

/** @param {import("../trading.js").Trading} trading @param {ReturnType<typeof import("./print.js").signPrinter>} printer */
export function placesCard(trading, printer) {
	const { board, pictures, panels } = trading;
	const newPlace = newPlaceForm(board);
	const printing = new Action();
	let language = lang;

	/** @param {Edition} place @param {Sign | undefined} sign */
	const drawSign = (place, sign) => h("div", { className: "stack" },
		signSheet(place, { sign, language, picture: pictures.unsaved(itemOf(place)) }),
		actions(
			// Without a code, there is no confirmation.
			button(words.replaceCode, { subject: sign?.code ? undefined : itemOf(place), run: () => replaceCode(board, place, sign?.code) }),
			place.issued
				? h("small", {}, words.placeKept)
				: button(words.removePlace, { className: "danger", run: () => removePlace(board, place) })));

	/** @param {Edition} place */
	function drawPlace(place) {
		const { id } = place;
		const key = `place ${id}`;
		const name = pinName(place);
		const sign = signOf(board, place);
		const editable = !setupOf(board).finished;
		const panel = editable && panels.opened(key);
		const toggle = () => panels.toggle(key, () => placeForm(trading, place));
		const printOne = () => printer.print({ language, id });
		return h("li", { key },
			h("div", { className: "edition-place" },
				pinCanvas(place, { pixels: 128 }),
				h("p", {}, h("strong", {}, h("bdi", {}, name)), h("small", {}, describePlace(board, place, sign)))),
			editable && actions(
				sign?.code && button(words.print, { ariaLabel: `${words.print}: ${name}`, action: printing, run: printOne }),
				button(words.edit, { ariaLabel: `${words.edit}: ${name}`, ariaExpanded: String(!!panel), run: toggle })),
			h("div", {}, panel && h("div", { className: "edition-panel with-sign" }, panel.draw(), drawSign(place, sign))));
	}

	const drawPrintAll = () => h("div", { className: "edition-add" },
		field({ label: words.language, options: languageNames, ...bind(language, chosen => language = chosen) }),
		button(words.printAll, { action: printing, run: () => printer.print({ language }) }));

	function draw() {
		const { editions: { places }, signs, finished } = setupOf(board);
		const list = places.length > 0 && h("ul", { className: "lines" }, places.map(drawPlace));
		if (finished) return list && card(words.places, list);
		const sign = signs.find(({ code }) => code);
		return card(words.places,
			h("p", { className: "quiet" }, words.placesHint),
			newPlace.draw(),
			list,
			h("div", { role: "status" }, sign && drawLinkWarning(sign)),
			sign && drawPrintAll());
	}

	return { draw };
}
