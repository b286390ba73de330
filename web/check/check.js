/** The page that checks a certificate: one that is dropped, chosen or pasted, or comes behind the # of the address. */

import { applyBrand, collectibleName, loadBrand, setTitle, translatedName } from "../lib/brand.js";
import { fromText } from "../lib/bytes.js";
import { check, Flaw, MAX_SIZE, read } from "../lib/certificate.js";
import { make } from "../lib/dom.js";
import { paint } from "../lib/enamel-paint.js";
import { loadParts } from "../lib/enamel-parts.js";
import { picture } from "../lib/face.js";
import { fitsMessage, pack, unpack } from "../lib/link.js";
import { readKeys } from "../lib/merkle.js";
import { settle } from "../lib/offline.js";
import { cosigners, distinct, readWitnesses } from "../lib/witness.js";
import { locale } from "../lib/words.js";
import words from "../words/check.js";
import { copyHeader, copyLimits } from "./copy.js";
import { afterRestore, askGateway } from "./gateway.js";

/** @typedef {import("../lib/certificate.js").Certificate} Certificate */
/** @typedef {import("../lib/certificate.js").Proven} Proven */
/** @typedef {{ witnesses: import("../lib/witness.js").Witness[], trusted: number, quorum: number }} Policy trusted counts distinct keys */

const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const fields = /** @type {Record<"file" | "quorum", HTMLInputElement> & Record<"text" | "key" | "witnesses", HTMLTextAreaElement>} */ (
	Object.fromEntries(["file", "text", "key", "witnesses", "quorum"].map(id => [id, find(`#${id}`)])));

/** @param {keyof HTMLElementTagNameMap} name @param {(Node | string)[]} within */
const element = (name, ...within) => make(name, {}, ...within);

/** @param {"ul" | "ol"} name @param {string[]} items @param {string} kind */
function list(name, items, kind = "") {
	const made = element(name, ...items.map(item => element("li", item)));
	made.className = kind;
	return made;
}

const friends = (/** @type {bigint | number} */ n) => words.friends({ n });
const date = new Intl.DateTimeFormat(locale, { dateStyle: "long", timeStyle: "short" });
/** @param {bigint} ms since the Unix epoch: anything that a log can say */
const when = ms => Number.isNaN(new Date(Number(ms)).valueOf()) ? String(ms) : date.format(Number(ms));

/** The event's name. A short certificate has only its id, so the name comes from the gateway if it runs that event. @param {Certificate} c @param {Proven} [proven] */
const eventOf = (c, proven) => proven?.rules?.name ?? (localStorage.getItem(`event ${c.games}`) || c.games);

/** The collectible in the rules that a full certificate contains. @param {Certificate} c @param {Proven} [proven] */
const collectibleIn = (c, proven) => proven?.rules?.sports.find((/** @type {any} */ sport) => sport.id === c.background);

/** @param {Certificate} c @param {Proven} [proven] */
function nameOf(c, proven) {
	const known = collectibleIn(c, proven);
	return c.medal ? words.medals[/** @type {"gold"} */ (c.medal)] : words.background({ sport: known ? translatedName(known) : collectibleName(c.background) });
}

/** Returns a canvas that shows the medal once its drawing has loaded. @param {string} medal @param {boolean} earned */
function medalOf(medal, earned) {
	const size = 528, canvas = make("canvas", { width: size, height: size, className: earned ? "medal" : "medal unearned" });
	const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
	loadParts().then(parts => paint(pen, parts, { medal }, undefined, size), () => canvas.remove()); // the verdict also names the medal
	return canvas;
}

/** The award's picture and name, and the event. @param {Certificate} c @param {Proven} [proven] undefined = only claimed, so a medal is grey */
function awardOf(c, proven) {
	if (c.copy) return proven?.copy ? copyHeader(proven.copy, eventOf(c), when(proven.stored)) : [];
	const shown = c.medal ? medalOf(c.medal, Boolean(proven))
		: picture("pinfold-background", { sport: c.background, name: collectibleIn(c, proven)?.en ?? "", ...!proven && { locked: "" } });
	shown.ariaHidden = "true";
	return [
		shown, make("p", { className: "award" }, element("bdi", nameOf(c, proven))),
		make("p", { className: "event" }, element("bdi", eventOf(c, proven)), proven && ` · ${friends(proven.friends)}`),
	];
}

/** What the rules say of the award. @param {Certificate} c @param {any} rules */
function ruleOf(c, rules) {
	if (c.medal) return words.medalRule({ friends: friends(rules[c.medal]) });
	const place = 1 + rules.sports.findIndex((/** @type {any} */ sport) => sport.id === c.background);
	const values = { friends: friends(rules.friendsPerBackground), place };
	return rules.starters ? words.starterRule({ ...values, starters: rules.starters }) : words.backgroundRule(values);
}

