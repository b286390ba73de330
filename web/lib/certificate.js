/** Certificates: docs/reference/formats/certificate.md says what one holds, and what is checked. The verdicts are those of internal/proof/evidence. */

import { fromBase64, toBase64, toText } from "./bytes.js";
import { lookFields, matches, readLook } from "./certificate-look.js";
import { leafOf, openCheckpoint, placesFor, treeOf } from "./merkle.js";
import { FAMILIES, readFact } from "./proto.js";
import { LINK_QR, isSmallOrder, pairingChallenge, pinOf, tapID, verify } from "./statement.js";

/** The size of the largest certificate, in bytes. */
export const MAX_SIZE = 8 << 20;

const MEDALS = ["", "bronze", "silver", "gold"];

/** What a certificate breaks: the rule as Go names it, and the sequence of the fact, 0 = of none. */
export class Flaw extends Error {
	/** @param {string} rule @param {bigint} seq */
	constructor(rule, seq = 0n) {
		super(`sequence ${seq}: ${rule}`);
		this.rule = rule;
		this.seq = seq;
	}
}

/**
 * Two of medal, background and copy are "". Only a copy has a look.
 * @typedef {import("./certificate-look.js").Look} Look
 * @typedef {{ seq: bigint, stored: bigint, family: string, payload: Uint8Array }} Message
 * @typedef {{ games: string, short: boolean, wearer: string, medal: string, background: string, award: bigint, checkpoint: string,
 *   copy: string, look: Look, facts: Message[], hashes: Uint8Array }} Certificate
 */

/** @param {Uint8Array} bytes of a wearer */
function toBase32(bytes) {
	let bits = bytes.reduce((all, byte) => all << 8n | BigInt(byte), 0n) << 2n, text = "";
	for (; text.length < 26; bits >>= 5n) text = "abcdefghijklmnopqrstuvwxyz234567"[Number(bits & 31n)] + text;
	return text;
}

/** The text of a wearer. @param {string} hex */
export const wearerText = hex => toBase32(Uint8Array.from(hex.match(/../g) ?? [], byte => parseInt(byte, 16)));

/**
 * Reads a certificate. It takes the one text that a certificate has, white space aside, and proves nothing: see check.
 * @param {Uint8Array} file @returns {Certificate}
 */
export function read(file) {
	if (file.length > MAX_SIZE) throw new Flaw("text");
	try {
		const text = toText(file);
		const c = certificateOf(JSON.parse(text, whole));
		if (text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\s+/g, part => part[0] === '"' ? part : "") === write(c)) return c;
	} catch { /* it is no certificate, whatever else it is */ }
	throw new Flaw("text");
}

/** Keeps numbers whole: those of a log can be larger than JavaScript's. @type {(key: string, value: any, context?: { source: string }) => any} */
const whole = (_, value, context) => typeof value === "number" ? BigInt(context?.source ?? value) : value;

/** @param {any} f @returns {Certificate} */
function certificateOf(f) {
	const text = (/** @type {any} */ value, /** @type {RegExp} */ want) => {
		if (typeof value !== "string" || !want.test(value)) throw new Error("certificate: a field that cannot be");
		return value;
	};
	const within = (/** @type {any} */ value, /** @type {bigint} */ least, /** @type {bigint} */ end) => {
		if (typeof value !== "bigint" || value < least || value >= end) throw new Error("certificate: a number that cannot be");
		return value;
	};
	const copy = within(f.pinfold_certificate, 1n, 3n) === 2n ? text(f.copy, /^[1-9]\d{0,9}\/[1-9]\d{0,9}$/) : "";
	if (copy && (f.form !== "short" || copy.split("/").some(n => Number(n) >= 2 ** 32))) throw new Error("certificate: invalid copy");
	const awards = [f.medal, f.background, copy].filter(Boolean);
	if (!Array.isArray(f.facts) || f.facts.length > 4096 || awards.length !== 1) throw new Error("certificate: want one award, and its facts");
	const hashes = fromBase64(text(f.hashes, /^/));
	if (hashes.length % 32) throw new Error("certificate: a hash is cut off");
	return {
		games: text(f.games, /^[a-z0-9-]{1,32}$/), short: text(f.form, /^(full|short)$/) === "short", wearer: text(f.wearer, /^[a-z2-7]{25}[aeimquy4]$/),
		medal: text(f.medal ?? "", /^(bronze|silver|gold)?$/), background: text(f.background ?? "", /^[a-z0-9-]{0,32}$/),
		copy, look: copy ? readLook(f) : {},
		award: within(f.award, 0n, 1n << 64n), checkpoint: text(f.checkpoint, /^/).toWellFormed(), hashes,
		facts: f.facts.map((/** @type {any} */ fact) => ({
			seq: within(fact.seq, 0n, 1n << 64n), stored: within(fact.stored, -1n << 63n, 1n << 63n),
			family: text(fact.family, /^/).toWellFormed(), payload: fromBase64(text(fact.payload, /^/)),
		})),
	};
}

