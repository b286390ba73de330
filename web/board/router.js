/** Shows the page that the address names, as /board#PAGE or /board#PAGE?QUERY. */

import { sleep } from "../lib/api.js";
import { refreshBrand, setTitle } from "../lib/brand.js";
import { reportProblem } from "../lib/ui/action.js";
import { h, mount, redraw, withProps } from "../lib/ui/draw.js";
import { Resource } from "../lib/ui/resource.js";
import words from "../words/board/console.js";
import { zone } from "./dates.js";
import { drawError } from "./errors.js";
import { menu } from "./menu.js";
import { find } from "./parts.js";

/**
 * @typedef {object} Board what every page gets
 * @property {import("./signin.js").Operator} operator
 * @property {import("./client.js").API} api
 * @property {import("./store.js").Store} store
 * @property {import("./board.js").May} may
 */
/**
 * @typedef {object} Page It is created when it is first opened, and keeps its state while another one is shown.
 * @property {() => import("../lib/ui/draw.js").Description} draw describes one element that begins with a pageHeader. The store may not be loaded yet
 * @property {import("./store.js").Source[]} [needs] what the store polls while the page is shown. The router reports their errors
 * @property {(query: URLSearchParams, left: AbortSignal) => unknown} [open] is called when the page is shown, and when its address changes.
 *   The signal aborts at the next such change
 * @property {() => unknown} [update] is called after open and after each change of the store, for requests that depend on it
 * @property {(round: number) => unknown} [tick] is called at each round of polling
 */
/** @typedef {keyof typeof words.pages} PageName */
/** @typedef {keyof typeof words.stages} Stage */

const anyRole = ["register", "support", "audit", "direct"];
/** The time zone is loaded again once in this many rounds of polling. */
const zoneRounds = 15;
const zoneWaitMs = 5_000;

/**
 * The pages in the order of the menu. Each one's code is loaded on demand.
 * @type {Record<PageName, { stage?: Stage, roles: string[], load: () => Promise<{ page: (board: Board) => Page }> }>}
 */
const pages = {
	overview: { roles: ["organiser"], load: () => import("./pages/overview.js") },
	rules: { stage: "setUp", roles: ["organiser"], load: () => import("./pages/rules.js") },
	look: { stage: "setUp", roles: ["organiser"], load: () => import("./pages/look.js") },
	trading: { stage: "setUp", roles: ["organiser"], load: () => import("./pages/trading.js") },
	staff: { stage: "setUp", roles: ["organiser"], load: () => import("./pages/staff.js") },
	guests: { stage: "invite", roles: ["organiser"], load: () => import("./pages/guests.js") },
	poster: { stage: "invite", roles: ["organiser"], load: () => import("./pages/poster.js") },
	mail: { stage: "invite", roles: ["organiser"], load: () => import("./pages/mail.js") },
	print: { stage: "invite", roles: ["organiser"], load: () => import("./pages/print.js") },
	desk: { stage: "during", roles: anyRole, load: () => import("./pages/desk.js") },
	announcements: { stage: "during", roles: ["organiser"], load: () => import("./pages/announcements.js") },
	moderation: { stage: "during", roles: ["support"], load: () => import("./pages/moderation.js") },
	services: { stage: "during", roles: ["support", "audit", "direct"], load: () => import("./pages/services.js") },
	results: { stage: "after", roles: ["support", "audit", "direct"], load: () => import("./pages/results.js") },
};

/** Shows the menu and the pages until the operator is signed out. @param {Board} board @param {() => Promise<void>} signOut */
export function startRouter(board, signOut) {
	const { store, may, operator: { ended: signal } } = board;
	const allowed = /** @type {PageName[]} */ (Object.keys(pages)).filter(name => may(...pages[name].roles));
	const side = menu(board, allowed.map(name => ({ name, stage: pages[name].stage })), signOut);
	const code = new Resource(loadPage);
	/** The pages that have been opened. A hidden page stays as it was last drawn. @type {Map<PageName, { page: Page, drawn?: ReturnType<Page["draw"]> }>} */
	const created = new Map();
	/** @type {{ name: PageName, page: Page, left: AbortController } | undefined} */
	let current;
	let round = 0;

	function drawMain() {
		const sources = current?.page.needs?.filter(source => !side.needs.includes(source)) ?? [];
		const error = code.error ? new Error(words.loadFailed) : sources.map(source => store.error(source)).find(Boolean);
		return [
			side.drawStatus(),
			h("div", { className: "error", role: "alert" }, drawError(error)),
			Array.from(created, ([name, entry]) => {
				const hidden = name !== current?.name;
				if (!hidden) entry.drawn = entry.page.draw();
				return entry.drawn && withProps(entry.drawn, { key: name, hidden });
			}),
		];
	}

	function address() {
		const [, wanted, query = ""] = location.hash.match(/^#?([^?]*)\??(.*)$/) ?? [];
		return { name: allowed.find(one => one === wanted) ?? allowed[0], query: new URLSearchParams(query) };
	}

	/** @param {{ moveFocus: boolean }} options */
	async function show({ moveFocus }) {
		const create = await code.open(address().name);
		const { name, query } = address(); // a control may have changed it meanwhile, and an older query would undo that
		if (!create || !code.hasKey(name) || signal.aborted) return;
		const entry = created.get(name) ?? { page: create(board) };
		const { page } = entry;
		const changed = name !== current?.name;
		const left = new AbortController();
		created.set(name, entry);
		current?.left.abort();
		current = { name, page, left };
		setTitle(words.pages[name]);
		if (changed && moveFocus) {
			find("main").focus({ preventScroll: true });
			scrollTo(0, 0);
			reportProblem(undefined); // clears the previous page's error
		}
		if (changed && may("organiser")) { // another organiser may have changed these
			void store.refresh(["StaffService/ListStaff"]);
			void refreshBrand();
		}
		void store.follow([...side.needs, ...page.needs ?? []]);
		redraw();
		await Promise.all([page.open?.(query, left.signal), page.update?.()]);
	}

	function tick() {
		void reporting(() => current?.page.tick?.(round));
		side.tick(++round);
		if (!zone.value || round % zoneRounds === 0) void zone.poll();
		redraw();
	}

	addEventListener("hashchange", () => reporting(() => show({ moveFocus: true })), { signal });
	store.addEventListener("change", () => reporting(() => current?.page.update?.()), { signal });
	store.addEventListener("tick", tick, { signal });
	signal.addEventListener("abort", () => current?.left.abort());
	mount(find("#menu"), () => side.draw(current?.name));
	mount(find("main"), drawMain);
	side.tick(round);
	void reporting(() => show({ moveFocus: false }));
}

/** Loads a page's code. The first page also waits briefly for the time zone, so that no date appears in UTC. @param {PageName} name */
async function loadPage(name) {
	const zoneLoaded = zone.refresh();
	const { page } = await pages[name].load();
	if (!zone.value) await Promise.race([zoneLoaded, sleep(zoneWaitMs)]);
	return page;
}

/** @param {() => unknown} work */
const reporting = work => Promise.resolve().then(work).catch(reportProblem);
