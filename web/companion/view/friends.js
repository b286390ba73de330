/** Friends, the newest first, with what they share and the wearer's private notes. */

import { Refused } from "../../lib/api.js";
import { fromBase64 } from "../../lib/bytes.js";
import { kindLabels, kindOf, linkOf } from "../../lib/contact.js";
import { arrange, button, confirmDanger, copy, fill, make, save } from "../../lib/dom.js";
import { FriendList } from "../../lib/friends.js";
import { searchable, terms } from "../../lib/search.js";
import { vcard } from "../../lib/vcard.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/friends.js";
import { clearProblem, kindName, showProblem } from "./card.js";

/** @typedef {import("../../lib/api.js").Message} Message */

const words = inLanguage(languages);
const pageSize = 50;
const graphemes = new Intl.Segmenter();
const shortTime = new Intl.DateTimeFormat(lang, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });
const fullTime = new Intl.DateTimeFormat(lang, { dateStyle: "medium", timeStyle: "short" });

const nameOf = (/** @type {Message} */ { card }) => card?.name || words.unnamed;
/** The name, isolated so that its direction does not affect the sentence around it. @param {Message} friend */
const inSentence = friend => `\u2068${nameOf(friend)}\u2069`;
/** When the two met, or "". @param {Message} friend @param {Intl.DateTimeFormat} format */
const met = ({ metMs }, format) => Number(metMs) ? words.met(format.format(Number(metMs))) : "";

/** The first character of the name, in a colour that depends on the wearer. @param {Message} friend */
function avatar({ card, wearer }) {
	const made = make("i", { className: "badge", ariaHidden: "true" });
	made.dataset.letter = graphemes.segment(card?.name || "?").containing(0)?.segment;
	made.style.setProperty("--hue", String(parseInt(wearer.slice(0, 4), 36) % 360));
	return made;
}

