/** The board's sign-in screen, and the token that a tab stores across reloads. */

import { fromBase64, toText } from "../lib/bytes.js";
import { make } from "../lib/dom.js";
import { inLanguage } from "../lib/words.js";
import * as languages from "../words/board.js";

/**
 * @typedef {object} Operator Whoever is signed in.
 * @property {string} games the event's id
 * @property {string} name the name that the log records
 * @property {string} label the name to show
 * @property {string[]} roles it includes "organiser" if the operator has that permission
 * @property {number} ends when the sign-in expires, in ms since the Unix epoch
 * @property {() => Promise<string>} token returns the token for a call
 * @property {(error: import("../lib/api.js").Refused) => Promise<void>} refused renews a token that the gateway refused, or ends the sign-in
 * @property {() => Promise<void>} signOut
 * @property {AbortSignal} ended its reason is a text for the sign-in screen
 */

const words = inLanguage(languages);
const storageKey = "pinfold desk token";
/** A token with any other role stays in memory, because a browser may write session storage to disk and restore it with a closed tab. */
const storedRoles = ["support", "register"];

/** Decodes a token without verifying it. @param {string} token @returns {Operator | undefined} undefined if it is not an operator token */
function decode(token) {
	try {
		const claims = token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/");
		const { aud, iss, name, roles, organiser, exp } = JSON.parse(toText(fromBase64(claims.padEnd(4 * Math.ceil(claims.length / 4), "="))));
		if (aud !== "pinfold-operator" || !Array.isArray(roles)) return undefined;
		const end = new AbortController();
		end.signal.addEventListener("abort", signOut);
		return {
			games: iss, name, label: name, roles: organiser ? [...roles, "organiser"] : roles, ends: 1000 * exp, ended: end.signal,
			token: async () => token,
			refused: async ({ reason }) => end.abort(reason === "TOKEN_EXPIRED" ? words.ended(name) : words.denied(name)),
			signOut: async () => end.abort(""),
		};
	} catch {
		return undefined;
	}
}

/** Uses the tab's storage, unless the browser blocks it. @template T @param {(storage: Storage) => T} use */
function withStorage(use) {
	try {
		return use(sessionStorage);
	} catch {
		return undefined;
	}
}

/** Removes the stored token. */
const signOut = () => withStorage(storage => storage.removeItem(storageKey));

/** The token of a link to /board#token=TOKEN, if the address has one. */
const linkedToken = () => new URLSearchParams(location.hash.slice(1)).get("token");

/**
 * Resolves with the token of a link, or the stored token, or else once a token is pasted, chosen or dropped.
 * @param {HTMLElement} place @param {string} notice why the previous token no longer applies
 * @returns {Promise<Operator>}
 */
export function signIn(place, notice) {
	const over = new AbortController(), { signal } = over, error = make("p", { role: "alert", className: "error" }, notice);
	const file = make("input", { type: "file", id: "file" }), text = make("input", { id: "token", autocomplete: "off", autocapitalize: "off", spellcheck: false });
	place.replaceChildren(make("section", { className: "welcome" }, make("h1", {}, words.title), error, make("p", {}, words.needsToken),
		make("label", { htmlFor: "token" }, words.paste), text, make("label", { htmlFor: "file" }, words.file), file, make("p", { className: "status" }, words.forgets)));
	text.focus();
	return new Promise(resolve => {
		/** @param {string} given a token or a sign-in link */
		function accept(given) {
			const token = given.replace(/\s/g, "").replace(/^.*#token=/, ""), operator = decode(token);
			text.value = "";
			error.textContent = operator ? "" : words.noToken;
			if (!operator) return;
			if (operator.roles.every(role => storedRoles.includes(role))) withStorage(storage => storage.setItem(storageKey, token));
			addEventListener("hashchange", () => linkedToken() === null || operator.signOut(), { signal: operator.ended }); // a link replaces the token
			over.abort();
			resolve(operator);
		}
		function acceptLink() {
			const token = linkedToken();
			if (token === null) return;
			history.replaceState(null, "", location.pathname + location.search);
			signOut();
			accept(token);
		}
		const acceptFile = async (/** @type {Blob | undefined} */ given) => given && accept(await given.slice(0, 8192).text());
		text.addEventListener("input", () => text.value && accept(text.value));
		file.addEventListener("change", () => acceptFile(file.files?.[0]));
		addEventListener("dragover", event => event.preventDefault(), { signal });
		addEventListener("drop", event => {
			event.preventDefault();
			acceptFile(event.dataTransfer?.files[0]);
		}, { signal });
		addEventListener("hashchange", acceptLink, { signal });
		const stored = withStorage(storage => storage.getItem(storageKey));
		if (stored && linkedToken() === null) accept(stored);
		acceptLink();
	});
}
