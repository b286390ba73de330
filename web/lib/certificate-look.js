/** The name and the artwork in a copy's certificate. It mirrors internal/proof/evidence/look.go. */

import { fromBase64, fromText, sha256, toBase64, toHex } from "./bytes.js";

/**
 * The name or the design may be absent. A design has either a motif or a picture.
 * @typedef {{ name?: string, design?: Record<string, string>, picture?: Uint8Array }} Look
 */

/** It is shorter than a picture's hash, so that the hash cannot pass as a motif. */
const partID = /^[a-z0-9-]{1,32}$/;

/** Reads the fields that the hashes cover, and throws if they are malformed. @param {any} file the parsed JSON @returns {Look} */
export function readLook(file) {
	const name = file.name ? file.name.toWellFormed() : undefined;
	if (!file.design) return { name };
	const picture = file.picture ? fromBase64(file.picture) : undefined;
	const kinds = ["shape", "metal", "palette", "pattern", ...picture ? [] : ["motif"]];
	const design = Object.fromEntries(kinds.map(kind => [kind, file.design[kind]]));
	if (!Object.values(design).every(id => typeof id === "string" && partID.test(id))) throw new Error("certificate: invalid design");
	return { name, design, picture };
}

/** The inverse of readLook. @param {Look} look */
export const lookFields = ({ name, design, picture }) => ({ name, design, picture: picture && toBase64(picture) });

/** @param {string[]} lines */
const hash = async (...lines) => toHex(await sha256(fromText(lines.join("\n"))));

/** Whether everything in the look matches the log's hashes. @param {Look} look @param {{ name: string, art: string }} [recorded] in hex */
export async function matches({ name, design, picture }, recorded) {
	if (name && await hash("pinfold edition name 1", name) !== recorded?.name) return false;
	if (!design) return true;
	const centre = picture ? toHex(await sha256(picture)) : design.motif;
	return await hash("pinfold edition art 1", design.shape, design.metal, design.palette, design.pattern, centre) === recorded?.art;
}