/** A contact as a link, or as text with a copy button. @param {Message} handle */
function contact(handle) {
	const { label, text } = handle, href = linkOf(handle), web = /^http/i.test(href);
	const name = !label || web && kindLabels.includes(label) ? kindOf(handle) || label : label; // a link to elsewhere is not called "Instagram"
	const copier = button(words.copy, () => copy(text, copier));
	return [make("dt", {}, make("bdi", {}, kindName(name))), href
		? make("dd", {}, make("a", { href, dir: "ltr", ...web && { target: "_blank", rel: "noopener noreferrer" } }, text.replace(/^https?:\/\/|\/$/gi, "")))
		: make("dd", {}, make("bdi", {}, text), copier)];
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function friends({ app, pin, memory }) {
	const list = make("ul", { className: "friends" });
	const status = make("p", { role: "status", className: "status" });
	const search = make("input", { type: "search", autocomplete: "off", dir: "auto", oninput: draw });
	const known = new FriendList({ app, memory }, draw, (wearer, state) => {
		if (state instanceof Error) problems.set(wearer, state);
		rows.get(wearer)?.showState(state);
	});
	/** Rows are updated in place, so an open row and its half-typed note survive a refresh. @type {Map<string, ReturnType<typeof row>>} */
	const rows = new Map();
	/** Why a note could not be saved, by wearer. @type {Map<string, Error>} */
	const problems = new Map();
	/** @type {WeakMap<Message, { note: string, text: string }>} */
	const indexed = new WeakMap();
	let limit = pageSize, loadedFor = -1, complete = false, refreshes = 0;

	/** @param {Message} friend */
	function textOf(friend) {
		const { card } = friend, note = known.note(friend);
		let entry = indexed.get(friend);
		if (entry?.note !== note) {
			const handles = (card?.handles ?? []).flatMap((/** @type {Message} */ h) => [h.label, kindOf(h), h.text, h.kind === "KIND_PHONE" ? h.link : ""]);
			indexed.set(friend, entry = { note, text: searchable(card?.name ?? "", [card?.organisation ?? "", card?.note ?? "", note, ...handles]) });
		}
		return entry.text;
	}

	/** @param {string} name of the file @param {Message[]} chosen */
	const saveContacts = (name, chosen) => save(`${name}.vcf`, "text/vcard", chosen.map(friend => {
		const note = known.note(friend).trim();
		return vcard(friend, words.unnamed, [met(friend, fullTime), note && `${words.privateNote}: ${note}`]);
	}));

	/** @param {Message} friend */
	function row(friend) {
		const { wearer } = friend;
		const summary = make("summary"), shared = make("div"), state = make("small", { role: "status" });
		const note = make("textarea", {
			rows: 2, maxLength: 500, dir: "auto", placeholder: words.notePlaceholder, onchange: () => known.sendNote(wearer),
			oninput() {
				state.textContent = "";
				problems.delete(wearer);
				void known.editNote(wearer, note.value);
			},
		});
		/** @param {string} method @param {Message} request */
		async function part(method, request) {
			await app.call(method, { ...request, counter: await pin.counter() });
			await known.remove(wearer);
		}
		const element = make("li", {}, make("details", { name: "friend" }, summary, shared,
			make("div", { className: "private" }, make("label", {}, words.privateNote, note), state),
			make("menu", {},
				button(words.saveContact, () => saveContacts(friend.card?.name?.replace(/[^\p{L}\p{M}\p{N}]+/gu, " ").trim() || "contact", [friend]), { className: "act" }),
				button(words.unfriend, async () => {
					if (await confirmDanger(words.unfriendAsk(inSentence(friend)), [words.unfriendMeans], words.unfriend, words.no)) await part("Unfriend", { friendship: friend.friendship });
				}, { className: "danger" }),
				button(words.block, async () => {
					if (!await confirmDanger(words.blockAsk(inSentence(friend)), [words.blockMeans], words.block, words.no)) return;
					await part("Block", { wearer, after: (await app.call("GetPair", { wearer })).lastBlock });
				}, { className: "danger" }))));
		/** @param {"saved" | "waiting" | Error} now */
		function showState(now) {
			state.textContent = now instanceof Error ? words.unsaved : words[now];
			if (now instanceof Refused && now.reason === "MALFORMED") showProblem(note, now);
			else clearProblem(note);
		}
		const problem = problems.get(wearer);
		if (problem) showState(problem);
		/** @param {Message} latest */
		function update(latest) {
			const { card } = friend = latest, text = known.note(friend), when = met(friend, shortTime);
			fill(summary, [card, when], () => [avatar(friend), make("div", {}, make("strong", {}, make("bdi", {}, nameOf(friend))),
				card?.organisation && make("span", {}, make("bdi", {}, card.organisation)), when && make("small", {}, when))]);
			fill(shared, [card], () => [...card?.note ? [make("p", { className: "note", dir: "auto" }, card.note)] : [],
				...card?.handles?.length ? [make("dl", {}, ...card.handles.flatMap(contact))] : []]);
			if (note !== document.activeElement && note.value !== text) note.value = text;
		}
		return { element, update, showState };
	}

	function draw() {
		if (!known.all) return;
		const { all } = known, wanted = terms(search.value);
		const found = all.filter(friend => wanted.every(term => textOf(friend).includes(term))), page = new Set(found.slice(0, limit));
		const editing = document.activeElement?.localName === "textarea" && document.activeElement.closest("li"); // that row stays
		arrange(list, all.filter(friend => page.has(friend) || rows.get(friend.wearer)?.element === editing).map(friend => {
			const shown = rows.get(friend.wearer) ?? row(friend);
			rows.set(friend.wearer, shown);
			shown.update(friend);
			return [friend.wearer, () => shown.element];
		}));
		const text = !all.length ? words.noFriends : wanted.length ? words.found(found.length) : words.count(all.length);
		if (status.textContent !== text) status.textContent = text; // screen readers announce every change
		more.hidden = found.length <= limit;
		find.hidden = exports.hidden = !all.length;
		first.hidden = all.length > 0;
	}

	async function saveTable() {
		const parts = [];
		let pageToken = "";
		do {
			const page = await app.call("ExportFriends", { format: "EXPORT_FORMAT_CSV_WITH_NOTES", pageToken });
			parts.push(fromBase64(page.file));
			pageToken = page.nextPageToken;
		} while (pageToken);
		save("friends.csv", "text/csv", parts);
	}

	const more = button(words.more, () => {
		limit += pageSize;
		draw();
	});
	const find = make("label", { hidden: true }, words.search, search);
	const first = make("a", { href: "#tap", className: "act", hidden: true }, words.showCode);
	const exports = make("menu", { hidden: true },
		button(words.exportVCard, () => saveContacts("friends", (known.all ?? []).filter(friend => friend.card || known.note(friend)))),
		button(words.exportCSV, saveTable));
	return {
		element: make("section", {}, make("h1", {}, words.friends), find, status, first, list, more, exports),
		async refresh({ friends = 0 }, anew, newest) {
			if (!anew && loadedFor === friends) return;
			const turn = ++refreshes, addition = complete ? newest : undefined;
			[loadedFor, complete] = [friends, false];
			try {
				const page = await addition?.catch(() => undefined);
				if (turn !== refreshes) return;
				const loaded = !!page && await known.prepend(page) || await known.load();
				if (turn === refreshes) complete = loaded;
			} finally {
				if (!complete && turn === refreshes) loadedFor = -1; // try again with the next face
			}
		},
	};
}
