/** The board's side bar: the links to its pages, the gateway's health and the operator. On a phone, it folds into one button. */

import { Refused } from "../lib/api.js";
import { button, fill, make } from "../lib/dom.js";
import boardWords from "../words/board/main.js";
import words from "../words/board/console.js";
import { formatTime, withEventTimes } from "./dates.js";
import { icon } from "./icons.js";
import { count, find, technical } from "./parts.js";

const state = "OperatorService/GetState";
/** The open reports and the mail are checked once in this many rounds of polling. */
const countRounds = 3;

/** Describes each service's standing. @param {import("../lib/messages.js").GetStateResponse} response */
export const standings = ({ parts }) => parts.map(({ part, standing, lag }) => {
	const name = /** @type {keyof typeof boardWords.standings} */ (standing.replace("STANDING_", "").toLowerCase());
	return { fresh: name === "fresh", text: `${part}: ${boardWords.standings[name]}${name === "behind" ? ` ${count(lag)}` : ""}` };
});

/** @typedef {{ name: import("./router.js").PageName, stage?: import("./router.js").Stage }} Item */

/** Groups the links under the headings of their stages. @param {Item[]} items @param {HTMLElement[]} links */
const byStage = (items, links) => Array.from(new Set(items.map(({ stage }) => stage)), stage => make("div", stage && { role: "group", ariaLabel: words.stages[stage] },
	stage && make("small", { ariaHidden: "true" }, words.stages[stage]), ...links.filter((_, i) => items[i].stage === stage)));

/** @param {import("./router.js").Board} board @param {Item[]} items @param {() => Promise<void>} signOut */
export function menu({ api, store, may, operator }, items, signOut) {
	const pages = items.map(({ name }) => name);
	const links = pages.map(name => make("a", { href: `#${name}`, id: `tab-${name}`, onclick: () => fold(true) }, icon(name), words.pages[name]));
	const reports = [0, 1].map(() => make("span", { className: "count", hidden: true })), health = make("p", { id: "health" }), until = make("span");
	const status = make("div", { id: "state", role: "status" });
	const toggle = button(words.menu, () => fold(toggle.ariaExpanded === "true"), { id: "menu-toggle", ariaExpanded: "false" });
	const seesState = may("support", "audit", "direct");
	let silentSince = 0, mailFails = false, jobFails = false;
	links[pages.indexOf("moderation")]?.append(" ", reports[0]);
	toggle.append(" ", reports[1]);

	/** @param {boolean} folded */
	function fold(folded) {
		toggle.ariaExpanded = String(!folded);
	}

	/** @param {number} total */
	function showReports(total) {
		for (const one of reports) [one.hidden, one.textContent] = [!total, count(total)];
	}
	addEventListener("reports", event => showReports(/** @type {CustomEvent<number>} */ (event).detail), { signal: operator.ended });

	/** Returns what is wrong with the gateway: nothing, or a sentence and any technical details. */
	function trouble() {
		const error = store.error(state), response = store.get(state);
		silentSince = error ? silentSince || Date.now() : 0;
		if (error) return [error instanceof Refused && error.reason === "LOG_FULL" ? boardWords.diskFull : boardWords.silent({ time: formatTime(silentSince, "clock") })];
		const problems = response ? [...standings(response).filter(({ fresh }) => !fresh).map(({ text }) => text), ...response.problems] : [];
		return problems.length ? [words.tellVolunteer, ...problems.map(withEventTimes)] : [];
	}

	return {
		elements: [toggle, make("nav", { id: "tabs", ariaLabel: words.menu }, ...byStage(items, links)), health, make("footer", {},
			make("p", { id: "operator" }, make("strong", {}, make("bdi", {}, operator.label)), " ", !may("organiser") && !operator.enrolment && make("span", {}, operator.roles.join(", ")), " ", until), button(boardWords.forget, signOut))],
		/** The banner above the page, which is empty while the gateway is healthy. */
		status,
		/** @type {import("./store.js").Source[]} */
		needs: seesState ? [state] : [],

		/** @param {import("./router.js").PageName} current */
		select(current) {
			for (const [i, link] of links.entries()) link.ariaCurrent = pages[i] === current ? "page" : null;
		},

		render() {
			const [wrong, ...details] = trouble(), left = operator.ends - store.now();
			fill(status, [wrong, details.length > 0], () => [...wrong ? [new Text(wrong)] : [], ...details.length ? [technical("")] : []]);
			status.querySelector(".technical")?.replaceChildren(details.join("; ")); // the details stay open while their figures change
			health.textContent = mailFails ? boardWords.mailFails : store.get(state) && !wrong && !jobFails ? boardWords.well : "";
			health.className = mailFails ? "failing" : "";
			find("main").classList.toggle("old", silentSince > 0);
			until.textContent = left < 24 * 3_600_000 ? boardWords.until({ time: formatTime(Date.now() + left, "clock") }) : "";
			until.className = left < 600_000 ? "soon" : "";
		},

		/** @param {number} round */
		tick(round) {
			if (operator.ends <= store.now()) void operator.refused(new Refused({ code: "unauthenticated", reason: "TOKEN_EXPIRED" }));
			if (may("organiser") && !(round % countRounds)) {
				api.call("OverviewService/GetOverview", {}, AbortSignal.timeout(5_000)).then(({ attention }) => {
					mailFails = attention.some(({ code }) => code.startsWith("smtp_"));
					jobFails = attention.some(({ code }) => code !== "mail_failed" && /_(failed|survives)$/.test(code)); // mail_failed is about single guests
				}, () => {}); // the banner reports errors
			}
			if (!may("support") || round % countRounds) return;
			api.call("ModerationService/ListComplaints", { countOnly: true }, AbortSignal.timeout(5_000)).then(({ total }) => showReports(total), () => {}); // the page reports errors
		},
	};
}
