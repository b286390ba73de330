/** The problems on the Overview page, each with a link to its remedy or a request for the volunteer. */

import { format } from "../../../lib/message.js";
import { h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/overview.js";
import { pageURL } from "../../parts.js";

/** @typedef {import("./lines.js").Line & { request?: string }} Problem the request is for the volunteer */

const guests = pageURL("guests", { filter: "problems" }), mail = pageURL("mail");
const finish = pageURL("results", { section: "finish" }), audit = pageURL("results", { section: "audit" });

/** Where an organiser resolves each problem. The others need the volunteer. @type {Record<string, string | undefined>} */
const places = {
	finish_interrupted: finish, finish_due: finish, audit_failed: audit, audit_broken: audit, audit_suspect: audit, reports: pageURL("moderation"),
	qr_taps_off: pageURL("rules"), poster_paused: pageURL("poster"), poster_full: pageURL("poster"), teams_empty: pageURL("look", { section: "teams" }),
	smtp_login: mail, smtp_connection: mail, smtp_quota: mail, smtp_settings: mail, smtp_refusing: mail,
	mail_paused: pageURL("mail"), mail_failed: pageURL("mail"), mail_refused: guests, links_held: guests, links_missing: guests,
};

/** It leaves out codes of a newer gateway. @param {import("../../../lib/messages.js").Attention[]} items @returns {Problem[]} */
export const attention = items => items.filter(({ code }) => code in words.attention).map(({ code, count }) => {
	const [problem, remedy] = words.attention[/** @type {keyof typeof words.attention} */ (code)];
	const text = format(problem, { n: count }), place = places[code];
	return place ? { id: code, text, link: { label: remedy, href: place } } : { id: code, text, hint: words.askVolunteer, request: words.request({ request: remedy }) };
});

/** Describes a problem for the volunteer, with its flags and commands marked. @param {Problem} problem */
export const describeRequest = ({ text, request = "" }) => h("p", {}, h("strong", {}, text), h("br"),
	...request.split(/(--[a-z-]+|pinfold [a-z]+)/).map((part, i) => i % 2 ? h("code", {}, part) : part));
