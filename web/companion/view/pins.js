/** The form for entering a code or choosing a hardware pin, and the status of a hardware pin. */

import { call } from "../../lib/api.js";
import { parseBadge } from "../../lib/badge.js";
import { BluetoothPin } from "../../lib/bluetooth.js";
import { parseCode } from "../../lib/code.js";
import { SoftwarePin } from "../../lib/pin.js";
import { Action, button, form, submitButton, withAction } from "../../lib/ui/action.js";
import { component, h, redraw } from "../../lib/ui/draw.js";
import { bind } from "../../lib/ui/edits.js";
import badgeWords from "../../words/badge.js";
import words from "../../words/companion.js";
import { Invalid } from "./invalid.js";
import { actionButton, describe, failure } from "./screen.js";

/** @typedef {(pin: BluetoothPin) => unknown} Chosen receives a hardware pin */

/** Opens the join screen if a text has a valid code. @param {string} text */
async function useCode(text) {
	const code = parseCode(text);
	if (!code) throw new Invalid(parseBadge(text) ? badgeWords.badge.notACode : words.notACode);
	if (!await SoftwarePin.find(code)) await call("AccountService/InspectCode", { code }).catch(refusal => {
		if (!refusal.metadata?.joined || code === parseCode(location.hash)) throw refusal; // a used invitation has its own screen
	});
	location.hash = `pin=${code}`;
}

/** @param {unknown} error */
const explain = error => error instanceof Invalid ? error.message : describe(error);

const codeForm = component((/** @type {{ chosen: Chosen }} */ _) => {
	const action = new Action();
	let typed = "";

	const drawInput = () => h("input", {
		name: "code",
		autocomplete: "off",
		autocapitalize: "characters",
		spellcheck: false,
		placeholder: "XXXX-XXXX-XXXX-XXXX",
		ariaInvalid: String(!!action.error),
		"aria-describedby": "code-error",
		...bind(typed, text => {
			typed = text;
			action.dismiss();
		}),
	});

	return ({ chosen }) => form({ action, run: () => useCode(typed) },
		h("label", {}, words.code, drawInput()),
		h("p", { id: "code-error", className: "error", role: "alert" }, !!action.error && explain(action.error)),
		submitButton(words.useCode, { type: "submit", action }),
		BluetoothPin.offered && actionButton(words.bluetooth, { run: async () => chosen(await BluetoothPin.choose()) }),
		BluetoothPin.offered && h("small", {}, words.deskFinds)); // a hardware pin joins without the join screen
});

/** A form that accepts any kind of code, or its link. A valid code opens the join screen, where a button spends it. @param {Chosen} chosen */
export const pinForm = chosen => codeForm({ chosen });

/** @param {BluetoothPin} pin */
function linkStatus({ near, reconnects }) {
	if (near) return words.pinNear;
	return reconnects ? words.pinAway : words.pinDisconnected;
}

/** Says whether a device is near, and looks for it. @param {any} pin a BluetoothPin */
export const device = pin => withAction(action => {
	function followLink() {
		if (pin.near) action.dismiss(); // a later attempt has succeeded
		redraw();
	}
	return h("div", { className: "link", onmount: (_, signal) => pin.addEventListener("link", followLink, { signal }) },
		h("p", { role: "status" }, linkStatus(pin)),
		button(words.reconnect, { className: "act", hidden: pin.near, action, run: () => pin.find() }),
		failure(action));
});
