/**
 * Calls to the gateway that served the page, with JSON: docs/reference/api.md says what there is.
 *
 * Numbers of 64 bits are strings in JSON, such as seq, and stay so: give them back as they came, and compare them as BigInt(seq).
 * Times in milliseconds are exact as Number(timeMs). Fields of bytes are base64: bytes.js.
 */

import "./polyfill.js";
import { fromText, join, number } from "./bytes.js";
import { decodeDetails } from "./details.js";
import { Attempt } from "./polling.js";

/**
 * @typedef {Record<string, any>} Message a request or an answer, with names as in minSeq
 * @typedef {import("./messages.js").Methods} Methods
 * @typedef {{ token?: string, signal?: AbortSignal, keepalive?: boolean }} Options with keepalive, a call outlasts its page
 */

/** How long an answer may take, in ms: longer than the 30 s for which a gateway waits for minSeq. */
const patience = 40_000;
/** The first and the last pause between tries, in ms, before jitter. Each is twice as long as the one before. */
const pauses = { first: 160, last: 4_000 };
/** The heartbeat interval of an idle stream, in seconds. nginx closes a stream after 60 idle seconds. */
const heartbeat = 20;
/** After how many ms without data a stream has stalled. The first is longer than the 10 s for which WatchFace waits for minSeq. */
const stall = { first: 15_000, later: 45_000 };
/** The least time between the starts of two polls, in ms. A session may open one stream per second. */
const pollSpacing = 2_000;

/** Events: "interrupted" when a stream stalls or fails with a transient error, and "flowing" with each message of a stream. */
export const streams = new EventTarget();

/** Whether the latest response was a redirect: see moved.js. `streams` gets a "redirect" event when this changes. */
export let redirected = false;

/** @param {boolean} value */
function setRedirected(value) {
	if (value === redirected) return;
	redirected = value;
	streams.dispatchEvent(new Event("redirect"));
}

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
		/** Whether the gateway lacks the method or its service. The code is then "unavailable". */
		this.unimplemented = false;
		/** The same may succeed later. Everything can be repeated without harm. */
		this.passes = ["unavailable", "deadline_exceeded", "aborted"].includes(code) || code === "resource_exhausted" && !["", "TOO_MANY_PINS", "TOO_MANY_DEVICES"].includes(reason);
	}
}

/**
 * A page cannot close an HTTP/2 connection that has died silently, and the browser would reuse it. But Chromium has separate
 * connections for requests with and without cookies, which Pinfold does not use. So a stalled stream switches between the two.
 */
let omitCookies = false;

/**
 * Whether a response has the headers that every gateway version sends. One is enough, because a proxy may replace the other.
 * A gateway sends HTML only as a download.
 * @param {Response} response
 */
function isFromGateway({ headers }) {
	if (headers.get("Content-Type")?.startsWith("text/html") && !headers.has("Content-Disposition")) return false;
	return headers.get("Content-Security-Policy")?.includes("default-src 'none'; frame-ancestors 'none'") || headers.get("Cross-Origin-Resource-Policy")?.includes("same-origin");
}

/** The Connect codes, except "unimplemented": during an upgrade, the next gateway may have the method. */
const codes = ["canceled", "unknown", "invalid_argument", "deadline_exceeded", "not_found", "already_exists", "permission_denied",
	"resource_exhausted", "failed_precondition", "aborted", "out_of_range", "internal", "unavailable", "data_loss", "unauthenticated"];

/** A Connect error as it is, and anything else as a transient error. @param {Message | undefined} error @param {string} message */
export const fromConnect = (error, message) => new Refused(error && codes.includes(error.code) ? error : { code: "unavailable", message });

/** @param {string} method as in call, or the path of a route @param {Record<string, string>} headers @param {BodyInit} body @param {Options} options @returns {Promise<Response>} */
export async function post(method, headers, body, { token, signal, keepalive }) {
	const path = method.includes("/") ? method : `GatewayService/${method}`;
	let answer;
	try {
		answer = await fetch(method.startsWith("/") ? method : `/pinfold.gateway.v1.${path}`, {
			method: "POST", body, signal, keepalive, cache: "no-store", redirect: "manual", credentials: omitCookies ? "omit" : "same-origin",
			headers: { ...headers, ...token && { Authorization: `Bearer ${token}` } },
		});
		setRedirected(answer.type === "opaqueredirect");
		if (!isFromGateway(answer)) {
			answer.body?.cancel().catch(() => {});
			throw new Refused({ code: "unavailable", message: `HTTP ${answer.status || "redirect"} from a proxy or a captive portal` });
		}
	} catch (error) {
		if (!signal?.aborted) omitCookies = false; // a proxy may require a cookie or a client certificate
		if (!answer && !signal?.aborted) setRedirected(false);
		throw error;
	}
	if (answer.ok) return answer;
	if (answer.status === 403 && answer.headers.get("Content-Type")?.startsWith("text/plain")) {
		const remedy = await answer.text();
		throw new Refused({ code: remedy.includes("--public-url") ? "unknown" : "unavailable", message: `HTTP 403: ${remedy}` });
	}
	const error = fromConnect(await answer.json().catch(() => undefined), `HTTP ${answer.status}`);
	error.unimplemented = error.passes && [404, 501].includes(answer.status);
	throw error;
}

