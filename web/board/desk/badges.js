/** A person's badges at the help desk: listing, printing, replacing and disabling them. */

import { ask, button, copy, make } from "../../lib/dom.js";
import { loadPublicURL, publicURL } from "../../lib/site.js";
import { lang } from "../../lib/words.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { describeError, errorNodes } from "../errors.js";
import { correctNameButton } from "./correctname.js";
import { isLocal } from "../parts.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {import("../board.js").Call} Call
 * @typedef {{ badges?: Message[], error?: string }} Badges
 */

/** The paper chooses the size of a name badge. */
const formats = { small: { kind: "badges", paper: "a4" }, large: { kind: "badges", paper: "letter" }, button: { kind: "buttons", paper: "a4" } };
/** The desk's last choice. @type {keyof typeof formats} */
let format = /-(US|CA)$/.test(navigator.language) ? "large" : "small";

/** Returns the id in a badge's link, or "". @param {string} text */
export const linkedBadge = text => text.match(/(?:#|%23)badge(?:=|%3d)([0-9a-f]{24})(?![0-9a-z])/i)?.[1].toLowerCase() ?? "";

/** A failure is part of the result, so that the rest of the person's page still works. @param {Call} call @param {Message} owner @returns {Promise<Badges>} */
export const loadBadges = (call, owner) => call("BadgeService/FindBadges", owner).catch(error => ({ error: describeError(error) }));

/** Shows a badge as the gateway draws it, until the operator closes the dialog. @param {Call} call @param {Message} badge @param {Message} [attendee] */
async function showPrintout(call, { id }, { name = "", organisation = "" } = {}) {
	await loadPublicURL();
	const link = `${publicURL}/#badge=${id}`, local = isLocal(link);
	const select = make("select", {}, ...Object.entries(words.badges.formats).map(([value, text]) => make("option", { value, selected: value === format }, text)));
	const preview = make("img", { className: "badge-preview", alt: words.badges.preview, hidden: true }), printout = make("img", { className: "printout", alt: "" });
	const error = make("p", { className: "error", role: "alert" });
	let turn = 0, shown = "";

	/** Loads the chosen format. @returns {Promise<boolean>} whether it is ready to print */
	async function load() {
		const mine = ++turn, chosen = format = /** @type {keyof typeof formats} */ (select.value);
		if (shown === chosen) return true;
		[shown, preview.hidden, error.textContent] = ["", true, ""];
		try {
			const { svg } = await call("/invitations/badge", { ...formats[chosen], language: lang, name, organisation, link });
			if (mine !== turn) return false;
			preview.src = printout.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
			await printout.decode();
			if (mine === turn) [shown, preview.hidden] = [chosen, false];
		} catch (failure) {
			if (mine === turn) error.replaceChildren(...errorNodes(failure));
		}
		return mine === turn && shown === chosen;
	}

	select.addEventListener("change", load);
	void load();
	const copyLink = button(words.copyLink, () => copy(link, copyLink));
	document.body.append(printout);
	await ask(name || words.badges.title, [], {}, words.close, make("label", {}, words.badges.format, select), preview, error,
		make("p", {}, make("small", {}, words.badges.howToPrint, local && ` ${words.localLink}`)),
		make("menu", {}, copyLink, button(words.badges.printNow, async () => await load() && print(), { className: "act" })));
	printout.remove();
}

/**
 * @param {import("./account.js").Tools} tools
 * @param {import("./person.js").Person} person
 * @param {() => Promise<void>} reload
 */
export function drawBadges({ call, act }, { invitation, found, badges: { badges = [], error = "" } = {} }, reload) {
	const owner = invitation ? { invitation: invitation.id } : { wearer: found?.wearer };
	const show = (/** @type {Message} */ badge) => showPrintout(call, badge, invitation?.attendee);
	const issue = async () => show(await call("BadgeService/IssueBadge", owner));

	/** @param {Message} badge */
	function drawBadge(badge) {
		const name = words.badges.named({ n: badges.indexOf(badge) + 1, time: formatTime(badge.createdMs, "exact") }), fields = () => [make("p", {}, name)];
		const disable = () => call("BadgeService/DisableBadge", { id: badge.id });
		const actions = [
			button(words.badges.print, () => show(badge)),
			act({ name: "replaceBadge", style: "danger", fields, run: () => disable().then(issue).then(() => ({})) }),
			act({ name: "disableBadge", style: "danger", fields, run: disable }),
		];
		if (badges.length > 1) for (const action of actions) action.ariaLabel = `${action.textContent}: ${name}`;
		return make("li", {}, make("span", {}, name), make("menu", {}, ...actions));
	}

	const none = make("li", {}, make("span", {}, words.badges.none), !invitation?.cancelled && make("menu", {}, button(words.badges.print, () => issue().then(reload))));
	return [make("h3", {}, words.badges.title),
		error ? make("p", { className: "error" }, error) : make("ul", { className: "rows" }, ...badges.length ? badges.map(drawBadge) : [none]),
		...invitation ? [make("menu", {}, correctNameButton(call, invitation, reload))] : []];
}
