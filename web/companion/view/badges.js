/** The part of Me that lists the wearer's badges and NFC tags. */

import { Refused } from "../../lib/api.js";
import { badgeLink } from "../../lib/badge.js";
import { button, withAction } from "../../lib/ui/action.js";
import { ask, confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { qrImage } from "../../lib/ui/qr.js";
import { copyButton } from "../../lib/ui/share.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";
import { createBadge, disableBadge, ownBadges, setPrintOnBadge } from "../model/badges.js";
import { savingBox } from "./form.js";
import { tagWriter } from "./nfc.js";
import { untilClosingMs } from "./schedule.js";
import { actionMenu, dateTime, failure } from "./screen.js";

/**
 * @import { Badge } from "../../lib/messages.js"
 * @import { Action } from "../../lib/ui/action.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = { ...companionWords, ...badgeWords };

/** A short name that tells badges apart. The help desk shows the same digits. @param {string} id */
export const badgeName = id => words.badge.name({ id: `…${id.slice(-6)}` });

/** A drawing of a name badge on its lanyard. @param {"" | "blank" | "void"} [kind] */
export const badgePicture = (kind = "") => h("i", { className: `lanyard ${kind}`, ariaHidden: "true" });

/** Shows a badge's QR code and link until the dialog is closed. @param {string} id */
function showBadge(id) {
	const link = badgeLink(id);
	const content = () => h("div", { className: "badge-link" },
		qrImage({ text: link, label: words.badge.qr }),
		h("code", {}, link),
		copyButton({ label: words.copyLink, text: link }),
		tagWriter(link));
	return ask({ title: badgeName(id), lines: [words.badge.isPublic], content, cancel: words.done });
}

/** @param {Visit} visit */
async function addBadge(visit) {
	void showBadge(await createBadge(visit));
}

/** @param {Visit} visit */
const canAdd = visit => !!visit.taps && visit.store.state.games?.qrTaps !== false && untilClosingMs(visit) > 0;

/** @param {Visit} visit */
const printsPin = ({ store }) => !!store.state.design?.printOnBadge;

/** @param {Visit} visit */
export const areBadgesOffered = visit => canAdd(visit) || ownBadges(visit).length > 0 || printsPin(visit);

/**
 * @param {Visit} visit
 * @param {Badge} badge @param {Action} adding reports a failure to create the replacement, because this row is gone by then
 */
function drawRow(visit, { id, createdMs }, adding) {
	const texts = words.badge;
	const name = badgeName(id);

	async function replace() {
		const lines = [texts.disableMeans, texts.replaceMeans];
		if (!await confirmDanger({ title: texts.replaceAsk, lines, confirm: texts.replace, cancel: words.no })) return;
		await disableBadge(visit, id);
		if (adding.busy) await addBadge(visit); // a busy action would drop it
		else await adding.run(() => addBadge(visit));
	}

	async function disable() {
		if (!await confirmDanger({ title: texts.disableAsk, lines: [texts.disableMeans], confirm: texts.disable, cancel: words.no })) return;
		await disableBadge(visit, id);
	}

	return h("li", { key: id },
		badgePicture(),
		h("span", {}, h("strong", {}, name), h("br"), h("small", {}, texts.since({ date: dateTime(createdMs) }))),
		actionMenu(action => [
			button(texts.show, { ariaLabel: `${texts.show}: ${name}`, run: () => showBadge(id) }),
			button(texts.replace, { ariaLabel: `${texts.replace}: ${name}`, subject: id, action, run: replace }),
			button(texts.disable, { ariaLabel: `${texts.disable}: ${name}`, className: "danger", subject: id, action, run: disable }),
		]));
}

/** @param {Visit} visit @param {Action} action */
function drawAdd(visit, action) {
	const isFirst = ownBadges(visit).length === 0;
	const hasTooMany = action.error instanceof Refused && action.error.reason === "TOO_MANY_BADGES";
	return [
		h("menu", {}, button(isFirst ? words.badge.create : words.badge.another, {
			className: isFirst ? "act" : "",
			hidden: !canAdd(visit),
			subject: "new badge",
			action,
			run: () => addBadge(visit),
		})),
		!hasTooMany && failure(action),
		h("p", { className: "error", role: "alert" }, hasTooMany && words.badge.tooMany),
	];
}

/** The checkbox that puts the wearer's pin on printed badges. @param {Visit} visit */
const drawPrintChoice = visit => h("div", {},
	savingBox({ label: words.badge.printPin, subject: "print pin", stored: printsPin(visit), save: wanted => setPrintOnBadge(visit, wanted) }),
	h("small", {}, words.badge.printPinMeans));

/** @param {Visit} visit */
export const myBadges = visit => withAction(adding => h("div", { className: "my-badges" },
	ownBadges(visit).length === 0 && h("p", {}, words.badge.none),
	h("ul", { className: "rows" }, ownBadges(visit).map(badge => drawRow(visit, badge, adding))),
	drawAdd(visit, adding),
	drawPrintChoice(visit)));