/** JSON as Go writes it. @param {string | object} value */
const quote = value => JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, c => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** The text of a certificate. @param {Certificate} c */
function write(c) {
	const facts = c.facts.map(f => `{"seq":${f.seq},"stored":${f.stored},"family":${quote(f.family)},"payload":"${toBase64(f.payload)}"}`);
	const award = c.copy ? quote({ copy: c.copy, ...lookFields(c.look) }).slice(1, -1)
		: c.medal ? `"medal":"${c.medal}"` : `"background":"${c.background}"`;
	return `{"pinfold_certificate":${c.copy ? 2 : 1},"games":"${c.games}","form":"${c.short ? "short" : "full"}","wearer":"${c.wearer}",${award},"award":${c.award},` +
		`"checkpoint":${quote(c.checkpoint)},"facts":[${facts}],"hashes":"${toBase64(c.hashes)}"}`;
}

/**
 * What holds. Of the short form, rules is undefined and friendships is empty: it does not show how the award was earned.
 * qrTaps counts the friendships with a QR half, which proves consent but not proximity. It is 0 in the short form.
 * @typedef {{ friends: bigint, stored: bigint, size: bigint, rules: any, friendships: Friendship[], qrTaps: number, copy?: ProvenCopy }} Proven
 * @typedef {{ edition: number, number: number, limit: number, epoch: number, look: Look }} ProvenCopy the epoch is above 1 after a restore
 * @typedef {{ other: string, seq: bigint, formed: bigint, link: number }} Friendship the other wearer; when the log stored the later half
 */

/**
 * Checks a certificate against the public keys that its reader trusts. A Flaw says what does not hold.
 * @param {Certificate} c @param {Map<string, Uint8Array>} keys @returns {Promise<Proven>}
 */
export async function check(c, keys) {
	const { size, root, epoch } = await openCheckpoint(c.checkpoint, c.games, keys).catch(() => { throw new Flaw("checkpoint"); });
	const facts = await readFacts(c, size, root);
	if (!c.short) return { size, ...await new Evidence(c, facts).check() };
	if (facts.length !== 1 || facts[0].seq !== c.award) throw new Flaw("superfluous");
	checkAward(c, facts[0]);
	const copy = c.copy ? await checkCopy(c.look, facts[0], epoch) : undefined;
	return { size, friends: facts[0].friends ?? 0n, stored: facts[0].stored, rules: undefined, friendships: [], qrTaps: 0, copy };
}

/** @param {Look} look @param {any} receipt a CopyReceived fact @param {number} epoch @returns {Promise<ProvenCopy>} */
async function checkCopy(look, { seq, copy, limit, appearance }, epoch) {
	if (copy.number > limit) throw new Flaw("award", seq);
	if (!await matches(look, appearance)) throw new Flaw("appearance", seq);
	return { edition: Number(copy.edition), number: Number(copy.number), limit: Number(limit), epoch, look };
}

