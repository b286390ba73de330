/** The dialog with which an organiser joins the event on their own phone. */

import { codeLink } from "../../../lib/code.js";
import { loadPublicURL } from "../../../lib/site.js";
import { ask } from "../../../lib/ui/dialog.js";
import { h } from "../../../lib/ui/draw.js";
import { qrImage } from "../../../lib/ui/qr.js";
import { copyButton } from "../../../lib/ui/share.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/overview.js";
import { callout, isLocal, pageURL } from "../../parts.js";

const { close } = consoleWords;

/** @param {import("../../client.js").API} api @param {import("../../../lib/messages.js").Overview | undefined} overview */
export async function tryOnPhone(api, overview) {
	if (!overview?.walkInPlaces) {
		const answer = await ask({ title: words.tryIt, lines: [words.onlyGuests], answers: { yes: words.toGuests }, cancel: close });
		if (answer) location.assign(pageURL("guests"));
		return;
	}
	const [{ code }] = await Promise.all([api.call("OperatorService/MakePinCode", { lastsS: "3600" }), loadPublicURL()]);
	const link = codeLink(code);
	const early = overview.lifecycle?.stage === "STAGE_NOT_OPEN";
	const content = () => h("div", { className: "trial" },
		qrImage({ text: link, label: words.trialQR }),
		h("p", {}, words.realAccount, early && ` ${words.noTapsYet}`),
		isLocal(link) && callout("warning", h("p", {}, words.localTrial)),
		copyButton({ label: words.copyLink, text: link }));
	await ask({ title: words.tryIt, lines: [words.scan], content, cancel: close });
}
