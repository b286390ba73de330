/** Functions that Safari lacks before 17.4. */

Promise.withResolvers ??= () => {
	const parts = /** @type {any} */ ({});
	parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
	return parts;
};

AbortSignal.any ??= signals => {
	const any = new AbortController();
	for (const signal of signals) {
		if (signal.aborted) any.abort(signal.reason);
		signal.addEventListener("abort", () => any.abort(signal.reason), { signal: any.signal });
	}
	return any.signal;
};

// Workers have no elements. The options are not supported.
if (globalThis.Element) Element.prototype.checkVisibility ??= /** @this {Element} */ function () { return this.getClientRects().length > 0; };

export {};
