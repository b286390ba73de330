/** Switches the board between the help desk and the organiser's panels. */

import { button, make } from "../lib/dom.js";
import { inLanguage } from "../lib/words.js";
import * as languages from "../words/board.js";

/** @typedef {{ token: string, may: import("./board.js").May }} Operator */

const words = inLanguage(languages);

/** Each panel is loaded when it is first opened. @type {{ name: keyof typeof words.tabs, roles: string[], load: (operator: Operator) => Promise<HTMLElement> }[]} */
const panels = [
	{ name: "invite", roles: ["register"], load: async operator => (await import("./invite.js")).invitePanel(operator) },
	{ name: "report", roles: ["audit", "direct"], load: async operator => (await import("./report.js")).reportPanel(operator) },
];

/** Returns the tab buttons and their pages. A page keeps its state while another one is shown. @param {HTMLElement} desk @param {Operator} operator */
export function tabs(desk, operator) {
	const allowed = panels.filter(({ roles }) => operator.may(...roles));
	const all = [{ name: /** @type {const} */ ("desk"), load: async () => desk }, ...allowed].map(({ name, load }, index) => {
		const page = make("div", { className: "page" }, index === 0 && desk);
		return {
			page,
			tab: button(words.tabs[name], async () => {
				select(index);
				if (!page.firstChild) page.append(await load(operator));
			}, { id: `tab-${name}` }),
		};
	});

	/** @param {number} chosen */
	function select(chosen) {
		for (const [index, { page, tab }] of all.entries()) [page.hidden, tab.ariaCurrent] = [index !== chosen, index === chosen ? "page" : null];
	}

	select(0);
	return { bar: make("div", { id: "tabs", role: "navigation", hidden: !allowed.length }, ...all.map(({ tab }) => tab)), pages: all.map(({ page }) => page) };
}
