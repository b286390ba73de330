/**
 * Facts of the log, pinfold.log.v1.Fact, so far as certificates need them. What Go refuses to read is refused here: unknown fields and
 * values, and sizes other than those of the log. Whole numbers are bigints; ids are in hex.
 */

import { fromText, toHex, toText } from "./bytes.js";
import { readHalf, readProof } from "./statement.js";
import { fieldsOf } from "./wire.js";

/**
 * How a field is written: its value from the number or the bytes that stand there, what it is where nothing does, and how many bytes it
 * takes, its own number aside; 0 = it is left out.
 * @typedef {{ none?: any, read: (raw: any, before: any) => any, size: (value: any) => number, is?: (value: any) => boolean, bytes?: boolean }} Type
 * @typedef {{ [number: number]: [name: string, type: Type] }} Fields
 */

/** Bytes that a number takes. @param {bigint} n */
function width(n) {
	let size = 1;
	while (n >>= 7n) size++;
	return size;
}

/** @param {number} length */
const withLength = length => width(BigInt(length)) + length;

/** @param {(raw: bigint) => bigint} read @param {(value: bigint) => bigint} write @returns {Type} */
const numbers = (read, write = value => value) => ({ none: 0n, read, size: value => value && width(write(value)) });

const u64 = numbers(raw => raw);
const u32 = numbers(raw => BigInt.asUintN(32, raw));
const i64 = numbers(raw => BigInt.asIntN(64, raw), value => BigInt.asUintN(64, value));
const bool = numbers(raw => raw && 1n);
const zigzag = numbers(raw => BigInt.asUintN(32, raw) >> 1n ^ -(raw & 1n), value => BigInt.asUintN(32, value << 1n ^ value >> 31n));
/** One of 1 to last. @param {bigint} last @returns {Type} */
const oneOf = (last, first = 1n) => ({
	...numbers(raw => BigInt.asIntN(32, raw), value => BigInt.asUintN(64, value)), is: value => value >= first && value <= last,
});

/** @type {Type} */
const text = { bytes: true, none: "", read: toText, size: value => value && withLength(fromText(value).length) };
/** So many bytes, as they are. @param {number} length @returns {Type} */
const bytes = length => ({ bytes: true, none: [], read: raw => raw, size: value => withLength(value.length), is: value => value.length === length });
/** So many bytes, in hex. @param {number} length @returns {Type} */
const id = length => ({
	bytes: true, none: "", read: toHex, size: value => value && withLength(value.length / 2), is: value => value.length === 2 * length,
});
/** The same, or none. All zero is not another way to say so. @param {number} length @returns {Type} */
const maybe = length => ({ ...id(length), is: value => value === "" || value.length === 2 * length && /[^0]/.test(value) });
/** Any number of messages. @param {Fields} fields @returns {Type} */
const list = fields => ({
	bytes: true, none: [], read: (raw, before) => [...before, read(fields, raw)],
	size: values => values.reduce((/** @type {number} */ sum, /** @type {any} */ value) => sum + withLength(size(fields, value)) + 1, -1),
});

/** One message, or none. A repeated one is merged. @param {Fields} fields @returns {Type} */
const nested = fields => ({
	bytes: true,
	read: (raw, before) => read(fields, raw, before),
	size: value => value && size(fields, value) ? withLength(size(fields, value)) : 0,
	is: value => !value || Object.values(fields).every(([name, type]) => type.is?.(value[name]) ?? true),
});

/** @type {Fields} */
const order = { 14: ["session", maybe(16)], 15: ["operator", { ...text, is: value => /^([a-z0-9-]{1,32})?$/.test(value) }] };

/** The facts on which an award can rest, by their numbers. The tens are the family's. @type {{ [number: number]: [kind: string, fields: Fields] }} */
const facts = {
	10: ["PinRegistered", { 1: ["key", bytes(32)], 2: ["what", oneOf(2n, 0n)], ...order }],
	11: ["PinPaired", {
		1: ["wearer", id(16)], 2: ["statement", bytes(52)], 3: ["signature", bytes(64)], 4: ["random", bytes(16)], 5: ["askedBy", maybe(8)], ...order,
	}],
	14: ["RulesAdopted", {
		1: ["name", text], 2: ["sports", list({ 1: ["id", text], 2: ["en", text], 3: ["ja", text], 4: ["fr", text] })],
		3: ["friendsPerBackground", u32], 4: ["starters", u32], 5: ["bronze", u32], 6: ["silver", u32], 7: ["gold", u32],
		8: ["zone", list({ 1: ["from", u32], 2: ["quarters", zigzag] })], 9: ["stepGoal", u32],
		10: ["pendingFor", i64], 11: ["opens", i64], 12: ["closes", i64], 13: ["grace", i64], 16: ["qrTaps", bool], ...order,
	}],
	30: ["HalfReported", { 1: ["statement", bytes(72)], 2: ["signature", bytes(64)], 3: ["carrier", id(8)] }],
	60: ["FriendshipFormed", { 1: ["lo", id(16)], 2: ["hi", id(16)], 3: ["tap", id(16)], 4: ["mate", u64] }],
	61: ["FriendshipEnded", { 1: ["lo", id(16)], 2: ["hi", id(16)], 3: ["friendship", u64], 4: ["ending", oneOf(3n)] }],
	70: ["BackgroundUnlocked", { 1: ["wearer", id(16)], 2: ["background", text], 3: ["friends", u32] }],
	71: ["MedalAwarded", { 1: ["wearer", id(16)], 2: ["medal", oneOf(3n)], 3: ["friends", u32] }],
	76: ["CopyReceived", {
		1: ["wearer", id(16)], 2: ["copy", nested({ 1: ["edition", u32], 2: ["number", u32] })], 3: ["limit", u32],
		4: ["appearance", nested({ 1: ["name", id(32)], 2: ["art", id(32)] })],
	}],
};

