/** The screens before an account is open: welcome, redeeming a code, and the first run. See docs/guides/accounts.md. */

import { call, persist } from "../../lib/api.js";
import { App, isLost } from "../../lib/app.js";
import { BluetoothPin } from "../../lib/bluetooth.js";
import { parseCode } from "../../lib/code.js";
import { button, confirmDanger, make } from "../../lib/dom.js";
import { SoftwarePin } from "../../lib/pin.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/companion.js";
import { codePanel } from "./account.js";
import { introduction, invitationDetails } from "./card.js";
import { pinForm } from "./pins.js";
import { announce, describe, screen } from "./screen.js";

/** @typedef {import("../../lib/pin.js").Pin} Pin */

const words = inLanguage(languages);
const heading = (/** @type {string} */ text) => make("h1", {}, text), paragraph = (/** @type {string} */ text) => make("p", {}, text);

/** Asks for a code or a hardware pin. Entering a code reloads the page. @param {string} notice @param {boolean} scanned whether an offer waits @returns {Promise<Pin>} */
export const welcome = (notice, scanned) => new Promise(resolve => screen(heading(words.welcome),
	notice !== "" && make("p", { className: "error", role: "alert" }, notice), paragraph(scanned ? words.joinFirst : words.needsCode), pinForm(resolve),
	make("h2", {}, words.joinedBefore), paragraph(words.joinedBeforeHelp)));

/** Returns a function that shows a hardware pin's pairing digits, or undefined for a phone pin. @param {Pin} pin */
export const digitsScreen = pin => pin instanceof BluetoothPin ? (/** @type {string} */ digits) => {
	const display = /** @type {import("./tap.js").Display} */ (document.createElement("pinfold-face"));
	display.show("prove", digits);
	screen(heading(words.press), display);
} : undefined;

