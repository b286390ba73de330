/** The board's sign-in screen. It accepts a staff link, a stored enrolment or an operator token. */

import { onWake } from "../lib/api.js";
import { make } from "../lib/dom.js";
import { repairLink } from "../lib/rewritten.js";
import consoleWords from "../words/board/console.js";
import boardWords from "../words/board/main.js";
import words from "../words/board/signin.js";
import { describeError } from "./errors.js";
import { more } from "./parts.js";
import { resume } from "./signin/enrolment.js";
import { useLink } from "./signin/link.js";
import { forgetToken, storedToken, useToken } from "./signin/token.js";

/**
 * @typedef {object} Operator Whoever is signed in.
 * @property {string} games the event's id
 * @property {string} name the name that the log records
 * @property {string} label the name to show
 * @property {string[]} roles it includes "organiser" if the operator has that permission
 * @property {number} ends when the sign-in expires, in ms since the Unix epoch; Infinity if it does not
 * @property {() => Promise<string>} token returns the token for a call
 * @property {(error: import("../lib/api.js").Refused) => Promise<void>} refused renews a token that the gateway refused, or ends the sign-in
 * @property {() => Promise<void>} signOut it may ask first, and then do nothing
 * @property {() => void} leave returns this tab to the sign-in screen, and leaves an enrolment in place
 * @property {AbortSignal} ended its reason is a text for the sign-in screen
 * @property {import("./signin/enrolment.js").Enrolment} [enrolment] absent for an operator token
 */

/** Says why signing in is being retried. @param {import("../lib/api.js").Refused} [problem] */
const waitingText = problem => problem?.reason === "LOG_FULL" ? boardWords.diskFull : words.waiting;
const isLink = (/** @type {string} */ hash) => /^#(token|staff)=/.test(hash);

/** The page that a link's address has replaced, such as "#guests". */
let replacedPage = "";
addEventListener("hashchange", ({ oldURL }) => {
	const { hash } = new URL(oldURL);
	if (!isLink(hash)) replacedPage = hash;
});

function removeLink() {
	if (isLink(location.hash)) history.replaceState(null, "", location.pathname + location.search + replacedPage);
}

/** The fields for a link, a token or a token's file. @param {(text: string) => void} accept @param {AbortSignal} signal */
function pasteForm(accept, signal) {
	const file = make("input", { type: "file", id: "file" }), text = make("input", { id: "token", autocomplete: "off", autocapitalize: "off", spellcheck: false });
	const acceptFile = async (/** @type {Blob | undefined} */ given) => given && accept(await given.slice(0, 8192).text());
	text.addEventListener("input", () => {
		const given = text.value;
		text.value = "";
		if (given) accept(given);
	});
	file.addEventListener("change", () => acceptFile(file.files?.[0]));
	addEventListener("dragover", event => event.preventDefault(), { signal });
	addEventListener("drop", event => {
		event.preventDefault();
		void acceptFile(event.dataTransfer?.files[0]);
	}, { signal });
	return [make("label", {}, words.paste, text), make("p", { className: "status" }, words.noLink),
		more(consoleWords.technical, make("p", {}, words.forVolunteer), make("label", {}, words.file, file))];
}

/**
 * Resolves once someone is signed in. The address then names the page that was being opened.
 * @param {HTMLElement} place @param {string} notice why the previous sign-in has ended
 * @returns {Promise<Operator>}
 */
export function signIn(place, notice) {
	const over = new AbortController(), { signal } = over, error = make("p", { role: "alert", className: "error" }, notice);
	const screen = make("section", { className: "welcome sign-in" }), title = make("h1", {}, words.title);
	let attempt = new AbortController();
	place.replaceChildren(screen);

	/** @type {import("./signin/link.js").Show} */
	function show(...content) {
		screen.replaceChildren(title, ...content.flatMap(part => part || []));
		/** @type {HTMLElement | null} */ (screen.querySelector("input, button"))?.focus();
	}

	return new Promise(resolve => {
		const form = [error, make("p", {}, words.openLink), ...pasteForm(accept, signal)];

		/** Tries one way of signing in, and abandons the previous one. @param {(retrying: import("./signin/link.js").Retrying) => Promise<Operator | undefined>} work */
		async function start(work) {
			attempt.abort();
			const mine = (attempt = new AbortController()).signal;
			/** @param {import("../lib/api.js").Refused} [problem] */
			const failed = problem => mine.aborted || show(make("p", { role: "status" }, waitingText(problem)));
			const operator = await work({ signal: mine, failed })
				.catch(problem => void (mine.aborted || (error.textContent = describeError(problem))));
			if (mine.aborted) return;
			if (!operator) return error.isConnected || show(...form);
			removeLink();
			addEventListener("hashchange", () => isLink(location.hash) && operator.leave(), { signal: operator.ended });
			over.abort();
			resolve(operator);
		}

		/** @param {string} text a link or a token */
		function accept(text) {
			const given = repairLink(text);
			error.textContent = "";
			void start(async retrying => given.includes("#staff=") ? useLink(given, (...content) => retrying.signal.aborted || show(...content), retrying) : useToken(given));
		}

		function acceptAddress() {
			const { hash } = location;
			if (!isLink(hash)) return;
			if (hash.startsWith("#token=")) removeLink(); // a staff link stays until it is used, so that a reload finds it
			forgetToken();
			accept(hash);
		}

		const resumeEnrolment = () => start(async retrying => {
			const { operator, notice } = await resume(retrying);
			error.textContent ||= notice;
			return operator;
		});

		addEventListener("hashchange", acceptAddress, { signal });
		onWake(() => error.isConnected && resumeEnrolment(), signal); // another tab may have used a link
		const token = storedToken();
		if (isLink(location.hash)) acceptAddress();
		else if (token) accept(token);
		else void resumeEnrolment();
	});
}
