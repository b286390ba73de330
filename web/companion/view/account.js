/** The parts of Me that keep an account reachable: the recovery link and other devices. See docs/guides/accounts.md. */

import { codeLink, grouped } from "../../lib/code.js";
import { button } from "../../lib/ui/action.js";
import { ask, confirmDanger } from "../../lib/ui/dialog.js";
import { component, h } from "../../lib/ui/draw.js";
import { qrImage } from "../../lib/ui/qr.js";
import { copyButton, saveFile } from "../../lib/ui/share.js";
import browserWords from "../../words/browsers.js";
import companionWords from "../../words/companion.js";
import emailWords from "../../words/email.js";
import { signInAddress } from "../model/email.js";
import { handoverFlag } from "./browsers.js";
import { untilClosingMs } from "./schedule.js";
import { actionButton, actionMenu, dateTime, describe } from "./screen.js";
import { deviceStatus } from "./wearable.js";

/**
 * @import { AccountPin, AccountState, Act } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = { ...companionWords, ...browserWords, ...emailWords };

/** A code as a QR code and as text. @param {string} code @param {{ asFile?: boolean }} [options] asFile also offers a download */
export function codePanel(code, { asFile } = {}) {
	const link = codeLink(code);
	const download = () => saveFile("pinfold-recovery.txt", "text/plain;charset=utf-8", [`${words.recoveryFile}\n\n${link}\n\n${grouped(code)}\n`]);
	return h("div", { className: "code" },
		qrImage({ text: link, label: words.codeQR }),
		h("code", {}, grouped(code)),
		h("menu", {}, copyButton({ label: words.copyLink, text: link }), asFile && button(words.download, { run: download })));
}

/**
 * Shows a code that adds another device or browser to the account.
 * @param {Visit} visit @param {(values: { date: string }) => string} [explain]
 */
export async function addDevice({ actions }, explain = words.addDeviceMeans) {
	const { code, expiresMs } = await actions.createCode("device");
	await ask({ title: words.addDevice, lines: [explain({ date: dateTime(expiresMs) })], content: () => codePanel(code), cancel: words.done });
}

/** Creates and shows a recovery link, which replaces any earlier one. @param {Visit} visit */
export async function saveRecoveryLink({ actions }) {
	const { code } = await actions.createCode("recovery");
	const content = () => codePanel(code, { asFile: true });
	await ask({ title: words.recoveryLink, lines: [words.recoveryLinkMeans], content, cancel: words.done });
}

/** Names an action that another device is waiting to perform. @param {Act} act */
export function actName({ kind, target }) {
	return target === "email" ? words.mail.act : words.acts[/** @type {"ACT_KIND_PAIR"} */ (kind)] ?? words.acts.other;
}

/** @param {Visit} visit @param {AccountState} account */
function recoveryStatus(visit, { recoveryCodeMs, youngUntilMs }) {
	if (Number(recoveryCodeMs) > 0) return words.hasLink({ date: dateTime(recoveryCodeMs) });
	if (visit.mustWait) return words.linkLater({ date: dateTime(youngUntilMs) });
	return signInAddress(visit) ? words.mail.hasEmail : words.noLink;
}

/** Says whether the account can be recovered, and offers a recovery link. @param {Visit} visit */
export function recovery(visit) {
	const { account } = visit.store.state;
	const hasLink = Number(account?.recoveryCodeMs) > 0;
	const className = account && !visit.mustWait && !signInAddress(visit) ? "act" : "";
	async function run() {
		const question = { title: words.replaceLinkAsk, lines: [words.replaceLinkMeans], confirm: words.replaceLink, cancel: words.no };
		if (!hasLink || await confirmDanger(question)) await saveRecoveryLink(visit);
	}
	return h("div", {},
		h("p", {}, account && recoveryStatus(visit, account)),
		actionMenu(action => button(words.saveLink, { className, subject: hasLink ? undefined : "first link", action, run })));
}

/** @param {AccountPin} device */
function howAdded({ addedBy, moved, emailed }) {
	if (moved) return words.addedBy.moved;
	if (emailed) return words.mail.addedBy;
	return words.addedBy[/** @type {"CODE_KIND_JOIN"} */ (addedBy)] ?? words.addedBy.CODE_KIND_JOIN;
}

