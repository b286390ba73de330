/** Stores what an organiser has typed but not saved, so that it survives a reload or a closed tab. */

const prefix = (/** @type {string} */ games) => `pinfold draft ${games} `;

/** A browser may block the storage, or it may be full. The draft then lasts only as long as the page. @template T @param {() => T} use */
function ifPossible(use) {
	try {
		return use();
	} catch {
		return undefined;
	}
}

/** @param {string} games @param {string} name @returns {any} undefined if there is none */
export const loadDraft = (games, name) => ifPossible(() => JSON.parse(localStorage.getItem(prefix(games) + name) ?? ""));

/** @param {string} games @param {string} name @param {unknown} value undefined deletes the draft */
export const saveDraft = (games, name, value) => ifPossible(() =>
	value === undefined ? localStorage.removeItem(prefix(games) + name) : localStorage.setItem(prefix(games) + name, JSON.stringify(value)));

/** @param {string} games */
export const forgetDrafts = games => ifPossible(() => Object.keys(localStorage).filter(key => key.startsWith(prefix(games))).forEach(key => localStorage.removeItem(key)));