/** Returns the facts, all of which stand in the tree, and nothing beside them. @param {Certificate} c @param {bigint} size @param {Uint8Array} root */
async function readFacts(c, size, root) {
	for (const { seq } of c.facts) if (seq < 1n || seq > size) throw new Flaw("inclusion", seq);
	const places = placesFor(size, c.facts.map(fact => fact.seq));
	if (places.length !== c.hashes.length / 32) throw new Flaw("inclusion");
	const stands = treeOf(size, root, new Map(places.map((place, i) => [place, c.hashes.subarray(32 * i, 32 * i + 32)])));
	/** @type {any[]} */
	const facts = [];
	for (const message of c.facts) {
		const { seq, stored, family, payload } = message;
		if (FAMILIES.indexOf(family) < 1) throw new Flaw("fact", seq);
		if (!await stands(seq, await leafOf(message))) throw new Flaw("inclusion", seq);
		let fact;
		try {
			fact = readFact(family, payload);
		} catch {
			throw new Flaw("fact", seq);
		}
		if (!fact.plain) throw new Flaw("superfluous", seq);
		facts.push({ seq, stored, ...fact });
	}
	return facts;
}

/** @param {Certificate} c @param {any} fact */
function checkAward(c, fact) {
	const medal = fact.kind === "MedalAwarded" ? MEDALS[Number(fact.medal)] : "";
	const background = fact.kind === "BackgroundUnlocked" ? fact.background : "";
	const copy = fact.copy ? `${fact.copy.edition}/${fact.copy.number}` : "";
	if (medal !== c.medal || background !== c.background || copy !== c.copy || wearerText(fact.wearer) !== c.wearer) throw new Flaw("award", fact.seq);
	if (fact.cause >= fact.seq) throw new Flaw("order", fact.seq);
}

/** All that an award rests on. Its methods go through the rules in the order of Go, so that both name the same one. */
class Evidence {
	/** @param {Certificate} c @param {any[]} facts */
	constructor(c, facts) {
		this.c = c;
		this.facts = facts;
		this.used = new Set();
		/** @type {Map<string, any>} by pin */
		this.registered = new Map();
		/** @type {Map<string, any>} by pin */
		this.paired = new Map();
		/** @type {Set<string>} */
		this.signers = new Set();
	}

	async check() {
		this.facts.reduce((last, { seq }) => {
			if (seq <= last) throw new Flaw("order", seq);
			return seq;
		}, 0n);
		const award = this.at(this.c.award);
		checkAward(this.c, award);
		this.wearer = award.wearer;
		await this.readPins();
		const rules = this.readRules(award.cause);
		const cause = this.readCause(award.cause);
		const friendships = await this.readFriendships(award);
		const ended = friendships.find(f => cause.kind === "FriendshipEnded" && f.later.seq === cause.friendship);
		if (ended) throw new Flaw("friendship", ended.seq);
		if (!isDue(this.c, rules, award.friends)) throw new Flaw("threshold", award.seq);
		const surplus = this.facts.find(fact => !this.used.has(fact));
		if (surplus) throw new Flaw("superfluous", surplus.seq);
		await this.checkSignatures(friendships);
		return {
			friends: award.friends, stored: award.stored, rules,
			friendships: friendships.map(f => ({ other: wearerText(f.other), seq: f.seq, formed: f.later.stored, link: f.later.half.link })),
			qrTaps: friendships.filter(f => f.first.half.link === LINK_QR || f.later.half.link === LINK_QR).length,
		};
	}

	/** The fact at the sequence, which from then on is used. @param {bigint} seq @param {string} [kind] @returns {any} */
	at(seq, kind) {
		const fact = this.facts.find(fact => fact.seq === seq);
		if (!fact) throw new Flaw("missing", seq);
		if (kind && fact.kind !== kind) throw new Flaw("fact", seq);
		this.used.add(fact);
		return fact;
	}

	async readPins() {
		for (const fact of this.facts) {
			const pins = fact.kind === "PinRegistered" ? this.registered : fact.kind === "PinPaired" ? this.paired : undefined;
			if (!pins) continue;
			const pin = fact.proof?.pin ?? await pinOf(fact.key);
			if (pins.has(pin)) throw new Flaw("pin", fact.seq);
			pins.set(pin, fact);
		}
	}

