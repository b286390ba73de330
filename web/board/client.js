/** Calls the gateway as an operator, with the generated message types. */

import { call, Refused, watch } from "../lib/api.js";
import { upload } from "./upload.js";

/**
 * @typedef {import("../lib/messages.js").Methods} Methods
 * @typedef {import("../lib/api.js").Message} Message
 * @typedef {ReturnType<typeof connect>} API
 */

/** How long a stream's first message may take. The board's streams are finite, and a buffering proxy delivers them only at their end. */
const firstMs = 5 * 60_000;

/** @param {import("./signin.js").Operator} operator */
export function connect(operator) {
	/** @param {AbortSignal} [signal] */
	const options = async signal => ({ token: await operator.token(), signal: signal ? AbortSignal.any([operator.ended, signal]) : operator.ended });

	/** Lets the operator renew a refused token, and rethrows any other error. @param {unknown} error @param {boolean} last whether this was the last attempt */
	async function recover(error, last) {
		if (!(error instanceof Refused && ["TOKEN_EXPIRED", "NO_TOKEN"].includes(error.reason))) throw error;
		await operator.refused(error);
		operator.ended.throwIfAborted();
		if (last) throw error;
	}

	/** @template T @param {(options: import("../lib/api.js").Options) => Promise<T>} send @param {AbortSignal} [signal] @returns {Promise<T>} */
	async function authorised(send, signal) {
		for (let last = false;; last = true) {
			try {
				return await send(await options(signal));
			} catch (error) {
				await recover(error, last);
			}
		}
	}

	/** Calls a method or a route without types. @param {string} method @param {Message} [request] @param {AbortSignal} [signal] @returns {Promise<Message>} */
	const untyped = (method, request, signal) => authorised(o => call(method, request, o), signal);

	return {
		/** @type {<M extends keyof Methods>(method: M, request?: Methods[M]["request"], signal?: AbortSignal) => Promise<Methods[M]["response"]>} */
		call: /** @type {any} */ (untyped),

		/** @type {import("./board.js").Call} */
		desk: (method, request) => untyped(method.includes("/") ? method : `OperatorService/${method}`, request),

		/**
		 * Sends a file to a client-streaming method, in the field "data" of the messages that follow the request.
		 * @template {keyof Methods} M
		 * @param {M} method @param {Methods[M]["request"]} request @param {Blob} file @param {AbortSignal} [signal]
		 * @returns {Promise<Methods[M]["response"]>}
		 */
		upload: (method, request, file, signal) => authorised(o => upload(method, request, file, o), signal),

		/**
		 * Yields the messages of a server-streaming method.
		 * @template {keyof Methods} M
		 * @param {M} method @param {Methods[M]["request"]} request @param {AbortSignal} [signal]
		 * @returns {AsyncGenerator<Methods[M]["response"], void, void>}
		 */
		async *watch(method, request, signal) {
			for (let last = false;; last = true) {
				try {
					for await (const message of watch(method, request, { ...await options(signal), firstMs })) {
						last = true; // starting again would repeat messages
						yield /** @type {any} */ (message);
					}
					return;
				} catch (error) {
					await recover(error, last);
				}
			}
		},
	};
}
