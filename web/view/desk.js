/** The help desk: finds a wearer, shows their timeline, and offers the actions that the operator's roles allow. */

import { Refused } from "../lib/api.js";
import { codeLink, grouped } from "../lib/code.js";
import { ask, button, copy, fill, make } from "../lib/dom.js";
import { qrCode } from "../lib/qr.js";
import { loadPublicURL } from "../lib/site.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/board.js";
import { describeEvent } from "./timeline.js";

/** @typedef {import("../lib/api.js").Message} Message */

const words = inLanguage(languages);
const when = new Intl.DateTimeFormat(lang, { month: "short", day: "numeric", hour: "numeric", minute: "2-digit", second: "2-digit" });
const at = (/** @type {string} */ ms) => when.format(Number(ms));
/** A whole id: of a pin, or of a wearer. */
const whole = /^([0-9a-f]{16}|[a-z2-7]{26})$/;
const request = (/** @type {string} */ id) => id.length === 16 ? { pin: id } : { wearer: id };
/** Pin ids are shown as support ids. @param {string} id */
const shown = id => id.length === 16 ? grouped(id) : id;
const asTyped = { autocomplete: /** @type {"off"} */ ("off"), autocapitalize: "off", spellcheck: false };

/** A choice that is to be made. @param {string} label @param {Record<string, string>} options texts by what they stand for */
const choice = (label, options) => make("label", {}, label, make("select", { required: true }, make("option", { value: "" }),
	...Object.entries(options).map(([value, text]) => make("option", { value }, text))));
/** Why something is taken. @param {string} of the API's name for such reasons @param {...string} reasons */
const reasons = (of, ...reasons) => choice(words.reason, Object.fromEntries(reasons.map(one => [`${of}_${one.toUpperCase()}`, words.reasons[/** @type {"lost"} */ (one)]])));
const revocation = () => reasons("REVOCATION", "fraud", "error");
const identityCheck = () => make("label", { className: "check" }, make("input", { type: "checkbox", required: true }), words.identityChecked);

/** Normalises a typed id, or part of one. It ignores case and separators, and reads O, I and L in a support id as digits. @param {string} text */
function parseID(text) {
	const id = text.normalize("NFKC").toLowerCase().replace(/[^a-z0-9]/g, "");
	return id.length === 16 ? id.replaceAll("o", "0").replace(/[il]/g, "1") : id;
}

/** Words an error for the operator; "" if there is nothing to report. @param {any} error */
export function describeError(error) {
	if (!(error instanceof Refused)) return error?.message ?? "";
	return error.passes ? words.unavailable : error.message.replace(`${error.reason}: `, "");
}

/** Shows a one-time code until the operator closes it. @param {string} title @param {string} instructions @param {Message} issued */
async function showCode(title, instructions, { code, expiresMs, warning = "" }) {
	await loadPublicURL();
	const link = codeLink(code), copyLink = button(words.copyLink, () => copy(link, copyLink));
	return ask(title, [instructions], {}, words.close, make("p", { className: "error", role: "alert" }, warning),
		make("div", { className: "code" }, qrCode(link, words.codeQR), make("output", {}, grouped(code)), copyLink, make("small", {}, words.codeUntil(at(expiresMs)))));
}

