/**
 * Calls to the gateway that served the page, with JSON: docs/reference/api.md says what there is.
 *
 * Numbers of 64 bits are strings in JSON, such as seq, and stay so: give them back as they came, and compare them as BigInt(seq).
 * Times in milliseconds are exact as Number(timeMs). Fields of bytes are base64: bytes.js.
 */

import "./polyfill.js";
import { fromText, join, number } from "./bytes.js";
import { decodeDetails } from "./details.js";

/**
 * @typedef {Record<string, any>} Message a request or an answer, with names as in minSeq
 * @typedef {{ token?: string, signal?: AbortSignal }} Options
 */

/** How long an answer may take, in ms: longer than the 30 s for which a gateway waits for minSeq. */
const patience = 40_000;
/** The first and the last pause between tries, in ms, before jitter. Each is twice as long as the one before. */
const pauses = { first: 160, last: 4_000 };
/** The heartbeat interval of an idle stream, in seconds. nginx closes a stream after 60 idle seconds. */
const heartbeat = 20;
/** After how many ms without data a stream has stalled. The first is longer than the 10 s for which WatchFace waits for minSeq. */
const stall = { first: 15_000, later: 45_000 };

/** Events: "interrupted" when a stream stalls or fails with a transient error, and "flowing" with each message of a stream. */
export const streams = new EventTarget();

/** Why a call failed. */
export class Refused extends Error {
	/** @param {Message} error as Connect writes it: code, message, details. The page's own errors give a reason instead of details. */
	constructor({ code = "unknown", message = code, details = [], reason: own = "" }) {
		super(message);
		this.name = "Refused";
		/** Of Connect, such as "unavailable". @type {string} */
		this.code = code;
		const { reason, metadata, retryAfterMs } = decodeDetails(details);
		/** Such as "SESSION_ENDED"; "" = the gateway gave none, or was not reached. @type {string} */
		this.reason = own || reason;
		/** What a program needs to do better, such as time_ms. @type {Record<string, string>} */
		this.metadata = metadata;
		/** When it can help to try again, in ms from now; 0 = the gateway did not say. */
		this.retryAfterMs = retryAfterMs;
		/** The same may succeed later. Everything can be repeated without harm. */
		this.passes = ["unavailable", "deadline_exceeded", "aborted"].includes(code) || code === "resource_exhausted" && !["", "TOO_MANY_PINS", "TOO_MANY_DEVICES"].includes(reason);
	}
}

/** @param {string} method as in call, or the path of a route @param {Record<string, string>} headers @param {BodyInit} body @param {Options} options @returns {Promise<Response>} */
export async function post(method, headers, body, { token, signal }) {
	const path = method.includes("/") ? method : `GatewayService/${method}`;
	const answer = await fetch(method.startsWith("/") ? method : `/pinfold.gateway.v1.${path}`, {
		method: "POST", body, signal, cache: "no-store", headers: { ...headers, ...token && { Authorization: `Bearer ${token}` } },
	});
	if (answer.ok) return answer;
	const plain = answer.headers.get("Content-Type")?.startsWith("text/plain") ? `: ${await answer.clone().text()}` : ""; // the remedy for a 403
	const said = await answer.json().catch(() => ({ // of a proxy that speaks for the gateway
		code: answer.status >= 500 || answer.status === 429 ? "unavailable" : "unknown", message: `HTTP ${answer.status}${plain}`,
	}));
	throw new Refused(said);
}

/** What failed as a Refused, unless the caller ended it. @param {any} error @param {AbortSignal} [signal] */
export function refusal(error, signal) {
	signal?.throwIfAborted();
	return error instanceof Refused ? error : new Refused({ code: "unavailable", message: String(error?.message ?? error) });
}

/**
 * Makes a call.
 * @param {string} method such as "GetFace", or with its service, "AuditService/GetCertificate"
 * @param {Message} [request]
 * @param {Options} [options]
 * @returns {Promise<Message>}
 * @throws {Refused} or the reason of the signal
 */
export async function call(method, request = {}, { token, signal } = {}) {
	const limit = AbortSignal.timeout(patience);
	try {
		const answer = await post(method, { "Content-Type": "application/json" }, JSON.stringify(request), {
			token, signal: signal ? AbortSignal.any([signal, limit]) : limit,
		});
		return await answer.json();
	} catch (error) {
		throw refusal(error, signal);
	}
}

