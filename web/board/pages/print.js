/** The Print page. Its query has kind, paper, language, order and selection, which is a GuestSelection as JSON. */

import { toBase64 } from "../../lib/bytes.js";
import { button } from "../../lib/ui/action.js";
import { h, redraw, withProps } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import { Resource } from "../../lib/ui/resource.js";
import { lang, languageNames } from "../../lib/words.js";
import guestWords from "../../words/board/guests.js";
import words from "../../words/board/print.js";
import { field } from "../field.js";
import { actions, callout, card, count, linkButton, pageHeader, pageURL, progress, technical } from "../parts.js";
import { download, fetchFiles, usualPaper } from "./guests/files.js";
import { explain, filters, isClosed, matching, statusOf } from "./guests/status.js";

/**
 * @import { GuestCount, PrintGuestsResponse } from "../../lib/messages.js"
 * @typedef {keyof typeof words.kinds} Kind
 * @typedef {{ kind: Kind, selection: string, paper: string, language: string, order: string }} Choices
 * @typedef {{ choices: Choices, summary: PrintGuestsResponse, counts: GuestCount[], imageURL?: string }} Sample the counts are of the selected guests
 */

const kinds = /** @type {const} */ ({ slips: "PRINT_KIND_SLIPS", badges: "PRINT_KIND_BADGES", buttons: "PRINT_KIND_BUTTONS", table: "PRINT_KIND_TABLE" });
const kindNames = /** @type {Kind[]} */ (Object.keys(kinds));
const papers = { a4: "A4", letter: "Letter" };
const presets = /** @type {const} */ (["all", "not-mailed", "no-address", "not-joined"]);
const everyone = "{}";
/** The most guests in one file. */
const perFile = { slips: 1000, badges: 480, buttons: 480, table: Infinity };
const howToUse = { slips: `${words.howToPrint} ${words.keepSlips}`, badges: words.howToPrint, buttons: words.howToPrint, table: words.howToMerge };
const hasLinks = (/** @type {Kind} */ kind) => kind === "slips" || kind === "table";

/** @param {import("../../lib/messages.js").Notice} notice */
const warning = ({ code, text }) =>
	code === "local_links" ? callout("warning", h("p", {}, guestWords.localLinks)) : callout("warning", h("p", {}, words.warning), technical(text));

/** Says why guests are left out. @param {Sample} sample */
function drawReasons({ choices: { kind }, counts, summary: { leftOut, uninvited } }) {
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
	return Array.from(found, ([reason, n]) => h("li", { key: reason }, `${reason}: ${count(n)}`));
}

/** @param {Sample} sample */
function drawSummary(sample) {
	const { printed, leftOut, notices } = sample.summary;
	const hasProblems = sample.counts.some(({ state, problem }) => problem && state !== "GUEST_STATE_READY");
	return [
		notices.map(notice => withProps(warning(notice), { key: notice.code })),
		h("p", {}, h("strong", {}, words.included({ n: printed }))),
		leftOut > 0 && h("div", {}, h("p", {}, words.leftOut({ n: leftOut })), h("ul", { className: "bullets" }, drawReasons(sample))),
		hasLinks(sample.choices.kind) && hasProblems && actions(linkButton(words.problems, pageURL("guests", { filter: "problems" }))),
	];
}

/** @param {Sample} sample */
const drawSample = ({ choices, imageURL }) => imageURL && h("section", { className: "card print-sample" },
	h("h2", {}, words.sample),
	h("img", { alt: words.sampleAlt, src: imageURL }),
	h("small", {}, words.sampleNote),
	!hasLinks(choices.kind) && h("small", {}, words.samplePins));

/** @param {File[]} files */
function drawReceived(files) {
	if (files.length === 1) return callout("info", h("p", {}, words.downloaded({ name: files[0].name })));
	return callout("info",
		h("p", {}, words.severalFiles({ n: files.length })),
		actions(files.map(file => button(file.name, { key: file.name, run: () => download(file) }))));
}

/** @param {Sample} sample */
const hasNoGuests = ({ choices, summary }) => choices.selection === everyone && !summary.printed && summary.leftOut === summary.uninvited;

const drawNoGuests = () => h("section", { className: "card guest-empty" },
	h("h2", {}, words.nobody),
	actions(linkButton(guestWords.import, pageURL("guests", { import: "1" }), true), linkButton(words.poster, pageURL("poster"))));

/** It throws if the selection is not JSON. @param {URLSearchParams} query @returns {Choices} */
const parseChoices = query => ({
	kind: kindNames.find(name => name === query.get("kind")) ?? "slips",
	selection: JSON.stringify({ ...JSON.parse(query.get("selection") ?? everyone) }),
	paper: Object.keys(papers).find(name => name === query.get("paper")) ?? usualPaper,
	language: Object.keys(languageNames).find(tag => tag === query.get("language")) ?? lang,
	order: query.get("order") === "name" ? "name" : "surname",
});

