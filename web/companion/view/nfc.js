/** Writes a link to an NFC tag with Web NFC, which only Chrome on Android has. */

import { fromText } from "../../lib/bytes.js";
import { Action } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";

const words = { ...companionWords, ...badgeWords };

/** The longest NDEF message on an NTAG213. Its 144 bytes also hold the lock control TLV (5) and the message's TLV header (2). */
const smallTagBytes = 137;
/** The size of a link's NDEF message: the record header (4), one byte for the scheme, and the rest. @param {string} link */
const messageBytes = link => 5 + fromText(link.replace(/^https?:\/\//, "")).length;

/** Browsers report a locked tag, a full tag and a tag that moved away with the same error. @param {unknown} error @param {string} link */
function explain(error, link) {
	const { nfc } = words.badge;
	const name = error instanceof DOMException ? error.name : "";
	const known = { NotAllowedError: nfc.denied, SecurityError: nfc.denied, NotReadableError: nfc.off, NotSupportedError: nfc.unsupported }[name];
	return known ?? (messageBytes(link) > smallTagBytes ? nfc.tooLong : nfc.failed);
}

/** @typedef {new () => { write(message: object, options: object): Promise<void> }} Reader */

const writer = component((/** @type {{ link: string, NDEFReader: Reader }} */ { link, NDEFReader }) => {
	const action = new Action();
	let attempt = new AbortController();
	let isWritten = false;

	async function write() {
		attempt = new AbortController();
		isWritten = false;
		try {
			await new NDEFReader().write({ records: [{ recordType: "url", data: link }] }, { signal: attempt.signal });
			isWritten = true;
		} catch (error) {
			if (!attempt.signal.aborted) throw error;
		}
	}

	const start = () => action.run(write);
	const cancel = () => attempt.abort();

	return () => h("div", { className: "tag-writer", onmount: (_, removed) => removed.addEventListener("abort", cancel) },
		h("button", { type: "button", className: "act", onclick: action.busy ? cancel : start }, action.busy ? words.no : words.badge.write),
		h("p", { role: "status" }, action.busy ? words.badge.hold : isWritten && words.badge.written),
		h("p", { className: "error", role: "alert" }, !!action.error && explain(action.error, link)));
});

/** The button and its messages, or advice for other browsers. Its removal cancels a write. @param {string} link */
export function tagWriter(link) {
	const { NDEFReader } = /** @type {{ NDEFReader?: Reader }} */ (globalThis);
	return NDEFReader ? writer({ key: link, link, NDEFReader }) : h("small", {}, words.badge.noNFC);
}