/**
 * Yields what a stream brings, without its heartbeats. To end one that waits, abort the signal. A stalled stream fails with STALLED.
 * @param {string} method as in call
 * @param {Message} [request]
 * @param {Options} [options]
 * @returns {AsyncGenerator<Message, void, void>}
 * @throws {Refused} or the reason of the signal
 */
export async function* watch(method, request = {}, { token, signal } = {}) {
	const body = fromText(JSON.stringify(request)), end = new AbortController();
	/** Ends the stream unless data arrives in time. @template T @param {Promise<T>} data @param {number} ms */
	const within = (data, ms) => {
		const timer = setTimeout(() => end.abort(), ms);
		return data.finally(() => clearTimeout(timer));
	};
	try {
		const headers = { "Content-Type": "application/connect+json", "Pinfold-Heartbeat": `${heartbeat}` };
		const answer = await within(post(method, headers, new Blob([/** @type {BlobPart} */ (join([0], number(4, body.length), body))]), {
			token, signal: signal ? AbortSignal.any([signal, end.signal]) : end.signal,
		}), stall.first);
		const reader = /** @type {ReadableStream<Uint8Array>} */ (answer.body).getReader();
		let limit = stall.first;
		for await (const [flags, message] of messages(() => within(reader.read(), limit))) {
			limit = stall.later;
			if (flags & 2) {
				if (message.error) throw new Refused(message.error);
				return;
			}
			streams.dispatchEvent(new Event("flowing"));
			if (Object.keys(message).length > 0) yield message;
		}
		throw new Refused({ code: "unavailable", message: "the stream broke off" });
	} catch (error) {
		const refused = refusal(end.signal.aborted ? new Refused({ code: "unavailable", message: "the stream stalled", reason: "STALLED" }) : error, signal);
		if (refused.passes) streams.dispatchEvent(new Event("interrupted"));
		throw refused;
	} finally {
		end.abort();
	}
}

/** Each message comes behind a byte of flags and its length. @param {() => Promise<ReadableStreamReadResult<Uint8Array>>} read */
async function* messages(read) {
	for (let held = new Uint8Array();;) {
		const { value, done } = await read();
		if (done) return;
		held = join(held, value);
		for (let size; held.length >= 5 && held.length >= (size = 5 + new DataView(held.buffer, held.byteOffset).getUint32(1)); held = held.subarray(size)) {
			yield /** @type {[number, Message]} */ ([held[0], JSON.parse(new TextDecoder().decode(held.subarray(5, size)))]);
		}
	}
}

/**
 * Resolves after a time, or earlier: once a signal is aborted, or the machine is online again.
 * @param {number} ms
 * @param {...(AbortSignal | undefined)} signals
 * @returns {Promise<void>}
 */
export function sleep(ms, ...signals) {
	const over = new AbortController();
	return new Promise(resolve => {
		const end = () => {
			clearTimeout(timer);
			over.abort();
			resolve();
		};
		const timer = setTimeout(end, ms);
		addEventListener("online", end, { signal: over.signal });
		for (const signal of signals) {
			if (signal?.aborted) end();
			signal?.addEventListener("abort", end, { signal: over.signal });
		}
	});
}

/** Lengthens a retry delay by up to half, at random, so that pages that failed together do not retry together. @param {number} ms */
export const jitter = ms => ms * (1 + Math.random() / 2);

/** Pauses that grow, and that no two pages make at the same time. */
export class Pauses {
	#next = pauses.first;
	/** The next one, in ms. @param {unknown} [error] may say how long it is at least @param {number} [longest] in ms */
	next(error, longest = pauses.last) {
		const pause = this.#next;
		this.#next = Math.min(2 * this.#next, longest);
		return jitter(Math.max(pause, error instanceof Refused ? error.retryAfterMs : 0));
	}
	/** Something went well. */
	reset() {
		this.#next = pauses.first;
	}
}

/**
 * Does something again and again until it succeeds, or fails with what does not pass.
 * @template T
 * @param {() => Promise<T>} work
 * @param {{ signal?: AbortSignal, failed?: (error: Refused) => void }} [options] failed is told of each error that passes
 * @returns {Promise<T>}
 */
export async function persist(work, { signal, failed } = {}) {
	for (const pauses = new Pauses();;) {
		try {
			return await work();
		} catch (error) {
			if (!(error instanceof Refused && error.passes)) throw error;
			failed?.(error);
			await sleep(pauses.next(error), signal);
			signal?.throwIfAborted();
		}
	}
}
