/**
 * An app that speaks for who wears a pin: docs/reference/authentication.md#open-a-session. A page begins so, and again from enter when the
 * session has ended:
 *
 *     const pin = await SoftwarePin.ofWindow();
 *     const app = await App.of(pin);
 *     await app.enter({ show });
 *     void carry(app, pin);
 *     for await (const face of app.watch("WatchFace")) draw(face);
 */

import { Pauses, Refused, call, jitter, onWake, persist, refusal, sleep, streams, watch } from "./api.js";
import { fromBase64, toBase64, toBase64URL } from "./bytes.js";
import { gatewayNow, readClock } from "./clock.js";
import { archiveEvent, confirmEvent } from "./event.js";
import { SoftwarePin } from "./pin.js";
import { jwkOf, signJWS } from "./sign.js";
import { change, get } from "./store.js";
import { generateKey } from "./support.js";

/**
 * @typedef {import("./api.js").Message} Message
 * @typedef {import("./messages.js").Methods} Methods
 * @typedef {import("./pin.js").Pin} Pin
 * @typedef {{ signal?: AbortSignal, keepalive?: boolean }} Options
 *
 * A session as it is kept. Times are in ms and by the gateway's clock, which is aheadMs before this machine's.
 * @typedef {{ id: string, wearer: string, games: string, epoch: number, token: string, dueMs: number, endsMs: number } & import("./clock.js").Reading} Session
 *
 * A session that waits for the pin's proof: which call takes it, and until when.
 * @typedef {{ by: "PairPin" | "OpenSession" | "AccountService/Redeem", challenge: Uint8Array, ticket: string, games: string, endsMs: number }} Begun
 *
 * @typedef {{ key: CryptoKey, jwk: ReturnType<typeof jwkOf>, session?: Session, begun?: Begun, code?: string }} Kept
 */

/** How often a thing is signed at most: for the epoch that a gateway tells, and then for its time. */
const signTimes = 3;
/** After a renewal that failed the token is used for so long before the next one, in ms, if it is still good. */
const renewAgain = 20_000;
/** How long a renewal may take, and how long a call with a valid token waits for it, in ms. */
const renewTimeout = 10_000, renewWait = 1_000;
/** How much time a challenge must have left for a person to press the button, in ms. */
const pressTime = 10_000;
const hour = 3_600_000;
/** So often in a row a gateway says that the log does not reach what was seen, before it is taken for a restored one. */
const restoredAfter = 3;

/** As a gateway says that there is no session any more. */
const ended = { code: "unauthenticated", message: "there is no session", reason: "SESSION_ENDED" };

const noToken = (/** @type {unknown} */ error) => error instanceof Refused && ["TOKEN_EXPIRED", "NO_TOKEN"].includes(error.reason);
const isOver = (/** @type {unknown} */ error) => error instanceof Refused && error.reason === "SESSION_ENDED" && !isLost(error);
/** The gateway sends the metadata instead of the reason if it cannot tell that the call is from its own page. @param {unknown} error */
const isFinished = error => error instanceof Refused && (error.reason === "FINISHED" || !!error.metadata.finished);
/** Whether a call failed because the session has reported its own pin lost: it can pair another one, export and erase. @param {unknown} error */
export const isLost = error => error instanceof Refused && error.reason === "SESSION_ENDED" && error.code === "permission_denied";

/**
 * Is aborted once the page is hidden, or once it is not, or with the signal.
 * @param {boolean} hidden @param {AbortSignal} [signal]
 */
function once(hidden, signal) {
	const end = new AbortController();
	const look = () => { if (document.hidden === hidden || signal?.aborted) end.abort(); };
	document.addEventListener("visibilitychange", look, { signal: end.signal });
	signal?.addEventListener("abort", look, { signal: end.signal });
	look();
	return end;
}

/**
 * Rethrows an error, but a final refusal only if it is from the event whose storage is in use. After the finish, it archives the event instead.
 * @param {unknown} error @returns {Promise<never>}
 */
