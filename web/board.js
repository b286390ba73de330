/**
 * The operators' board: how the Games are doing, and the help desk. It makes the calls that `pinfold admin` makes, with an operator's
 * token. That is in the memory of this page alone: whoever opens the browser later does not find it.
 */

import { call, jitter, Refused, sleep } from "./lib/api.js";
import { fromBase64, toText } from "./lib/bytes.js";
import { button, make } from "./lib/dom.js";
import { inLanguage, lang } from "./lib/words.js";
import { describeError, desk } from "./view/desk.js";
import { games } from "./view/games.js";
import * as languages from "./words/board.js";

/** @typedef {import("./lib/api.js").Message} Message */
/** @typedef {(method: string, request?: Message, patience?: number) => Promise<Message>} Call of OperatorService, in the operator's name */
/** @typedef {{ token: string, name: string, roles: string[], ends: number }} Operator ends in ms since the Unix epoch */

const words = inLanguage(languages);
const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const clock = new Intl.DateTimeFormat(lang, { timeStyle: "short" });
/** How often the gateway is asked how the Games are doing, and for how long it may think, in ms. */
const every = 2_000, patience = 5_000;
/** Each so many times, the person who is looked at is looked up anew. */
const rounds = 5;

/** @param {string} text "" = there is none any more */
function problem(text) {
	find("#problem").replaceChildren(...text ? [text, " ", button(words.close, () => problem(""))] : []);
}

/** What a token says; undefined = it is no operator's. Whether it is good, the gateway knows. @param {string} token @returns {Operator | undefined} */
function read(token) {
	try {
		const claims = token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/");
		const { aud, name, roles, exp } = JSON.parse(toText(fromBase64(claims.padEnd(4 * Math.ceil(claims.length / 4), "="))));
		return aud === "pinfold-operator" ? { token, name, roles, ends: 1000 * exp } : undefined;
	} catch {
		return undefined;
	}
}

/** The token of a link to /board#token=TOKEN, if the address has one. */
const linkedToken = () => new URLSearchParams(location.hash.slice(1)).get("token");

/** Resolves once a token is dropped, chosen, pasted or opened as a link. @param {string} why there is none any more @returns {Promise<Operator>} */
function welcome(why) {
	const over = new AbortController(), { signal } = over;
	const file = make("input", { type: "file", id: "file" }), text = make("input", { id: "token", autocomplete: "off", spellcheck: false });
	find("header").replaceChildren();
	find("main").replaceChildren(make("section", { className: "welcome" }, make("h1", {}, words.title), make("p", { role: "status", className: "status bad" }, why), make("p", {}, words.needsToken),
		make("label", { htmlFor: "token" }, words.paste), text, make("label", { htmlFor: "file" }, words.file), file, make("p", { className: "status" }, words.forgets)));
	text.focus();
	return new Promise(resolve => {
		const take = (/** @type {string} */ token) => {
			const operator = read(token.trim());
			text.value = "";
			problem(operator ? "" : words.noToken);
			if (!operator) return;
			over.abort();
			resolve(operator);
		};
		const takeFile = async (/** @type {Blob | undefined} */ given) => given && take(await given.slice(0, 8192).text());
		text.addEventListener("input", () => text.value && take(text.value));
		file.addEventListener("change", () => takeFile(file.files?.[0]));
		addEventListener("dragover", event => event.preventDefault(), { signal });
		addEventListener("drop", event => {
			event.preventDefault();
			takeFile(event.dataTransfer?.files[0]);
		}, { signal });
		const takeLink = () => {
			const token = linkedToken();
			if (token === null) return;
			history.replaceState(null, "", location.pathname + location.search);
			take(token);
		};
		addEventListener("hashchange", takeLink, { signal });
		takeLink();
	});
}

/** Serves an operator until the token ends, or is not wanted any more. @param {Operator} operator @returns {Promise<string>} why it is over */
async function serve({ token, name, roles, ends }) {
	const end = new AbortController(), { signal } = end;
	/** @type {Call} */
	const ask = async (method, request, most) => {
		try {
			return await call(`OperatorService/${method}`, request, { token, signal: most ? AbortSignal.any([signal, AbortSignal.timeout(most)]) : signal });
		} catch (error) {
			if (error instanceof Refused && error.reason === "TOKEN_EXPIRED") end.abort(words.ended(name));
			if (error instanceof Refused && error.reason === "NO_TOKEN") end.abort(words.denied(name));
			throw error;
		}
	};
	addEventListener("hashchange", () => linkedToken() === null || end.abort(""), { signal }); // welcome reads the new token
	const may = (/** @type {string[]} */ ...some) => some.some(role => roles.includes(role));
	const person = desk(ask, may), state = games();
	const status = make("p", { id: "state", role: "status" }), until = make("span");
	find("header").replaceChildren(person.form, make("p", { id: "operator" }, make("strong", {}, name), ` ${roles.join(", ")}, `, until), button(words.forget, () => end.abort("")), status);
	find("main").replaceChildren(person.element, state.element);
	find("header input, header button").focus();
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
				if (n % rounds === 0) await person.refresh();
			} catch {
				silent ||= Date.now();
				status.textContent = words.silent(clock.format(silent));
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
for (let why = "";;) {
	const operator = await welcome(why);
	why = await serve(operator);
	problem("");
}
