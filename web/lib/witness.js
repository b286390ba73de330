/** Witnesses' keys and cosignatures (c2sp.org/tlog-cosignature). The results match those of internal/proof/witness. */

import { fromBase64, fromText, join, sha256, toHex } from "./bytes.js";
import { readNote } from "./merkle.js";
import { verify } from "./statement.js";

/** @typedef {{ name: string, id: string, key: Uint8Array }} Witness id is the name and the key's hash */

const COSIGNATURE_KEY = 4;

/**
 * Reads verifier keys that are separated by white space or commas. It joins wrapped keys, skips lines that start with #, and throws if
 * anything else is not a key, or if there are only comments.
 * @param {string} text @returns {Promise<Witness[]>}
 */
export async function readWitnesses(text) {
	const witnesses = [];
	let pending = "";
	for (const field of text.replace(/^\s*#.*$/gm, "").split(/[\s,"'“”\p{Cf}]+/u)) {
		const [, name, hash, base64] = /^([^+]+)\+([0-9a-f]{8})\+([a-z0-9+/]{44})$/i.exec(pending += field) ?? [];
		if (!name) continue;
		const key = fromBase64(base64);
		const sum = toHex(await sha256(join(fromText(`${name}\n`), key))).slice(0, 8);
		if (sum !== hash.toLowerCase() || key[0] !== COSIGNATURE_KEY) throw new Error("witness key: wrong hash or type");
		witnesses.push({ name, id: `${name}+${sum}`, key: key.subarray(1) });
		pending = "";
	}
	if (pending || text.trim() && witnesses.length === 0) throw new Error("witness key: want name+hash+key");
	return witnesses;
}

/** Keeps the first witness with each public key. A cosignature does not cover its signer's name. @param {Witness[]} witnesses */
export const distinct = witnesses => witnesses.filter((w, i) => witnesses.findIndex(other => toHex(other.key) === toHex(w.key)) === i);

/**
 * Returns the names of the witnesses whose cosignatures on a signed checkpoint verify. It does not verify the gateway's signature.
 * @param {string} note @param {Witness[]} witnesses
 */
export async function cosigners(note, witnesses) {
	const { text, signatures } = readNote(note);
	const valid = [];
	for (const witness of witnesses) {
		const signature = signatures.find(({ id }) => id === witness.id)?.signature;
		if (signature?.length !== 8 + 64) continue;
		const time = BigInt(`0x${toHex(signature.subarray(0, 8))}`);
		if (await verify(witness.key, fromText(`cosignature/v1\ntime ${time}\n${text}`), signature.subarray(8))) valid.push(witness);
	}
	return distinct(valid).map(({ name }) => name);
}
