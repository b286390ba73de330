/** The verdicts that check_test.go compares with those of Go. */

import { fromBase64 } from "../lib/bytes.js";
import { check, read } from "../lib/certificate.js";
import { readKeys } from "../lib/merkle.js";
import { verify } from "../lib/statement.js";

/** Returns the rule that each certificate breaks, and the fact that breaks it. */
export async function judge(certificates) {
	const verdicts = [];
	for (const { key, text } of certificates) {
		try {
			await check(read(fromBase64(text)), await readKeys(key));
			verdicts.push({ rule: "", seq: "0" });
		} catch (error) {
			verdicts.push({ rule: error.rule ?? String(error.stack), seq: String(error.seq) });
		}
	}
	return verdicts;
}

export const countQRTaps = async ({ key, text }) => (await check(read(fromBase64(text)), await readKeys(key))).qrTaps;

export const verifyAll = vectors => Promise.all(vectors.map(v => verify(...[v.key, v.message, v.signature].map(hex => Uint8Array.fromHex(hex)))));
