/** Shows what a change of the rules does, before it is applied. */

import { ask } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import { lang } from "../../../lib/words.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/rules.js";
import { formatLocal, localInput } from "../../dates.js";
import { callout, chip, count, technical } from "../../parts.js";

/** @import { Child } from "../../parts.js" */

const { cancel, close } = consoleWords;

/** The consequences that take something from attendees, or that are probably not intended. */
const serious = ["closes_now", "closes_sooner", "uploads_end", "pauses", "qr_off", "collectibles_removed", "translation_kept"];

/** @param {string} field @param {string} value */
function describeValue(field, value) {
	if (field === "qrTaps") return value === "true" ? words.on : words.off;
	if (field !== "opens" && field !== "closes") return value || words.unknown;
	if (!value) return words.noLimit;
	return formatLocal(value, value.includes(" ") ? "full" : "fullDay");
}

/** @param {string} label @param {...Child} content */
const row = (label, ...content) => h("div", {}, h("dt", {}, label), h("dd", {}, ...content));

/** @param {string} before @param {string} after */
export const beforeAndAfter = (before, after) => [h("bdi", { className: "quiet" }, before), " → ", h("strong", {}, h("bdi", {}, after))];

/** One row for each changed value, and one each for all added and all removed collectibles. @param {import("../../../lib/messages.js").RulesDifference[]} differences */
function differenceList(differences) {
	const labels = /** @type {Record<string, string>} */ ({ ...words.labels, ...words.differences });
	const list = new Intl.ListFormat(lang);
	const single = differences.filter(({ field, before, after }) => field === "collectible" && !(before && after));
	/** @param {string} label @param {"before" | "after"} side */
	function collected(label, side) {
		const names = single.map(one => one[side]).filter(Boolean);
		return names.length > 0 && row(label, list.format(names));
	}
	return h("dl", {}, ...differences.filter(one => !single.includes(one)).map(({ field, before, after }) => row(labels[field] ?? field,
		beforeAndAfter(describeValue(field, before), describeValue(field, after)))),
	collected(labels.added, "after"), collected(labels.removed, "before"));
}

/** @param {import("../../../lib/messages.js").RulesConsequence} consequence */
function consequenceCallout({ code, medal, count: n }) {
	const text = words.consequences[/** @type {keyof typeof words.consequences} */ (code)];
	const counted = words.counts[/** @type {keyof typeof words.counts} */ (code)];
	return callout(serious.includes(code) ? "warning" : "info",
		h("p", {}, medal && h("strong", {}, words.labels[/** @type {"bronze" | "silver" | "gold"} */ (medal)], words.colon), text ?? words.otherEffect),
		!text && technical(code),
		n > 0 && counted && h("p", {}, chip(counted + words.colon + count(n))));
}

/** The differences of a dry run, and their consequences. @param {import("../../../lib/messages.js").ChangeRulesResponse} plan */
export const reviewOf = ({ differences, consequences }) => [
	differences.length ? differenceList(differences) : h("p", {}, words.sameRules),
	...consequences.length ? [h("h3", {}, words.whatHappens),
		...consequences.toSorted((a, b) => Number(serious.includes(b.code)) - Number(serious.includes(a.code))).map(consequenceCallout)] : [],
];

/** Says that closing sends the contacts mail. @param {import("../../router.js").Board} board @param {import("../../../lib/messages.js").ChangeRulesResponse} plan */
export async function mailWarning({ api }, { consequences }) {
	const closes = consequences.some(({ code }) => code === "closes_now");
	const reopens = consequences.some(({ code }) => code === "reopens");
	if (!closes && !reopens) return [];
	const mail = await api.call("AttendeeMailService/GetAttendeeMail").catch(() => undefined); // the warning needs no count
	const n = mail?.contactsChosen ?? 0;
	if (reopens) return mail?.contactsSent ? [callout("info", h("p", {}, words.contactsMailAgain))] : [];
	return [callout("warning", h("p", {}, words.contactsMail), n > 0 && h("p", {}, chip(words.contactsChosen + words.colon + count(n))))];
}

/**
 * Warns that later dates or a new time zone do not move the end of anyone's access.
 * @param {import("../../router.js").Board} board @param {import("../../../lib/messages.js").ChangeRulesResponse} plan
 */
export async function staffWarning({ store }, { differences }) {
	const newZone = differences.some(({ field }) => field === "timeZone");
	const later = differences.findLast(({ field, before, after }) => ["opens", "closes"].includes(field) && after > before);
	if (!newZone && !later) return [];
	await store.refresh(["StaffService/ListStaff"]);
	const members = store.get("StaffService/ListStaff")?.members ?? [];
	const ending = members.filter(({ state, expiresMs }) => ["STAFF_STATE_ACTIVE", "STAFF_STATE_INVITED"].includes(state) && Number(expiresMs) > 0);
	const n = ending.filter(({ expiresMs }) => later && localInput(expiresMs).replace("T", " ") < later.after).length;
	if (n > 0) return [callout("warning", h("p", {}, words.staffEndEarly({ n })))];
	return newZone && ending.length ? [callout("warning", h("p", {}, words.staffKeepTheirEnd))] : [];
}

/**
 * Asks whether to apply a change. An organiser who may not apply it can only read it.
 * @param {import("../../router.js").Board} board @param {{ title: string, apply: string, review: () => Child }} change
 */
export async function confirmChange({ may }, { title, apply, review }) {
	const allowed = may("direct");
	const content = () => h("div", { className: "stack rules-review" }, review(), !allowed && h("p", {}, words.mayNotApply));
	const answer = ask({ title, content, answers: allowed ? { apply } : {}, cancel: allowed ? cancel : close });
	document.querySelector("dialog:has(.rules-review)")?.scrollTo(0, 0); // the browser has scrolled to the focused button
	return await answer === "apply";
}
