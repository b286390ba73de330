/** The guest list: its search, filters, table and pages. */

import { Action, button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focus, h, memo, redraw } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import words from "../../../words/board/guests.js";
import { select } from "../../field.js";
import { actions, announce, callout, count, find, linkButton, openPerson, pageHeader, pageURL, progress } from "../../parts.js";
import { bulkBar } from "./bulk.js";
import { guestDialog } from "./dialog.js";
import { download, fetchFiles } from "./files.js";
import { leftoverImport } from "./leftover.js";
import { explain, filters, isClosed, isMailing, originOf, statusChip, throwExplained, total } from "./status.js";
import { guestTable } from "./table.js";
import { undoBar } from "./undo.js";

/**
 * @import { Guest, ListGuestsResponse } from "../../../lib/messages.js"
 * @import { Filter, Selection, Status } from "./status.js"
 * @typedef {{ filter: string, list: string, q: string, page: string }} Query
 * @typedef {{ selection: Selection, pageToken: string }} PageKey
 * @typedef {PageKey & { page: ListGuestsResponse }} Listing
 * @typedef {Resource<Listing, PageKey>} Guests
 */

const filterNames = /** @type {Filter[]} */ (Object.keys(filters));

const drawLegend = memo(() => h("details", { className: "legend" },
	h("summary", {}, words.legend),
	h("dl", {}, Object.entries(words.statuses).map(([status, [, meaning]]) => [
		h("dt", {}, statusChip(/** @type {Status} */ (status))),
		h("dd", {}, meaning),
	]))));

/** @param {import("../../store.js").Store} store */
function drawEmpty(store) {
	const title = isClosed(store) ? words.noneLeft : words.empty;
	return h("section", { className: "card guest-empty" },
		h("h2", {}, store.get("GetGames")?.finished ? words.finished : title),
		!isClosed(store) && h("div", { className: "stack" },
			h("p", {}, words.emptyAdvice),
			actions(linkButton(words.emptyImport, pageURL("guests", { import: "1" }), true), linkButton(words.emptyPoster, pageURL("poster")))));
}

