/** Lets an older session lift the limit on trading of one that signed in with a hardware pin. */

import { confirmDanger } from "../../lib/ui/dialog.js";
import common from "../../words/companion.js";
import words from "../../words/trading.js";
import { actionButton } from "./screen.js";

/** @import { SessionInfo } from "../../lib/messages.js" */

/** @param {import("../model/visit.js").Visit} visit @param {SessionInfo} session @param {string} name of the session */
export function allowTradingButton({ actions, app, store, trading }, session, name) {
	const isLimited = (/** @type {SessionInfo} */ { sparesOnlyUntilMs }) => Number(sparesOnlyUntilMs) > app.nowMs;
	const own = store.state.account?.sessions.find(other => other.current);
	const mayAllow = own && !isLimited(own) && Number(own.madeMs) < Number(session.madeMs);
	if (trading.barred || !isLimited(session) || !mayAllow) return undefined;

	async function run() {
		const question = { title: name, lines: [words.allowMeans], confirm: words.allow, cancel: common.no };
		if (await confirmDanger(question)) await actions.allowTrading(session.id);
	}

	return actionButton(words.allow, { key: "allow", className: "allow", ariaLabel: `${words.allow}: ${name}`, subject: session.id, run });
}