/** Pairs another pin with the wearer of a session. @param {App} app @param {Pin} next */
export async function pair(app, next) {
	if (next instanceof SoftwarePin) await next.register();
	await (await App.of(next)).enter({ show: digitsScreen(next), begin: request => app.consent("pair", next.id, "BeginPairing", request) });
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
 * Shows what the code in a link would do, and waits for the person to decide. Nothing is spent before they press a button.
 * @param {string} link @param {Pin} [current] the pin in use
 * @returns {Promise<{ pin?: Pin, notice?: string }>} the pin to continue with
 */
export async function openCode(link, current) {
	const code = parseCode(link), cancel = new AbortController(), { signal } = cancel;
	const own = code && await SoftwarePin.find(code);
	if (own) return { pin: await reopen(code, own, current) };
	let notice = words.damagedCode;
	try {
		if (code) {
			const status = make("p", { role: "status" });
			screen(heading(words.checking), status, button(words.no, () => cancel.abort()));
			const failed = () => { status.textContent = words.needsConnection; };
			let found = await persist(() => call("AccountService/InspectCode", { code }, { signal }), { signal, failed });
			const account = current && await accountOf(current, signal);
			if (account && !account.lost) found = await persist(() => account.app.call("AccountService/InspectCode", { code }, { signal }), { signal, failed });
			if (!found.own || found.kind === "CODE_KIND_DESK") return { pin: await decide(code, found, account) ?? current };
			notice = words.ownCode;
		}
	} catch (error) {
		if (signal.aborted) return { pin: current };
		notice = describe(error);
	}
	if (current) await announce(words.codeNotUsed, notice, words.openAccount);
	return { pin: current, notice };
}

/** Marks a pin that is to replace a lost one, and so must not start an account of its own. */
const replacement = "replacement";

/** Warns that another account is open here, and calls leave if the person confirms the switch. @param {string} text @param {() => void} stay @param {() => unknown} leave */
const askToSwitch = (text, stay, leave) => screen(heading(words.haveAccount), paragraph(text), button(words.keepAccount, stay, { className: "act" }),
	button(words.switchAccount, async () => {
		if (await confirmDanger(words.switchAsk, [words.switchMeans], words.switchAccount, words.no)) await leave();
	}, { className: "danger" }));

/**
 * Handles the link of a code for which this browser already has a pin, and returns the pin to continue with.
 * @param {string} code @param {SoftwarePin} own @param {Pin} [current]
 * @returns {Promise<Pin>}
 */
async function reopen(code, own, current) {
	const record = await own.record();
	if (!current) await own.takeUp();
	if (!current || own.id === current.id) return own;
	if (record.firstRun === replacement) return await decide(code, { kind: "CODE_KIND_JOIN" }, { app: await App.of(current), lost: true }) ?? current;
	if (record.code) return own; // its redemption was interrupted
	const [now, then] = await Promise.all([App.of(current), App.of(own)]);
	if (now.wearer && now.wearer === then.wearer) return current; // the account has since moved to a newer pin
	return new Promise(resolve => askToSwitch(words.earlierAccount, () => resolve(current), async () => {
		if (await accountOf(own)) await own.takeUp();
		resolve(own);
	}));
}

/**
 * @param {string} code @param {import("../../lib/api.js").Message} inspected an InspectCode response
 * @param {{ app: App, lost: boolean }} [account] the account that is open on this device
 * @returns {Promise<Pin | undefined>} undefined if the person keeps the current account
 */
function decide(code, { kind, own, invited, invitedName }, account) {
	const text = words.redeem[/** @type {"CODE_KIND_JOIN"} */ (kind)] ?? words.redeem.CODE_KIND_JOIN;
	return new Promise(resolve => {
		const stay = () => resolve(undefined);
		/** @param {Pin} pin */
		async function choose(pin) {
			if (!account) await pin.takeUp(); // so that the page finds it again if the response is lost
			resolve(pin);
		}
		const redeem = async () => choose(await SoftwarePin.of(code, kind));
		async function useHardware() {
			const pin = await BluetoothPin.choose();
			await (await App.of(pin)).pairWith(code);
			await choose(pin);
		}
		const offer = () => screen(invitedName ? make("h1", {}, words.hello[0], make("bdi", {}, invitedName), words.hello[1]) : heading(text.title),
			!!invitedName && paragraph(words.notYou), paragraph(text.about), !!invited && make("p", { className: "notice" }, words.deskFinds),
			button(text.action, redeem, { className: "act" }), kind === "CODE_KIND_DESK" && BluetoothPin.offered && button(words.bluetooth, useHardware),
			account && button(words.no, stay), make("small", {}, words.usualBrowser));
		if (account?.lost && kind === "CODE_KIND_JOIN" && !invited) { // an invitation can only start an account
			screen(heading(words.lostNow), paragraph(words.replaceLost), button(words.redeem.CODE_KIND_DEVICE.action, async () => {
				const pin = await SoftwarePin.of(code, replacement);
				await pair(account.app, pin);
				resolve(pin);
			}, { className: "act" }), button(words.no, stay));
		} else if (account && (!account.lost || invited) && !own) {
			askToSwitch(kind === "CODE_KIND_JOIN" ? words.secondInvitation : words.otherAccount, stay, invited ? offer : redeem);
		} else {
			offer();
		}
	});
}

/** Shows the screen that follows redemption, once: the introduction, or the recovery link that replaces the used one. @param {import("../companion.js").Visit} visit */
export async function firstRun(visit) {
	const { pin } = visit;
	if (!(pin instanceof SoftwarePin)) return;
	const { firstRun: kind, nextCode } = await pin.record();
	if (kind === "CODE_KIND_JOIN") {
		const details = await invitationDetails(visit.app);
		await new Promise(resolve => screen(introduction(visit, () => resolve(undefined), details)));
	}
	if (kind === "CODE_KIND_RECOVERY" && nextCode) {
		await new Promise(resolve => screen(heading(words.recovered), paragraph(words.newRecoveryLink), codePanel(nextCode, true),
			button(words.proceed, () => resolve(undefined), { className: "act" })));
	}
	if (kind) await pin.finishFirstRun();
}