/** @param {import("../../router.js").Board} board */
export function listView(board) {
	const { api, store } = board;
	const lists = store.resource("GuestService/ListGuestLists");
	/** @type {Guests} */
	const guests = new Resource(load, { keepPrevious: true });
	const bulk = bulkBar(board, change);
	const undo = undoBar(board, guests);
	const exporting = new Action();
	/** @type {Query} */
	let query = { filter: "", list: "", q: "", page: "" };
	let searchText = "";
	let progressText = "";

	const url = (/** @type {Partial<Query>} */ changes) => pageURL("guests", { ...query, page: "", ...changes });
	const filter = () => filterNames.find(name => name === query.filter) ?? "all";
	const listNames = () => lists.value?.lists.map(({ name }) => name) ?? [];
	/** Whether the list is on screen. Work that ends later must not bring the organiser back to it. */
	const isShown = () => !!document.querySelector(".guest-sheet")?.getClientRects().length;

	/** If the last page has emptied, it loads the one before. @param {PageKey} key @param {AbortSignal} signal @returns {Promise<Listing>} */
	async function load({ selection, pageToken }, signal) {
		const page = await api.call("GuestService/ListGuests", { selection, pageToken, everyone: true }, signal);
		if (!page.guests.length && pageToken) return load({ selection, pageToken: page.previousPageToken }, signal);
		return { selection, pageToken, page };
	}

	/** @param {Query} wanted */
	function show(wanted) {
		if (url({ ...wanted, page: "" }) !== url({})) bulk.clear();
		query = wanted;
		if (searchText.trim() !== query.q) searchText = query.q;
		const selection = { ...filters[filter()], ...query.list && { list: query.list }, ...query.q && { query: query.q } };
		void guests.open({ selection, pageToken: query.page });
	}

	/** @param {Partial<Query>} changes @param {{ replace?: boolean }} [options] `replace` adds no entry to the history */
	function go(changes, { replace = false } = {}) {
		const address = url(changes);
		if (replace || address === location.hash) history.replaceState(null, "", address);
		else history.pushState(null, "", address);
		show({ ...query, page: "", ...changes });
	}

	/** @param {string} text */
	function search(text) {
		searchText = text;
		go({ q: text.trim() }, { replace: true });
	}

	/** @param {string} page */
	function turnTo(page) {
		go({ page });
		find(".guest-sheet").scrollIntoView({ block: "nearest" });
		focus(".guest-table input");
	}

	/** Changes the guest list, and shows progress meanwhile. @param {() => Promise<unknown>} write */
	async function change(write) {
		await guests.save(async () => {
			progressText = words.changing;
			redraw();
			try {
				await write().catch(throwExplained);
			} finally {
				progressText = "";
			}
		});
	}

	/** @param {Guest} [guest] */
	async function edit(guest) {
		const other = await guestDialog(board, guests, guest);
		if (other) await edit(other);
	}

	/** @param {string} name */
	async function deleteList(name) {
		const title = words.deleteTitle({ list: name });
		if (!await confirmDanger({ title, lines: [words.deleteMeans], confirm: words.deleteYes, cancel: words.goBack })) return;
		await change(() => lists.save(() => api.call("GuestService/DeleteGuestList", { name })));
		announce(words.deleted);
		if (query.list === name && isShown()) go({ list: "" });
	}

	/** @param {Selection} selection */
	async function exportList(selection) {
		const { files } = await fetchFiles(api, { selection, kind: "PRINT_KIND_LIST", everyone: true }).catch(throwExplained);
		files.forEach(download);
	}

	/** @param {Listing | undefined} listing */
	function drawHeader(listing) {
		const toExport = !!listing?.page.total && bulk.selection(listing);
		const toMail = total(listing?.page.counts ?? [], filters["not-mailed"]);
		return pageHeader(words.title,
			toExport && button(words.export, { action: exporting, run: () => exportList(toExport) }),
			!isClosed(store) && [
				button(words.add, { run: () => edit() }),
				linkButton(words.import, pageURL("guests", { import: "1", list: query.list })),
				toMail > 0 && !isMailing(store) && !undo.hasOutcome() && linkButton(words.nextMail, pageURL("mail"), true),
			]);
	}

	/** @param {Filter} name @param {Listing} listing */
	function drawChip(name, { page }) {
		const n = total(page.counts, filters[name]);
		const chosen = name === filter();
		if (name === "no-address" && !n && !chosen) return undefined;
		const className = name === "problems" && n ? "alarming" : "";
		const onclick = () => go({ filter: name === "all" ? "" : name });
		return h("button", { type: "button", ariaPressed: String(chosen), className, onclick }, `${words.filters[name]} ${count(n)}`);
	}

	/** @param {Listing} listing */
	function drawFilters(listing) {
		const options = new Map(["", ...listNames(), query.list].map(name => [name, name || words.allLists]));
		return h("div", { className: "guest-filters" },
			h("input", {
				type: "search", ariaLabel: words.search, placeholder: words.search, maxLength: 200, autocomplete: "off", spellcheck: false,
				...bind(searchText, search),
			}),
			options.size > 1 && select(options, { ariaLabel: words.list, ...bind(query.list, list => go({ list })) }),
			h("div", { className: "filter-chips", role: "group", ariaLabel: words.show }, filterNames.map(name => drawChip(name, listing))));
	}

	/** @param {Listing} listing */
	function drawPaging({ page }) {
		const { list } = query;
		const range = words.range({ first: page.offset + 1, last: page.offset + page.guests.length, all: page.total });
		return h("div", { className: "paging" },
			actions(
				h("span", { className: "quiet", role: "status" }, page.total ? range : words.noMatch),
				!page.total && linkButton(words.showAll, pageURL("guests")),
				!isClosed(store) && listNames().includes(list) && button(words.deleteList, { className: "plain", run: () => deleteList(list) })),
			actions(
				page.offset > 0 && button(words.previous, { run: () => turnTo(page.previousPageToken) }),
				page.nextPageToken && button(words.next, { run: () => turnTo(page.nextPageToken) })));
	}

	const drawTable = memo((/** @type {Listing} */ listing, /** @type {import("./bulk.js").Picks} */ _picks) => guestTable(listing.page.guests, {
		now: store.now(),
		open: guest => originOf(guest) ? openPerson(guest.wearer) : edit(guest),
		isPicked: guest => bulk.has(listing, guest),
		pick: (some, checked) => bulk.pick(listing, some, checked),
	}));

	/** @param {Listing} listing */
	const drawSheet = listing => h("div", { className: "card guest-sheet", ariaBusy: guests.outdated ? "true" : undefined },
		listing.page.total > 0 && drawTable(listing, bulk.picks()),
		drawPaging(listing),
		bulk.draw(listing));

	/** @param {Listing} listing */
	function drawListing(listing) {
		const { page, selection } = listing;
		const nobody = !page.counts.length && !selection.list && !selection.query;
		if (nobody) return !lists.value?.importing && drawEmpty(store);
		return h("div", { className: "stack" }, drawFilters(listing), drawSheet(listing), drawLegend());
	}

	function draw() {
		const loadingText = guests.value || guests.error ? "" : words.loading;
		return h("div", {},
			drawHeader(guests.value),
			h("div", { className: "stack" },
				h("p", { className: "error", role: "alert" }, explain(guests.error)),
				isClosed(store) && callout("info", h("p", {}, words.closed)),
				leftoverImport(board),
				undo.draw(),
				progress(lists.value?.importing ? words.importRunning : loadingText),
				progress(exporting.busy ? words.exporting : progressText),
				guests.value && drawListing(guests.value)));
	}

	guests.addEventListener("change", () => {
		if (!guests.value || guests.outdated) return;
		bulk.follow(guests.value);
		if (guests.value.pageToken !== query.page && isShown()) go({ page: guests.value.pageToken }, { replace: true });
	});

	return {
		draw,
		update: undo.update,
		showImported: undo.showImported,
		poll: () => guests.poll(),
		/** @param {URLSearchParams} given */
		open: given => show({ filter: given.get("filter") ?? "", list: given.get("list") ?? "", q: given.get("q") ?? "", page: given.get("page") ?? "" }),
	};
}
