/** Receives the files of PrintGuests. */

import { fromBase64 } from "../../../lib/bytes.js";
import { saveFile } from "../../../lib/ui/share.js";

/** @import { Methods, PrintGuestsResponse } from "../../../lib/messages.js" */

/** @type {Record<string, string>} */
const types = { csv: "text/csv", html: "text/html", svg: "image/svg+xml" };

/** The paper that is usual where the browser's language is from. */
export const usualPaper = /-(US|CA|MX|PH|CL|CO)$/.test(navigator.language) ? "letter" : "a4";

/** @param {File} file */
export const download = file => saveFile(file.name, file.type, [file]);

/**
 * @param {import("../../client.js").API} api @param {Methods["GuestService/PrintGuests"]["request"]} request
 * @param {{ signal?: AbortSignal, begun?: (files: number, summary: PrintGuestsResponse) => void }} [options] begun is called as each file begins
 */
export async function fetchFiles(api, request, { signal, begun } = {}) {
	/** @type {Map<string, BlobPart[]>} */
	const parts = new Map();
	/** @type {PrintGuestsResponse | undefined} */
	let summary;
	for await (const message of api.watch("GuestService/PrintGuests", request, signal)) {
		summary ??= message;
		if (!message.file) continue;
		if (!parts.has(message.file)) {
			parts.set(message.file, []);
			begun?.(parts.size, summary);
		}
		parts.get(message.file)?.push(/** @type {BlobPart} */ (fromBase64(message.data)));
	}
	const files = Array.from(parts, ([name, content]) => new File(content, name, { type: types[name.replace(/.*\./, "")] }));
	return { summary: /** @type {PrintGuestsResponse} */ (summary), files };
}