	/** The pin was registered, then paired with the wearer, then needed. @param {string} pin @param {string} wearer @param {bigint} needs */
	usePin(pin, wearer, needs) {
		const registered = this.registered.get(pin), paired = this.paired.get(pin);
		if (!registered || !paired) throw new Flaw("missing", needs);
		this.used.add(registered).add(paired);
		if (paired.wearer !== wearer) throw new Flaw("pin", needs);
		if (registered.seq >= paired.seq) throw new Flaw("order", paired.seq);
		if (paired.seq > needs) throw new Flaw("order", needs);
		this.signers.add(pin);
	}

	/** @param {bigint} cause */
	readRules(cause) {
		const rules = this.facts.find(fact => fact.kind === "RulesAdopted");
		if (!rules) throw new Flaw("missing");
		if (rules.seq >= cause) throw new Flaw("order", rules.seq);
		this.used.add(rules);
		return rules;
	}

	/** @param {bigint} seq */
	readCause(seq) {
		const cause = this.at(seq);
		if (cause.kind === "PinPaired") this.usePin(cause.proof.pin, this.wearer, seq);
		else if (cause.kind === "FriendshipEnded" ? ![cause.lo, cause.hi].includes(this.wearer) : cause.kind !== "FriendshipFormed") throw new Flaw("award", seq);
		return cause;
	}

	/** @param {any} award */
	async readFriendships(award) {
		const met = new Set(), friendships = [];
		for (const formed of this.facts.filter(fact => fact.kind === "FriendshipFormed")) {
			const friendship = await this.readFriendship(formed, award.cause);
			if (met.has(friendship.other)) throw new Flaw("friendship", formed.seq);
			met.add(friendship.other);
			friendships.push(friendship);
		}
		if (BigInt(friendships.length) !== award.friends) throw new Flaw("count", award.seq);
		return friendships;
	}

	/** @param {any} formed @param {bigint} cause of the award */
	async readFriendship(formed, cause) {
		const { seq, lo, hi, tap } = formed;
		this.used.add(formed);
		if (lo >= hi || lo !== this.wearer && hi !== this.wearer) throw new Flaw("friendship", seq);
		if (seq > cause || formed.cause >= seq || formed.mate >= formed.cause) throw new Flaw("order", seq);
		const first = this.at(formed.mate, "HalfReported"), later = this.at(formed.cause, "HalfReported");
		const a = first.half, b = later.half;
		if (await tapID(a) !== tap) throw new Flaw("tap", first.seq);
		if (a.pin !== b.peer || a.peer !== b.pin || a.nonce !== b.peerNonce || a.peerNonce !== b.nonce) throw new Flaw("tap", later.seq);
		const other = lo === this.wearer ? hi : lo;
		const sides = [this.wearer, other];
		if (this.paired.get(a.pin)?.wearer === other) sides.reverse();
		this.usePin(a.pin, sides[0], first.seq);
		this.usePin(b.pin, sides[1], later.seq);
		return { seq, other, first, later };
	}

	/** @param {{ first: any, later: any }[]} friendships */
	async checkSignatures(friendships) {
		for (const pin of this.signers) {
			const { key, seq } = this.registered.get(pin), paired = this.paired.get(pin);
			if (isSmallOrder(key)) throw new Flaw("pin", seq);
			if (paired.proof.challenge !== await pairingChallenge(this.c.games, paired.wearer, paired.random)) throw new Flaw("proof", paired.seq);
			if (!await verify(key, paired.statement, paired.signature)) throw new Flaw("signature", paired.seq);
		}
		for (const half of friendships.flatMap(f => [f.first, f.later])) {
			if (!await verify(this.registered.get(half.half.pin).key, half.statement, half.signature)) throw new Flaw("signature", half.seq);
		}
	}
}

/** Whether the rules give the award for so many friends. @param {Certificate} c @param {any} rules @param {bigint} friends */
function isDue(c, rules, friends) {
	if (c.medal) return friends >= rules[c.medal];
	const before = rules.sports.findIndex((/** @type {any} */ sport) => sport.id === c.background);
	return before >= 0 && rules.starters + friends / rules.friendsPerBackground > before;
}