async function rethrowConfirmed(error) {
	if (isFinished(error)) await archiveEvent();
	if (error instanceof Refused && !error.passes) await confirmEvent();
	throw error;
}

/** Whether a challenge leaves enough time to press the button. @param {Begun} [begun] */
const isFresh = begun => !!begun && begun.endsMs - Date.now() > pressTime;

async function makeKey() {
	const { key, publicKey } = await generateKey();
	return { key, jwk: jwkOf(publicKey) };
}

/**
 * App speaks for the wearer of one pin. All windows of the browser share its key and its session, which renews itself.
 *
 * Events: "offline" and "online", when the gateway is not reached and is again, or was restored; "ended", once, when the session is over, by whomever:
 * then enter opens another one; "watching", with the first message of each stream; "reconnect", when reconnect is called;
 * "lost", when the server seems to have lost what it had confirmed.
 */
export class App extends EventTarget {
	#pin;
	#kept;
	/** A token that gateways do not take. */
	#bad = "";
	/** @type {Promise<void> | undefined} */
	#renewing;
	#disconnected = false;
	/** Whether the gateway was reached last time. */
	online = true;

	/** @param {Pin} pin @param {Kept} kept */
	constructor(pin, kept) {
		super();
		this.#pin = pin;
		this.#kept = kept;
	}

	/** The app of this pin, with the session that it has, if any. @param {Pin} pin */
	static async of(pin) {
		const made = await makeKey();
		return new App(pin, await change(async c => {
			const kept = await c.get(["app", pin.id]);
			if (!kept) c.put(["app", pin.id], made);
			return kept ?? made;
		}));
	}

	/** The wearer for whom it speaks; undefined = there is no session. */
	get wearer() {
		return this.#kept.session?.wearer;
	}

	/** Of the log: it changes where the log was restored. */
	get epoch() {
		return this.#kept.session?.epoch ?? 0;
	}

