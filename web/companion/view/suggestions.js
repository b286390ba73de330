/** The home screen's card that suggests one way to keep the account: an email address, a recovery link or the home-screen app. */

import { button } from "../../lib/ui/action.js";
import { ask } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import common from "../../words/companion.js";
import emailWords from "../../words/email.js";
import { signInAddress, suggestedAddress } from "../model/email.js";
import { isDismissed, setDismissed } from "../model/suggestions.js";
import { addDevice, saveRecoveryLink } from "./account.js";
import { editEmail, useAddress } from "./email.js";
import { aboutDigits, withAddress } from "./emailform.js";
import { installPrompt, isInApp, isInstalled, isIOS } from "./platform.js";
import { untilClosingMs } from "./schedule.js";
import { actionButton, actionMenu } from "./screen.js";

/**
 * @import { Suggestion } from "../model/suggestions.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {{ label: string, run: () => unknown, subject?: string }} Choice
 * @typedef {{ title: string, text: import("../../lib/ui/draw.js").Child, small?: string, main: Choice, other?: Choice }} Card
 */

const { mail, keep } = emailWords;

/** Whether the browser has promised not to evict the page's storage. Joining asks for that. */
const persisted = new Resource(async () => navigator.storage?.persisted?.());
void persisted.refresh();

/** Returns the first suggestion that applies. @param {Visit} visit @returns {Suggestion | undefined} */
function choose(visit) {
	const { store, mustWait } = visit;
	const { account, games, friends } = store.state;
	const met = store.friends.length > 0;
	if (!account || !games || !friends || untilClosingMs(visit) <= 0) return undefined;
	const { address, pendingAddress } = account.email ?? {};
	const canSignIn = !!signInAddress(visit);
	const canRecover = canSignIn || Number(account.recoveryCodeMs) > 0;
	/** @type {{ name: Suggestion, applies: unknown }[]} */
	const candidates = [
		{ name: "digits", applies: pendingAddress },
		{ name: met ? "emailAgain" : "email", applies: games.sendsMail && !address && !pendingAddress && !mustWait },
		// After the first friend, accountReminder asks for the link. In an in-app browser, it would prevent Continue here.
		{ name: "link", applies: !met && visit.pin === visit.phone && !persisted.value && !canRecover && !mustWait && !isInApp() },
		{ name: "install", applies: met && !isInstalled() && !isInApp() && (installPrompt || isIOS() && (canSignIn || !mustWait)) },
	];
	return candidates.find(({ name, applies }) => applies && !isDismissed(store, name))?.name;
}

/** On iOS the app has its own storage, so it needs a sign-in. @param {Visit} visit */
function drawInstallSteps(visit) {
	const address = signInAddress(visit);
	const signInSteps = address ? [withAddress(keep.emailStep, address)] : keep.codeSteps;
	return [
		h("ol", { className: "guide install" }, h("li", {}, keep.shareStep), signInSteps.map(step => h("li", {}, step))),
		!address && actionButton(keep.getCode, { className: "act", run: () => addDevice(visit, keep.pasteCode) }),
	];
}

/** Installs the page, or explains how to. @param {Visit} visit */
async function install(visit) {
	if (installPrompt) await installPrompt.prompt();
	else await ask({ title: keep.install, content: () => drawInstallSteps(visit), cancel: common.done });
	setDismissed(visit.store, { install: true });
}

/** @param {Visit} visit @returns {Card} */
function emailCard(visit) {
	const { email } = visit.store.state.account ?? {};
	const address = suggestedAddress(visit);
	const edit = () => editEmail(visit);
	if (email?.pendingAddress) return { title: mail.check, text: aboutDigits(email), main: { label: mail.enterDigits, run: edit } };
	if (!address) return { title: mail.title, text: mail.means, main: { label: mail.add, run: edit } };
	return {
		title: mail.title,
		text: withAddress(mail.offer, address),
		small: mail.mailbox,
		main: { label: mail.use, subject: address, run: () => useAddress(visit, address) },
		other: { label: mail.change, run: edit },
	};
}

/** @param {Visit} visit @returns {Card} */
const linkCard = visit => ({
	title: common.keepAccess,
	text: keep.evicted,
	main: { label: common.saveLink, subject: "first link", run: () => saveRecoveryLink(visit) },
});

/** @param {Visit} visit @returns {Card} */
const installCard = visit => ({
	title: keep.install,
	text: keep.installMeans,
	main: { label: installPrompt ? keep.add : keep.how, run: () => install(visit) },
});

const cards = { email: emailCard, emailAgain: emailCard, digits: emailCard, link: linkCard, install: installCard };

/** @param {Visit} visit @param {Suggestion} name */
function drawCard(visit, name) {
	const { title, text, small, main, other } = cards[name](visit);
	const dismiss = () => setDismissed(visit.store, { [name]: true });
	return h("aside", { key: name, className: "panel suggestion", ariaLabel: title },
		button("×", { className: "close", ariaLabel: `${common.notNow}: ${title}`, subject: name, run: dismiss }),
		h("strong", {}, title),
		h("p", {}, text),
		small && h("small", {}, small),
		actionMenu(action => [
			button(main.label, { className: "act", subject: main.subject, action, run: main.run }),
			other && button(other.label, { action, run: other.run }),
		]));
}

/** @param {Visit} visit @param {{ belowMeeting: boolean }} place whether the meeting card is above it */
export function suggestion(visit, { belowMeeting }) {
	const name = choose(visit);
	// The card is a new element when the meeting card takes its place, so that it does not slide down.
	const key = belowMeeting ? "suggestion below meeting" : "suggestion";
	return h("div", { key, className: "suggestions", onmount: () => persisted.refresh() }, name && drawCard(visit, name));
}
