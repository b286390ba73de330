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

/** A guest's details must not outlive the tab, because finishing the event cannot reach them here. @param {string} name */
const storageOf = name => name.startsWith("guest ") ? sessionStorage : localStorage;

/** @param {string} games @param {string} name @returns {any} undefined if there is none */
export const loadDraft = (games, name) => ifPossible(() => JSON.parse(storageOf(name).getItem(prefix(games) + name) ?? ""));

/** @param {string} games @param {string} name @param {unknown} value undefined deletes the draft */
export const saveDraft = (games, name, value) => ifPossible(() =>
	value === undefined ? storageOf(name).removeItem(prefix(games) + name) : storageOf(name).setItem(prefix(games) + name, JSON.stringify(value)));

/** @param {string} games */
export const forgetDrafts = games => ifPossible(() => {
	for (const storage of [localStorage, sessionStorage]) for (const key of Object.keys(storage)) if (key.startsWith(prefix(games))) storage.removeItem(key);
});
