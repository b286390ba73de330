/** What pins sign: docs/reference/formats/statements.md. */

import { equal, fromHex, fromText, join, number, sha256, toHex } from "./bytes.js";

/**
 * What a pin signed, and its signature of 64 bytes.
 * @typedef {{ statement: Uint8Array, signature: Uint8Array }} Signed
 *
 * Where the fields of a statement stand, as offset and size in bytes. What is behind the last one is zero.
 * @typedef {{ magic: string, size: number, fields: { [name: string]: [at: number, size: number] } }} Layout
 */

/** @type {Layout} */
const HALF = {
	magic: "PFH1", size: 72,
	fields: { pin: [4, 8], peer: [12, 8], nonce: [20, 16], peerNonce: [36, 16], counter: [52, 4], time: [56, 8], rssi: [64, 1], link: [65, 1] },
};

/** A proof of possession. @type {Layout} */
const PROOF = { magic: "PFP1", size: 52, fields: { pin: [4, 8], challenge: [12, 32], time: [44, 8] } };

/**
 * One side of a tap. Ids and nonces are in hex; the time is in milliseconds since the Unix epoch, 0 = the clock was never set; the
 * link is 1 NFC, 2 Bluetooth LE or 3 wire.
 * @typedef {{ pin: string, peer: string, nonce: string, peerNonce: string, time: bigint, link: number }} Half
 */

/** @param {Layout} layout @param {{ [name: string]: string | number | bigint }} values */
function write({ magic, size, fields }, values) {
	const bytes = new Uint8Array(size);
	bytes.set(fromText(magic));
	for (const [name, value] of Object.entries(values)) {
		const [at, size] = fields[name];
		bytes.set(typeof value === "string" ? fromHex(value) : number(size, value), at);
	}
	return bytes;
}

/** The bytes of a half. @param {Omit<Half, "time"> & { counter: number, time: number, rssi?: number }} values rssi in dBm, 0 = not measured */
export const writeHalf = values => write(HALF, values);

/** Those of a proof. @param {{ pin: string, challenge: string, time: number }} values */
export const writeProof = values => write(PROOF, values);

/** @param {Uint8Array} bytes @param {Layout} layout */
function open(bytes, { magic, size, fields }) {
	if (bytes.length !== size || !equal(bytes.subarray(0, 4), fromText(magic))) throw new Error(`statement: no ${magic}`);
	const time = new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(fields.time[0]);
	if (time < 0n) throw new Error("statement: a time before 1970");
	return { time, hex: /** @param {string} name */ name => toHex(bytes.subarray(fields[name][0], fields[name][0] + fields[name][1])) };
}

/** The link value of a half that was signed for a QR code or a shared link. */
export const LINK_QR = 4;

/** Reads the one form that a half has, or fails. @param {Uint8Array} bytes @returns {Half} */
export function readHalf(bytes) {
	const { time, hex } = open(bytes, HALF);
	const half = { pin: hex("pin"), peer: hex("peer"), nonce: hex("nonce"), peerNonce: hex("peerNonce"), time, link: Number(`0x${hex("link")}`) };
	if (half.link < 1 || half.link > LINK_QR || half.pin === half.peer || bytes.subarray(66).some(Boolean)) throw new Error("statement: no half");
	return half;
}

/** Reads a proof, or fails. @param {Uint8Array} bytes */
export function readProof(bytes) {
	const { time, hex } = open(bytes, PROOF);
	return { pin: hex("pin"), challenge: hex("challenge"), time };
}

/** The six digits that pin and app both show of a challenge. @param {Uint8Array} challenge */
export async function digits(challenge) {
	const sum = await sha256(join(fromText("PFD1"), challenge));
	return String(BigInt("0x" + toHex(sum.slice(0, 8))) % 1_000_000n).padStart(6, "0");
}

/** The id of the tap, in hex, the same for both halves. @param {Half} half */
export async function tapID(half) {
	const sides = [half.pin + half.nonce, half.peer + half.peerNonce].sort(); // by pin, since the two are never the same
	return toHex(await sha256(join(fromText("PFT1"), fromHex(sides.join(""))))).slice(0, 32);
}

/** What a pin signs to be paired with the wearer, in hex. @param {string} games @param {string} wearer in hex @param {Uint8Array} random 16 bytes */
export async function pairingChallenge(games, wearer, random) {
	return toHex(await sha256(join(fromText("PFC1"), [games.length], fromText(games), fromHex(wearer), random)));
}

/** The id of the pin that holds the key, in hex. @param {Uint8Array} key */
export const pinOf = async key => toHex(await sha256(key)).slice(0, 16);

/**
 * Whether it is the key's signature over these bytes. Browsers and Go agree on odd ones too, which a test holds: S has to be reduced, R
 * to be written plainly, and nothing is multiplied by the cofactor.
 * @param {Uint8Array} key @param {Uint8Array} bytes @param {Uint8Array} signature
 */
export async function verify(key, bytes, signature) {
	const source = /** @param {Uint8Array} b */ b => /** @type {BufferSource} */ (b);
	try {
		const known = await crypto.subtle.importKey("raw", source(key), "Ed25519", false, ["verify"]);
		return await crypto.subtle.verify("Ed25519", known, source(signature), source(bytes));
	} catch (error) {
		if (error instanceof DOMException && error.name === "DataError") return false; // the key is no point of the curve
		throw error;
	}
}

const smallOrder = [
	"0000000000000000000000000000000000000000000000000000000000000000",
	"0100000000000000000000000000000000000000000000000000000000000000",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
];

/** Whether anybody can sign for the key: it is one of the few points of small order, the sign aside. @param {Uint8Array} key 32 bytes */
export const isSmallOrder = key => smallOrder.includes(toHex(join(key.subarray(0, 31), [key[31] & 0x7f])));
