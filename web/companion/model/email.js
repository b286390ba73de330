/** The wearer's email address. The stream brings each change to the store. See docs/reference/mail.md. */

import { lang } from "../../lib/words.js";

/**
 * @import { EmailChoices } from "../../lib/messages.js"
 * @import { Visit } from "./visit.js"
 */

/** The confirmed address if it can sign in, or "". @param {Visit} visit */
export function signInAddress({ store: { state: { account, games } } }) {
	return games?.sendsMail && account?.email?.choices?.signIn ? account.email.address : "";
}

/** The email address on the wearer's card, or else on their invitation, or "". @param {Visit} visit */
export function suggestedAddress({ outbox, store: { state: { account, card } } }) {
	const handles = (outbox.get("SetCard")?.request.card ?? card?.card)?.handles ?? [];
	const own = handles.find(({ label, text }) => /^(e-?mail)?$/i.test(label) && /^[^\s@/:]+@[^\s@/]+\.[^\s@/]+$/.test(text.normalize("NFKC").trim()));
	return own?.text.trim() ?? account?.attendee?.email ?? "";
}

/** Whether changing or removing the address would sign other devices out. @param {Visit} visit */
export const othersUseAddress = ({ pin, store }) => !!store.state.account?.pins.some(other => other.emailed && !other.retired && other.pin !== pin.id);

/** Sets the address, or removes it if it is empty. @param {Visit} visit @param {string} address @param {EmailChoices} [choices] */
export async function setEmail({ app, phone }, address, choices, language = lang) {
	const invitationCode = (await phone?.record())?.spentCode;
	return app.consent("code", "email", "EmailService/SetEmail", { address, choices, language, invitationCode });
}

/** @param {Visit} visit @param {string} digits */
export const confirmEmail = ({ app }, digits) => app.call("EmailService/ConfirmEmail", { digits });

/** Changes the language of the wearer's mail. A pending address gets its digits again. @param {Visit} visit @param {string} language */
export async function setMailLanguage(visit, language) {
	if (!visit.store.state.account?.email) return;
	const email = await visit.app.call("EmailService/GetEmail"); // the stored choices may predate an unsubscribe
	// Setting the confirmed address would drop the pending one. A refusal to mail the digits must not prevent the change of language.
	if (email.pendingAddress) await setEmail(visit, email.pendingAddress, email.pendingChoices, language).catch(console.warn);
	else if (email.address) await setEmail(visit, email.address, email.choices, language);
}
