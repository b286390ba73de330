// Controls when the responses to API calls reach the page. Requests leave at once.
({ seed, delayed }) => globalThis.testNetwork ??= (() => {
	// Tests may replace these later.
	const { fetch, setTimeout } = globalThis;
	const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

	const callCounts = new Map();
	const holds = [];
	const bodiesBeingRead = new Set();
	const streamMethods = new WeakMap();
	let pause;

	/** Hashes a text to a number from 0 to 1. */
	function fraction(text) {
		let hash = 0;
		for (const character of text) {
			hash = Math.imul(hash ^ character.codePointAt(0), 0x9e3779b1);
			hash ^= hash >>> 15;
		}
		return (hash >>> 0) / 2 ** 32;
	}

	/** Each method has its own sequence of delays, so the order of unrelated calls does not change it. */
	function nextDelayMs(method) {
		const count = (callCounts.get(method) ?? 0) + 1;
		callCounts.set(method, count);
		const call = `${count} ${method} ${seed}`;
		const isLong = fraction(`long ${call}`) < 1 / 16;
		return isLong ? 100 + 300 * fraction(call) : 15 * fraction(call);
	}

	function claimHold(method) {
		const hold = holds.find(hold => hold.remaining > 0 && method?.endsWith(`/${hold.method}`));
		if (hold) hold.remaining--;
		return hold;
	}

	async function awaitDelivery(hold) {
		if (hold) {
			hold.count++;
			await hold.released.promise;
		}
		while (pause) await pause.promise;
	}

	function unlessAborted(promise, signal) {
		signal?.throwIfAborted();
		const { promise: aborted, reject } = Promise.withResolvers();
		const abort = () => reject(signal.reason);
		signal?.addEventListener("abort", abort);
		return Promise.race([promise, aborted]).finally(() => signal?.removeEventListener("abort", abort));
	}

	globalThis.fetch = async (url, options) => {
		if (options?.method !== "POST") return fetch(url, options);
		const method = new URL(url, location.href).pathname;
		const delayMs = nextDelayMs(method);
		const hold = claimHold(method);
		const response = await fetch(url, options);
		if (delayed) await sleep(delayMs);
		await unlessAborted(awaitDelivery(hold), options.signal);
		if (response.headers.get("Content-Type") === "application/connect+json") streamMethods.set(response.body, method);
		return response;
	};

	const { json } = Response.prototype;
	Response.prototype.json = function () {
		const body = json.call(this).finally(() => {
			bodiesBeingRead.delete(body);
			return awaitDelivery();
		});
		bodiesBeingRead.add(body);
		return body;
	};

	const { getReader } = ReadableStream.prototype;
	ReadableStream.prototype.getReader = function (options) {
		const reader = getReader.call(this, options);
		streamMethods.set(reader, streamMethods.get(this));
		return reader;
	};

	const { read } = ReadableStreamDefaultReader.prototype;
	ReadableStreamDefaultReader.prototype.read = async function () {
		const chunk = await read.call(this);
		await awaitDelivery(claimHold(streamMethods.get(this)));
		return chunk;
	};

	return {
		sleep,
		/** Waits for the next frame. A hidden page has none. */
		nextFrame: () => new Promise(resolve => {
			requestAnimationFrame(() => setTimeout(resolve));
			setTimeout(resolve, document.hidden ? 20 : 1000);
		}),
		pause() {
			pause ??= Promise.withResolvers();
		},
		resume() {
			pause?.resolve();
			pause = undefined;
		},
		hold: (method, remaining) => holds.push({ method, remaining, count: 0, released: Promise.withResolvers() }) - 1,
		isHeld: id => holds[id].count > 0,
		async release(id) {
			holds[id].remaining = 0;
			holds[id].released.resolve();
			await sleep(0);
			await Promise.allSettled(bodiesBeingRead);
			await this.nextFrame();
		},
	};
})()
