/** Draws one person's invitation and account, with the actions that the operator's roles allow. */

import { make } from "../../lib/dom.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { technical } from "../parts.js";
import { choice, reasons } from "./action.js";
import { formatID } from "./format.js";
import { detailList, joinState, nameOf } from "./invitation.js";

/**
 * @typedef {import("../../lib/api.js").Message} Message
 * @typedef {object} Tools
 * @property {import("../board.js").Call} call
 * @property {import("../board.js").May} may
 * @property {(action: import("./action.js").Action) => HTMLElement} act creates an action's button
 * @property {(operator: string) => string} staff describes a member of the staff
 * @property {() => Promise<Record<string, string>>} loadCollectibles returns their names by id
 */

/** @param {Message} invitation @param {string} [name] for an invitation that has none */
const identity = (invitation, name = words.unnamed) => [make("h2", {}, make("bdi", {}, nameOf(invitation) || name), " ", joinState(invitation)),
	detailList(invitation, ["organisation", "email", "ticket"])];

/** @param {HTMLElement} button @param {string} hint */
const mainAction = (button, hint) => make("p", { className: "main-action" }, button, make("small", {}, hint));

/** Someone who has not joined yet. @param {Tools} tools @param {Message} invitation */
export function drawInvited({ call, act }, invitation) {
	const { id, cancelled } = invitation, fields = () => [detailList(invitation)];
	async function reissue() {
		const issued = await call("InvitationService/ReissueInvitation", { id });
		// A recovery code must not be shown without the identity check.
		return issued.kind === "CODE_KIND_JOIN" ? issued : { notice: words.joinedMeanwhile };
	}
	return [...identity(invitation),
		mainAction(act({ name: cancelled ? "reinstate" : "reissue", style: "primary", fields, run: reissue }), cancelled ? words.reinstateHint : words.reissueHint),
		make("menu", {}, act({ name: "revoke", style: "danger", fields, run: () => call("InvitationService/RevokeInvitation", { id }) }))];
}

/** A wearer, or a pin that has none. @param {Tools} tools @param {Message} found a FoundWearer @param {string} name @param {Message} [invitation] */
export function drawAccount({ call, may, act, loadCollectibles }, { wearer, erased, friends, pins, sessions }, name, invitation) {
	const active = !!wearer && !erased, support = active && may("support"), direct = active && may("direct");
	const named = invitation && Object.values(invitation.attendee ?? {}).some(Boolean) ? invitation : undefined;
	const details = () => named ? [detailList(named)] : [];
	const identityCheck = () => [...details(), make("p", {}, named ? words.checkByInvitation : words.checkByTimeline),
		make("label", { className: "check" }, make("input", { type: "checkbox", required: true }), words.identityChecked)];
	const awards = async () => [choice(words.award, { ...words.medals, ...await loadCollectibles() }), reasons("REVOCATION", "fraud", "error")];

	/** Issues the code before it retires the pin, so that no failure leaves the wearer with neither. @param {string} pin @param {string} reason */
	async function replace(pin, reason) {
		const issued = await call("MakePairingCode", { wearer });
		return call("RetirePin", { pin, reason }).then(() => issued, () => ({ ...issued, warning: words.notRetired }));
	}

	/** @param {Message} pin a FoundPin */
	function drawPin({ pin, kind, paired, retired }) {
		const state = retired !== "0" ? words.retired : paired !== "0" ? words.worn : words.unpaired;
		return make("li", {}, make("span", {}, make("code", {}, formatID(pin)), ` ${kind === "PIN_KIND_SOFTWARE" ? words.software : words.hardware}, ${state}`),
			retired === "0" && may("support") && make("menu", {},
				paired !== "0" && act({
					name: "replace", id: pin, style: "danger", fields: () => [...identityCheck(), reasons("RETIREMENT", "lost", "faulty")], run: reason => replace(pin, reason),
				}),
				act({
					name: "retire", id: pin, style: "danger", fields: () => [reasons("RETIREMENT", "lost", "returned", "faulty", "compromised")],
					run: reason => call("RetirePin", { pin, reason }),
				})));
	}

	return [
		...named ? identity(named, name) : [make("h2", {}, make("bdi", {}, name))],
		make("p", {}, erased ? words.erased : wearer ? words.friends({ n: friends }) : words.unpairedMeans),
		...support ? [mainAction(act({ name: "recover", style: "primary", fields: identityCheck, run: () => call("MakePairingCode", { wearer }) }), words.recoverHint)] : [],
		make("ul", { className: "rows" }, ...pins.toSorted((/** @type {Message} */ a, /** @type {Message} */ b) => b.paired - a.paired).map(drawPin)),
		make("details", { hidden: !active }, make("summary", {}, words.sessions({ n: sessions.length }), (support || direct) && words.else),
			make("ul", { className: "rows" }, ...sessions.map((/** @type {Message} */ s) => make("li", {}, words.session({ pin: formatID(s.pin), time: formatTime(s.usedMs, "exact") })))),
			make("menu", {},
				support && act({ name: "endSessions", run: () => call("EndSessions", { wearer }) }),
				support && named && act({ name: "removeDetails", style: "danger", fields: details, run: () => call("InvitationService/RevokeInvitation", { id: named.id }) }),
				direct && act({
					name: "award", id: wearer, style: "danger", fields: awards,
					run: (award, reason) => call("RevokeAward", { wearer, reason, [award.startsWith("MEDAL_") ? "medal" : "background"]: award }),
				}),
				direct && act({ name: "erase", id: wearer, style: "danger", fields: details, run: () => call("EraseWearer", { wearer }) }))),
		...wearer ? [technical(`Wearer id: ${wearer}`)] : [],
	];
}
