/** The dialog with which an organiser joins the event on their own phone. */

import { codeLink } from "../../../lib/code.js";
import { ask, button, copy, make } from "../../../lib/dom.js";
import { qrCode } from "../../../lib/qr.js";
import { loadPublicURL } from "../../../lib/site.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/overview.js";
import { callout, isLocal, pageURL } from "../../parts.js";

const { close } = consoleWords;

/** @param {import("../../client.js").API} api @param {import("../../../lib/messages.js").Overview | undefined} overview */
export async function tryOnPhone(api, overview) {
	if (!overview?.walkInPlaces) {
		if (await ask(words.tryIt, [words.onlyGuests], { yes: words.toGuests }, close)) location.assign(pageURL("guests"));
		return;
	}
	const [{ code }] = await Promise.all([api.call("OperatorService/MakePinCode", { lastsS: "3600" }), loadPublicURL()]);
	const link = codeLink(code), copyLink = button(words.copyLink, () => copy(link, copyLink));
	const local = isLocal(link), early = overview.lifecycle?.stage === "STAGE_NOT_OPEN";
	await ask(words.tryIt, [words.scan], {}, close, make("div", { className: "trial" },
		qrCode(link, words.trialQR), make("p", {}, words.realAccount, early && ` ${words.noTapsYet}`),
		local && callout("warning", make("p", {}, words.localTrial)), copyLink));
}
