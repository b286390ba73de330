/** The guest list: its search, filters, table and pages. */

import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import words from "../../../words/board/guests.js";
import { actions, announce, callout, count, linkButton, openPerson, pageHeader, pageURL, progress } from "../../parts.js";
import { bulkBar } from "./bulk.js";
import { guestDialog } from "./dialog.js";
import { fetchFiles, saveFile } from "./files.js";
import { leftoverImport } from "./leftover.js";
import { explain, filters, isClosed, isMailing, originOf, statusChip, total } from "./status.js";
import { guestTable } from "./table.js";
import { undoBar } from "./undo.js";

/**
 * @import { Guest, ImportGuestsResponse, ListGuestsResponse } from "../../../lib/messages.js"
 * @import { Filter, Selection, Status } from "./status.js"
 */

const filterNames = /** @type {Filter[]} */ (Object.keys(filters));

const legend = () => make("details", { className: "legend" }, make("summary", {}, words.legend), make("dl", {},
	...Object.entries(words.statuses).flatMap(([status, [, meaning]]) => [make("dt", {}, statusChip(/** @type {Status} */ (status))), make("dd", {}, meaning)])));

/** @param {import("../../router.js").Board} board */
export function listView(board) {
	const { api, store } = board;
	let query = { filter: "", list: "", q: "", page: "" }, loading = new AbortController(), pending = false, wasImporting = false;
	/** The latest page, and the selection that it shows. @type {{ page: ListGuestsResponse, selection: Selection } | undefined} */
	let loaded;

	/** @param {Partial<typeof query>} change */
	const url = change => pageURL("guests", { ...query, page: "", ...change });
	const go = (/** @type {Partial<typeof query>} */ change) => location.assign(url(change));
	const filter = () => filterNames.find(name => name === query.filter) ?? "all";

	const failure = make("p", { className: "error", role: "alert" }), working = progress(), importing = progress(), result = make("div", { role: "status" });
	const search = make("input", { type: "search", ariaLabel: words.search, placeholder: words.search, maxLength: 200, autocomplete: "off", spellcheck: false });
	search.addEventListener("input", () => {
		history.replaceState(null, "", url({ q: search.value.trim() }));
		void open(new URLSearchParams(location.hash.split("?")[1]));
	});
	const lists = make("select", { ariaLabel: words.list, onchange: () => go({ list: lists.value }) });
	const chips = filterNames.map(name => button("", () => go({ filter: name === "all" ? "" : name })));
	const bulk = bulkBar(api, { changed: render, work }), undo = undoBar(board, result, load);
	const table = guestTable({ open: guest => originOf(guest) ? openPerson(guest.wearer) : edit(guest), pick: (guests, checked) => bulk.pick(guests, checked, loaded?.page.guests ?? []) });

	/** @param {string} page */
	function turnTo(page) {
		go({ page });
		sheet.scrollIntoView({ block: "nearest" });
		table.element.querySelector("input")?.focus();
	}
	const previous = button(words.previous, () => turnTo(loaded?.page.previousPageToken ?? "")), next = button(words.next, () => turnTo(loaded?.page.nextPageToken ?? ""));
	const range = make("span", { className: "quiet", role: "status" }), showAll = linkButton(words.showAll, pageURL("guests"));
	const removeList = button(words.deleteList, deleteList, { className: "plain" });
	const sheet = make("div", { className: "card guest-sheet" }, table.element,
		make("div", { className: "paging" }, actions(range, showAll, removeList), actions(previous, next)), bulk.element);
	const full = make("div", { className: "stack", hidden: true },
		make("div", { className: "guest-filters" }, search, lists, make("div", { className: "filter-chips", role: "group", ariaLabel: words.show }, ...chips)), sheet, legend());

	const exportList = button(words.export, () => work(words.exporting, async () =>
		(await fetchFiles(api, { selection: bulk.selection() ?? loaded?.selection, kind: "PRINT_KIND_LIST", everyone: true })).files.forEach(saveFile)));
	const add = button(words.add, () => edit()), importList = linkButton(words.import, "#"), closed = callout("info", make("p", {}, words.closed));
	const mail = linkButton(words.nextMail, pageURL("mail"), true);
	const advice = make("div", { className: "stack" }, make("p", {}, words.emptyAdvice),
		actions(linkButton(words.emptyImport, pageURL("guests", { import: "1" }), true), linkButton(words.emptyPoster, pageURL("poster"))));
	const emptyTitle = make("h2"), empty = make("section", { className: "card guest-empty", hidden: true }, emptyTitle, advice);

	/** Shows progress, and reloads the list afterwards. @param {string} text @param {() => Promise<unknown>} task */
	async function work(text, task) {
		working.show(text);
		try {
			await task();
		} catch (error) {
			throw new Error(explain(error));
		} finally {
			working.show("");
			await load();
		}
	}

	/** @param {Guest} [guest] */
	async function edit(guest) {
		const other = await guestDialog(board, guest);
		await (other ? edit(other) : load());
	}

	async function deleteList() {
		const name = query.list;
		if (!await confirmDanger(words.deleteTitle({ list: name }), [words.deleteMeans], words.deleteYes, words.goBack)) return;
		await work(words.changing, () => api.call("GuestService/DeleteGuestList", { name }));
		announce(words.deleted);
		go({ list: "" });
	}

	async function load() {
		loading.abort();
		const { signal } = loading = new AbortController(), selection = { ...filters[filter()], ...query.list && { list: query.list }, ...query.q && { query: query.q } };
		pending = true;
		try {
			const page = await api.call("GuestService/ListGuests", { selection, pageToken: query.page, everyone: true }, signal);
			if (signal.aborted) return;
			if (!page.guests.length && query.page) return location.replace(url({ page: page.previousPageToken })); // the last page has emptied
			[loaded, failure.textContent] = [{ page, selection }, ""];
			sheet.ariaBusy = null;
		} catch (error) {
			if (!signal.aborted && failure.textContent !== explain(error)) failure.textContent = explain(error);
		} finally {
			pending &&= signal.aborted;
		}
		render();
	}

	/** @param {URLSearchParams} given */
	function open(given) {
		const before = url({});
		query = { filter: given.get("filter") ?? "", list: given.get("list") ?? "", q: given.get("q") ?? "", page: given.get("page") ?? "" };
		if (search.value.trim() !== query.q) search.value = query.q;
		sheet.ariaBusy = "true";
		if (url({}) !== before) bulk.clear();
		return load();
	}

	function render() {
		const over = isClosed(store), { lists: all = [], importing: running = false } = store.get("GuestService/ListGuestLists") ?? {};
		[closed.hidden, add.hidden, importList.hidden, advice.hidden] = [!over, over, over, over];
		[importList.href, emptyTitle.textContent] = [pageURL("guests", { import: "1", list: query.list }), store.get("GetGames")?.finished ? words.finished : over ? words.noneLeft : words.empty];
		importing.show(running ? words.importRunning : !loaded && !failure.textContent ? words.loading : "");
		if (wasImporting && !running && !result.firstChild) announce(words.importEnded);
		wasImporting = running;
		undo.render();

		const known = all.some(({ name }) => name === query.list), names = [...all.map(({ name }) => name), ...query.list && !known ? [query.list] : []];
		fill(lists, names, () => [make("option", { value: "" }, words.allLists), ...names.map(value => make("option", { value }, value))]);
		if (lists.value !== query.list) lists.value = query.list;
		[lists.hidden, removeList.hidden] = [!names.length, over || !known];

		if (!loaded) return;
		const { page, selection } = loaded, nobody = !page.counts.length && !selection.list && !selection.query;
		[empty.hidden, full.hidden, exportList.hidden] = [!nobody || running, nobody, !page.total];
		mail.hidden = over || isMailing(store) || !!result.firstChild || !total(page.counts, filters["not-mailed"]);
		filterNames.forEach((name, i) => {
			const n = total(page.counts, filters[name]), chosen = name === filter();
			[chips[i].textContent, chips[i].ariaPressed] = [`${words.filters[name]} ${count(n)}`, String(chosen)];
			[chips[i].hidden, chips[i].className] = [name === "no-address" && !n && !chosen, name === "problems" && n ? "alarming" : ""];
		});
		bulk.show(page, selection, over);
		table.show(page.guests, bulk.has, store.now());
		const text = page.total ? words.range({ first: page.offset + 1, last: page.offset + page.guests.length, all: page.total }) : words.noMatch;
		if (range.textContent !== text) range.textContent = text;
		[table.element.hidden, showAll.hidden, previous.hidden, next.hidden] = [!page.total, page.total > 0, !page.offset, !page.nextPageToken];
	}

	closed.hidden = exportList.hidden = mail.hidden = true;
	// The next steps after an import are outdated once the organiser has gone on to another page.
	addEventListener("hashchange", () => location.hash.startsWith(pageURL("guests")) || result.replaceChildren(), { signal: board.operator.ended });
	return {
		element: make("div", {}, pageHeader(words.title, exportList, add, importList, mail),
			make("div", { className: "stack" }, failure, closed, leftoverImport(board), result, undo.element, importing.element, working.element, empty, full)),
		render, open,
		reload: () => pending || load(),

		/** @param {string} list @param {ImportGuestsResponse} response */
		showImported(list, { created }) {
			result.replaceChildren(callout("info", make("p", {}, words.imported({ list, n: created })), actions(
				linkButton(words.nextMail, pageURL("mail"), true), linkButton(words.nextPrint, pageURL("print", { selection: JSON.stringify({ list }) })),
				button(words.dismiss, () => result.replaceChildren(), { className: "plain" }))));
		},
	};
}
