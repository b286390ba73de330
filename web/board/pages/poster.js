/** The Open joining page: a poster with which anyone can join. #poster?language=LANG chooses the poster's language. */

import { Refused } from "../../lib/api.js";
import { button } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { attach, focusIfLost, h } from "../../lib/ui/draw.js";
import { copyButton } from "../../lib/ui/share.js";
import { lang, languageNames } from "../../lib/words.js";
import common from "../../words/board/console.js";
import words from "../../words/board/poster.js";
import { Editor } from "../editor.js";
import { field, FieldErrors, parseCount } from "../field.js";
import { actions, announce, callout, card, chip, isLocal, more, pageHeader, pageURL, technical } from "../parts.js";
import { sheet } from "./poster/sheet.js";

/**
 * @typedef {import("../../lib/messages.js").Poster} Poster
 * @typedef {import("../../lib/messages.js").PosterAction} Action
 */

const source = "PosterService/GetPoster";
const trading = "OrganiserService/GetTrading";
const defaultCap = 200;
const maxCap = 100_000;

const linkOf = (/** @type {Poster} */ { link, code }) => link || code && `${location.origin}/#pin=${code}`;

/** @param {string} text */
function parseCap(text) {
	const cap = parseCount(text, maxCap);
	if (!cap) throw new FieldErrors({ cap: words.badCap({ max: maxCap }) });
	return cap;
}

/** @param {Poster} poster @returns {keyof typeof words.states} */
function stateOf({ state, closed, joined, cap, room }) {
	if (closed) return "closed";
	if (state === "POSTER_STATE_OFF") return "off";
	if (state !== "POSTER_STATE_ON") return "paused";
	return joined >= cap || !room ? "full" : "on";
}

/** @param {string} text @param {string} [details] for the volunteer */
const warning = (text, details) => callout("warning", h("p", {}, text), details && technical(details));

/** @param {Poster} poster @param {import("../../lib/messages.js").Editions | undefined} editions */
function drawWarnings(poster, editions) {
	const { state, closed, code, joined, cap, guestPins, room } = poster;
	const lacking = cap - joined - room;
	const limited = editions?.on ? editions.places.filter(place => place.limit > place.issued).length : 0;
	const warnings = closed ? [] : [
		state === "POSTER_STATE_RESTORED" && warning(words.restored),
		!guestPins && warning(words.noGuestPins, "Raise --guest-pins above 0."),
		guestPins > 0 && code && lacking > 0 && warning(words.littleRoom({ room }), `Raise --guest-pins to at least ${guestPins + lacking}.`),
		code && isLocal(linkOf(poster)) && warning(words.localLink, "Set --public-url."),
		limited > 0 && warning(words.limitedPlaces({ n: limited })),
	];
	return h("div", { className: "stack", role: "status", hidden: !warnings.some(Boolean) }, warnings);
}

/** @type {Partial<Record<keyof typeof words.states, "good" | "bad">>} */
const tones = { on: "good", full: "bad" };

/** @param {Poster} poster */
function drawStatus(poster) {
	const state = stateOf(poster);
	const joined = words.joined({ joined: poster.joined, cap: poster.cap });
	return h("div", { className: "poster-status" },
		h("p", {}, chip(words.states[state], tones[state]), " ", words.means[state]),
		(poster.code || poster.joined > 0) && [h("strong", {}, joined), h("progress", { max: poster.cap, value: poster.joined, ariaLabel: joined })]);
}

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const resource = board.store.resource(source);
	const preview = sheet();
	const printed = sheet();
	let language = lang;

	/** @param {{ version: string, cap?: number, action?: Action }} request */
	const save = request => resource.save(() => board.api.call("PosterService/SetPoster", request), saved => saved);

	const editor = new Editor(board, {
		name: "poster-cap",
		labels: { cap: words.cap },
		source: resource,
		read() {
			const poster = resource.value;
			return poster && { version: poster.version, values: { cap: String(poster.cap || Math.min(poster.room || defaultCap, defaultCap)) } };
		},
		save: (values, version) => save({ version, cap: parseCap(values.cap) }),
	});

	/** @type {import("../editor.js").Options["save"]} */
	const turnOn = (values, version) => save({ version, cap: parseCap(values.cap), action: "POSTER_ACTION_OPEN" });

	/** @param {Poster} shown @param {Action} action @param {string} done */
	async function change({ version }, action, done) {
		await save({ version, action }).catch(error => {
			throw error instanceof Refused && error.reason === "STALE" ? new Error(words.stale) : error;
		});
		announce(done);
	}

	/** @param {Poster} shown */
	async function revoke(shown) {
		if (!await confirmDanger({ title: words.revokeAsk, lines: words.revokeMeans, confirm: words.revokeNow, cancel: common.cancel })) return;
		await change(shown, "POSTER_ACTION_REVOKE", words.revoked);
		focusIfLost("#poster-cap-save");
	}

	/** @param {Poster} poster */
	const drawControls = poster => actions(
		poster.state === "POSTER_STATE_ON"
			? button(words.pause, { subject: "pause", run: () => change(poster, "POSTER_ACTION_PAUSE", words.means.paused) })
			: button(words.resume, { subject: "resume", run: () => change(poster, "POSTER_ACTION_OPEN", words.means.on) }),
		button(words.revoke, { className: "danger", run: () => revoke(poster) }));

	const drawCap = () => editor.field("cap", { hint: words.capHint, inputMode: "numeric", autocomplete: "off" });

	/** @param {Poster} poster */
	const drawSettings = poster => card(words.title,
		drawStatus(poster),
		poster.code && !poster.closed && drawControls(poster),
		!poster.closed && editor.draw(drawCap, poster.code ? { saveClass: "" } : { saveLabel: words.turnOn, save: turnOn }),
		more(words.limitsTitle, h("ul", { className: "bullets" }, words.limits.map(text => h("li", {}, text)))));

	/** @param {string} chosen */
	function chooseLanguage(chosen) {
		language = chosen;
		location.replace(pageURL("poster", { language }));
	}

	const activeLink = () => resource.value && !resource.value.closed ? linkOf(resource.value) : "";
	const drawPrintout = () => activeLink() && h("div", { className: "printout poster-printout" }, printed.draw(activeLink(), language));

	return {
		needs: [source],
		open(query, left) {
			const wanted = query.get("language") ?? "";
			if (Object.hasOwn(languageNames, wanted)) language = wanted;
			attach(drawPrintout, { signal: left }); // so the browser's own Print command works too
			return board.store.refresh([trading]);
		},
		tick: () => board.store.resource(trading).poll(), // not in needs, because the poster works without the rewards service
		draw() {
			const poster = resource.value;
			const link = activeLink();
			return h("div", { id: "poster" },
				pageHeader(common.pages.poster,
					link && copyButton({ label: words.copyLink, text: link }),
					link && button(words.print, { className: "act", run: () => printed.painted().then(() => print()) })),
				poster && h("div", { className: "split" },
					h("div", { className: "stack" }, drawWarnings(poster, board.store.get(trading)?.editions), drawSettings(poster)),
					card(words.preview,
						preview.draw(link, language),
						field({ label: words.language, options: languageNames, value: language, oninput: event => chooseLanguage(event.target.value) }))));
		},
	};
}
