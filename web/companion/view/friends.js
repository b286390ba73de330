/** Friends, the newest first, with what they share and the wearer's private notes. */

import { toText } from "../../lib/bytes.js";
import { kindOf } from "../../lib/contact.js";
import { arrange, button, confirmDanger, fill, make } from "../../lib/dom.js";
import { searchable, terms } from "../../lib/search.js";
import { inLanguage, lang } from "../../lib/words.js";
import * as languages from "../../words/friends.js";
import { avatar, contacts, met, nameOf, noteField, saveButton } from "./contact.js";
import { download } from "./download.js";
import { earlierContacts } from "./earlier.js";
import { closingNotice, whenDeleted } from "./schedule.js";
import { setText } from "./screen.js";

/** @import { Friend } from "../../lib/messages.js" */

const words = inLanguage(languages);
const pageSize = 50;
const shortTime = new Intl.DateTimeFormat(lang, { weekday: "short", day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });

/** The name, isolated so that its direction does not affect the sentence around it. @param {Friend} friend */
const inSentence = friend => `\u2068${nameOf(friend)}\u2069`;

/** @param {import("../model/visit.js").Visit} visit @returns {import("./screen.js").View} */
export function friends(visit) {
	const { store, actions } = visit, closing = closingNotice(visit);
	const list = make("ul", { className: "friends" });
	const status = make("p", { role: "status", className: "status" });
	const search = make("input", { type: "search", autocomplete: "off", dir: "auto", oninput: render });
	/** Rows are updated in place, so an open row and its half-typed note survive a refresh. @type {Map<string, ReturnType<typeof row>>} */
	const rows = new Map();
	/** @type {WeakMap<Friend, { note: string, text: string }>} */
	const indexed = new WeakMap();
	let limit = pageSize;

	/** @param {Friend} friend */
	function textOf(friend) {
		const { card } = friend, note = visit.note(friend);
		let entry = indexed.get(friend);
		if (entry?.note !== note) {
			const handles = (card?.handles ?? []).flatMap(h => [h.label, kindOf(h), h.text, h.kind === "KIND_PHONE" ? h.link : ""]);
			indexed.set(friend, entry = { note, text: searchable(card?.name ?? "", [card?.organisation ?? "", card?.note ?? "", note, ...handles]) });
		}
		return entry.text;
	}

	/** @param {Friend} friend */
	function row(friend) {
		const { wearer } = friend, summary = make("summary"), shared = make("div"), note = noteField(visit, wearer);
		const element = make("li", {}, make("details", { name: "friend" }, summary, shared,
			make("div", { className: "private" }, make("label", {}, words.privateNote, note.input), note.status),
			make("menu", {}, saveButton(visit, wearer),
				button(words.unfriend, async () => {
					if (await confirmDanger(words.unfriendAsk(inSentence(friend)), [words.unfriendMeans], words.unfriend, words.no)) await actions.unfriend(friend);
				}, { className: "danger" }),
				button(words.block, async () => {
					if (await confirmDanger(words.blockAsk(inSentence(friend)), [words.blockMeans], words.block, words.no)) await actions.block(friend);
				}, { className: "danger" }))));
		/** @param {Friend} latest */
		function update(latest) {
			const { card } = friend = latest, when = met(friend, shortTime), { withoutCards } = store.state.friends ?? {};
			fill(summary, [card, when], () => [avatar(wearer, card?.name), make("div", {}, make("strong", {}, make("bdi", {}, nameOf(friend))),
				card?.organisation && make("span", {}, make("bdi", {}, card.organisation)), when && make("small", {}, when))]);
			fill(shared, [card, withoutCards], () => [...card?.note ? [make("p", { className: "note", dir: "auto" }, card.note)] : [], contacts(friend, withoutCards)]);
			note.update(friend);
		}
		return { element, update };
	}

	function render() {
		if (!store.state.friends) return;
		const all = store.friends, wanted = terms(search.value);
		const found = all.filter(friend => wanted.every(term => textOf(friend).includes(term))), page = new Set(found.slice(0, limit));
		const editing = document.activeElement?.localName === "textarea" && document.activeElement.closest("li"); // that row stays
		arrange(list, all.filter(friend => page.has(friend) || rows.get(friend.wearer)?.element === editing).map(friend => {
			const shown = rows.get(friend.wearer) ?? row(friend);
			rows.set(friend.wearer, shown);
			shown.update(friend);
			return [friend.wearer, () => shown.element];
		}));
		setText(status, !all.length ? words.noFriends : wanted.length ? words.found(found.length) : words.count(all.length));
		setText(keep, store.state.friends.withoutCards ? words.cardsLater : whenDeleted(visit));
		more.hidden = found.length <= limit;
		find.hidden = exports.hidden = keep.hidden = !all.length;
		first.hidden = all.length > 0;
		closing.render();
	}

	const more = button(words.more, () => {
		limit += pageSize;
		render();
	}, { hidden: true });
	const find = make("label", { hidden: true }, words.search, search), keep = make("small");
	const first = make("a", { href: "#tap", className: "act", hidden: true }, words.showCode);
	/** @type {HTMLElement} */
	const exports = make("menu", { hidden: true }, saveButton(visit),
		button(words.exportCSV, async () => download(exports, "friends.csv", "text/csv", toText(await actions.exportFriends()))));
	return { element: make("section", {}, make("h1", {}, words.friends), closing.element, find, status, first, list, more, exports, keep, earlierContacts()), render };
}
