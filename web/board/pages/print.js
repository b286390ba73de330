/** The Print page. Its query has kind, paper, language, order and selection, which is a GuestSelection as JSON. */

import { toBase64 } from "../../lib/bytes.js";
import { button, fill, make } from "../../lib/dom.js";
import { lang, languageNames } from "../../lib/words.js";
import guestWords from "../../words/board/guests.js";
import words from "../../words/board/print.js";
import { field, select } from "../field.js";
import { actions, callout, card, count, linkButton, pageHeader, pageURL, progress, technical } from "../parts.js";
import { fetchFiles, saveFile, usualPaper } from "./guests/files.js";
import { explain, filters, isClosed, matching, statusOf } from "./guests/status.js";

/**
 * @import { GuestCount, PrintGuestsResponse } from "../../lib/messages.js"
 * @typedef {keyof typeof words.kinds} Kind
 */

const kinds = /** @type {const} */ ({ slips: "PRINT_KIND_SLIPS", badges: "PRINT_KIND_BADGES", buttons: "PRINT_KIND_BUTTONS", table: "PRINT_KIND_TABLE" });
const kindNames = /** @type {Kind[]} */ (Object.keys(kinds));
/** The most guests in one file. */
const perFile = { slips: 1000, badges: 480, buttons: 480, table: Infinity };
const howToUse = { slips: `${words.howToPrint} ${words.keepSlips}`, badges: words.howToPrint, buttons: words.howToPrint, table: words.howToMerge };
const hasLinks = (/** @type {Kind} */ kind) => kind === "slips" || kind === "table";

/** @param {import("../../lib/messages.js").Notice} notice */
const warning = ({ code, text }) =>
	code === "local_links" ? callout("warning", make("p", {}, guestWords.localLinks)) : callout("warning", make("p", {}, words.warning), technical(text));