/** What failed as a Refused, unless the caller ended it. @param {any} error @param {AbortSignal} [signal] */
export function refusal(error, signal) {
	signal?.throwIfAborted();
	return error instanceof Refused ? error : new Refused({ code: "unavailable", message: String(error?.message ?? error) });
}

/**
 * Makes a call.
 * @template {string} M
 * @param {M} method such as "GetFace", or with its service, "AuditService/GetCertificate"
 * @param {Message} [request]
 * @param {Options} [options]
 * @returns {Promise<M extends keyof Methods ? Methods[M]["response"] : Message>}
 * @throws {Refused} or the reason of the signal
 */
export async function call(method, request = {}, { token, signal, keepalive } = {}) {
	const limit = AbortSignal.timeout(patience);
	try {
		const answer = await post(method, { "Content-Type": "application/json" }, JSON.stringify(request), {
			token, keepalive, signal: signal ? AbortSignal.any([signal, limit]) : limit,
		});
		return await answer.json();
	} catch (error) {
		throw refusal(error, signal);
	}
}

/**
 * Yields what a stream brings, without its heartbeats. To end one that waits, abort the signal. A stalled stream fails with STALLED.
 * Behind a buffering proxy, an endless stream ends without an error after a while: call it again.
 * @param {string} method as in call
 * @param {Message} [request]
 * @param {Options & { firstMs?: number, stallMs?: () => number }} [options] the allowed silence before and after the first message
 * @returns {AsyncGenerator<Message, void, void>}
 * @throws {Refused} or the reason of the signal
 */
export async function* watch(method, request = {}, { token, signal, firstMs = stall.first, stallMs = () => stall.later } = {}) {
	const body = fromText(JSON.stringify(request)), end = new AbortController(), omitted = omitCookies;
	const attempt = new Attempt(method), { pollSeconds } = attempt, began = performance.now();
	let complete = false;
	/** Ends the stream unless data arrives in time. The limit may grow meanwhile. @template T @param {Promise<T>} data @param {() => number} limit */
	const within = (data, limit) => {
		let allowed = limit();
		let timer = setTimeout(function expire() {
			const extra = limit() - allowed;
			allowed += extra;
			if (extra > 0) return void (timer = setTimeout(expire, extra));
			omitCookies = !omitted;
			end.abort();
		}, allowed);
		return data.finally(() => clearTimeout(timer));
	};
	try {
		let limit = () => firstMs + 1000 * pollSeconds;
		const headers = { "Content-Type": "application/connect+json", "Pinfold-Heartbeat": `${heartbeat}`, ...pollSeconds > 0 && { "Pinfold-Poll": `${pollSeconds}` } };
		const answer = await within(post(method, headers, new Blob([/** @type {BlobPart} */ (join([0], number(4, body.length), body))]), {
			token, signal: signal ? AbortSignal.any([signal, end.signal]) : end.signal,
		}), limit);
		const reader = /** @type {ReadableStream<Uint8Array>} */ (answer.body).getReader();
		for await (const [flags, message] of messages(() => within(reader.read(), limit))) {
			limit = stallMs;
			if (flags & 2) {
				if (message.error) throw fromConnect(message.error, message.error.message);
				complete = true;
				break;
			}
			streams.dispatchEvent(new Event("flowing"));
			if (Object.keys(message).length > 0) yield message;
			else attempt.heartbeat();
		}
		if (!complete) throw new Refused({ code: "unavailable", message: "the stream broke off" });
	} catch (error) {
		const refused = refusal(end.signal.aborted ? new Refused({ code: "unavailable", message: "the stream stalled", reason: "STALLED" }) : error, signal);
		if (refused.passes) streams.dispatchEvent(new Event("interrupted"));
		throw refused;
	} finally {
		attempt.end(complete ? "complete" : end.signal.aborted ? "stalled" : "other");
		end.abort();
	}
	if (pollSeconds) await sleep(began + pollSpacing - performance.now(), signal);
}

/** Each message comes behind a byte of flags and its length. @param {() => Promise<ReadableStreamReadResult<Uint8Array>>} read */
export async function* messages(read) {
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

/** Calls a function whenever the page or the network comes back, until the signal is aborted. @param {() => void} listener @param {AbortSignal} signal */
export function onWake(listener, signal) {
	document.addEventListener("visibilitychange", () => document.hidden || listener(), { signal });
	document.addEventListener("resume", listener, { signal });
	addEventListener("pageshow", event => event.persisted && listener(), { signal });
	addEventListener("online", listener, { signal });
}

/** Lengthens a retry delay by up to half, at random, so that pages that failed together do not retry together. @param {number} ms */
export const jitter = ms => ms * (1 + Math.random() / 2);

/** Pauses that grow, and that no two pages make at the same time. */
export class Pauses {
	#next = pauses.first;
	/** The next one, in ms. @param {unknown} [error] may say how long it is at least @param {number} [longest] in ms */
	next(error, longest = pauses.last) {
		const pause = Math.min(this.#next, longest);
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
