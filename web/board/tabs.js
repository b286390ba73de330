/** Switches the board between the help desk and the other panels. */

import { button, make } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/board.js";

/**
 * @typedef {{ token: string, may: import("./board.js").May, call: import("./board.js").Call, openPerson: (wearer: string) => unknown }} Operator
 * @typedef {{ element: HTMLElement, refresh?: () => Promise<void> }} Panel
 * @typedef {(operator: Operator, counted: (total: number) => void) => Promise<Panel>} Load
 */

const words = inLanguage(languages);

/** Each panel is loaded when it is first opened. @type {{ name: keyof typeof words.tabs, roles: string[], load: Load }[]} */
const panels = [
	{ name: "moderation", roles: ["support"], load: async (operator, counted) => (await import("./moderation.js")).moderationPanel(operator, counted) },
	{ name: "invite", roles: ["register"], load: async operator => ({ element: (await import("./invite.js")).invitePanel(operator) }) },
	{ name: "winners", roles: ["support", "audit"], load: async operator => (await import("./winners.js")).winnersPanel(operator) },
	{ name: "report", roles: ["audit", "direct"], load: async operator => ({ element: (await import("./report.js")).reportPanel(operator) }) },
];

/**
 * Returns the tab buttons and their pages. A page keeps its state while another one is shown.
 * @param {HTMLElement} desk @param {Operator} operator its openPerson shows someone on the desk's page
 */
export function tabs(desk, operator) {
	const allowed = panels.filter(({ roles }) => operator.may(...roles)), badge = make("span", { className: "count", hidden: true });
	/** @param {string} wearer */
	function openPerson(wearer) {
		select(0);
		return operator.openPerson(wearer);
	}
	/** @type {(Panel | undefined)[]} */
	const loaded = [];
	const all = [{ name: /** @type {const} */ ("desk"), load: /** @type {Load} */ (async () => ({ element: desk })) }, ...allowed].map(({ name, load }, index) => {
		const page = make("div", { className: "page" }, index === 0 && desk);
		const tab = button(words.tabs[name], async () => {
			select(index);
			if (!page.firstChild) page.append((loaded[index] = await load({ ...operator, openPerson }, counted)).element);
			await loaded[index]?.refresh?.();
		}, { id: `tab-${name}` });
		if (name === "moderation") tab.append(" ", badge);
		return { page, tab };
	});
	let current = 0, complaints = 0;

	/** @param {number} chosen */
	function select(chosen) {
		current = chosen;
		for (const [index, { page, tab }] of all.entries()) [page.hidden, tab.ariaCurrent] = [index !== chosen, index === chosen ? "page" : null];
	}

	/** @param {number} total open reports */
	function counted(total) {
		[complaints, badge.hidden, badge.textContent] = [total, !total, total.toLocaleString(lang)];
	}

	select(0);
	return {
		bar: make("div", { id: "tabs", role: "navigation", hidden: !allowed.length }, ...all.map(({ tab }) => tab)),
		pages: all.map(({ page }) => page),
		/** Updates the number of open reports, and reloads the panel on screen if that number has changed. @param {boolean} always reload it in any case @param {number} timeoutMs */
		async refresh(always, timeoutMs) {
			if (!operator.may("support")) return;
			const before = complaints;
			await operator.call("ModerationService/ListComplaints", { countOnly: true }, timeoutMs).then(({ total }) => counted(total), () => {}); // the panel reports errors
			if (always || complaints !== before) void loaded[current]?.refresh?.();
		},
	};
}
