/** Keeps the phone's screen on. */

/** For this long after the wearer last used the page, it counts as in use. */
const inUseMs = 3 * 60_000;
let usedMs = Date.now();
/** @type {Promise<WakeLockSentinel | undefined> | undefined} */
let lock;

/** Restarts the period in which the page counts as in use. */
export function markUsed() {
	usedMs = Date.now();
}

export const recentlyUsed = () => Date.now() - usedMs < inUseMs;

/** Requests or releases the wake lock. If the browser refuses or releases it, the next call requests it again. @param {boolean} wanted */
export function keepAwake(wanted) {
	if (!wanted) {
		void lock?.then(sentinel => sentinel?.release());
		lock = undefined;
	} else if (!lock) {
		const forget = () => void (lock === requested && (lock = undefined));
		/** @type {Promise<WakeLockSentinel | undefined> | undefined} */
		const requested = lock = navigator.wakeLock?.request("screen").then(sentinel => Object.assign(sentinel, { onrelease: forget }), forget);
	}
}

for (const type of ["click", "keydown", "visibilitychange"]) document.addEventListener(type, markUsed, { capture: true });
