/** The screens before an account is open: welcome, and redeeming a code. See docs/guides/accounts.md. */

import { Refused, call, persist } from "../../lib/api.js";
import { App, isLost } from "../../lib/app.js";
import { BluetoothPin } from "../../lib/bluetooth.js";
import { parseCode } from "../../lib/code.js";
import { checkEvent } from "../../lib/event.js";
import { slot, withNode } from "../../lib/message.js";
import { SoftwarePin } from "../../lib/pin.js";
import { change, get } from "../../lib/store.js";
import { button } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import companionWords from "../../words/companion.js";
import emailWords from "../../words/email.js";
import tradeWords from "../../words/trading.js";
import { fetchViews, loadViews } from "../loadviews.js";
import { holdOffer, signCode } from "../model/address.js";
import { handoverFlag, inAppWarning, joinedElsewhere, linkWithOffer } from "./browsers.js";
import { retryStatus } from "./connection.js";
import { explained } from "./explained.js";
import { languageChoice } from "./language.js";
import { eventLinks } from "./links.js";
import { pinForm } from "./pins.js";
import { isInstalled } from "./platform.js";
import { scannedNotice } from "./scanned.js";
import { actionButton, announce, describe, screen } from "./screen.js";
import { emailLinkButton } from "./signin.js";

/** @typedef {import("../../lib/pin.js").Pin} Pin */

const words = { ...companionWords, ...emailWords };
const heading = (/** @type {import("../../lib/ui/draw.js").Child} */ text) => h("h1", {}, text);
const paragraph = (/** @type {string} */ text) => h("p", {}, text);

/**
 * Asks for a code or a hardware pin. Entering a code reloads the page.
 * @param {string} notice @param {string} offer the pending scan, or "" @returns {Promise<Pin>}
 */
export const welcome = (notice, offer) => new Promise(resolve => {
	const installed = isInstalled();
	const sign = signCode(location.hash) && location.hash;
	const about = installed ? words.keep.appMeans : words.needsCode;
	const views = new Resource(fetchViews);
	void checkEvent();
	void views.refresh();
	screen(() => [
		heading(installed ? words.keep.appTitle : words.welcome),
		notice && h("p", { className: "error", role: "alert" }, notice),
		inAppWarning(`${location.origin}/${offer || sign}`),
		sign && h("p", { className: "notice sign" }, tradeWords.signJoin, h("br"), h("small", {}, tradeWords.signElsewhere)),
		offer ? scannedNotice(offer) : paragraph(about),
		installed && emailLinkButton(resolve, { isMain: true }),
		pinForm(resolve),
		!installed && emailLinkButton(resolve),
		installed ? explained(words.keep.needCode, words.keep.appCode) : explained(words.joinedBefore, words.joinedBeforeHelp),
		eventLinks(),
		views.value?.earlierContacts(),
		languageChoice({}),
	]);
});

/** Returns a function that shows a hardware pin's pairing digits, or undefined for a phone pin. @param {Pin} pin */
export async function digitsScreen(pin) {
	if (!(pin instanceof BluetoothPin)) return undefined;
	await loadViews(); // they define the element
	return (/** @type {string} */ digits, twice = false) => {
		const onmount = (/** @type {{ show(scene: string, digits: string): void }} */ display) => display.show("prove", digits);
		screen(() => [heading(twice ? words.pressTwice : words.press), h("pinfold-face", { onmount })]);
	};
}

/** Pairs another pin with the wearer of a session. @param {App} app @param {Pin} next */
export async function pair(app, next) {
	if (next instanceof SoftwarePin) await next.register();
	await (await App.of(next)).enter({ show: await digitsScreen(next), begin: request => app.consent("pair", next.id, "BeginPairing", request) });
	await next.takeUp();
}

/** Returns the account that a stored pin can still open. @param {Pin} pin @param {AbortSignal} [signal] */
async function accountOf(pin, signal) {
	const app = await App.of(pin);
	try {
		if (app.wearer) await persist(() => app.call("ListSessions"), { signal });
	} catch (error) {
		if (isLost(error)) return { app, lost: true };
	}
	if (pin instanceof SoftwarePin) await app.enter({ signal }).catch(() => {}); // a retired pin has no account to protect
	return app.wearer ? { app, lost: false } : undefined;
}