/** @param {Certificate} c @param {Proven} proven */
function detailsOf(c, { friendships, rules, size, stored }) {
	const proven = c.short ? [c.copy ? words.copy.says : words.says] : [
		words.inLog, words.says, words.tapped({ n: 2 * friendships.length }), words.paired,
		words.rules({ name: rules.name, rule: ruleOf(c, rules) }),
	];
	const open = c.copy ? [words.not[0], words.copy.limits] : [...c.short ? [words.notShort] : words.notFull, ...words.not];
	const about = [
		[words.wearer, c.wearer], [words.games, rules?.name ?? c.games], c.copy ? [words.copy.id, c.copy] : [words.given, when(stored)],
		[words.place, words.placeOf({ seq: c.award, size })],
	];
	const lists = element("div",
		element("section", element("h3", words.proven), list("ul", proven, "proven")),
		element("section", element("h3", words.open), list("ul", open, "open")));
	lists.className = "lists";
	const met = friendships.map(f => `${f.other}: ${when(f.formed)}, ${words.links[f.link]}`);
	return [
		element("dl", ...about.flatMap(([name, value]) => [element("dt", name), element("dd", value)])), lists,
		...met.length ? [element("h3", words.met({ friends: friends(met.length) })), list("ol", met)] : [],
	];
}

/**
 * Shows a verdict. Screen readers announce only its header, and the details start collapsed.
 * @param {string} kind @param {string} title @param {string[]} lines @param {Node[]} award @param {Node[]} details
 */
function show(kind, title, lines = [], award = [], details = []) {
	find("#verdict").hidden = false;
	find("#verdict").className = kind;
	find("#verdict header").replaceChildren(...award, element("h2", title), ...lines.map(line => element("p", line)));
	find("#details").replaceWith(make("details", { id: "details", hidden: !details.length }, element("summary", words.details), ...details));
}

/** Stores the name of this gateway's event. Without it, the page shows the event's id. */
const learnEventName = () => askGateway("GatewayService/GetGames").then(({ games, name }) => name && localStorage.setItem(`event ${games}`, name)).catch(() => {});

/** The keys that this gateway states: its own word. While it is away, those that it stated last. */
async function statedKeys() {
	try {
		const [{ keys }] = await Promise.all([askGateway("AuditService/ListCheckpointKeys"), learnEventName()]);
		localStorage.setItem("stated keys", keys.filter((/** @type {any} */ key) => !key.removed).map((/** @type {any} */ key) => key.publicKey).join("\n"));
	} catch { /* it may have stated some before */ }
	return readKeys(localStorage.getItem("stated keys") ?? "");
}

/** The keys that the visitor brings; none = the field is empty; undefined = it holds something else. */
async function broughtKeys() {
	const keys = await readKeys(fields.key.value).catch(() => undefined);
	fields.key.ariaInvalid = String(!keys);
	find("#wrong").textContent = keys ? "" : words.noKey;
	return keys;
}

/** The witnesses that the visitor requires, or undefined if the fields are invalid. @returns {Promise<Policy | undefined>} */
async function broughtPolicy() {
	const witnesses = await readWitnesses(fields.witnesses.value).catch(() => undefined);
	const trusted = distinct(witnesses ?? []).length, typed = fields.quorum.value.normalize("NFKC").trim();
	const quorum = typed ? Number(typed) : trusted;
	const possible = !typed || /^\d+$/.test(typed) && quorum >= 1 && quorum <= trusted;
	fields.witnesses.ariaInvalid = String(!witnesses);
	fields.quorum.ariaInvalid = String(Boolean(witnesses) && !possible);
	find("#witness-wrong").textContent = !witnesses ? words.noWitnessKey : possible ? "" : words.noQuorum;
	return witnesses && possible ? { witnesses, trusted, quorum } : undefined;
}

const trustInput = () => JSON.stringify([fields.key.value, fields.witnesses.value, fields.quorum.value]);

/** The certificate that is checked, as it came. @type {Uint8Array | undefined} */
let current;

/** Checks the current certificate, and shows the verdict unless another one has come meanwhile. */
async function judge() {
	const file = current, given = trustInput();
	const brought = await broughtKeys(), policy = await broughtPolicy();
	if (!file || !brought || !policy) {
		find("#verdict").hidden = true;
		return;
	}
	const verdict = await verdictOn(file, brought, policy);
	if (file === current && given === trustInput()) show(...verdict);
}