/** @param {Visit} visit @param {AccountPin} device */
function deviceRow(visit, device) {
	const { pin: id, hardware, retired, pairedMs } = device;
	const isHere = !hardware && id === visit.taps?.pin;
	const phoneName = isHere ? words.thisPhone : words.otherPhone;
	const name = hardware ? words.hardwarePin : phoneName;
	const label = hardware ? words.lost : words.remove;

	async function retire() {
		const title = hardware ? words.lostAsk : words.removeAsk;
		if (!await confirmDanger({ title, lines: [words.lostMeans], confirm: label, cancel: words.no })) return;
		try {
			await visit.actions.reportLost(id);
			if (id === visit.pin.id) visit.end();
		} catch (error) {
			if (/** @type {{ reason?: string }} */ (error).reason !== "YOUNG_SESSION") throw error;
			await ask({ title: `${label}: ${name}`, lines: [describe(error)], cancel: words.done }); // scheduled, so not a failure
		}
	}

	return h("li", { key: id },
		h("span", {}, name, retired && ` (${words.removed})`, h("br"), h("small", {}, `${howAdded(device)} · ${dateTime(pairedMs)}`)),
		!retired && !isHere && actionButton(label, { className: "danger", ariaLabel: `${label}: ${name} ${grouped(id)}`, subject: id, run: retire }),
		hardware && !retired && (id === visit.pin.id || !visit.wearable) && deviceStatus(visit));
}

/** The account's phones and pins. @param {Visit} visit */
export const deviceList = visit => h("div", {},
	h("ul", { className: "rows devices" }, visit.store.state.account?.pins.map(device => deviceRow(visit, device))),
	actionMenu(action => button(words.addDevice, { action, run: () => addDevice(visit) })));

/** Records that the wearer has seen every device, which ends the reminder about a new one. @param {Visit} visit */
export function markDevicesReviewed({ store }) {
	const { account, reviewed } = store.state;
	if (account && reviewed?.count !== account.pins.length) store.set({ reviewed: { count: account.pins.length } });
}

/** The actions of other devices that the wearer can still refuse. @param {Visit} visit */
export function refusableActs({ store: { state: { account } } }) {
	const own = account?.sessions.find(session => session.current)?.id;
	return account?.acts.filter(act => act.state === "ACT_STATE_WAITING" && act.session !== own) ?? [];
}

/** Reports which pages of Me need the wearer's attention. @param {Visit} visit */
export function needsAttention(visit) {
	const { outbox, pin, store, taps } = visit;
	const { account, card, reviewed } = store.state;
	if (!account) return {};
	const ids = account.pins.map(other => other.pin);
	const known = Math.max(reviewed?.count ?? 0, ids.indexOf(pin.id) + 1, ids.indexOf(taps?.pin ?? "") + 1);
	return {
		devices: ids.length > known,
		card: !!(outbox.get("SetCard")?.refused || card?.hidden),
		recovery: store.friends.length > 0 && !Number(account.recoveryCodeMs) && !signInAddress(visit) && !visit.mustWait && untilClosingMs(visit) > 0,
	};
}

/** Returns the address and the text of the most urgent thing under Me, if there is one. @param {Visit} visit */
function reminder(visit) {
	const needs = needsAttention(visit);
	if (refusableActs(visit).length > 0) return { href: "#me", text: words.remindActs };
	if (needs.devices) return { href: "#me/devices", text: words.remindDevice };
	if (needs.card) return { href: "#me/card", text: words.remindCard };
	return needs.recovery ? { href: "#me/recovery", text: words.remindLink } : undefined;
}

/** A link into Me, while something there needs attention. @param {Visit} visit */
export function accountReminder(visit) {
	const link = reminder(visit);
	return h("p", { className: "reminder" }, link && h("a", { href: link.href }, link.text));
}

const handover = component((/** @type {{ visit: Visit }} */ { visit }) => {
	let isShown = !!sessionStorage.getItem(handoverFlag);
	function close() {
		isShown = false;
	}
	return () => isShown && h("div", { className: "notice handover", onmount: () => sessionStorage.removeItem(handoverFlag) },
		h("p", {}, visit.mustWait ? words.handoverAtDesk : words.handover),
		actionMenu(action => [
			!visit.mustWait && button(words.addDevice, { action, run: () => addDevice(visit) }),
			button(words.close, { run: close }),
		]));
});

/** Offers Add a device if the wearer has just opened their used invitation here again. @param {Visit} visit */
export const handoverNotice = visit => handover({ visit });