/** @param {Choices} choices */
const requestOf = ({ kind, selection, paper, language, order }) =>
	({ selection: JSON.parse(selection), kind: kinds[kind], paper, language, everyone: true, bySurname: order === "surname" });

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page({ api, store }) {
	const sample = new Resource(loadSample, { keepPrevious: true });
	const files = new Resource(loadFiles);
	let choices = parseChoices(new URLSearchParams());
	/** The selection of the link that opened the page. It stays in the menu after another one is chosen. */
	let linked = everyone;
	/** @type {{ text: string, part?: number }} */
	let receiving = { text: "" };

	/** @param {Choices} wanted @param {AbortSignal} signal @returns {Promise<Sample>} */
	async function loadSample(wanted, signal) {
		const request = requestOf(wanted);
		const [printed, listed] = await Promise.all([
			fetchFiles(api, { ...request, sample: true }, { signal }),
			api.call("GuestService/ListGuests", { selection: request.selection, pageSize: 1 }, signal),
		]);
		const image = await printed.files[0]?.arrayBuffer();
		const imageURL = image && `data:image/svg+xml;base64,${toBase64(new Uint8Array(image))}`;
		return { choices: wanted, summary: printed.summary, counts: matching(listed.counts, request.selection), imageURL };
	}

	/** @param {Choices} wanted @param {AbortSignal} signal */
	async function loadFiles(wanted, signal) {
		/** @param {number} n @param {PrintGuestsResponse} summary */
		function begun(n, { printed }) {
			const all = Math.ceil(printed / perFile[wanted.kind]);
			if (all > 1) receiving = { text: words.receiving({ n, all }), part: (n - 1) / all };
			redraw();
		}
		receiving = { text: words.preparing };
		return (await fetchFiles(api, requestOf(wanted), { signal, begun })).files;
	}

	/** @param {Choices} shown */
	async function create(shown) {
		files.clear();
		const received = await files.open(shown);
		if (received?.length === 1) download(received[0]);
	}

	/** The labels of the usual selections, by their JSON. */
	function usualGroups() {
		const groups = new Map(presets.map(name => [JSON.stringify(filters[name]), String(words.groups[name])]));
		for (const { name: list } of store.get("GuestService/ListGuestLists")?.lists ?? []) {
			groups.set(JSON.stringify({ list }), words.onList({ list }));
		}
		return groups;
	}

	function followChoices() {
		if (!usualGroups().has(choices.selection)) linked = choices.selection;
		files.clear();
		return sample.open(choices);
	}

	/** @param {Partial<Choices>} change */
	function choose(change) {
		choices = { ...choices, ...change };
		history.replaceState(null, "", pageURL("print", { ...choices, selection: choices.selection === everyone ? "" : choices.selection }));
		return followChoices();
	}

	/** @param {Kind} kind */
	function drawKind(kind) {
		const [name, meaning] = words.kinds[kind];
		return h("label", {},
			h("input", { type: "radio", name: "print-kind", value: kind, checked: kind === choices.kind, oninput: () => choose({ kind }) }),
			h("span", {}, h("strong", {}, name), h("small", {}, meaning)));
	}

	function drawChoices() {
		const groups = usualGroups();
		const extra = [choices.selection, linked].find(selection => !groups.has(selection));
		if (extra) groups.set(extra, words.selected);
		const onPaper = choices.kind !== "table";
		return card(words.what,
			h("div", { className: "print-kinds", role: "radiogroup", ariaLabel: words.what }, kindNames.map(drawKind)),
			field({ label: words.who, options: groups, ...bind(choices.selection, selection => choose({ selection })) }),
			onPaper && h("div", { className: "field-row" },
				field({ label: words.paper, options: papers, ...bind(choices.paper, paper => choose({ paper })) }),
				field({ label: words.language, options: languageNames, ...bind(choices.language, language => choose({ language })) }),
				field({ label: words.order, options: words.orders, ...bind(choices.order, order => choose({ order })) })),
			onPaper && choices.order === "surname" && h("small", {}, words.bySurname));
	}

	/** @param {Sample | undefined} shown */
	function drawFiles(shown) {
		const printable = !!shown?.summary.printed;
		const label = words.kinds[choices.kind][2];
		return card(words.files,
			h("div", { className: "stack", role: "status" }, shown && drawSummary(shown)),
			h("p", { className: "error", role: "alert" }, explain(sample.error ?? files.error)),
			actions(printable && button(label, { className: "act", disabled: sample.loading, run: () => create(shown.choices) })),
			progress(files.loading ? receiving.text : "", receiving.part),
			h("div", { className: "stack", role: "status" }, files.value && drawReceived(files.value)),
			printable && h("p", { className: "quiet" }, howToUse[choices.kind]));
	}

	function drawContent() {
		const shown = sample.error ? undefined : sample.value;
		if (shown && hasNoGuests(shown) && !isClosed(store)) return drawNoGuests();
		return h("div", { className: "split" },
			h("div", { className: "stack" }, isClosed(store) && callout("info", h("p", {}, words.closed)), drawChoices(), drawFiles(shown)),
			shown && drawSample(shown));
	}

	return {
		needs: ["GetGames", "GuestService/ListGuestLists"],
		draw: () => h("div", { id: "print" }, pageHeader(words.title), drawContent()),
		open(query) {
			try {
				choices = parseChoices(query);
			} catch {
				location.replace(pageURL("print"));
				throw new Error(words.badLink);
			}
			return followChoices();
		},
		tick: () => sample.error && sample.poll(),
	};
}
