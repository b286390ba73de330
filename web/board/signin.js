/** The board's sign-in screen. It accepts a staff link, a stored enrolment or an operator token. */

import { onWake } from "../lib/api.js";
import { repairLink } from "../lib/rewritten.js";
import { focus, h, mount, redraw } from "../lib/ui/draw.js";
import boardWords from "../words/board/main.js";
import words from "../words/board/signin.js";
import { describeError } from "./errors.js";
import { resume } from "./signin/enrolment.js";
import { useLink } from "./signin/link.js";
import { acceptDrops, pasteFields } from "./signin/paste.js";
import { forgetToken, storedToken, useToken } from "./signin/token.js";

/** @import { Attempt } from "./signin/link.js" */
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

/**
 * Resolves once someone is signed in. The address then names the page that was being opened.
 * @param {HTMLElement} place @param {string} notice why the previous sign-in has ended
 * @returns {Promise<Operator>}
 */
export async function signIn(place, notice) {
	/** @type {PromiseWithResolvers<Operator>} */
	const signedIn = Promise.withResolvers();
	const over = new AbortController();
	let running = new AbortController();
	let error = notice;
	/** The step on screen. @type {import("../lib/ui/draw.js").View | undefined} */
	let step;

	const drawForm = () => [h("p", { role: "alert", className: "error" }, error), h("p", {}, words.openLink), pasteFields(accept)];

	/** @type {Attempt["show"]} */
	function show(view) {
		if (view === step) return redraw();
		step = view;
		mount(place, () => h("section", { className: "welcome sign-in" }, h("h1", {}, words.title), view()));
		focus(".sign-in :is(input, button)");
	}

	/** Tries one way of signing in, and cancels the previous one. @param {(attempt: Attempt) => Promise<Operator | undefined>} work */
	async function start(work) {
		running.abort();
		running = new AbortController();
		const { signal } = running;
		/** @type {Attempt} */
		const attempt = {
			signal,
			show: view => signal.aborted || show(view),
			failed: problem => attempt.show(() => h("p", { role: "status" }, waitingText(problem))),
		};
		try {
			const operator = await work(attempt);
			if (operator && !signal.aborted) return signedIn.resolve(operator);
		} catch (problem) {
			if (!signal.aborted) error = describeError(problem);
		}
		attempt.show(drawForm);
	}

	/** @param {string} text a link or a token */
	function accept(text) {
		const given = repairLink(text);
		error = "";
		redraw();
		void start(async attempt => given.includes("#staff=") ? useLink(given, attempt) : useToken(given));
	}

	function acceptAddress() {
		const { hash } = location;
		if (!isLink(hash)) return;
		if (hash.startsWith("#token=")) removeLink(); // a staff link stays until it is used, so that a reload finds it
		forgetToken();
		accept(hash);
	}

	const resumeEnrolment = () => start(async attempt => {
		const resumed = await resume(attempt);
		error ||= resumed.notice;
		return resumed.operator;
	});

	mount(place, () => h("section", { className: "welcome sign-in" }));
	acceptDrops(accept, over.signal);
	addEventListener("hashchange", acceptAddress, { signal: over.signal });
	onWake(() => step === drawForm && resumeEnrolment(), over.signal); // another tab may have used a link
	const token = storedToken();
	if (isLink(location.hash)) acceptAddress();
	else if (token) accept(token);
	else void resumeEnrolment();

	const operator = await signedIn.promise;
	over.abort();
	removeLink();
	addEventListener("hashchange", () => isLink(location.hash) && operator.leave(), { signal: operator.ended });
	return operator;
}
