/** Signing in with an operator token, which a tab stores across reloads. */

import { fromBase64, toText } from "../../lib/bytes.js";
import words from "../../words/board/signin.js";

const storageKey = "pinfold desk token";
/** A token with any other role stays in memory, because a browser may write session storage to disk and restore it with a closed tab. */
const storedRoles = ["support", "register"];

/** Uses the tab's storage, unless the browser blocks it. @template T @param {(storage: Storage) => T} use */
function withStorage(use) {
	try {
		return use(sessionStorage);
	} catch {
		return undefined;
	}
}

export const storedToken = () => withStorage(storage => storage.getItem(storageKey));

export const forgetToken = () => withStorage(storage => storage.removeItem(storageKey));

/** Decodes a token without verifying it. @param {string} token */
function decode(token) {
	try {
		const claims = token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/");
		/** @type {{ aud: string, iss: string, name: string, roles: string[], organiser?: boolean, exp: number }} */
		const decoded = JSON.parse(toText(fromBase64(claims.padEnd(4 * Math.ceil(claims.length / 4), "="))));
		return decoded.aud === "pinfold-operator" && Array.isArray(decoded.roles) ? decoded : undefined;
	} catch {
		return undefined;
	}
}

/** @param {string} given a token or its link @returns {import("../signin.js").Operator} @throws {Error} if it is neither */
export function useToken(given) {
	const token = given.replace(/\s/g, "").replace(/^.*#token=/, ""), claims = decode(token);
	if (!claims) throw new Error(words.noToken);
	const { iss, name, exp } = claims, roles = claims.organiser ? [...claims.roles, "organiser"] : claims.roles, end = new AbortController();
	if (roles.every(role => storedRoles.includes(role))) withStorage(storage => storage.setItem(storageKey, token));
	end.signal.addEventListener("abort", forgetToken);
	return {
		games: iss, name, label: name, roles, ends: 1000 * exp, ended: end.signal,
		token: async () => token,
		refused: async ({ reason }) => end.abort(reason === "TOKEN_EXPIRED" ? words.tokenExpired({ name }) : words.tokenDenied({ name })),
		signOut: async () => end.abort(""),
		leave: () => end.abort(""),
	};
}