	/** What time it is by the gateway's clock. */
	get nowMs() {
		return gatewayNow(this.#kept.session);
	}

	/** Its public key, as the field appKey has it. */
	get key() {
		return JSON.stringify(this.#kept.jwk);
	}

	/**
	 * Opens a session, unless there is one. A new phone pin redeems its code; a new hardware pin is paired with a new wearer. It goes on while the gateway is away.
	 * @param {object} [options]
	 * @param {(digits: string, twice?: boolean) => void} [options.show] asks the person to press the pin's button, if it shows the same six digits
	 * @param {(request: Message) => Promise<Message>} [options.begin] calls BeginPairing in another way, as for another pin of a wearer
	 * @param {AbortSignal} [options.signal]
	 * @throws {Refused} such as UNKNOWN_PIN or RETIRED_PIN, or what the pin's prove throws
	 */
	async enter({ show, begin, signal } = {}) {
		while (!this.#kept.session) {
			const begun = await persist(() => this.#begin(begin).catch(rethrowConfirmed), { signal, failed: error => this.#heard(error) });
			if (!begun) return; // another window was first
			const late = AbortSignal.timeout(Math.max(begun.endsMs - Date.now() - pressTime, 0));
			const proof = await this.#pin.prove(begun.challenge, signal ? AbortSignal.any([signal, late]) : late, show).catch(error => {
				if (!late.aborted) throw error;
			});
			if (!proof) continue;
			const request = await this.#proven(begun, proof);
			try {
				await this.#take(await persist(() => call(begun.by, request, { signal }).catch(rethrowConfirmed), { signal, failed: error => this.#heard(error) }));
			} catch (error) {
				if (!(error instanceof Refused)) throw error;
				await this.#keep({ begun: undefined });
				if (!["CHALLENGE_EXPIRED", "PAIRED_ELSEWHERE"].includes(error.reason)) throw error;
			}
		}
		if (this.#pin instanceof SoftwarePin) await this.#pin.redeemed();
	}

	/** Stores a desk code, with which enter pairs a hardware pin with an existing wearer, also after a reload. @param {string} code */
	pairWith(code) {
		return this.#keep({ code, begun: undefined });
	}

	/** The fields of a Redeem request, if the pin came from a code. */
	async #redemption() {
		const { code, spentCode, nextCode } = this.#pin instanceof SoftwarePin ? await this.#pin.record() : {};
		return code || spentCode ? { code: code ?? spentCode, publicKey: toBase64(this.#pin.publicKey), nextCode } : undefined;
	}

	/** The request that answers a challenge. @param {Begun} begun @param {{ statement: Uint8Array, signature: Uint8Array }} proof */
	async #proven(begun, { statement, signature }) {
		const { key, jwk } = this.#kept;
		const proof = {
			statement: toBase64(statement), signature: toBase64(signature), ticket: begun.ticket,
			open: await signJWS(key, jwk, "pinfold-open", { challenge: toBase64URL(begun.challenge), iss: begun.games }),
		};
		return begun.by === "AccountService/Redeem" ? { ...await this.#redemption(), proof } : proof;
	}

	/** Gets a challenge for the pin, or that which the pin may be showing since before. @param {(request: Message) => Promise<Message>} [begin] */
	async #begin(begin) {
		await this.#load();
		if (!this.#kept.session && (begin || !isFresh(this.#kept.begun))) {
			const begun = await this.#challenge(begin);
			await this.#keep({ begun }, stored => !stored.session && (!!begin || !isFresh(stored.begun))); // another tab may have been first
		}
		return this.#kept.session ? undefined : this.#kept.begun;
	}

	/** Asks for a new challenge, by whichever call suits the pin. @param {(request: Message) => Promise<Message>} [begin] @param {Options} [options] @returns {Promise<Begun>} */
	async #challenge(begin, options) {
		const request = { pin: this.#pin.id, appKey: this.key };
		/** @type {Begun["by"]} */
		let by = "PairPin";
		const redemption = begin ? undefined : await this.#redemption();
		const said = await (begin?.(request) ?? call("BeginPairing", { ...request, code: this.#kept.code }, options)).catch(error => {
			if (!redemption || error.reason !== "UNKNOWN_PIN") throw error;
			by = "AccountService/Redeem";
			return call("AccountService/BeginRedemption", { code: redemption.code, publicKey: redemption.publicKey, appKey: this.key }, options);
		}).catch(error => {
			if (begin || error.reason !== "PAIRED_ELSEWHERE") throw error;
			by = "OpenSession";
			return call("BeginSession", request, options);
		});
		const { challenge, ticket, games, expiresMs, timeMs } = said;
		return { by, challenge: fromBase64(challenge), ticket, games, endsMs: Date.now() + Number(expiresMs) - Number(timeMs) };
	}

	/**
	 * Makes a call for the wearer.
	 * @template {keyof Methods} M
	 * @param {M} method
	 * @param {Methods[M]["request"]} [request]
	 * @param {Options & { optional?: boolean }} [options] if an optional call fails, the app does not count as offline
	 * @returns {Promise<Methods[M]["response"]>}
	 * @throws {Refused} or the reason of the signal
	 */
	async call(method, request, { signal, keepalive, optional } = {}) {
		for (let again = false;; again = true) {
			const token = await this.#token();
			try {
				const said = await call(method, request, { token, signal, keepalive });
				this.#setClock(said);
				this.#heard();
				return said;
			} catch (failure) {
				if (optional && failure instanceof Refused && failure.passes && !failure.reason) throw failure;
				const error = await this.#failed(failure, token);
				if (again || !noToken(error)) throw error;
			}
		}
	}

	/**
	 * Makes a call that takes the app's consent: docs/reference/authentication.md#messages-that-an-app-signs.
	 * @template {keyof Methods} M
	 * @param {"pair" | "end" | "lost" | "export" | "erase" | "code"} act
	 * @param {string} target the other pin or session, the pin that is lost, the wearer, or the kind of code
	 * @param {M} method
	 * @param {Methods[M]["request"]} [request] without consent
	 * @returns {Promise<Methods[M]["response"]>}
	 * @throws {Refused} with YOUNG_SESSION, metadata says when it is due
	 */
	consent(act, target, method, request) {
		return this.#signed("pinfold-consent", { act, target }, consent => this.call(method, { ...request, consent }));
	}

	/**
	 * Yields what a stream brings, and begins again after a break, with growing pauses. What a face shows does not go back, unless the
	 * log was restored. It ends when the signal is aborted.
	 * It rests while the page is hidden: without TLS a browser has six connections to a gateway for all its windows, and a stream takes one.
	 * It reconnects at once when the page or the network comes back.
	 * @template {keyof Methods} M
	 * @param {M} method such as "WatchFace"
	 * @param {Methods[M]["request"] | (() => Methods[M]["request"] | Promise<Methods[M]["request"]>)} [request] a function is called before each attempt, and its result is sent unchanged
	 * @param {Options & { stallMs?: () => number }} [options] as in api.js
	 * @returns {AsyncGenerator<Methods[M]["response"], void, void>}
	 * @throws {Refused} what does not pass, such as SESSION_ENDED
	 */
	async *watch(method, request = {}, { signal, stallMs } = {}) {
		const pauses = new Pauses();
		let from = /** @type {Message} */ ({});
		let unreached = 0, epoch = this.epoch, polled = false;
		while (!signal?.aborted) {
			await sleep(hour, once(false, signal).signal);
			const attempt = once(true, signal);
			if (attempt.signal.aborted) continue;
			this.addEventListener("ended", () => attempt.abort(), { signal: attempt.signal }); // and the next time fails
			this.#abortOnWake(attempt);
			streams.addEventListener("flowing", () => this.#heard(), { signal: attempt.signal }); // heartbeats too
			let token = "", first = !polled; // consecutive polls count as one stream
			polled = false;
			try {
				token = await this.#token();
				if (epoch !== this.epoch) [from, epoch] = [{}, this.epoch]; // a restored log has other sequences
				const next = typeof request === "function" ? await request() : { ...request, ...from };
				for await (const message of watch(method, next, { token, signal: attempt.signal, stallMs })) {
					this.#setClock(message);
					if (first) this.dispatchEvent(new Event("watching"));
					first = false;
					pauses.reset();
					unreached = 0;
					if (message.reflected) from = { minSeq: message.seq, seen: message.reflected };
					yield /** @type {any} */ (message);
				}
				polled = true;
				await sleep(pauses.next(), attempt.signal);
			} catch (failure) {
				if (attempt.signal.aborted) continue;
				const error = await this.#failed(failure, token);
				if (!(error instanceof Refused && (error.passes || noToken(error)))) throw error;
				if (error.reason === "SEQ_NOT_REACHED" && ++unreached === restoredAfter) from = { minSeq: "0", seen: undefined };
				await sleep(pauses.next(error), attempt.signal);
			} finally {
				attempt.abort();
			}
		}
	}

	/** Stays offline for good, so that a stored session can be read without any response ending it. */
	disconnect() {
		this.#disconnected = true;
		this.online = false;
	}

	/** Restarts the streams now, and a renewal that is in flight. */
	reconnect() {
		this.dispatchEvent(new Event("reconnect"));
	}

	/** Aborts an attempt when its connection may have died, or a new one may succeed. @param {AbortController} attempt */
	#abortOnWake(attempt) {
		onWake(() => attempt.abort(), attempt.signal);
		this.addEventListener("reconnect", () => attempt.abort(), { signal: attempt.signal });
	}

	/** Notes the gateway's time. If a clock was set, it stores the new offset for pages that open offline. @param {Message} message */
	#setClock({ timeMs }) {
		const { session } = this.#kept, reading = readClock(Number(timeMs));
		if (!Number(timeMs) || !session) return;
		const jumped = Math.abs(reading.aheadMs - session.aheadMs) > 60_000;
		Object.assign(session, reading);
		if (jumped) change(async c => {
			const kept = await c.get(["app", this.#pin.id]);
			if (kept?.session?.id === session.id) c.put(["app", this.#pin.id], { ...kept, session: { ...kept.session, ...reading } });
		}).catch(() => {}); // the next renewal stores it too
	}

	/** Ends the session, for ever. */
	async end() {
		await this.call("EndSession").catch(error => { if (!isOver(error)) throw error; });
		await this.forget();
	}

	/** Forgets the session, as where the gateway does not know it, or the pin. */
	async forget() {
		const { session } = this.#kept;
		if (!session) return;
		this.#kept = { ...this.#kept, session: undefined };
		await change(async c => {
			const kept = await c.get(["app", this.#pin.id]);
			if (kept?.session?.id !== session.id) return;
			c.put(["app", this.#pin.id], { ...kept, session: undefined });
			c.delete(["memory", this.#pin.id]);
		}).finally(() => this.dispatchEvent(new Event("ended")));
	}

	/** Handles a failed call, and returns the error to report. @param {unknown} error @param {string} token that the call used */
	async #failed(error, token) {
		if (this.wearer && (isOver(error) || isLost(error) || isFinished(error))) error = await rethrowConfirmed(error).catch(confirmed => confirmed);
		this.#heard(error);
		if (noToken(error)) this.#bad = token;
		if (isOver(error)) await this.forget();
		return error;
	}

	/** Records whether a call reached the gateway. @param {unknown} [error] */
	#heard(error) {
		if (error && !(error instanceof Refused)) return; // the caller has ended it
		const online = !(error instanceof Refused && error.passes && !error.reason);
		if (online !== this.online) {
			this.online = online;
			this.dispatchEvent(new Event(online ? "online" : "offline"));
		}
	}

	/** Continues with the stored record, which another tab may have changed. @param {Kept} kept */
	#adopt(kept) {
		const { session } = this.#kept;
		this.#kept = kept;
		if (session && !kept.session) this.dispatchEvent(new Event("ended"));
	}

	async #load() {
		this.#adopt(await get(["app", this.#pin.id]) ?? this.#kept);
	}

	/** Updates the stored record, if it meets the condition. @param {Partial<Kept>} part @param {(stored: Kept) => boolean} [condition] */
	async #keep(part, condition = () => true) {
		this.#adopt(await change(async c => {
			const stored = { ...this.#kept, ...await c.get(["app", this.#pin.id]) };
			if (condition(stored)) c.put(["app", this.#pin.id], Object.assign(stored, part));
			return stored;
		}));
	}

	/**
	 * Stores a session. It is renewed when a third of its time is left.
	 * @param {Message} said @param {string} [renewed] the id of the session that it continues, unless another tab has ended or replaced that
	 */
	async #take({ id, wearer, games, epoch, accessToken: token, expiresMs, timeMs }, renewed) {
		const [endsMs, nowMs] = [Number(expiresMs), Number(timeMs)];
		const before = (await get(["app", this.#pin.id]))?.session?.epoch; // #learn may have changed the one in memory
		const session = { id, wearer, games, epoch, token, endsMs, dueMs: endsMs - (endsMs - nowMs) / 3, ...readClock(nowMs) };
		await this.#keep({ session, begun: undefined, code: undefined }, stored => !renewed || stored.session?.id === renewed);
		this.#heard();
		if (renewed && id !== renewed) this.dispatchEvent(new Event("lost"));
		if (before && epoch !== before) this.dispatchEvent(new Event("online")); // the courier delivers what the restore has lost
	}

	#session() {
		if (!this.#kept.session) throw new Refused(ended);
		return this.#kept.session;
	}

	/** Whether the token will do until then. @param {"dueMs" | "endsMs"} until */
	#good(until) {
		const session = this.#session();
		return session.token !== this.#bad && this.nowMs < session[until];
	}

	/** An access token that is good for some minutes. */
	async #token() {
		if (this.#disconnected) throw new Refused({ code: "unavailable", message: "the app is disconnected" });
		if (!this.#good("dueMs")) {
			this.#renewing ??= this.#renew().finally(() => { this.#renewing = undefined; });
			await Promise.race([this.#renewing, sleep(renewWait)]);
			if (!this.#good("endsMs")) await this.#renewing;
		}
		return this.#session().token;
	}

	/** Renews the session. Tabs may do so concurrently, because a new token does not revoke the others. @returns {Promise<void>} */
	async #renew() {
		const attempt = new AbortController(), options = { signal: AbortSignal.any([attempt.signal, AbortSignal.timeout(renewTimeout)]) };
		this.#abortOnWake(attempt);
		try {
			await this.#load();
			if (this.#good("dueMs")) return; // another window was first
			const { id } = this.#session();
			const renewing = this.#signed("pinfold-renew", {}, renewal => call("RenewSession", { renewal }, options));
			await this.#take(await renewing.catch(rethrowConfirmed).catch(error => this.#reopen(error, options)), id);
		} catch (failure) {
			if (attempt.signal.aborted) return this.#renew();
			const error = refusal(failure); // a timeout or a storage error is transient
			this.#heard(error);
			if (isOver(error)) await this.forget();
			if (!this.#good("endsMs")) throw error;
			this.#session().dueMs = this.nowMs + jitter(renewAgain);
		} finally {
			attempt.abort();
		}
	}

	/**
	 * Replaces a phone pin's session that a restore has lost, without asking: nobody ended it. If the restore has lost the pin too,
	 * this redeems its code again.
	 * @param {unknown} error why the renewal failed. It is thrown again unless there is a new session, or there may be one later.
	 * @param {Options} options
	 * @returns {Promise<Message>}
	 */
	async #reopen(error, options) {
		if (!(this.#pin instanceof SoftwarePin && error instanceof Refused && error.metadata.session === "unknown")) throw error;
		try {
			const begun = await this.#challenge(undefined, options);
			if (begun.by === "PairPin") throw error; // that would create another wearer
			return await call(begun.by, await this.#proven(begun, await this.#pin.prove(begun.challenge)), options);
		} catch (failure) {
			throw refusal(failure).passes ? failure : error;
		}
	}

	/**
	 * Makes a call with what the app signs for it, and signs again where the gateway tells another time or epoch.
	 * @param {"pinfold-renew" | "pinfold-consent"} typ
	 * @param {{ act?: string, target?: string }} claims
	 * @param {(signed: string) => Promise<Message>} make
	 */
	async #signed(typ, { act, target }, make) {
		for (let times = 1;; times++) {
			const { id: sid, games: iss, epoch } = this.#session();
			const iat = Math.floor(this.nowMs / 1000);
			const random = typ === "pinfold-renew" ? toBase64URL(crypto.getRandomValues(new Uint8Array(16))) : undefined;
			try {
				return await make(await signJWS(this.#kept.key, this.#kept.jwk, typ, { act, epoch, iat, iss, random, sid, target }));
			} catch (error) {
				if (times === signTimes || !this.#learn(error)) throw error;
			}
		}
	}

	/** Takes up what a gateway tells because what was signed did not fit, and says whether to sign again. @param {unknown} error */
	#learn(error) {
		if (!(error instanceof Refused)) return false;
		const { reason, metadata } = error;
		if (reason === "CLOCK_WRONG") Object.assign(this.#session(), readClock(Number(metadata.time_ms)));
		if (reason === "EPOCH_CHANGED") this.#session().epoch = Number(metadata.epoch);
		return ["CLOCK_WRONG", "EPOCH_CHANGED", "STALE"].includes(reason); // stale: it came twice, and the first answer was lost
	}
}

/** A retired pin cannot sign in again. @param {Pin} pin */
export const isRetired = async pin => call("BeginSession", { pin: pin.id, appKey: (await App.of(pin)).key }).then(() => false, error => error.reason === "RETIRED_PIN");
