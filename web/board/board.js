/** The operators' board: the help desk, the event's figures and the organiser's panels. It makes the same calls as `pinfold admin`. */

import { call, jitter, Refused, sleep } from "../lib/api.js";
import { applyBrand } from "../lib/brand.js";
import { button, make } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import { desk } from "./desk.js";
import { describeError } from "./desk/action.js";
import { games } from "./games.js";
import { linkedToken, signIn, signOut } from "./signin.js";
import { tabs } from "./tabs.js";
import * as languages from "../words/board.js";

/** @typedef {import("../lib/api.js").Message} Message */
/** @typedef {(method: string, request?: Message, patience?: number) => Promise<Message>} Call calls with the operator's token; the default service is OperatorService */
/** @typedef {(...roles: string[]) => boolean} May whether the operator has one of these roles */

const words = inLanguage(languages);
const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const clock = new Intl.DateTimeFormat(lang, { timeStyle: "short" });
/** How often the gateway is asked how the Games are doing, and for how long it may think, in ms. */
const every = 2_000, patience = 5_000;
/** Each so many times, the person who is looked at is looked up anew. */
const rounds = 5;
/** Every so many times, the open reports are counted, and the panel on screen is reloaded. */
const countRounds = 3, panelRounds = 6;

/** @param {string} text "" = there is none any more */
function problem(text) {
	find("#problem").replaceChildren(...text ? [text, " ", button(words.close, () => problem(""))] : []);
}

/** Serves an operator until the token ends, or is not wanted any more. @param {import("./signin.js").Operator} operator @returns {Promise<string>} why it is over */
async function serve({ token, name, roles, ends }) {
	const end = new AbortController(), { signal } = end;
	/** @type {Call} */
	const ask = async (method, request, most) => {
		try {
			return await call(method.includes("/") ? method : `OperatorService/${method}`, request, { token, signal: most ? AbortSignal.any([signal, AbortSignal.timeout(most)]) : signal });
		} catch (error) {
			if (error instanceof Refused && error.reason === "TOKEN_EXPIRED") end.abort(words.ended(name));
			if (error instanceof Refused && error.reason === "NO_TOKEN") end.abort(words.denied(name));
			throw error;
		}
	};
	addEventListener("hashchange", () => linkedToken() === null || end.abort(""), { signal }); // signIn reads the new token
	const may = (/** @type {string[]} */ ...some) => some.some(role => roles.includes(role));
	const help = desk(ask, may), state = games();
	const panels = tabs(make("div", { className: "columns" }, help.element, state.element), { token, may, call: ask, openPerson: help.open });
	const status = make("p", { id: "state", role: "status" }), until = make("span");
	find("header").replaceChildren(make("div", {}, make("h1", {}, words.title), make("p", { id: "operator" }, make("strong", {}, name), ` ${roles.join(", ")}, `, until)),
		button(words.forget, () => end.abort("")), status, panels.bar);
	find("main").replaceChildren(...panels.pages);
	if (!matchMedia("(pointer: coarse)").matches) help.element.querySelector("input")?.focus(); // an on-screen keyboard would cover the page
	state.element.hidden = !may("support", "audit", "direct");

	for (let n = 1, ahead = 0, silent = 0; !signal.aborted; n++) {
		const left = ends - Date.now() - ahead;
		if (left <= 0) end.abort(words.ended(name));
		until.textContent = words.until(clock.format(ends - ahead));
		until.className = left < 600_000 ? "bad" : "";
		if (left > 0 && !state.element.hidden && !document.hidden) {
			try {
				const now = await ask("GetState", {}, patience);
				[ahead, silent] = [Number(now.timeMs) - Date.now(), 0];
				const wrong = state.show(now);
				if (status.textContent !== (wrong || words.well)) status.textContent = wrong || words.well;
				status.className = wrong ? "bad" : "";
				if (n % rounds === 0) await help.refresh();
				if (n % countRounds === 1) await panels.refresh(n % panelRounds === 1, patience);
			} catch (error) {
				silent ||= Date.now();
				status.textContent = error instanceof Refused && error.reason === "LOG_FULL" ? words.diskFull : words.silent(clock.format(silent));
				status.className = "bad";
			}
			find("main").className = silent ? "old" : "";
		}
		await sleep(silent ? jitter(every) : every, signal);
	}
	return signal.reason;
}

addEventListener("problem", event => { // a text is the end of the token, which is told elsewhere
	const error = /** @type {CustomEvent} */ (event).detail;
	problem(describeError(error));
});

document.title = words.title;
void applyBrand();
for (let why = "";;) {
	find("header").replaceChildren();
	why = await serve(await signIn(find("main"), why));
	signOut();
	problem("");
}
