/** The screen of a staff link. Only a press of its button uses the link, so a preview or a reload does not. */

import { call, persist, Refused } from "../../lib/api.js";
import { Action, button, form, submitButton } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import words from "../../words/board/signin.js";
import { formatTime, zone } from "../dates.js";
import { field } from "../field.js";
import { accessOf } from "./access.js";
import { resume, useKey } from "./enrolment.js";
import { keyFor } from "./keys.js";

/**
 * @typedef {import("../signin.js").Operator} Operator
 *
 * @typedef {object} Attempt one attempt to sign in
 * @property {AbortSignal} signal aborts when another attempt starts
 * @property {(view: import("../../lib/ui/draw.js").View) => void} show replaces the screen's content
 * @property {(problem?: Refused) => void} failed reports that a call is being retried
 */

/** Explains why a link does not work. Any other error is thrown again. @param {unknown} error */
function unusable(error) {
	if (!(error instanceof Refused && error.reason === "CODE_SPENT")) throw error;
	return new Error(/** @type {Record<string, string>} */ (words.unusable)[error.metadata.state] ?? words.unusable.expired);
}

/**
 * Asks a browser that is signed in what to do with another link.
 * @param {Operator} current @param {string} problem why the link does not work, or "" @param {Attempt} attempt
 * @returns {Promise<boolean>} whether it stays signed in
 */
function staysSignedIn(current, problem, { show }) {
	const { promise, resolve } = Promise.withResolvers();

	async function replace() {
		await current.signOut();
		if (current.ended.aborted) resolve(false);
	}

	show(() => [
		problem && h("p", { className: "error", role: "alert" }, problem),
		h("p", {}, words.signedIn({ name: current.label }), !problem && ` ${words.forAnother}`),
		button(words.continueAs({ name: current.label }), { className: "act", run: () => resolve(true) }),
		!problem && button(words.replace, { run: replace }),
	]);
	return promise;
}

/** Waits for the button. @param {import("./access.js").StaffMember} member @param {Attempt} attempt @returns {Promise<string>} the typed name */
function accepted(member, { show }) {
	const { promise, resolve } = Promise.withResolvers();
	const action = new Action();
	const lasts = Number(member.expiresMs) ? words.lastsUntil({ time: formatTime(member.expiresMs, "medium") }) : words.lasts;
	let name = "";

	const drawName = () => field({
		label: words.yourName, hint: words.yourNameHint, maxLength: 80, autocomplete: "name", ...bind(name, typed => name = typed),
	});

	show(() => [
		h("p", {}, member.label && h("strong", {}, h("bdi", {}, member.label), h("br")), words.access({ access: accessOf(member) })),
		form({ action, run: () => resolve(name) }, !member.label && drawName(), submitButton(words.enrol, { action })),
		h("p", { className: "status" }, words.once, " ", lasts),
	]);
	return promise;
}

/** @param {string} link @param {Attempt} attempt @returns {Promise<Operator>} @throws {Error} with a text for the sign-in screen */
export async function useLink(link, attempt) {
	const { operator: current } = await resume(attempt);
	const inspect = () => call("StaffService/InspectStaffLink", { link, key: current?.enrolment?.jwk });
	const member = await persist(inspect, attempt).catch(unusable);
	if (current && !(member instanceof Error) && member.id === current.enrolment?.id) return current;
	if (current && await staysSignedIn(current, member instanceof Error ? member.message : "", attempt)) return current;
	if (member instanceof Error) throw member;
	if (!isSecureContext) throw new Error(words.insecure);
	if (Number(member.expiresMs)) await zone.refresh(); // after a failure, the time is in UTC, and says so
	const label = await accepted(member, attempt);
	attempt.show(() => h("p", { role: "status" }, words.signingIn));
	const stored = await keyFor(member.id, member.games).catch(() => Promise.reject(new Error(words.cannotStore)));
	const enrol = () => call("StaffService/EnrolStaff", { link, key: JSON.stringify(stored.jwk), label });
	await persist(enrol, attempt).catch(error => Promise.reject(unusable(error)));
	return persist(() => useKey(stored), attempt);
}
