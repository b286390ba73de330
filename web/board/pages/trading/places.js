/** The card with the places: it adds, edits and removes them, and prints their signs. */

import { Refused } from "../../../lib/api.js";
import { refreshBrand } from "../../../lib/brand.js";
import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import { lang, languageNames } from "../../../lib/words.js";
import common from "../../../words/board/console.js";
import words from "../../../words/board/trading.js";
import { describeError } from "../../errors.js";
import { field, select } from "../../field.js";
import { actions, announce, callout, card, isLocal, technical } from "../../parts.js";
import { describeDays, missesEvent } from "./days.js";
import { change, pinName, sameName, setupOf, source } from "./editions.js";
import { nameField, pinForm } from "./forms.js";
import { liveList } from "./list.js";
import { pinCanvas } from "./pin.js";
import { linkOf, signSheet } from "./sign.js";
import { dropPictures } from "./transfer.js";

/** @import { Edition } from "../../../lib/messages.js" */

/** @param {import("../trading.js").Trading} trading */
export function placesCard(trading) {
	const { board } = trading, { store, operator: { ended: signal } } = board;
	const places = () => setupOf(board).editions.places, signOf = (/** @type {Edition} */ { id }) => setupOf(board).signs.find(sign => sign.edition === id);
	const language = select(languageNames, { onchange: trading.render }), printout = make("div", { className: "printout sign-printout" });
	language.value = lang;
	/** The version of the editions that the printout shows. */
	let printed = "";

	/** @param {number} [id] without one, it prints every sign */
	async function printSigns(id) {
		await Promise.all([store.refresh([source]), refreshBrand()]); // a code may have just been replaced
		if (store.error(source)) throw store.error(source);
		printed = setupOf(board).version;
		const wanted = places().filter(place => place.id === (id ?? place.id) && signOf(place)?.code), sheets = wanted.map(signSheet);
		const drawn = await Promise.all(wanted.map((place, i) => sheets[i].show(place, signOf(place), language.value)));
		if (drawn.includes(false)) throw new Refused({ code: "unavailable" });
		printout.replaceChildren(...sheets.map(({ element }) => make("div", {}, element)));
		await Promise.allSettled(Array.from(printout.querySelectorAll("img"), logo => logo.decode()));
		if (!wanted.length || !location.hash.startsWith("#trading")) return;
		document.body.append(printout); // some browsers render it after print() has returned, so it stays
		print();
	}
	addEventListener("hashchange", () => printout.remove(), { signal });
	signal.addEventListener("abort", () => printout.remove());

	/** @param {Edition} place */
	function row(place) {
		const { id } = place, key = `place ${id}`, canvas = pinCanvas(128), text = make("p"), slot = make("div");
		const printOne = button(words.print, () => printSigns(id)), edit = button(words.edit, () => trading.toggle(key));
		const replace = button(words.replaceCode, async () => {
			const code = signOf(place)?.code;
			if (code && !await confirmDanger(words.replaceAsk({ name: pinName(place) }), [words.replaceMeans], words.replace, common.cancel)) return;
			await change(board, () => signOf(place)?.code === code && undefined, { replaceCodes: [id] });
			announce(words.replaced);
		});
		const kept = make("small", {}, words.placeKept), remove = button(words.removePlace, async () => {
			if (!await confirmDanger(words.removeAsk({ name: pinName(place) }), [words.placeLoss], words.remove, common.cancel)) return;
			await change(board, editions => void (editions.places = editions.places.filter(one => one.id !== id)));
			announce(words.removed);
			await dropPictures(board, [place]);
		}, { className: "danger" });
		function panel() {
			const form = pinForm(trading, place, true), sheet = signSheet();
			return {
				element: make("div", { className: "edition-panel with-sign" }, form.element, make("div", { className: "stack" }, sheet.element, actions(replace, remove, kept))),
				render() {
					form.render();
					void sheet.show(place, signOf(place), language.value, trading.unsaved.get(`edition/${id}`));
				},
			};
		}
		return {
			element: make("li", {}, make("div", { className: "edition-place" }, canvas.element, text), actions(printOne, edit), slot),
			/** @param {Edition} latest */
			render(latest) {
				place = latest;
				const name = pinName(place), { limit, issued } = place, { code = "", visits = 0 } = signOf(place) ?? {};
				const facts = [words.visits({ n: visits }), limit && words.left({ n: limit - issued, limit }), describeDays(place, lang),
					missesEvent(place, board) && words.outside, !code && words.noCode].filter(Boolean);
				void canvas.show(place);
				fill(text, [name, facts], () => [make("strong", {}, make("bdi", {}, name)), make("small", {}, facts.join(" · "))]);
				[printOne.hidden, remove.hidden, kept.hidden] = [!code, issued > 0, !issued];
				for (const one of [printOne, edit]) one.ariaLabel = `${one.textContent}: ${name}`;
				edit.ariaExpanded = String(trading.showPanel(slot, key, panel));
			},
		};
	}

	const name = nameField(words.newPlace, words.placeExample), add = make("button", { className: "act" }, words.addPlace);
	/** A place's name identifies it here, so adding it again after a lost response creates no second one. */
	async function addPlace() {
		const typed = name.get().trim(), exists = () => places().some(place => sameName(place.name, typed)), existed = exists();
		if (sameName(typed, "")) throw new Error(words.noName);
		await change(board, editions => !exists() && void editions.places.push({ id: 0, name: typed, limit: 0, weight: 0, firstDay: "", lastDay: "", issued: 0 }));
		if (name.get().trim() === typed) name.set("");
		announce((existed ? words.exists : words.added)({ name: typed }));
	}
	const form = make("form", { className: "edition-add" }, name.element, add);
	form.addEventListener("submit", async event => {
		event.preventDefault();
		if (add.ariaDisabled === "true") return;
		add.ariaDisabled = "true";
		name.setError(await addPlace().then(() => "", describeError));
		add.ariaDisabled = "false";
		name.focus();
	});

	const list = make("ul", { className: "lines" }), showPlaces = liveList(list, (/** @type {Edition} */ place) => place.id, row), warning = make("div", { role: "status" });
	const printing = make("div", { className: "edition-add" }, field(words.language, language).element, button(words.printAll, () => printSigns()));
	return {
		element: card(words.places, make("p", { className: "quiet" }, words.placesHint), form, list, warning, printing),
		render() {
			const sign = setupOf(board).signs.find(({ code }) => code);
			const text = !sign ? "" : isLocal(linkOf(sign)) ? words.localLink : sign.link ? "" : words.noPublicURL({ host: location.host });
			fill(warning, text, () => text ? [callout("warning", make("p", {}, text), technical("Set --public-url."))] : []);
			[list.hidden, printing.hidden] = [!places().length, !sign];
			showPlaces(places());
			if (printed !== setupOf(board).version) printout.remove(); // the browser's own Print command must not print a replaced code
		},
	};
}
