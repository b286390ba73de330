/** Ids as the help desk types and reads them. */

import { grouped } from "../../lib/code.js";

export const isPinID = (/** @type {string} */ id) => id.length === 16;

/** Pin ids are shown as support ids. @param {string} id */
export const formatID = id => isPinID(id) ? grouped(id) : id;

/** Normalises a typed id, or part of one. It ignores case and separators, and reads O, I and L in a support id as digits. @param {string} text */
export function parseID(text) {
	const id = text.normalize("NFKC").toLowerCase().replace(/[^a-z0-9]/g, "");
	return id.length === 16 ? id.replaceAll("o", "0").replace(/[il]/g, "1") : id;
}

/** Whether the text has the form of a whole pin id or wearer id. A name or a ticket reference can have that form too. @param {string} id */
export const isWholeID = id => /^([0-9a-f]{16}|[a-z2-7]{26})$/.test(id);

/** The request that selects a pin or a wearer. @param {string} id */
export const byID = id => isPinID(id) ? { pin: id } : { wearer: id };

/** Input properties that keep the browser from correcting, suggesting or remembering what is typed. */
export const verbatim = { autocomplete: /** @type {"off"} */ ("off"), autocapitalize: "off", spellcheck: false };
