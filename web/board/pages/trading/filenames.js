/** Names pins after their pictures' files. */

import { sameName } from "./editions.js";

/** This leaves room for a number within the 60 characters of a name. */
const maxLength = 55;
/** As in a default series. */
const pinsPerRare = 4;

const extensions = /(\.(png|jpe?g|jfif|webp|gif|svg|heic|avif|psd))+$/i;
/** A position in a list, such as "01 " or "3. ", but not the number in "7 Wonders" or "8-bit". */
const position = /^(0\d{1,2}[\s._-]+|\d{1,2}(_|[.)] | - )|\d\d-)(?=\p{L})/u;
/** The endings that file managers, browsers and drawing programs add. */
const endings = /(\s*\(\d{1,2}\)|@\dx|のコピー( \d+)?|[ _-]+((copy|copie|kopie|コピー)( \d+)?|v\d+|\d{3,}x\d{3,}|\d+px|removebg-preview)|_final)$/i;
const rareMark = /(^|\P{L})(rare|レア)(\P{L}|$)/iu;
const rareEnding = /[ _-]+(rare|レア)$|\s*[([（](rare|レア)[)\]）]$/i;

/** Turns "03_old-town copy.PNG" into "Old town". @param {string} fileName */
export function nameFromFile(fileName) {
	const stem = fileName.normalize("NFC").replace(extensions, "").replaceAll("%20", " ").trim();
	let name = stem.replace(position, "");
	while (endings.test(name) || rareEnding.test(name)) name = name.replace(endings, "").replace(rareEnding, "");
	if (!/[\p{Lu} ]/u.test(name)) name = name.replaceAll("-", " "); // "Notre-Dame" keeps its hyphen
	name = name.replace(/[\s_]+/g, " ").trim() || stem || fileName;
	if (!/^\S*\p{Lu}/u.test(name)) name = name.replace(/^./u, first => first.toUpperCase());
	return Array.from(name).slice(0, maxLength).join("").trim();
}

/**
 * Sorts files as a file manager does, and gives each a different name. A file with "rare" in its name makes a rare pin.
 * @template {{ name: string }} F @param {F[]} files
 * @param {{ wholeSeries: boolean }} options in a whole series without such a file, the last quarter is rare
 */
export function pinsFromFiles(files, { wholeSeries }) {
	const sorted = files.toSorted((a, b) => a.name.localeCompare(b.name, undefined, { numeric: true }));
	const rareCount = wholeSeries && !files.some(file => rareMark.test(file.name)) ? Math.floor(files.length / pinsPerRare) : 0;
	/** @type {{ file: F, name: string, rare: boolean }[]} */
	const pins = [];
	for (const [i, file] of sorted.entries()) {
		const plain = nameFromFile(file.name);
		let name = plain;
		for (let n = 2; pins.some(pin => sameName(pin.name, name)); n++) name = `${plain} ${n}`;
		pins.push({ file, name, rare: rareMark.test(file.name) || i >= files.length - rareCount });
	}
	return pins;
}