/**
 * Asks the gateway about a code, and about the account that is open here. If someone has joined with the code, or it is a poster's
 * that accepts nobody, found is the refusal.
 * @param {string} code @param {Pin | undefined} current @param {{ signal: AbortSignal, failed: () => void }} options
 */
async function inspect(code, current, options) {
	const method = "AccountService/InspectCode";
	const { signal } = options;
	const unlessJoined = (/** @type {unknown} */ error) => {
		if (error instanceof Refused && (error.metadata.joined || error.metadata.poster)) return error;
		throw error;
	};
	const [found] = await persist(() => Promise.all([call(method, { code }, { signal }).catch(unlessJoined), checkEvent()]), options);
	const account = current && await accountOf(current, signal);
	if (!account || account.lost) return { account, found };
	return { account, found: await persist(() => account.app.call(method, { code }, { signal }), options).catch(unlessJoined) };
}

/** Makes the home screen offer Add a device, unless the wearer is still joining. @param {Pin} pin whose used code was opened again */
async function offerHandover(pin) {
	if (!(pin instanceof SoftwarePin && (await pin.record()).firstRun)) sessionStorage.setItem(handoverFlag, "yes");
	return pin;
}

/**
 * Shows what the code in a link would do, and waits for the person to decide. Nothing is spent before they press a button.
 * @param {string} link @param {Pin} [current] the pin in use
 * @returns {Promise<{ pin?: Pin, notice?: string }>} the pin to continue with
 */
export async function openCode(link, current) {
	const code = parseCode(link);
	const cancel = new AbortController();
	const { signal } = cancel;
	const own = code && await SoftwarePin.find(code);
	const offer = await holdOffer();
	if (own && await get(["poster", own.name])) { // people scan a poster again to get back to their account
		if (!current) await own.takeUp();
		return { pin: current ?? own };
	}
	if (own) return { pin: await reopen(code, own, current) };
	let notice = words.damagedCode;
	try {
		if (code) {
			const status = retryStatus();
			screen(() => [heading(words.checking), status.draw(), button(words.no, { run: () => cancel.abort() })]);
			const { found, account } = await inspect(code, current, { signal, failed: status.failed });
			if (account && (found instanceof Refused ? found.metadata : found).poster) return { pin: current };
			if (found instanceof Refused) {
				if (found.metadata.poster) throw found;
				if (found.metadata.own && current) return { pin: await offerHandover(current) };
				if (account && !account.lost) throw found;
				return { pin: await joinedElsewhere(code, { movable: !!found.metadata.movable, offer }) };
			}
			if (!found.own || found.kind === "CODE_KIND_DESK") return { pin: await decide(code, found, account, offer) ?? current };
			notice = words.ownCode;
		}
	} catch (error) {
		if (signal.aborted) return { pin: current };
		if (!(error instanceof Refused)) throw error;
		notice = describe(error);
	}
	if (current) await announce(words.codeNotUsed, notice, words.openAccount);
	return { pin: current, notice };
}

/** Marks a pin that is to replace a lost one, and so must not start an account of its own. */
const replacement = "replacement";

/**
 * Warns that another account is open here, and calls leave if the person confirms the switch.
 * @param {string} text @param {{ stay: () => void, leave: () => unknown }} choices
 */
function askToSwitch(text, { stay, leave }) {
	async function confirmSwitch() {
		if (await confirmDanger({ title: words.switchAsk, lines: [words.switchMeans], confirm: words.switchAccount, cancel: words.no })) await leave();
	}
	screen(() => [
		heading(words.haveAccount),
		paragraph(text),
		button(words.keepAccount, { className: "act", run: stay }),
		actionButton(words.switchAccount, { className: "danger", run: confirmSwitch }),
	]);
}

/**
 * Handles the link of a code for which this browser already has a pin, and returns the pin to continue with.
 * @param {string} code @param {SoftwarePin} own @param {Pin} [current]
 * @returns {Promise<Pin>}
 */