/** Says why guests are left out. @param {Kind} kind @param {GuestCount[]} counts of the selected guests @param {PrintGuestsResponse} summary */
function reasons(kind, counts, { leftOut, uninvited }) {
	/** @type {Map<string, number>} */
	const found = new Map();
	for (const one of counts) {
		if (hasLinks(kind) ? one.state === "GUEST_STATE_READY" : one.state !== "GUEST_STATE_CANCELLED" && one.state !== "GUEST_STATE_WITHHELD") continue;
		const [status] = guestWords.statuses[statusOf({ ...one, handedOut: one.state === "GUEST_STATE_NO_LINK" && !one.problem })];
		found.set(status, (found.get(status) ?? 0) + one.guests);
		leftOut -= one.guests;
	}
	if (uninvited) found.set(words.uninvited, uninvited);
	if (leftOut > uninvited && !hasLinks(kind)) found.set(words.noName, leftOut - uninvited);
	return Array.from(found, ([reason, n]) => make("li", {}, `${reason}: ${count(n)}`));
}

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page({ api, store }) {
	/** @type {Kind} */
	let kind = "slips";
	let selection = "{}", linked = "{}", loading = new AbortController(), failed = false;

	const radios = kindNames.map(value => make("input", { type: "radio", name: "print-kind", value }));
	const who = make("select"), paper = select({ a4: "A4", letter: "Letter" }), language = select(languageNames), order = select(words.orders);
	const layout = make("div", { className: "field-row" }, field(words.paper, paper).element, field(words.language, language).element,
		field(words.order, order).element), surnameNote = make("small", {}, words.bySurname);
	const choices = card(words.what,
		make("div", { className: "print-kinds", role: "radiogroup", ariaLabel: words.what }, ...kindNames.map((name, i) =>
			make("label", {}, radios[i], make("span", {}, make("strong", {}, words.kinds[name][0]), make("small", {}, words.kinds[name][1]))))),
		field(words.who, who).element, layout, surnameNote);
	who.addEventListener("change", () => { selection = who.value; }); // a render before the address changes must not undo it
	choices.addEventListener("change", () => location.replace(pageURL("print", {
		kind: radios.find(radio => radio.checked)?.value ?? "", selection: who.value === "{}" ? "" : who.value, paper: paper.value, language: language.value,
		order: order.value,
	})));

	const sample = make("img", { alt: words.sampleAlt }), pinsNote = make("small", {}, words.samplePins);
	const sampleCard = card(words.sample, sample, make("small", {}, words.sampleNote), pinsNote);
	const summary = make("div", { className: "stack", role: "status" }), result = make("div", { className: "stack", role: "status" });
	const working = progress(), failure = make("p", { className: "error", role: "alert" }), howTo = make("p", { className: "quiet" });
	const download = button("", create, { className: "act" }), closed = callout("info", make("p", {}, words.closed));
	const request = () => ({
		selection: JSON.parse(selection), kind: kinds[kind], paper: paper.value, language: language.value, everyone: true, bySurname: order.value === "surname",
	});
	const start = make("section", { className: "card guest-empty", hidden: true }, make("h2", {}, words.nobody),
		actions(linkButton(guestWords.import, pageURL("guests", { import: "1" }), true), linkButton(words.poster, pageURL("poster"))));

	/** @param {PrintGuestsResponse} response @param {GuestCount[]} counts */
	function showSummary(response, counts) {
		const { printed, leftOut, uninvited, notices } = response, nobody = !printed && leftOut === uninvited && selection === "{}" && !isClosed(store);
		[start.hidden, content.hidden] = [!nobody, nobody];
		summary.replaceChildren(...notices.map(warning), make("p", {}, make("strong", {}, words.included({ n: printed }))));
		if (leftOut) summary.append(make("div", {}, make("p", {}, words.leftOut({ n: leftOut })), make("ul", { className: "bullets" }, ...reasons(kind, counts, response))));
		if (hasLinks(kind) && counts.some(({ state, problem }) => problem && state !== "GUEST_STATE_READY")) {
			summary.append(actions(linkButton(words.problems, pageURL("guests", { filter: "problems" }))));
		}
		download.hidden = howTo.hidden = !printed;
	}

	async function load() {
		loading.abort();
		const { signal } = loading = new AbortController(), wanted = request();
		[failed, download.disabled, download.textContent, howTo.textContent] = [false, true, words.kinds[kind][2], howToUse[kind]];
		surnameNote.hidden = kind === "table" || order.value !== "surname";
		pinsNote.hidden = hasLinks(kind);
		result.replaceChildren();
		try {
			const [{ summary: response, files: [image] }, { counts }] = await Promise.all([
				fetchFiles(api, { ...wanted, sample: true }, { signal }), api.call("GuestService/ListGuests", { selection: wanted.selection, pageSize: 1 }, signal)]);
			const bytes = image && new Uint8Array(await image.arrayBuffer());
			if (signal.aborted) return;
			if (bytes) sample.src = `data:image/svg+xml;base64,${toBase64(bytes)}`;
			[sampleCard.hidden, download.disabled, failure.textContent] = [!bytes, false, ""];
			showSummary(response, matching(counts, wanted.selection));
		} catch (error) {
			if (signal.aborted) return;
			summary.replaceChildren();
			[failed, sampleCard.hidden, download.hidden, howTo.hidden, start.hidden, content.hidden] = [true, true, true, true, true, false];
			if (failure.textContent !== explain(error)) failure.textContent = explain(error);
		}
	}

	async function create() {
		const { signal } = loading, size = perFile[kind];
		working.show(words.preparing);
		failure.textContent = "";
		try {
			const { files } = await fetchFiles(api, request(), { signal, begun(n, { printed }) {
				const all = Math.ceil(printed / size);
				if (all > 1) working.show(words.receiving({ n, all }), (n - 1) / all);
			} });
			if (files.length === 1) saveFile(files[0]);
			result.replaceChildren(files.length === 1 ? callout("info", make("p", {}, words.downloaded({ name: files[0].name })))
				: callout("info", make("p", {}, words.severalFiles({ n: files.length })), actions(...files.map(file => button(file.name, () => saveFile(file))))));
		} catch (error) {
			if (!signal.aborted) failure.textContent = explain(error);
		} finally {
			working.show("");
		}
	}

	function render() {
		const presets = /** @type {const} */ (["all", "not-mailed", "no-address", "not-joined"]).map(name => [JSON.stringify(filters[name]), words.groups[name]]);
		const lists = (store.get("GuestService/ListGuestLists")?.lists ?? []).map(({ name }) => [JSON.stringify({ list: name }), words.onList({ list: name })]);
		const options = new Map(/** @type {[string, string][]} */ ([...presets, ...lists]));
		if (!options.has(selection)) linked = selection;
		if (!options.has(linked)) options.set(linked, words.selected);
		fill(who, [...options], () => Array.from(options, ([value, text]) => make("option", { value }, text)));
		if (who.value !== selection) who.value = selection;
		closed.hidden = !isClosed(store);
	}

	sampleCard.classList.add("print-sample");
	sampleCard.hidden = download.hidden = true;
	const content = make("div", { className: "split" },
		make("div", { className: "stack" }, closed, choices, card(words.files, summary, failure, actions(download), working.element, result, howTo)), sampleCard);
	return {
		element: make("div", { id: "print" }, pageHeader(words.title), start, content),
		needs: ["GetGames", "GuestService/ListGuestLists"],
		render,
		open(query) {
			kind = kindNames.find(name => name === query.get("kind")) ?? "slips";
			radios[kindNames.indexOf(kind)].checked = true;
			[paper.value, language.value] = [query.get("paper") ?? "", query.get("language") ?? ""];
			[paper.value, language.value, layout.hidden] = [paper.value || usualPaper, language.value || lang, kind === "table"];
			order.value = query.get("order") === "name" ? "name" : "surname";
			try {
				selection = JSON.stringify({ ...JSON.parse(query.get("selection") ?? "{}") });
			} catch {
				location.replace(pageURL("print"));
				throw new Error(words.badLink);
			}
			render();
			return load();
		},
		tick: () => failed && load(),
	};
}