/** All others: in a certificate they are too much, whatever they say. */
const others = [12, 13, 20, 21, 22, 31, 32, 33, 34, 40, 50, 51, 62, 80];

/** @type {Fields} */
const derivation = { 1: ["cause", u64], 2: ["index", u32], 3: ["count", u32] };

/** The families of the log by their codes. */
export const FAMILIES = ["", "roster", "time", "tap", "step", "wearer", "friendship", "award", "goal"];

/** Reads a field into the message. One that comes again replaces the first. @param {Fields} fields @param {any} into @param {number} number @param {any} raw */
function readField(fields, into, number, raw) {
	const [name, type] = fields[number] ?? [];
	if (!name || !type || (typeof raw !== "bigint") !== !!type.bytes) throw new Error(`fact: unknown field ${number}`);
	into[name] = type.read(raw, into[name]);
}

/** @param {Fields} fields @returns {any} */
const empty = fields => Object.fromEntries(Object.values(fields).map(([name, type]) => [name, type.none]));

/** @param {Fields} fields @param {Uint8Array} message @returns {any} */
function read(fields, message, into = empty(fields)) {
	for (const [number, raw] of fieldsOf(message)) readField(fields, into, number, raw);
	return into;
}

/** Bytes that the message takes where it is written plainly. @param {Fields} fields @param {any} message */
function size(fields, message) {
	let sum = 0;
	for (const [number, [name, type]] of Object.entries(fields)) {
		const own = Number(type.size(message[name]));
		if (own > 0) sum += own + width(BigInt(number) << 3n);
	}
	return sum;
}

/**
 * Reads a fact of the family. Beside what its kind has, it says of what it was derived, and whether the payload holds nothing else:
 * neither a field twice nor a number at length.
 * @param {string} family @param {Uint8Array} payload @returns {any}
 */
export function readFact(family, payload) {
	const from = empty(derivation);
	let kind = 0, fact;
	for (const [number, raw] of fieldsOf(payload)) {
		if (number in derivation) {
			readField(derivation, from, number, raw);
			continue;
		}
		if (typeof raw === "bigint" || !(number in facts) && !others.includes(number)) throw new Error(`fact: unknown field ${number}`);
		if (number !== kind) fact = undefined; // the other one is replaced
		kind = number;
		if (kind in facts) fact = read(facts[kind][1], raw, fact);
	}
	if (!kind || FAMILIES[Math.floor(kind / 10)] !== family) throw new Error(`fact: none of family ${family}`);
	if (kind < 60 ? from.cause || from.index || from.count : !from.cause || from.index >= from.count) throw new Error("fact: derived of what?");
	if (!fact) return { kind: "", plain: true, ...from };
	const [name, fields] = facts[kind];
	for (const [field, type] of Object.values(fields)) {
		if (type.is && !type.is(fact[field])) throw new Error(`fact: ${field} cannot be`);
	}
	if (name === "RulesAdopted") checkRules(fact);
	if (name === "HalfReported") fact.half = readHalf(fact.statement);
	if (name === "PinPaired") fact.proof = readProof(fact.statement);
	return { kind: name, plain: size(derivation, from) + width(BigInt(kind) << 3n) + withLength(size(fields, fact)) === payload.length, ...from, ...fact };
}

/** Fails unless every service can live by the rules, as internal/domain/rules has it. @param {any} r */
function checkRules(r) {
	const name = /** @param {string} s */ s => s !== "" && fromText(s).length <= 64 && !/[\p{Cc}\ufffd]/u.test(s);
	const within = /** @param {bigint} n @param {bigint} least @param {bigint} most */ (n, least, most) => n >= least && n <= most;
	const million = 1_000_000n, year = 366n * 86_400_000n, end = 4_102_444_799_999n;
	const ids = new Set(r.sports.map((/** @type {any} */ sport) => sport.id));
	const good = name(r.name) && within(BigInt(r.sports.length), 1n, 120n) && ids.size === r.sports.length &&
		r.sports.every((/** @type {any} */ s) => /^[a-z0-9-]{1,32}$/.test(s.id) && name(s.en) && name(s.ja) && name(s.fr)) &&
		within(r.friendsPerBackground, 1n, million) && r.starters <= r.sports.length &&
		r.bronze > 0n && r.silver > r.bronze && r.gold > r.silver && r.gold <= million && within(r.stepGoal, 1n, million) &&
		within(r.pendingFor, 60_000n, year) && within(r.grace, 0n, year) && within(r.opens, 0n, end) && within(r.closes, 0n, end) &&
		(!r.opens || !r.closes || r.closes > r.opens) && within(BigInt(r.zone.length), 1n, 512n) &&
		r.zone.every((/** @type {any} */ z, /** @type {number} */ i) => within(z.quarters, -48n, 56n) && (!i || z.from > r.zone[i - 1].from));
	if (!good) throw new Error("fact: no rules of Games");
}
