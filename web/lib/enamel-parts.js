/** The catalogue of enamel pin parts, and the parts that make up one pin. It mirrors art/enamel; see docs/reference/designs.md. */

/**
 * @typedef {{ shape: string, metal: string, palette: string, pattern: string, motif: string, background?: string, ribbon?: string }} Design
 * @typedef {import("./brand.js").Team} Team
 * @typedef {{ design?: Partial<Design>, wearer?: string, team?: Team, edition?: number, medal?: string }} Pin a wearer's pin, a team's, a trading pin, or a medal such as "gold"
 * @typedef {{ d?: string, use?: string, layers?: Layer[], picture?: boolean, text?: boolean, at?: string, clip?: string, fill?: string,
 *     stroke?: string, width?: number }} Layer
 * @typedef {{ values?: Record<string, string>, groups?: Record<string, Layer[]> }} Definitions
 * @typedef {Definitions & { id: string }} Part
 * @typedef {{ line: [number, number, number, number], stops: { offset: number, colour: string }[] }} Gradient
 * @typedef {Record<"shapes" | "metals" | "palettes" | "patterns" | "motifs" | "ribbons" | "fields", Part[]>
 *     & Record<"base" | "inset" | "team" | "teamPicture", Definitions>
 *     & { exclusive?: Record<string, Part[]> }
 *     & { defaults: Record<string, number>, gradients: Record<string, Gradient>, letterSizes: number[] }} Parts
 */

const kinds = /** @type {const} */ (["shape", "metal", "palette", "pattern", "motif"]);
const rareFrames = ["sunburst", "laurel", "jewel"], rareFinish = "prism";
const timeoutMs = 30_000, utf8 = new TextEncoder();

/** @type {Promise<Parts> | undefined} */
let loading;

/** Loads the catalogue once. After a failure, the next call tries again. @returns {Promise<Parts>} */
export const loadParts = () => loading ??= fetch("/web/pins.json", { signal: AbortSignal.timeout(timeoutMs) }).then(response => {
	if (!response.ok) throw new Error(`load /web/pins.json: status ${response.status}`);
	return response.json();
}).catch(error => {
	loading = undefined;
	throw error;
});

/** @param {Part[]} list @param {string | undefined} id */
const find = (list, id) => list.find(part => part.id === id);

/** Finds a part, including those that only trading pins have. @param {Parts} parts @param {typeof kinds[number]} kind @param {string | undefined} id */
export const findPart = (parts, kind, id) => find(parts[`${kind}s`], id) ?? find(parts.exclusive?.[`${kind}s`] ?? [], id);

/** Returns the default part of a kind: FNV-1a, then MurmurHash3's finaliser. @param {Parts} parts @param {typeof kinds[number] | "field"} kind @param {string} seed */
function pick(parts, kind, seed) {
	let h = 0x811c9dc5;
	for (const byte of utf8.encode(`${kind}:${seed}`)) h = Math.imul(h ^ byte, 0x01000193);
	h = Math.imul(h ^ h >>> 16, 0x85ebca6b);
	h = Math.imul(h ^ h >>> 13, 0xc2b2ae35);
	return parts[`${kind}s`][((h ^ h >>> 16) >>> 0) % parts.defaults[kind]];
}

/**
 * Replaces empty, unknown and exclusive parts with those of the default design. The result has a background and a ribbon only if they are set.
 * @param {Parts} parts @param {Partial<Design> | undefined} design @param {string} [seed] the wearer id @returns {Design}
 */
export function completeDesign(parts, design, seed = "") {
	const ids = kinds.map(kind => [kind, (find(parts[`${kind}s`], design?.[kind]) ?? pick(parts, kind, seed)).id]);
	const optional = [["background", design?.background], ["ribbon", find(parts.ribbons, design?.ribbon)?.id]];
	return Object.fromEntries([...ids, ...optional].filter(([, id]) => id));
}

/** Returns a design without a background or a ribbon. @param {Parts} parts @returns {Design} */
export const randomDesign = parts => completeDesign(parts, Object.fromEntries(kinds.map(kind => {
	const list = parts[`${kind}s`];
	return [kind, list[Math.floor(Math.random() * list.length)].id];
})));

/** Gives a trading pin's design a rare frame and finish, like Design.Rare in Go. @param {Partial<Design>} [design] @returns {Partial<Design>} */
export function rareDesign(design = {}) {
	const { shape = "", motif = "" } = design;
	return { ...design, shape: rareFrames.includes(shape) ? shape : rareFrames[motif.length % rareFrames.length], metal: rareFinish };
}

/** Replaces a rare frame and finish with ordinary ones, like Design.Common in Go. @param {Partial<Design>} [design] @returns {Partial<Design>} */
export function commonDesign(design = {}) {
	const { shape = "", metal = "" } = design;
	return { ...design, shape: rareFrames.includes(shape) ? "circle" : shape, metal: metal === rareFinish ? "silver" : metal };
}

/**
 * Returns the parts of a pin, in the order in which they are combined.
 * @param {Parts} parts @param {Pin} pin @param {boolean} hasPicture @returns {Definitions[]}
 */
export function stackOf(parts, { design, wearer, team, medal }, hasPicture) {
	if (medal) return [parts.base, find(parts.ribbons, medal) ?? {}, { groups: { pin: [{ use: "medal" }] } }];
	if (team) return [parts.base, pick(parts, "palette", team.id), pick(parts, "field", team.id), parts.team, hasPicture ? parts.teamPicture : {}];
	const chosen = kinds.map(kind => findPart(parts, kind, design?.[kind]) ?? pick(parts, kind, wearer ?? ""));
	return [parts.base, ...chosen, find(parts.ribbons, design?.ribbon) ?? {}, hasPicture ? parts.inset : {}];
}

/** Returns up to four letters, each with its combining marks, that stand for a team's name. @param {string} name @returns {string[]} */
export function initials(name) {
	const all = name.replace(/株式会社|有限会社|合同会社|(一般|公益)[社財]団法人|[(（]株[)）]/g, " ").match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}]*/gu);
	if (!all) return ["★"];
	const capitalised = all.filter(word => !/^\p{Ll}/u.test(word)), words = capitalised.length ? capitalised : all;
	const letters = (/** @type {string} */ word) => word.match(/[\p{L}\p{N}]\p{M}*/gu) ?? [];
	const cased = /^[\p{Lu}\p{Ll}\p{N}]/u, [first] = words, acronym = first.match(/^[\p{Lu}\p{N}]{2,4}/u)?.[0];
	if (/^[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}]/u.test(first)) return letters(first).slice(0, letters(first).length > 3 ? 2 : 3);
	if (acronym && !cased.test(first.slice(acronym.length))) return [...acronym];
	if (!cased.test(first)) return letters(first).slice(0, 1);
	return words.slice(0, 3).flatMap(word => letters(word).slice(0, 1)).map(letter => letter.toUpperCase());
}
