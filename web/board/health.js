/** The gateway's health: a banner above the page, and a line in the menu. */

import { Refused, redirected } from "../lib/api.js";
import { button } from "../lib/ui/action.js";
import { h } from "../lib/ui/draw.js";
import consoleWords from "../words/board/console.js";
import words from "../words/board/main.js";
import movedWords from "../words/moved.js";
import { formatTime, withEventTimes } from "./dates.js";
import { count, technical } from "./parts.js";

/** Describes each service's standing. @param {import("../lib/messages.js").GetStateResponse} response */
export const standings = ({ parts }) => parts.map(({ part, standing, lag }) => {
	const name = /** @type {keyof typeof words.standings} */ (standing.replace("STANDING_", "").toLowerCase());
	const text = `${part}: ${words.standings[name]}`;
	return { part, fresh: name === "fresh", text: name === "behind" ? `${text} ${count(lag)}` : text };
});

/** mail_failed is about single guests. @param {string} code of an item that needs attention */
const isFailedJob = code => code !== "mail_failed" && /_(failed|survives)$/.test(code);

/** @param {import("./store.js").Store} store */
export function gatewayHealth(store) {
	const state = store.resource("OperatorService/GetState");
	/** When the gateway stopped responding, or 0. */
	let silentSince = 0;
	let wasSlow = false;

	state.addEventListener("change", () => {
		if (state.error || state.slow) silentSince ||= Date.now();
		else if (!wasSlow) silentSince = 0; // otherwise the banner would flash on a slow network
		wasSlow = state.slow;
	});

	/** What is wrong with the gateway, if anything. @returns {{ text: string, details?: string } | undefined} */
	function trouble() {
		if (redirected) return { text: words.redirected };
		if (state.error instanceof Refused && state.error.reason === "LOG_FULL") return { text: words.diskFull };
		if (silentSince) return { text: words.silent({ time: formatTime(silentSince, "clock") }) };
		if (!state.value) return undefined;
		const lagging = standings(state.value).filter(({ fresh }) => !fresh);
		const problems = [...lagging.map(({ text }) => text), ...state.value.problems];
		return problems.length ? { text: consoleWords.tellVolunteer, details: problems.map(withEventTimes).join("; ") } : undefined;
	}

	/** It is empty while the gateway is healthy. */
	function drawBanner() {
		const { text, details } = trouble() ?? {};
		const follow = redirected && [" ", button(movedWords.follow, { run: () => location.reload() })];
		return h("div", { id: "state", role: "status", className: silentSince ? "silent" : undefined }, text, follow, details && technical(details));
	}

	function drawLine() {
		const codes = store.get("OverviewService/GetOverview")?.attention.map(({ code }) => code) ?? [];
		if (codes.some(code => code.startsWith("smtp_"))) return h("p", { id: "health", className: "failing" }, words.mailFails);
		const well = state.value && !trouble() && !codes.some(isFailedJob);
		return h("p", { id: "health" }, well && words.well);
	}

	return { drawBanner, drawLine };
}
