/** Writes a link to an NFC tag with Web NFC, which only Chrome on Android has. */

import { fromText } from "../../lib/bytes.js";
import { make } from "../../lib/dom.js";
import badgeWords from "../../words/badge.js";
import companionWords from "../../words/companion.js";

const words = { ...companionWords, ...badgeWords };

/** The longest NDEF message on an NTAG213. Its 144 bytes also hold the lock control TLV (5) and the message's TLV header (2). */
const smallTagBytes = 137;
/** The size of a link's NDEF message: the record header (4), one byte for the scheme, and the rest. @param {string} link */
const messageBytes = link => 5 + fromText(link.replace(/^https?:\/\//, "")).length;

/** Browsers report a locked tag, a full tag and a tag that moved away with the same error. @param {unknown} error @param {string} link */
function explain(error, link) {
	const { nfc } = words.badge, name = error instanceof DOMException ? error.name : "";
	const known = { NotAllowedError: nfc.denied, SecurityError: nfc.denied, NotReadableError: nfc.off, NotSupportedError: nfc.unsupported }[name];
	return known ?? (messageBytes(link) > smallTagBytes ? nfc.tooLong : nfc.failed);
}

/** Returns the button and its messages, or advice for other browsers. @param {string} link @param {AbortSignal} signal cancels a write */
export function tagWriter(link, signal) {
	const Reader = /** @type {{ NDEFReader?: new () => { write(message: object, options: object): Promise<void> } }} */ (globalThis).NDEFReader;
	if (!Reader) return make("small", {}, words.badge.noNFC);
	const status = make("p", { role: "status" }), failure = make("p", { className: "error", role: "alert" });
	/** @type {AbortController | undefined} */
	let writing;
	const toggle = make("button", { type: "button", className: "act" }, words.badge.write);
	toggle.addEventListener("click", async () => {
		if (writing) return writing.abort();
		writing = new AbortController();
		const cancelled = AbortSignal.any([signal, writing.signal]);
		[toggle.textContent, status.textContent, failure.textContent] = [words.no, words.badge.hold, ""];
		try {
			await new Reader().write({ records: [{ recordType: "url", data: link }] }, { signal: cancelled });
			status.textContent = words.badge.written;
		} catch (error) {
			[status.textContent, failure.textContent] = ["", cancelled.aborted ? "" : explain(error, link)];
		}
		[toggle.textContent, writing] = [words.badge.write, undefined];
	});
	return make("div", { className: "tag-writer" }, toggle, status, failure);
}
