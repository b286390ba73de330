/** The controls with which a wearer sets, confirms and removes their email address. See docs/guides/accounts.md. */

import { latinDigits } from "../../lib/code.js";
import { button, submitButton } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import common from "../../words/companion.js";
import emailWords from "../../words/email.js";
import { confirmEmail, othersUseAddress, setEmail, suggestedAddress } from "../model/email.js";
import { setDismissed } from "../model/suggestions.js";
import { aboutDigits, addressInput, areDigitsSent, emailDialog, withAddress } from "./emailform.js";
import { box } from "./form.js";
import { Invalid } from "./invalid.js";
import { toast } from "./screen.js";

/**
 * @import { EmailChoices, EmailState } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 * @typedef {ReturnType<typeof emailDialog>} Dialog
 */

const words = emailWords.mail;
const uses = /** @type {const} */ (["signIn", "requests", "contacts"]);
/** @type {EmailChoices} */
const everyUse = { signIn: true, requests: true, contacts: true };

/** Continues after the gateway has accepted an address or its digits. @param {Visit} visit @param {EmailState} state @param {Dialog} [dialog] */
function proceed(visit, state, dialog) {
	if (state.pendingAddress) {
		setDismissed(visit.store, { digits: false });
		return askForDigits(visit, dialog ?? emailDialog(visit.signal), state);
	}
	setDismissed(visit.store, { email: false, emailAgain: false }); // so that it is offered again if the server clears the address
	dialog?.close();
	toast("#me/email", withAddress(words.saved, state.address));
}

/** @param {Visit} visit @param {Dialog} dialog @param {EmailState} pending */
function askForDigits(visit, dialog, pending) {
	const { pendingAddress: address, pendingChoices: choices } = pending;
	const { action } = dialog;
	let hint = words.spam;

	/** The message's progress, which the stream reports. */
	function progress() {
		const stored = visit.store.state.account?.email;
		return stored?.pendingAddress === address ? stored : pending;
	}

	/** @param {string} typed */
	async function submit(typed) {
		const digits = latinDigits(typed).replace(/\D/g, "");
		if (digits.length !== 6) throw new Invalid(words.badDigits); // it would use up an attempt
		proceed(visit, await confirmEmail(visit, digits), dialog);
	}

	async function sendAgain() {
		pending = await setEmail(visit, address, choices);
		if (!pending.pendingAddress) return proceed(visit, pending, dialog);
		hint = areDigitsSent(pending) ? words.sentAgain : words.spam;
	}

	dialog.show({
		title: words.check,
		about: () => h("span", { ariaLive: "polite" }, aboutDigits(progress())),
		label: words.digits,
		input: { name: "digits", autocomplete: "one-time-code", inputMode: "numeric" },
		submit,
		controls: () => [
			submitButton(words.confirm, { type: "submit", action }),
			h("small", { role: "status" }, areDigitsSent(progress()) && hint),
			h("menu", {},
				button(words.again, { subject: address, action, run: sendAgain }),
				button(words.changeAddress, { run: () => askForAddress(visit, dialog, address, choices) })),
		],
	});
}

/** @param {Visit} visit @param {Dialog} dialog @param {string} address @param {EmailChoices} [choices] */
function askForAddress(visit, dialog, address, choices = everyUse) {
	const { address: confirmed = "", pendingAddress } = visit.store.state.account?.email ?? {};
	const removable = confirmed || pendingAddress;
	const { action } = dialog;
	const ticked = { signIn: !!choices.signIn, requests: !!choices.requests, contacts: !!choices.contacts };

	/** @param {string} typed */
	async function submit(typed) {
		const chosen = { ...ticked };
		if (!typed.normalize("NFKC").includes("@")) throw new Invalid(words.badAddress); // an empty one would remove the address
		if (!uses.some(use => chosen[use])) throw new Invalid(words.needsUse);
		const signsOut = confirmed && typed.toLowerCase() !== confirmed.toLowerCase() && othersUseAddress(visit);
		const question = { title: words.changeAsk, lines: [words.signsOut], confirm: words.changeAddress, cancel: common.no };
		if (signsOut && !await confirmDanger(question)) return;
		proceed(visit, await setEmail(visit, typed, chosen), dialog);
	}

	async function remove() {
		const lines = othersUseAddress(visit) ? [words.removeMeans, words.signsOut] : [words.removeMeans];
		if (confirmed && !await confirmDanger({ title: words.removeAsk, lines, confirm: words.remove, cancel: common.no })) return;
		await setEmail(visit, "");
		setDismissed(visit.store, { email: true, emailAgain: true });
		await dialog.close();
	}

	dialog.show({
		title: words.title,
		about: () => words.private,
		label: words.address,
		input: addressInput(address),
		submit,
		controls: () => [
			h("div", {}, uses.map(use => box(words.uses[use], bind(ticked[use], checked => { ticked[use] = checked; })))),
			h("small", {}, words.mailbox),
			submitButton(confirmed ? words.save : words.use, { type: "submit", action }),
			removable && button(words.remove, { className: "danger", subject: removable, action, run: remove }),
		],
	});
}

/** Opens the dialog at the step that the account has reached. @param {Visit} visit @param {Partial<EmailChoices>} [wanted] uses to tick */
export function editEmail(visit, wanted) {
	const email = visit.store.state.account?.email;
	const { address, choices = everyUse } = email ?? {};
	if (email?.pendingAddress) askForDigits(visit, emailDialog(visit.signal), email);
	else askForAddress(visit, emailDialog(visit.signal), address || suggestedAddress(visit), { ...choices, ...wanted });
}

/** Sets an address for every use. It opens the dialog only for the digits or an error. @param {Visit} visit @param {string} address */
export async function useAddress(visit, address) {
	try {
		proceed(visit, await setEmail(visit, address, everyUse));
	} catch (error) {
		const dialog = emailDialog(visit.signal);
		askForAddress(visit, dialog, address);
		await dialog.action.run(() => Promise.reject(error));
	}
}

/** @param {Visit} visit */
export const isEmailOffered = ({ store }) => !!(store.state.games?.sendsMail || store.state.account?.email);

/** @param {Visit} visit */
function drawAddress(visit) {
	const { address, choices, pendingAddress, pendingDelivery } = visit.store.state.account?.email ?? {};
	const editLabel = address ? words.change : words.add;
	return h("div", { className: "panel" },
		!address && !pendingAddress && h("p", {}, words.means),
		address && h("b", { className: "address" }, address),
		address && h("ul", {}, uses.map(use => choices?.[use] && h("li", {}, words.uses[use]))),
		pendingAddress && h("p", {}, aboutDigits({ pendingAddress, pendingDelivery })),
		button(pendingAddress ? words.enterDigits : editLabel, { className: address && !pendingAddress ? "" : "act", run: () => editEmail(visit) }));
}

/** The part of Me that shows the address. @param {Visit} visit */
export const emailSection = visit => h("div", { className: "my-email" }, isEmailOffered(visit) ? drawAddress(visit) : h("p", {}, words.noMail));

/** A button for the closing notice, while the wearer has not chosen to get their contacts by mail. @param {Visit} visit */
export function mailContactsButton(visit) {
	const { account, games } = visit.store.state;
	const hidden = !games?.sendsMail || !!account?.email?.choices?.contacts || visit.mustWait && !account?.email?.address;
	return button(words.mailContacts, { hidden, run: () => editEmail(visit, { contacts: true }) });
}
