/** Shows the page that the address names, as /board#PAGE or /board#PAGE?QUERY, and renders it whenever the store changes. */

import { refreshBrand, setTitle } from "../lib/brand.js";
import { make } from "../lib/dom.js";
import words from "../words/board/console.js";
import { loadZone, zoneVersion } from "./dates.js";
import { showError } from "./errors.js";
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
 * @property {HTMLElement} element it begins with a pageHeader
 * @property {import("./store.js").Source[]} [needs] what the store polls while the page is shown. The router reports their errors
 * @property {() => void} [render] shows the store's content, which may not be loaded yet
 * @property {(query: URLSearchParams) => unknown} [open] is called when the page is shown, and when its address changes
 * @property {(round: number) => unknown} [tick] is called after each round of polling
 */
/** @typedef {keyof typeof words.pages} PageName */
/** @typedef {keyof typeof words.stages} Stage */

const anyRole = ["register", "support", "audit", "direct"];
/** The time zone is loaded again once in this many rounds of polling. */
const zoneRounds = 15;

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
	const side = menu(board, allowed.map(name => ({ name, stage: pages[name].stage })), signOut), failure = make("div", { className: "error", role: "alert" });
	/** @type {Map<PageName, Page>} */
	const created = new Map();
	/** @type {Page | undefined} */
	let current;
	let turn = 0, round = 0;

	function render() {
		side.render();
		const errors = (current?.needs ?? []).filter(source => !side.needs.includes(source)).map(source => store.error(source));
		showError(failure, errors.find(Boolean));
		current?.render?.();
	}

	/** After a failure, dates stay in the previous zone until the next attempt. */
	const refreshZone = () => loadZone().then(() => signal.aborted || render(), () => {});

	function address() {
		const [, wanted, query = ""] = location.hash.match(/^#?([^?]*)\??(.*)$/) ?? [];
		return { name: allowed.find(one => one === wanted) ?? allowed[0], query: new URLSearchParams(query) };
	}

	/** @param {boolean} moveFocus */
	async function show(moveFocus) {
		const { name } = address(), mine = ++turn, zoneLoaded = refreshZone();
		const { page: create } = await pages[name].load().catch(error => {
			showError(failure, new Error(words.loadFailed));
			throw error;
		});
		if (!zoneVersion) await zoneLoaded;
		const { name: wanted, query } = address(); // a control may have changed it meanwhile, and an older query would undo that
		if (mine !== turn || wanted !== name || signal.aborted) return;
		const page = created.get(name) ?? create(board), changed = page !== current;
		if (!created.has(name)) find("main").append(page.element);
		created.set(name, current = page);
		for (const one of created.values()) one.element.hidden = one !== page;
		side.select(name);
		setTitle(words.pages[name]);
		if (changed && moveFocus) {
			find("main").focus({ preventScroll: true });
			scrollTo(0, 0);
			dispatchEvent(new CustomEvent("problem")); // clears the previous page's error
		}
		if (changed && may("organiser")) void Promise.all([store.refresh(["StaffService/ListStaff"]), refreshBrand()]); // another organiser may have changed them
		void store.follow([...side.needs, ...page.needs ?? []]);
		render();
		await page.open?.(query);
	}

	/** @param {() => unknown} work */
	const reporting = work => Promise.resolve().then(work).catch(detail => dispatchEvent(new CustomEvent("problem", { detail })));

	addEventListener("hashchange", () => reporting(() => show(true)), { signal });
	store.addEventListener("change", render, { signal });
	store.addEventListener("tick", () => {
		void reporting(() => current?.tick?.(round));
		side.tick(++round);
		if (!zoneVersion || round % zoneRounds === 0) void refreshZone();
	}, { signal });
	addEventListener("brand", render, { signal });
	find("#menu").replaceChildren(...side.elements);
	find("main").replaceChildren(side.status, failure);
	side.tick(round);
	void reporting(() => show(false));
}
