/** Tells the owner of a hardware pin whether it shows what they wear. Everyone else sees nothing. */

import { SoftwarePin } from "../../lib/pin.js";
import { button } from "../../lib/ui/action.js";
import { component, h, withProps } from "../../lib/ui/draw.js";
import common from "../../words/companion.js";
import words from "../../words/wearable.js";
import { bar } from "./bar.js";
import { actionButton } from "./screen.js";

/**
 * @import { BluetoothPin } from "../../lib/bluetooth.js"
 * @import { Visit } from "../model/visit.js"
 */
/**
 * @typedef {object} Options
 * @property {boolean} [shown] if false, the status appears only once this has been true
 * @property {boolean} [draft] the screen shows a design that is not worn, so "up to date" would mislead
 * @property {boolean} [besideLink] the screen already announces a lost link, and offers Reconnect
 */

/** Reports whether the account has an active hardware pin, on this phone or another. @param {Visit} visit */
export const hasHardware = ({ pin, store }) => !(pin instanceof SoftwarePin) || !!store.state.account?.pins.some(other => other.hardware && !other.retired);

/** Returns undefined if there is nothing to say. @param {Visit} visit */
function statusOf(visit) {
	if (visit.finished || !hasHardware(visit)) return undefined;
	const status = visit.wearable?.status ?? "elsewhere";
	return status === "unknown" || status === "oldGateway" || status === "finished" ? undefined : status;
}

/** Reports whether the wearer has a hardware pin that shows pictures, as far as this page knows. @param {Visit} visit */
export const showsPictures = visit => (statusOf(visit) ?? "unsupported") !== "unsupported";

/** Explains how the hardware pin shows something. @param {Visit} visit @param {keyof typeof words.notes} note */
export const wearableNote = (visit, note) => showsPictures(visit) && h("small", { className: "wearable-note" }, words.notes[note]);

/** @param {number} part */
const progressBar = part => withProps(bar(part), { role: "progressbar", ariaLabel: words.status.sending, ariaValueNow: String(Math.floor(100 * part)) });

const statusLine = component((/** @type {Options & { visit: Visit }} */ first) => {
	let appeared = false;
	/** The last status other than "checking". */
	let settled = first.shown === false ? undefined : statusOf(first.visit);
	let announcement = "";

	/** Screen readers hear each new status once. They hear neither progress nor a check that changes nothing. @param {keyof typeof words.status} status */
	function announce(status) {
		if (status === "checking" || status === "disconnected" && first.besideLink) {
			announcement = "";
		} else if (status !== settled) {
			settled = status;
			announcement = words.status[status];
		}
	}

	return ({ visit, shown = true, draft, besideLink }) => {
		const { wearable } = visit;
		const pin = /** @type {BluetoothPin} */ (visit.pin);
		appeared ||= shown;
		const status = appeared ? statusOf(visit) : undefined;
		if (status) announce(status);
		const silent = !status || draft && status === "current";
		const canReconnect = status === "disconnected" && !pin.near && !besideLink;
		return h("div", { className: "wearable", "data-status": status, "data-keeps-focus": "" },
			h("span", { role: "status", className: "unseen" }, announcement),
			h("small", {}, !silent && words.status[status]),
			status === "sending" && progressBar(wearable?.progress ?? 0),
			status === "failed" && button(common.retry, { run: () => wearable?.refresh() }),
			canReconnect && actionButton(common.reconnect, { run: () => pin.find() }));
	};
});

/** The status of the pin that this page connects to. @param {Visit} visit @param {Options} [options] */
export const wearableStatus = (visit, options) => visit.wearable && statusOf(visit) && statusLine({ visit, ...options });

/** The status in the list of devices, which includes a pin that another phone connects to. @param {Visit} visit */
export const deviceStatus = visit => statusOf(visit) && statusLine({ visit });

/** Returns a warning if an erasure cannot reach the pin's picture. @param {Visit} visit @returns {string[]} */
export function erasureWarnings(visit) {
	if (visit.signal.aborted) return []; // the pin was reported lost, so nobody can connect it
	const status = statusOf(visit);
	return status === "disconnected" || status === "elsewhere" ? [words.notes.erase] : [];
}
