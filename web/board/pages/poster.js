/** The Open joining page: a poster with which anyone can join. #poster?language=LANG chooses the poster's language. */

import { Refused } from "../../lib/api.js";
import { button, confirmDanger, copy, fill, make } from "../../lib/dom.js";
import { lang, languageNames } from "../../lib/words.js";
import common from "../../words/board/console.js";
import words from "../../words/board/poster.js";
import { editor } from "../editor.js";
import { field, FieldErrors, parseCount, select } from "../field.js";
import { actions, announce, callout, card, chip, isLocal, more, pageHeader, pageURL, technical } from "../parts.js";
import { sheet } from "./poster/sheet.js";

/**
 * @typedef {import("../../lib/messages.js").Poster} Poster
 * @typedef {import("../../lib/messages.js").PosterAction} Action
 */

const source = "PosterService/GetPoster", defaultCap = 200, maxCap = 100_000;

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

/** @param {Poster} poster @returns {string[][]} each warning, followed by any details for the volunteer */
function warningsOf(poster) {
	const { state, closed, code, joined, cap, guestPins, room } = poster;
	if (closed) return [];
	return [
		state === "POSTER_STATE_RESTORED" ? [words.restored] : [],
		guestPins ? [] : [words.noGuestPins, "Raise --guest-pins above 0."],
		guestPins && code && room < cap - joined ? [words.littleRoom({ room }), `Raise --guest-pins to at least ${guestPins + cap - joined - room}.`] : [],
		code && isLocal(linkOf(poster)) ? [words.localLink, "Set --public-url."] : [],
	].filter(warning => warning.length);
}

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const { api, store, operator: { ended: signal } } = board, current = () => /** @type {Poster} */ (store.get(source));
	const form = editor(board, {
		name: "poster-cap",
		fields: { cap: field(words.cap, make("input", { inputMode: "numeric", autocomplete: "off" }), words.capHint) },
		read() {
			const poster = store.get(source);
			return poster && { version: poster.version, values: { cap: String(poster.cap || Math.min(poster.room || defaultCap, defaultCap)) } };
		},
		save: (values, version) => api.call("PosterService/SetPoster", { version, cap: parseCap(values.cap), action: current().code ? undefined : "POSTER_ACTION_OPEN" }),
	});
	const submit = /** @type {HTMLElement} */ (form.element.querySelector(".act"));

	/** @param {Poster} seen @param {Action} action @param {string} done */
	async function act({ version }, action, done) {
		try {
			await api.call("PosterService/SetPoster", { version, action });
			announce(done);
		} catch (error) {
			throw error instanceof Refused && error.reason === "STALE" ? new Error(words.stale) : error;
		} finally {
			await store.refresh();
		}
	}

	const pause = button("", () => current().state === "POSTER_STATE_ON"
		? act(current(), "POSTER_ACTION_PAUSE", words.means.paused) : act(current(), "POSTER_ACTION_OPEN", words.means.on));
	const revoke = button(words.revoke, async () => {
		const seen = current();
		if (!await confirmDanger(words.revokeAsk, words.revokeMeans, words.revokeNow, common.cancel)) return;
		await act(seen, "POSTER_ACTION_REVOKE", words.revoked);
		submit.focus();
	}, { className: "danger" });
	const copyLink = button(words.copyLink, () => copy(linkOf(current()), copyLink));
	const printNow = button(words.print, () => printed.drawn.then(() => print()), { className: "act" });

	const choice = select(languageNames, { onchange: () => location.replace(pageURL("poster", { language: choice.value })) });
	choice.value = lang;
	const preview = sheet(), printed = sheet(), printout = make("div", { className: "printout poster-printout" }, printed.element);
	const warnings = make("div", { className: "stack", role: "status" }), status = make("div", { className: "poster-status" }), controls = actions(pause, revoke);
	const content = make("div", { className: "split", hidden: true },
		make("div", { className: "stack" }, warnings, card(words.title, status, controls, form.element,
			more(words.limitsTitle, make("ul", { className: "bullets" }, ...words.limits.map(text => make("li", {}, text)))))),
		card(words.preview, preview.element, field(words.language, choice).element));

	/** @param {Poster} poster */
	function drawStatus(poster) {
		const state = stateOf(poster), joined = words.joined({ joined: poster.joined, cap: poster.cap });
		return [
			make("p", {}, chip(words.states[state], state === "on" ? "good" : state === "full" ? "bad" : ""), " ", words.means[state]),
			...poster.code || poster.joined ? [make("strong", {}, joined), make("progress", { max: poster.cap, value: poster.joined, ariaLabel: joined })] : [],
		];
	}

	function render() {
		const poster = store.get(source);
		copyLink.hidden = printNow.hidden = controls.hidden = !poster?.code || poster.closed;
		if (!poster) return;
		const link = poster.closed ? "" : linkOf(poster), texts = warningsOf(poster);
		[content.hidden, warnings.hidden] = [false, !texts.length];
		fill(warnings, texts, () => texts.map(([text, details]) => callout("warning", make("p", {}, text), details && technical(details))));
		fill(status, poster, () => drawStatus(poster));
		form.render();
		form.element.hidden = poster.closed;
		fill(submit, !poster.code, () => [new Text(poster.code ? common.save : words.turnOn)]);
		fill(pause, poster.state, () => [new Text(poster.state === "POSTER_STATE_ON" ? words.pause : words.resume)]);
		submit.classList.toggle("act", !poster.code);
		for (const one of [preview, printed]) one.show(link, choice.value);
		if (!link || !location.hash.startsWith("#poster")) printout.remove();
		else if (!printout.isConnected) document.body.append(printout); // so the browser's own Print command works too
	}

	addEventListener("hashchange", () => printout.remove(), { signal });
	signal.addEventListener("abort", () => printout.remove());
	return {
		element: make("div", { id: "poster" }, pageHeader(common.pages.poster, copyLink, printNow), content), needs: [source], render,
		open(query) {
			const language = query.get("language") ?? "";
			if (Object.hasOwn(languageNames, language)) choice.value = language;
			render();
		},
	};
}