/** The link to a certificate, unless it is so long that messages would cut it off. @param {Uint8Array} file */
async function linkTo(file) {
	const link = /** @type {HTMLAnchorElement} */ (element("a", words.link));
	link.href = `#${await pack(file)}`;
	return fitsMessage(link.href) ? [element("p", link, " ", words.linkShows)] : [];
}

/** @param {Uint8Array} file @param {Map<string, Uint8Array>} brought @param {Policy} policy @returns {Promise<Parameters<typeof show>>} */
async function verdictOn(file, brought, { witnesses, trusted, quorum }) {
	/** @type {Certificate | undefined} */
	let certificate;
	try {
		certificate = read(file);
		if (certificate.background) await loadBrand();
		const keys = brought.size ? brought : await statedKeys().catch(() => undefined);
		if (!keys?.size) return ["", words.unchecked, [words.unreachable], awardOf(certificate)];
		const proven = await check(certificate, keys);
		const names = await cosigners(certificate.checkpoint, witnesses);
		if (names.length < quorum) {
			return ["broken", words.unwitnessed, [words.unwitnessedMeans({ n: names.length, of: trusted, quorum })], awardOf(certificate)];
		}
		const restore = proven.copy && await afterRestore(certificate);
		if (restore === "lost") return ["broken", words.copy.lost, [words.copy.lostMeans]];
		const [origin] = certificate.checkpoint.split("\n", 1);
		const witnessed = quorum ? [words.witnessed({ n: names.length, of: trusted, names: names.join(", "), size: proven.size, origin })] : [];
		const award = awardOf(certificate, proven), details = [...detailsOf(certificate, proven), ...await linkTo(file)];
		const caveats = proven.copy ? copyLimits(proven.copy, restore) : [words.limits];
		const limits = [...witnessed, ...proven.qrTaps ? [words.qr({ n: proven.qrTaps })] : [], ...caveats];
		return brought.size ? ["holds", words.holds, [words.holdsMeans, ...limits], award, details]
			: ["word", words.word, [words.wordMeans({ site: location.host }), ...limits], award, details];
	} catch (error) {
		if (!(error instanceof Flaw)) return ["", words.failed, [words.failedMeans], [], [element("p", String(error))]];
		// A genuine certificate of another event fails against this gateway's keys too, so that does not make it invalid.
		if (error.rule === "checkpoint" && !brought.size) return ["", words.unchecked, [words.otherKey]];
		return ["broken", words.broken, [words.flaws[/** @type {"text"} */ (error.rule)]], [], error.seq ? [element("p", words.at({ seq: error.seq }))] : []];
	}
}

/** @param {Uint8Array | undefined} file */
async function take(file) {
	current = file;
	if (file) show("", words.checking);
	await judge();
	if (file && file === current) find("#verdict").scrollIntoView({ block: "nearest" });
}

/** @param {Blob | undefined} file one that is too large is none, and need not be read to the end */
const takeFile = async file => file && take(new Uint8Array(await file.slice(0, MAX_SIZE + 1).arrayBuffer()));

/** What stands behind the #, if anything does. What cannot be read is no certificate. */
const takeLink = async () => location.hash.length > 1 && take(await unpack(location.hash.slice(1), MAX_SIZE).catch(() => new Uint8Array()));

for (const place of document.querySelectorAll("[data-word]")) place.textContent = String(words[/** @type {"title"} */ (place.getAttribute("data-word"))]);
setTitle(words.title);
void applyBrand();

fields.file.addEventListener("change", () => takeFile(fields.file.files?.[0]));
fields.text.addEventListener("input", () => take(fields.text.value.trim() ? fromText(fields.text.value) : undefined));
for (const field of [fields.key, fields.witnesses, fields.quorum]) field.addEventListener("input", judge);
find("form").addEventListener("submit", event => event.preventDefault()); // Enter in the quorum field would reload the page
addEventListener("hashchange", takeLink);
addEventListener("dragover", event => {
	event.preventDefault();
	document.body.classList.add("over");
});
for (const end of ["dragleave", "drop"]) addEventListener(end, () => document.body.classList.remove("over"));
addEventListener("drop", event => {
	event.preventDefault();
	const text = event.dataTransfer?.getData("text/plain");
	takeFile(event.dataTransfer?.files[0] ?? (text ? new Blob([text]) : undefined));
});

void settle();

// Who opens a link came for the verdict, which then stands first. The page appears with it, so that nothing moves; but nobody waits for
// a slow gateway before an empty page.
if (location.hash.length > 1) {
	find("#lead").replaceWith(find("#verdict"));
	find("#more").append(find("form"));
	find("#more").hidden = false;
}
await Promise.race([takeLink(), new Promise(resolve => setTimeout(resolve, 1000))]);
find("main").hidden = false;
