/** A person's badges at the help desk: listing, printing, replacing and disabling them. */

import { button } from "../../lib/ui/action.js";
import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { correctNameButton } from "./correctname.js";
import { showPrintout } from "./printout.js";

/** @import { Message } from "../../lib/api.js" */

/** Returns the id in a badge's link, or "". @param {string} text */
export const linkedBadge = text => text.match(/(?:#|%23)badge(?:=|%3d)([0-9a-f]{24})(?![0-9a-z])/i)?.[1].toLowerCase() ?? "";

/** @param {import("./person.js").Tools} tools @param {import("./record.js").Person} person */
export function drawBadges(tools, person) {
	const { call, act, save } = tools;
	const { id, invitation, found } = person;
	const { badges = [], error } = person.badges ?? {};
	const owner = invitation ? { invitation: invitation.id } : { wearer: found?.wearer };
	const show = (/** @type {Message} */ badge) => showPrintout(call, badge, invitation?.attendee);
	const issue = async () => show(await call("BadgeService/IssueBadge", owner));
	const disable = (/** @type {Message} */ badge) => call("BadgeService/DisableBadge", { id: badge.id });

	/** @param {Message} badge */
	async function replace(badge) {
		await disable(badge);
		await issue();
		return {};
	}

	/** @param {Message} badge @param {number} index */
	function drawBadge(badge, index) {
		const name = words.badges.named({ n: index + 1, time: formatTime(badge.createdMs, "exact") });
		const about = badges.length > 1 ? name : undefined;
		return h("li", { key: badge.id },
			h("span", {}, name),
			h("menu", {},
				button(words.badges.print, { ariaLabel: about && `${words.badges.print}: ${about}`, run: () => show(badge) }),
				// Badges are numbered by position, so the name in the confirmation does not identify one.
				act({ name: "replaceBadge", style: "danger", note: name, about, subject: badge.id, run: () => replace(badge) }),
				act({ name: "disableBadge", style: "danger", note: name, about, subject: badge.id, run: () => disable(badge) })));
	}

	const drawNone = () => h("li", {},
		h("span", {}, words.badges.none),
		!invitation?.cancelled && h("menu", {}, button(words.badges.print, { subject: id, run: () => save(issue) })));

	return [
		h("h3", {}, words.badges.title),
		error ? h("p", { className: "error" }, error) : h("ul", { className: "rows" }, badges.map(drawBadge), !badges.length && drawNone()),
		invitation && h("menu", {}, correctNameButton(tools, invitation)),
	];
}
