/** Draws one person's invitation and account, with the actions that the operator's roles allow. */

import { h } from "../../lib/ui/draw.js";
import words from "../../words/board/main.js";
import { formatTime } from "../dates.js";
import { technical } from "../parts.js";
import { reasons } from "./action.js";
import { formatID } from "./format.js";
import { detailList, detailsOf, joinState } from "./invitation.js";
import { restrictionTag } from "./restriction.js";

/** @import { Message } from "../../lib/api.js" */
/** @import { Child } from "../../lib/ui/draw.js" */
/** @import { Tools } from "./person.js" */
/** @typedef {{ wearer: string, invitation?: Message }} Owner the invitation is present only if it has details */

/** @param {string} title @param {Message} [invitation] @param {Child} [tag] */
const drawIdentity = (title, invitation, tag) => [
	h("h2", {}, h("bdi", {}, title), invitation && [" ", joinState(invitation)], h("span", {}, tag && [" ", tag])),
	invitation && detailList(detailsOf(invitation, ["organisation", "email", "ticket"])),
];

/** @param {Child} button @param {string} hint */
const mainAction = (button, hint) => h("p", { className: "main-action" }, button, h("small", {}, hint));

/** The part of a confirmation that has the operator check who is at the desk. @param {Owner} owner */
const identityCheck = ({ invitation }) => ({
	details: invitation && detailsOf(invitation),
	note: invitation ? words.checkByInvitation : words.checkByTimeline,
	check: words.identityChecked,
});

/** Someone who has not joined yet. @param {Tools} tools @param {Message} invitation */
export function drawInvited({ call, act, title }, invitation) {
	const { id, cancelled } = invitation;
	const details = detailsOf(invitation);

	async function reissue() {
		const issued = await call("InvitationService/ReissueInvitation", { id });
		// A recovery code must not be shown without the identity check.
		return issued.kind === "CODE_KIND_JOIN" ? issued : { notice: words.joinedMeanwhile };
	}

	return [
		drawIdentity(title, invitation),
		mainAction(
			act({ name: cancelled ? "reinstate" : "reissue", style: "primary", details, run: reissue }),
			cancelled ? words.reinstateHint : words.reissueHint),
		h("menu", {}, act({ name: "revoke", style: "danger", details, run: () => call("InvitationService/RevokeInvitation", { id }) })),
	];
}

/** @param {Message} pin a FoundPin */
function pinState({ paired, retired }) {
	if (retired !== "0") return words.retired;
	return paired !== "0" ? words.worn : words.unpaired;
}

/** @param {Tools} tools @param {Owner} owner @param {Message} found a FoundPin */
function drawPin({ call, may, act }, owner, found) {
	const { pin, paired, retired } = found;
	const kind = found.kind === "PIN_KIND_SOFTWARE" ? words.software : words.hardware;

	/** Issues the code before it retires the pin, so that no failure leaves the wearer with neither. @param {string} reason */
	async function replace(reason) {
		const issued = await call("MakePairingCode", { wearer: owner.wearer });
		return call("RetirePin", { pin, reason }).then(() => issued, () => ({ ...issued, warning: words.notRetired }));
	}

	return h("li", { key: pin },
		h("span", {}, h("code", {}, formatID(pin)), ` ${kind}, ${pinState(found)}`),
		retired === "0" && may("support") && h("menu", {},
			paired !== "0" && act({
				name: "replace", id: pin, style: "danger", ...identityCheck(owner),
				choices: () => [reasons("RETIREMENT", "lost", "faulty")],
				run: ({ reason }) => replace(reason),
			}),
			act({
				name: "retire", id: pin, style: "danger",
				choices: () => [reasons("RETIREMENT", "lost", "returned", "faulty", "compromised")],
				run: ({ reason }) => call("RetirePin", { pin, reason }),
			})));
}

/** @param {Tools} tools @param {Owner} owner */
const revokeAwardButton = ({ call, act, loadCollectibles }, { wearer }) => act({
	name: "award", id: wearer, style: "danger",
	choices: async () => [
		{ name: "award", label: words.award, options: { ...words.medals, ...await loadCollectibles() } },
		reasons("REVOCATION", "fraud", "error"),
	],
	run: ({ award, reason }) => call("RevokeAward", { wearer, reason, [award.startsWith("MEDAL_") ? "medal" : "background"]: award }),
});

/** @param {Tools} tools @param {Owner} owner @param {Message} session */
function drawSession({ call, may, act }, owner, { id, pin, usedMs, sparesOnlyUntilMs }) {
	const about = words.session({ pin: formatID(pin), time: formatTime(usedMs, "exact") });
	return h("li", { key: id },
		h("span", {}, about),
		Number(sparesOnlyUntilMs) > 0 && may("support") && act({
			name: "allowTrading", about, subject: id, ...identityCheck(owner),
			run: () => call("ParticipantService/AllowTrading", { session: id }),
		}));
}

/** The sessions and the rare actions, folded away. @param {Tools} tools @param {Owner} owner @param {Message[]} sessions */
function drawSessions(tools, owner, sessions) {
	const { call, may, act } = tools;
	const { wearer, invitation } = owner;
	const details = invitation && detailsOf(invitation);
	return h("details", {},
		h("summary", {}, words.sessions({ n: sessions.length }), may("support", "direct") && words.else),
		h("ul", { className: "rows" }, sessions.map(session => drawSession(tools, owner, session))),
		h("menu", {},
			may("support") && act({ name: "endSessions", run: () => call("EndSessions", { wearer }) }),
			may("support") && invitation && act({
				name: "removeDetails", style: "danger", details,
				run: () => call("InvitationService/RevokeInvitation", { id: invitation.id }),
			}),
			may("direct") && revokeAwardButton(tools, owner),
			may("direct") && act({ name: "erase", id: wearer, style: "danger", details, run: () => call("EraseWearer", { wearer }) })));
}

/** @param {Message} found a FoundWearer */
function summarise({ wearer, erased, friends }) {
	if (erased) return words.erased;
	return wearer ? words.friends({ n: friends }) : words.unpairedMeans;
}

/** A wearer, or a pin that has none. @param {Tools} tools @param {import("./record.js").Person} person */
export function drawAccount(tools, { found = {}, invitation, moderation }) {
	const { call, may, act, title } = tools;
	const { wearer, erased, sessions } = found;
	const active = !!wearer && !erased;
	const hasDetails = Object.values(invitation?.attendee ?? {}).some(Boolean);
	const owner = { wearer, invitation: hasDetails ? invitation : undefined };
	const pins = /** @type {Message[]} */ (found.pins).toSorted((a, b) => b.paired - a.paired);
	const tag = moderation && restrictionTag(moderation); // on a phone, the restriction's own part is below the fold
	return [
		drawIdentity(title, owner.invitation, tag),
		h("p", {}, summarise(found)),
		active && may("support") && mainAction(
			act({ name: "recover", style: "primary", ...identityCheck(owner), run: () => call("MakePairingCode", { wearer }) }),
			words.recoverHint),
		h("ul", { className: "rows" }, pins.map(pin => drawPin(tools, owner, pin))),
		active && drawSessions(tools, owner, sessions),
		wearer && technical(`Wearer id: ${wearer}`),
	];
}