/** @param {import("../board.js").Call} call @param {(...roles: string[]) => boolean} may whether the operator has one of these roles */
export function desk(call, may) {
	const who = make("input", { id: "who", type: "search", placeholder: words.who, ariaLabel: words.who, ...asTyped });
	const known = make("datalist", { id: "known" }), done = make("p", { role: "status", className: "status" }), head = make("div");
	const kind = make("select", { ariaLabel: words.about }, ...Object.entries(words.kinds).map(([value, text]) => make("option", { value }, text)));
	const only = make("input", { type: "search", placeholder: words.only, ariaLabel: words.only, ...asTyped });
	const notFound = make("p", { id: "not-found", className: "error", role: "alert" });
	const list = make("ol", { className: "timeline" });
	/** Ids that were shown: of these a part is enough. @type {Set<string>} */
	const seen = new Set();
	/** What happened, the newest first. @type {Message[]} */
	let events = [];
	/** The names of the sports in the rules, by id. @type {Record<string, string>} */
	let sports = {};
	let person = "", next = "", looks = 0;

	async function loadSports() {
		const name = /** @type {const} */ ({ en: "english", ja: "japanese", fr: "french" })[lang];
		const { rules } = await call("GetRules");
		sports = Object.fromEntries(rules.sports.map((/** @type {Message} */ s) => [s.id, s[name] || s.english]));
	}

	/** Shows an error at the search field; "" clears it. @param {string} text */
	function searchError(text) {
		notFound.textContent = text;
		who.ariaInvalid = String(text !== "");
	}

	/** Shows somebody, or the same one as they are now. */
	async function look(id = person) {
		const mine = ++looks;
		const [found, page] = await Promise.all([call("FindWearer", request(id)), call("GetTimeline", request(id)), id === person || loadSports()]);
		if (mine !== looks) return; // somebody else was asked for since
		const older = id === person ? events.filter(e => Number(e.seq) < Number(page.events.at(-1)?.seq)) : [];
		if (!older.length) next = page.nextPageToken;
		if (id !== person) done.textContent = "";
		[person, events] = [id, [...page.events, ...older]];
		fill(head, { ...found, seq: 0 }, () => drawFound(found));
		drawEvents();
		element.hidden = false;
	}

	/** Tells the page what went wrong. @param {unknown} [detail] nothing did */
	const tell = detail => element.dispatchEvent(new CustomEvent("problem", { bubbles: true, detail }));

	/** Looks for who was asked for. @param {string} id */
	async function search(id) {
		const mine = looks + 1;
		try {
			if (!whole.test(id)) throw new Error(words.wanted);
			if (id !== person) only.value = "";
			await look(id);
			who.value = shown(id);
			who.select(); // the next one is typed over it
			searchError("");
			tell();
		} catch (error) {
			if (looks > mine) return; // somebody else was asked for since
			[element.hidden, person] = [true, ""];
			searchError(error instanceof Refused && ["UNKNOWN_PIN", "UNPAIRED_PIN"].includes(error.reason) ? words.notFound : describeError(error));
		}
	}

	/**
	 * A button for an act, which is asked for twice. For what lasts, the end of the id is typed.
	 * @param {keyof typeof words.acts} name @param {string} id what it is about; "" = nobody's @param {boolean} lasts
	 * @param {() => HTMLElement[] | Promise<HTMLElement[]>} choices @param {(...chosen: string[]) => Promise<Message>} work
	 */
	const act = (name, id, lasts, choices, work) => button(words.acts[name][0], async () => {
		const [text, means, instructions = ""] = words.acts[name], end = shown(id).slice(-4), fields = await choices();
		const pattern = end.replace(/[a-z]/gi, letter => `[${letter.toLowerCase()}${letter.toUpperCase()}]`);
		const typed = lasts ? [make("label", {}, words.type(end), make("input", { required: true, pattern, title: end, ...asTyped }))] : [];
		if (!await ask(text, id ? [shown(id), means] : [means], { yes: text }, words.no, ...fields, ...typed)) return;
		const said = await work(...fields.flatMap(field => field.querySelector("select")?.value ?? []));
		if (said.code) await showCode(text, instructions, said);
		if (person) await look();
		done.textContent = said.code ? "" : said.already ? words.already : words.done(text);
		if (document.activeElement === document.body) who.focus(); // the button has gone
	}, { className: lasts ? "danger" : name === "recover" ? "act" : "" });

	/**
	 * Issues the code before it retires the pin, so that no failure leaves the wearer with neither.
	 * @param {string} wearer @param {string} pin @param {string} reason
	 */
	async function replace(wearer, pin, reason) {
		const issued = await call("MakePairingCode", { wearer });
		return call("RetirePin", { pin, reason }).then(() => issued, () => ({ ...issued, warning: words.notRetired }));
	}

	/** @param {Message} pin @param {string} wearer */
	function drawPin({ pin, kind, paired, retired }, wearer) {
		const state = retired !== "0" ? words.retired : paired !== "0" ? words.worn : words.unpaired;
		return make("li", {}, make("span", {}, make("code", {}, shown(pin)), ` ${kind === "PIN_KIND_SOFTWARE" ? words.software : words.hardware}, ${state}`),
			retired === "0" && may("support") && make("menu", {},
				paired !== "0" && act("replace", pin, true, () => [identityCheck(), reasons("RETIREMENT", "lost", "faulty")], reason => replace(wearer, pin, reason)),
				act("retire", pin, true, () => [reasons("RETIREMENT", "lost", "returned", "faulty", "compromised")], reason => call("RetirePin", { pin, reason }))));
	}

	/** Awards that can be taken: medals, and the sports of the rules in force. */
	async function awards() {
		await loadSports();
		return [choice(words.award, { ...words.medals, ...sports }), revocation()];
	}

	/** @param {Message} found */
	function drawFound({ wearer, erased, friends, pins, sessions }) {
		for (const id of [wearer, ...pins.map((/** @type {Message} */ p) => p.pin)]) if (id) seen.add(id);
		known.replaceChildren(...Array.from(seen, id => make("option", { value: shown(id) })));
		const support = !!wearer && !erased && may("support"), direct = !!wearer && !erased && may("direct");
		return [
			make("h2", {}, wearer ? words.wearer : words.nobody, " ", make("code", {}, wearer)),
			make("p", {}, erased ? words.erased : wearer ? words.friends(friends.toLocaleString(lang)) : words.unpairedMeans),
			...support ? [make("p", { className: "recover" }, act("recover", wearer, false, () => [identityCheck()], () => call("MakePairingCode", { wearer })),
				make("small", {}, words.recoverHint))] : [],
			make("ul", { className: "rows" }, ...pins.toSorted((/** @type {Message} */ a, /** @type {Message} */ b) => b.paired - a.paired).map((/** @type {Message} */ pin) => drawPin(pin, wearer))),
			make("details", { hidden: !wearer || erased }, make("summary", {}, words.sessions(sessions.length.toLocaleString(lang)), (support || direct) && words.else),
				make("ul", { className: "rows" }, ...sessions.map((/** @type {Message} */ s) => make("li", {}, words.session(shown(s.pin), at(s.usedMs))))), make("menu", {},
				support && act("endSessions", wearer, false, () => [], () => call("EndSessions", { wearer })),
				direct && act("award", wearer, true, awards, (award, reason) => call("RevokeAward", { wearer, reason, [award.startsWith("MEDAL_") ? "medal" : "background"]: award })),
				direct && act("erase", wearer, true, () => [], () => call("EraseWearer", { wearer })))),
		];
	}

	/** What happened of the kind that is asked for, and with whom: a pin stands in the taps alone, its wearer in all else. */
	function wanted() {
		const text = only.value.trim().toLowerCase(), id = parseID(text);
		const named = events.filter(e => id && `${e.detail?.peerPin} ${e.other}`.includes(id) || describeEvent(e, sports).toLowerCase().includes(text));
		const [lines, others] = [new Set(named), new Set(named.map(e => text && e.other))];
		return events.filter(e => (!kind.value || e.kind === kind.value) && (lines.has(e) || e.other && others.has(e.other)));
	}

	function drawEvents() {
		const ended = new Set(events.filter(e => e.kind === "EVENT_KIND_FRIENDSHIP").map(e => e.friendship)), lines = wanted();
		more.hidden = !next;
		fill(list, lines, () => lines.map(event => {
			const { kind, storedMs, pin, other, operator, friendship } = event;
			const formed = kind === "EVENT_KIND_TAP" && friendship !== "0";
			return make("li", { className: formed ? "formed" : "" }, make("time", {}, at(storedMs)), make("p", {}, describeEvent(event, sports)), make("small", {},
				operator && make("span", {}, words.by(operator)), pin && make("span", {}, words.pin(shown(pin))), other && button(words.other(other.slice(0, 8)), () => search(other)),
				formed && !ended.has(friendship) && may("direct") && act("friendship", friendship, true, () => [revocation()], reason => call("RevokeFriendship", { friendship, reason }))));
		}));
	}

	/** Gets what happened before, until there is something more to see; of two people everything. */
	async function before() {
		const of = person, had = wanted().length;
		while (next && of === person && (only.value || wanted().length === had)) {
			const page = await call("GetTimeline", { ...request(of), pageSize: 200, pageToken: next });
			if (of === person) [events, next] = [[...events, ...page.events], page.nextPageToken];
		}
		drawEvents();
	}
	const narrow = () => {
		drawEvents();
		if (only.value || !wanted().length) more.click();
	};

	const more = button(words.more, before);
	const element = make("section", { id: "desk", hidden: true }, head, done,
		make("header", {}, make("h3", {}, words.timeline), kind, only), make("p", { className: "status" }, words.notArrived), list, more);
	const form = make("form", { role: "search" }, may("support", "audit") ? who : words.mayNotFind, known,
		may("register") && act("pinCode", "", false, () => [], () => call("MakePinCode")), notFound);
	const typed = () => parseID(who.value);
	who.setAttribute("aria-describedby", notFound.id);
	kind.addEventListener("change", narrow);
	only.addEventListener("input", narrow);
	for (const field of [who, only]) field.setAttribute("list", "known");
	who.addEventListener("input", () => {
		searchError("");
		if (whole.test(typed())) search(typed());
		if (!who.value) [element.hidden, person] = [true, ""];
	});
	form.addEventListener("submit", event => {
		event.preventDefault();
		const fit = Array.from(seen).filter(id => id.includes(typed()));
		search(fit.length === 1 ? fit[0] : typed());
	});
	return { form, element, refresh: async () => person && !document.querySelector("dialog") && look().catch(tell) };
}
