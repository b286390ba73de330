/** Teams as they are typed. */

import { plainWords } from "../../../lib/search.js";

/**
 * @import { BrandingTeam } from "../../../lib/messages.js"
 * @typedef {{ id: string, name: string, aliases: string }} Row A new team has no id.
 */

/** Equal for two spellings that differ only in case, accents, spaces or punctuation. @param {string} name */
export const nameKey = name => plainWords(name).join("");

export const splitAliases = (/** @type {string} */ text) => text.split(/[;|、]/).map(alias => alias.trim()).filter(Boolean);

/** @param {BrandingTeam} team @returns {Row} */
export const rowOf = ({ id, name, aliases }) => ({ id, name, aliases: aliases.join("; ") });

/** Identifies a row in the preview. @param {Row} row */
export const previewID = row => row.id || nameKey(row.name);

/** @param {Row} row @param {string[]} more @returns {Row} */
export function withAliases(row, more) {
	const aliases = splitAliases(row.aliases);
	const known = new Set([row.name, ...aliases].map(nameKey));
	const added = more.filter(alias => !known.has(nameKey(alias)));
	return added.length ? { ...row, aliases: [...aliases, ...added].join("; ") } : row;
}

/** Adds teams to rows. A team that is already there, by its name or an alias, only gains aliases. @param {Row[]} rows @param {BrandingTeam[]} teams */
export function merged(rows, teams) {
	const result = [...rows];
	const places = new Map(rows.flatMap((row, i) => [row.name, ...row.aliases.split(";")].map(name => [nameKey(name), i])));
	for (const team of teams) {
		const at = places.get(nameKey(team.name));
		if (at === undefined) result.push(rowOf({ ...team, id: "" }));
		else result[at] = withAliases(result[at], team.aliases);
	}
	return result;
}

/** Replaces rows with teams. A team that stays keeps its id, and so its picture. @param {Row[]} rows @param {BrandingTeam[]} teams */
export function replaced(rows, teams) {
	const ids = new Map(rows.map(row => [nameKey(row.name), row.id]));
	return teams.map(team => rowOf({ ...team, id: ids.get(nameKey(team.name)) ?? "" }));
}

/** @typedef {{ key: number, row: Row }} Entry A row with an identity that lasts while it is renamed and saved. */

let lastKey = 0;

/** @param {Row} row @returns {Entry} */
export const newEntry = row => ({ key: ++lastKey, row });

/** Gives each row the key of the earlier entry with its id, or of the unsaved one with its name. @param {Row[]} rows @param {Entry[]} earlier */
export function matchEntries(rows, earlier) {
	const byID = new Map(earlier.filter(({ row }) => row.id).map(({ key, row }) => [row.id, key]));
	/** @type {Map<string, number[]>} */
	const byName = new Map();
	for (const { key, row } of earlier.filter(entry => !entry.row.id)) {
		const name = nameKey(row.name);
		byName.set(name, [...byName.get(name) ?? [], key]);
	}
	return rows.map(row => {
		const key = byID.get(row.id) ?? byName.get(nameKey(row.name))?.shift();
		byID.delete(row.id);
		return key ? { key, row } : newEntry(row);
	});
}
