/** Copies the look and the teams from one event to another. */

import { linkLabel } from "../../../companion/view/links.js";
import { persist, Refused } from "../../../lib/api.js";
import { brand, refreshBrand } from "../../../lib/brand.js";
import { fromBase64, toBase64 } from "../../../lib/bytes.js";
import words from "../../../words/board/look.js";
import rulesWords from "../../../words/board/rules.js";
import { branding, changeBranding, imageOf, itemIn, removal, send, sendLogoHasName } from "./items.js";
import { linkProblem } from "./links.js";
import { describeLosses, teamLosses } from "./losses.js";

/**
 * @typedef {object} ExportedLook Images are in base64. "" means that the event has no such item.
 * @property {string} colour
 * @property {string} logo
 * @property {boolean} [logoHasName]
 * @property {import("../../../lib/brand.js").Link[]} [links] missing in files from earlier releases, which leave the links as they are
 * @property {Record<string, string>} pictures by the ids of the collectibles that have one
 * @property {{ id: string, name: string, aliases: string[], picture: string }[]} teams
 */

/** The requests in flight at once, and how long one is repeated after transient errors. */
const parallel = 4;
const patienceMs = 120_000;

/** Runs work for each value, and stops at the first error. @template T @param {T[]} values @param {(value: T) => Promise<void>} work */
async function inParallel(values, work) {
	const waiting = [...values].reverse();
	const results = await Promise.allSettled(Array.from({ length: parallel }, async () => {
		try {
			while (waiting.length) await work(/** @type {T} */ (waiting.pop()));
		} finally {
			waiting.length = 0;
		}
	}));
	for (const result of results) if (result.status === "rejected") throw result.reason;
}

const unavailable = () => new Refused({ code: "unavailable" });

/** Downloads the images that are in effect. It returns a function that gives an item's image in base64, or "". @param {string[]} items */
export async function exportImages(items) {
	/** @type {Map<string, string>} */
	const images = new Map();
	await inParallel(items, async item => {
		const url = imageOf(item);
		if (!url) return;
		const response = await fetch(url).catch(() => undefined);
		if (!response?.ok) throw unavailable();
		images.set(item, toBase64(new Uint8Array(await response.arrayBuffer())));
	});
	return (/** @type {string} */ item) => images.get(item) ?? "";
}

/** Returns everything that is in effect, whether it is saved or comes from files. @param {import("../../router.js").Board} board @returns {Promise<ExportedLook>} */
export async function exportLook({ api }) {
	const { colour, links, teams, aliasesOmitted } = await api.call(branding);
	if (aliasesOmitted) throw new Error(words.listTooLarge);
	if (!await refreshBrand()) throw unavailable();
	const ids = brand.collectibles.map(({ id }) => id);
	const items = ["logo", ...ids.map(id => `picture/${id}`), ...teams.map(({ id }) => `team/${id}`)];
	const image = await exportImages(items);
	return {
		colour, links, logo: image("logo"), ...brand.logo && { logoHasName: !!brand.logoHasName },
		pictures: Object.fromEntries(ids.map(id => [id, image(`picture/${id}`)]).filter(([, picture]) => picture)),
		teams: teams.map(({ id, name, aliases }) => ({ id, name, aliases, picture: image(`team/${id}`) })),
	};
}

const listOf = (/** @type {ExportedLook["teams"]} */ teams) => JSON.stringify(teams.map(({ id, name, aliases }) => ({ id, name, aliases })));

/** Validates a file's links, and names the current ones that it lacks. @param {import("../../router.js").Board} board @param {ExportedLook["links"]} links */
async function linkLosses(board, links) {
	if (!links) return [];
	await send(board, { item: "links", dryRun: true }, JSON.stringify(links)).catch(error => {
		const problem = linkProblem(error);
		throw problem ? new Error(rulesWords.setup.badValue({ problem: words.links.title + rulesWords.colon + problem })) : error;
	});
	const lost = (brand.links ?? []).filter(({ url }) => !links.some(link => link.url === url));
	return lost.map(link => words.links.loss({ label: linkLabel(link), url: link.url }));
}

/** Says what attendees lose if this look is imported. @param {import("../../router.js").Board} board @param {ExportedLook} data */
export async function lossesOfLook(board, { logo = "", links, pictures = {}, teams = [] }) {
	const [losses] = await Promise.all([teamLosses(board, listOf(teams)), refreshBrand()]);
	const pictured = new Set(teams.filter(team => team.picture).map(team => team.id));
	const n = brand.collectibles.filter(({ id, picture }) => picture && !pictures[id]).length + (brand.teams ?? []).filter(({ id, picture }) => picture && !pictured.has(id)).length;
	return [...describeLosses(losses), ...await linkLosses(board, links), ...brand.logo && !logo ? [words.logoLoss] : [], ...n ? [words.picturesLoss({ n })] : []];
}

/** Repeats a call after transient errors. @template T @param {import("../../router.js").Board} board @param {(signal: AbortSignal) => Promise<T>} work */
function patiently(board, work) {
	const signal = AbortSignal.any([board.operator.ended, AbortSignal.timeout(patienceMs)]);
	return persist(() => work(signal), { signal });
}

export const bytes = (/** @type {string} */ base64) => base64 && /** @type {BlobPart} */ (fromBase64(base64));

/**
 * Saves exported items, and removes those whose value is "". Call it within changeBranding.
 * @param {import("../../router.js").Board} board @param {import("../../../lib/messages.js").GetBrandingResponse} all the items to replace
 * @param {Map<string, BlobPart>} values by item @param {(done: number, total: number) => void} [progress]
 */
export async function importItems(board, all, values, progress) {
	let done = 0;
	await inParallel([...values], async ([name, value]) => {
		const item = itemIn(all, name);
		await patiently(board, signal => send(board, { item: name, version: item.version, fitted: true, ...!value && { change: removal(item) } }, value, signal));
		progress?.(++done, values.size);
	});
}

/**
 * Makes an exported look the event's own, and removes what it lacks. It is idempotent, so call it again after an error. Apply the rules
 * first, because they decide which collectibles lose a picture.
 * @param {import("../../router.js").Board} board @param {ExportedLook} data @param {(done: number, total: number) => void} [progress]
 */
export async function importLook(board, { colour = "", logo = "", logoHasName = false, links, pictures = {}, teams = [] }, progress = () => {}) {
	const load = () => patiently(board, signal => board.api.call(branding, {}, signal));
	await changeBranding(board, async () => {
		const list = listOf(teams);
		const { version } = itemIn(await load(), "teams");
		const saved = await patiently(board, signal => send(board, { item: "teams", version }, list, signal));
		const all = await load(); // the teams decide which files are pictures
		/** @type {Map<string, BlobPart>} */
		const values = new Map(all.items.filter(({ name }) => name !== "teams" && name !== "logo-has-name" && !name.startsWith("edition/")).map(({ name }) => [name, ""]));
		values.set("colour", colour).set("logo", bytes(logo));
		if (links) values.set("links", JSON.stringify(links));
		for (const [id, picture] of Object.entries(pictures)) values.set(`picture/${id}`, bytes(picture));
		for (const [i, { id }] of saved.teams.entries()) if (teams[i].picture) values.set(`team/${id}`, bytes(teams[i].picture));
		await importItems(board, all, values, progress);
		await patiently(board, () => sendLogoHasName(board, logoHasName));
	});
}
