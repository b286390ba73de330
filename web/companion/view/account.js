/** The part of Me that keeps an account reachable: the recovery link, other devices and the support id. See docs/guides/accounts.md. */

import { codeLink, grouped } from "../../lib/code.js";
import { ask, button, confirmDanger, copy, fill, make, save } from "../../lib/dom.js";
import { qrCode } from "../../lib/qr.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/companion.js";
import { dateTime } from "./screen.js";

/** @typedef {import("../../lib/api.js").Message} Message */

const words = inLanguage(languages);

/** The sessionStorage key that makes Me scroll to the account, which is below the card. */
export const revealFlag = "pinfold reveal account";

/** Shows a code as a QR code and as text. @param {string} code @param {boolean} lasting whether to offer it as a file, too */
export function codePanel(code, lasting) {
	const link = codeLink(code), copyLink = button(words.copyLink, () => copy(link, copyLink));
	const download = () => save("pinfold-recovery.txt", "text/plain;charset=utf-8", [`${words.recoveryFile}\n\n${link}\n\n${grouped(code)}\n`]);
	return make("div", { className: "code" }, qrCode(link, words.codeQR), make("code", {}, grouped(code)),
		make("menu", {}, copyLink, lasting && button(words.download, download)));
}

/** Issues a code for the wearer's own account. @param {import("../../lib/app.js").App} app @param {"device" | "recovery"} kind */
export const createCode = (app, kind) => app.consent("code", kind, "AccountService/CreateCode", { kind: `CODE_KIND_${kind.toUpperCase()}` });

/** @param {import("../companion.js").Visit} visit @param {(pin: string) => Promise<void>} reportLost */
export function account({ app, pin, memory, taps }, reportLost) {
	const status = make("p"), devices = make("ul", { className: "rows devices" });
	let hasLink = false;

	async function saveRecoveryLink() {
		if (hasLink && !await confirmDanger(words.replaceLinkAsk, [words.replaceLinkMeans], words.replaceLink, words.no)) return;
		const { code } = await createCode(app, "recovery");
		await ask(words.recoveryLink, [words.recoveryLinkMeans], {}, words.done, codePanel(code, true));
		await refresh();
	}

	async function addDevice() {
		const { code, expiresMs } = await createCode(app, "device");
		await ask(words.addDevice, [words.addDeviceMeans(dateTime(expiresMs))], {}, words.done, codePanel(code, false));
		await refresh();
	}

	/** @param {Message} device an AccountPin */
	function row({ pin: id, hardware, retired, pairedMs, addedBy }) {
		const here = !hardware && id === taps?.pin, name = hardware ? words.hardwarePin : here ? words.thisPhone : words.otherPhone;
		const how = words.addedBy[/** @type {"CODE_KIND_JOIN"} */ (addedBy)] ?? words.addedBy.CODE_KIND_JOIN, label = hardware ? words.lost : words.remove;
		return make("li", {}, make("span", {}, name, retired && ` (${words.removed})`, make("br"), make("small", {}, `${how} · ${dateTime(pairedMs)}`)),
			!retired && !here && button(label, async () => {
				if (!await confirmDanger(hardware ? words.lostAsk : words.removeAsk, [words.lostMeans], label, words.no)) return;
				await reportLost(id);
				if (id !== pin.id) await refresh();
			}, { className: "danger", ariaLabel: `${label}: ${name} ${grouped(id)}` }));
	}

	async function refresh() {
		await memory.read("AccountService/GetAccount", {}, async ({ pins, recoveryCodeMs }) => {
			hasLink = Number(recoveryCodeMs) > 0;
			status.textContent = hasLink ? words.hasLink(dateTime(recoveryCodeMs)) : words.noLink;
			fill(devices, pins, () => pins.map(row));
			await memory.see("reviewed pins", { count: pins.length });
		});
	}

	return {
		refresh,
		element: make("div", {}, make("h2", {}, words.keepAccess), status,
			make("menu", {}, button(words.saveLink, saveRecoveryLink, { className: "act" }), button(words.addDevice, addDevice)),
			make("p", {}, words.supportID, " ", make("code", { id: "support-id" }, grouped(pin.id)), make("br"), make("small", {}, words.supportIDMeans)),
			make("h2", {}, words.devices), devices),
	};
}

/**
 * Returns what the wearer should look at under Me, most urgent first, or "".
 * @param {import("../companion.js").Visit} visit @param {number} friends
 */
export async function accountReminder({ app, pin, memory, taps }, friends) {
	const [{ pins, recoveryCodeMs }, { acts }, reviewed] = await Promise.all([app.call("AccountService/GetAccount"), app.call("ListActs"), memory.seen("reviewed pins")]);
	const ids = pins.map((/** @type {Message} */ other) => other.pin), known = Math.max(reviewed?.count ?? 0, ids.indexOf(pin.id) + 1, ids.indexOf(taps?.pin) + 1);
	if (acts.some((/** @type {Message} */ act) => act.state === "ACT_STATE_WAITING")) return words.remindActs;
	if (ids.length > known) return words.remindDevice;
	return friends > 0 && !Number(recoveryCodeMs) ? words.remindLink : "";
}
