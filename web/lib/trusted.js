/** The only Trusted Types policy that the pages' CSP permits. */

const workers = ["/worker.js", "/web/companion/scan/worker.js"];

const rules = {
	/** @param {string} path */
	createScriptURL(path) {
		if (!workers.includes(path)) throw new TypeError(`${path} is not a worker script: add it to lib/trusted.js`);
		return path;
	},
};

/** Created on first use, because a second copy of this module could not create it again. @type {typeof rules | undefined} */
let policy;

/** Returns the URL to pass to `new Worker` or `serviceWorker.register`. @param {string} path @returns {string} */
export const scriptURL = path => (policy ??= /** @type {any} */ (globalThis).trustedTypes?.createPolicy("worker", rules) ?? rules).createScriptURL(path);