async function reopen(code, own, current) {
	const record = await own.record();
	if (!current) await own.takeUp();
	if (!current || own.id === current.id) return offerHandover(own);
	if (record.firstRun === replacement) return await offerReplacement(code, await App.of(current)) ?? current;
	if (record.code) return own; // its redemption was interrupted
	const [now, then] = await Promise.all([App.of(current), App.of(own)]);
	if (now.wearer && now.wearer === then.wearer) return current; // the account has since moved to a newer pin
	return new Promise(resolve => askToSwitch(words.earlierAccount, {
		stay: () => resolve(current),
		async leave() {
			if (await accountOf(own)) await own.takeUp();
			resolve(own);
		},
	}));
}

/** Offers to pair a new pin in place of a lost one. @param {string} code @param {App} app @returns {Promise<Pin | undefined>} */
const offerReplacement = (code, app) => new Promise(resolve => {
	async function replace() {
		const pin = await SoftwarePin.of(code, replacement);
		await pair(app, pin);
		resolve(pin);
	}
	screen(() => [
		heading(words.lostNow),
		paragraph(words.replaceLost),
		actionButton(words.redeem.CODE_KIND_DEVICE.action, { className: "act", run: replace }),
		button(words.no, { run: () => resolve(undefined) }),
	]);
});

/**
 * @param {string} code @param {Partial<import("../../lib/messages.js").InspectCodeResponse>} inspected
 * @param {{ app: App, lost: boolean }} [account] the account that is open on this device
 * @param {string} [scanned] the pending scan
 * @returns {Promise<Pin | undefined>} undefined if the person keeps the current account
 */
function decide(code, { kind, own, invited, invitedName, movable, poster, emailed }, account, scanned = "") {
	// An invitation can only start an account.
	if (account?.lost && kind === "CODE_KIND_JOIN" && !invited) return offerReplacement(code, account.app);
	const text = emailed ? words.mail.redeem : words.redeem[/** @type {"CODE_KIND_JOIN"} */ (kind)] ?? words.redeem.CODE_KIND_JOIN;
	const joins = text === words.redeem.CODE_KIND_JOIN;
	const title = poster ? words.poster.title : text.title;
	const validity = movable ? words.worksAnHour : words.worksOnce;
	return new Promise(resolve => {
		const stay = () => resolve(undefined);
		/** @param {Pin} pin */
		async function choose(pin) {
			if (poster) await change(c => c.put(["poster", pin.name], true));
			if (!account) await pin.takeUp(); // so that the page finds it again if the response is lost
			resolve(pin);
		}
		const redeem = async () => choose(await SoftwarePin.of(code, kind));
		async function useHardware() {
			const pin = await BluetoothPin.choose();
			await (await App.of(pin)).pairWith(code);
			await choose(pin);
		}
		const offer = () => screen(() => [
			heading(invitedName ? withNode(words.hello({ name: slot }), h("bdi", {}, invitedName)) : title),
			inAppWarning(linkWithOffer(code, scanned)),
			paragraph(text.about),
			joins && h("small", {}, words.deskFinds),
			actionButton(text.action, { className: "act", run: redeem }),
			kind === "CODE_KIND_DESK" && BluetoothPin.offered && actionButton(words.bluetooth, { run: useHardware }),
			account && button(words.no, { run: stay }),
			eventLinks(),
			!!poster && [h("small", {}, words.poster.once), emailLinkButton(resolve)],
			explained(words.goodToKnow,
				poster ? words.poster.goBack : validity,
				invitedName && words.notYou,
				joins && words.recordKeeps,
				joins && words.staffReads,
				invited && words.deskFindsBy,
				!isInstalled() && words.usualBrowser),
			languageChoice({}),
		]);
		if (account && (!account.lost || invited) && !own) {
			askToSwitch(kind === "CODE_KIND_JOIN" ? words.secondInvitation : words.otherAccount, { stay, leave: joins ? offer : redeem });
		} else {
			offer();
		}
	});
}
