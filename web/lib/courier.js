/** Carries what a pin holds to a gateway: docs/reference/phone-link.md, "4. Deliver statements". */

import { Pauses, Refused, jitter, sleep } from "./api.js";
import { join, sha256, toBase64, toHex } from "./bytes.js";
import { change } from "./store.js";

/**
 * @typedef {import("./api.js").Message} Message
 * @typedef {import("./app.js").App} App
 * @typedef {import("./pin.js").Pin} Pin
 * @typedef {import("./pin.js").Held} Held
 *
 * What is remembered of a statement, until then: the epoch of the log that took it, or why and until when it is refused. Times are the
 * gateway's, in ms.
 * @typedef {{ place: string[], untilMs: number, signed?: Held, epoch?: number, reason?: string, endMs?: number }} Memory
 */

/** So many statements are fetched and delivered at once. */
const most = 32;
/** How often a pin is looked into that has said nothing, in ms. */
const poll = 30_000;
const hour = 3_600_000;

/** What is left is to be delivered again: never, without hurry, or soon. */
const LEFT = { nothing: 0, late: 1, soon: 2 };

/**
 * Delivers what the pin holds, at once, and each time that it holds more. The pin forgets what the log holds, and what was refused for
 * good. It ends when the session has ended, or the signal is aborted.
 * @param {App} app with a session @param {Pin} pin @param {AbortSignal} [signal]
 */
export async function carry(app, pin, signal) {
	const pauses = new Pauses();
	let more = new AbortController();
	const wake = () => more.abort();
	pin.addEventListener("news", wake);
	app.addEventListener("online", wake);
	try {
		while (app.wearer && !signal?.aborted) {
			more = new AbortController();
			/** @type {unknown} */
			let failed;
			const left = await navigator.locks.request(`pinfold courier ${pin.id}`, () => deliverAll(app, pin)).catch(error => {
				failed = error;
				return error instanceof Refused ? LEFT.soon : LEFT.late; // a pin that is there again has news
			});
			if (left === LEFT.nothing) pauses.reset();
			await sleep(left === LEFT.nothing ? jitter(poll) : pauses.next(failed, left === LEFT.soon ? undefined : poll), signal, more.signal);
		}
	} finally {
		pin.removeEventListener("news", wake);
		app.removeEventListener("online", wake);
	}
}

/** Goes once through what the pin holds, and what a restored log may have lost. @param {App} app @param {Pin} pin */
async function deliverAll(app, pin) {
	let left = LEFT.nothing;
	try {
		for (let after = 0;;) {
			const held = await pin.fetch(most, after);
			if (!held.length) break;
			after = held[held.length - 1].number;
			const answered = await deliver(app, pin, held);
			if (answered.done.length + answered.later.length) await pin.acknowledge(answered.done, answered.later);
			left = Math.max(left, answered.left);
		}
	} finally { // also while the pin is away
		left = Math.max(left, await deliverLost(app, pin));
	}
	return left;
}

/** Delivers again what a log before this one took in the last 48 hours, and forgets what is older. @param {App} app @param {Pin} pin */
async function deliverLost(app, pin) {
	const lost = await change(async c => {
		const memories = /** @type {Memory[]} */ (await c.list(["carried", pin.id]));
		for (const { place, untilMs } of memories) if (untilMs < app.nowMs) c.delete(place);
		return memories.flatMap(({ signed, epoch, untilMs }) => signed && epoch !== app.epoch && untilMs >= app.nowMs ? [signed] : []);
	});
	let left = LEFT.nothing;
	for (let i = 0; i < lost.length; i += most) left = Math.max(left, (await deliver(app, pin, lost.slice(i, i + most))).left);
	return left;
}

/** Delivers statements, and remembers what became of them. Returns which the pin may forget, now or once it needs room. @param {App} app @param {Pin} pin @param {Held[]} held */
async function deliver(app, pin, held) {
	const { answers, epoch } = await app.call("Deliver", {
		statements: held.map(({ statement, signature }) => ({ statement: toBase64(statement), signature: toBase64(signature) })),
	});
	if (answers.length !== held.length) throw new Refused({ message: `${answers.length} answers to ${held.length} statements` });
	const places = await Promise.all(held.map(async s => ["carried", pin.id, toHex(await sha256(join(s.statement, s.signature)))]));
	const unpaired = held.map(({ statement }, i) => answers[i].reason === "REASON_UNPAIRED_PIN" && toHex(statement.slice(4, 12)) === pin.id);
	/** @type {{ done: number[], later: number[] }} */
	const told = { done: [], later: [] };
	let left = LEFT.nothing;
	await change(async c => {
		for (const [i, signed] of held.entries()) {
			const before = /** @type {Memory | undefined} */ (await c.get(places[i]));
			const { memory, again } = unpaired[i] ? { memory: undefined, again: LEFT.soon } : judge(answers[i], before, app.nowMs);
			const took = !memory?.reason ? { signed, epoch } : again ? { signed: before?.signed, epoch: before?.epoch } : {}; // a lost one is in no pin
			if (memory) c.put(places[i], { ...memory, place: places[i], ...took });
			if (again !== LEFT.soon) told[again ? "later" : "done"].push(signed.number);
			left = Math.max(left, again);
		}
	});
	if (unpaired.includes(true)) await app.forget(); // as after a restore that has lost the pairing
	return { ...told, left };
}

/**
 * What follows from an answer. What may be taken later has an end, counted from the first refusal for this reason: then it was refused
 * for good.
 * @param {Message} answer @param {Memory | undefined} before @param {number} nowMs
 * @returns {{ memory?: Pick<Memory, "untilMs" | "reason" | "endMs">, again: number }}
 */
function judge({ status, reason, retry, retryForMs }, before, nowMs) {
	if (["STATUS_ACCEPTED", "STATUS_ALREADY_ACCEPTED"].includes(status)) return { memory: { untilMs: nowMs + 48 * hour }, again: LEFT.nothing };
	if (status !== "STATUS_REFUSED") return { again: LEFT.soon }; // of a gateway that is younger than this page
	if (!retry) return { memory: { reason, untilMs: 0 }, again: LEFT.nothing };
	if (!Number(retryForMs)) return { again: LEFT.soon };
	const endMs = before?.reason === reason && before?.endMs || nowMs + Number(retryForMs);
	return { memory: { reason, endMs, untilMs: endMs + 24 * hour }, again: nowMs < endMs ? LEFT.late : LEFT.nothing };
}
