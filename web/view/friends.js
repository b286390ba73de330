/** Friends, the newest first, with what they share. */

import { fromBase64 } from "../lib/bytes.js";
import { arrange, ask, button, linked, make, save } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/companion.js";

/** @typedef {import("../lib/api.js").Message} Message */

const words = inLanguage(languages);

/** Everything that a friend shares, as text to search in. @param {Message} friend */
const textOf = ({ card, wearer }) => [card?.name, card?.organisation, card?.note, ...(card?.handles ?? []).map((/** @type {Message} */ h) => h.text), wearer]
	.join("\n").toLocaleLowerCase(lang);

/** The first letter of a name, in a colour of that friend's own. @param {string} name @param {string} wearer */
function badge(name, wearer) {
	const made = make("i", { className: "badge", ariaHidden: "true" });
	made.dataset.letter = Array.from(name)[0];
	made.style.setProperty("--hue", String(parseInt(wearer.slice(0, 4), 36) % 360));
	return made;
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function friends({ app, pin, memory }) {
	const list = make("ul", { className: "friends" });
	const status = make("p", { role: "status", className: "status" });
	const search = make("input", { type: "search", autocomplete: "off" });
	/** @type {Message[]} */
	let all = [];
	let token = "", total = 0, drawn = "";

	/**
	 * Gets pages until so many friends are there, or all. Returns whether the pages could be had.
	 * @param {number} wanted @param {Message[]} [got] those before the first page @param {string} [next] its token
	 */
	async function load(wanted, got = [], next = "") {
		const enough = () => got.length >= wanted || !next;
		do {
			const before = got, there = await memory.read("ListFriends", { pageToken: next }, page => {
				[got, next] = [[...before, ...page.friends], page.nextPageToken];
				if (!enough()) return; // the list does not get shorter under who reads it
				[all, token, total] = [got, page.nextPageToken, page.total];
				draw();
			});
			if (!there) return false;
		} while (!enough());
		return true;
	}
	const loadMore = () => load(all.length + 1, all, token);

	/** @param {Message} friend @param {string} method @param {Message} request */
	async function part(friend, method, request) {
		await app.call(method, { ...request, counter: await pin.counter() });
		const others = all.filter(other => other.wearer !== friend.wearer);
		[all, total] = [others, total - all.length + others.length]; // the face may have told it first
		draw();
	}

	/** @param {Message} friend */
	function item(friend) {
		const { card = {}, wearer, friendship } = friend, name = card.name || words.unnamed;
		return make("li", {}, make("details", { name: "friend" },
			make("summary", {}, badge(name, wearer), make("strong", {}, name), card.organisation && make("span", {}, card.organisation)),
			card.note && make("p", { className: "note" }, card.note),
			make("dl", {}, ...(card.handles ?? []).flatMap((/** @type {Message} */ h) => [make("dt", {}, h.label), make("dd", {}, linked(h.text))])),
			make("menu", {},
				button(words.saveContact, async () => save("contact.vcf", "text/vcard", [(await app.call("GetCard", { wearer, vcard: true })).vcard])),
				button(words.unfriend, async () => {
					if (await ask(words.unfriendAsk(name), [words.unfriendMeans], { yes: words.unfriend }, words.no)) await part(friend, "Unfriend", { friendship });
				}, { className: "danger" }),
				button(words.block, async () => {
					if (!await ask(words.blockAsk(name), [words.blockMeans], { yes: words.block }, words.no)) return;
					await part(friend, "Block", { wearer, after: (await app.call("GetPair", { wearer })).lastBlock });
				}, { className: "danger" }))));
	}

	function draw() {
		const wanted = search.value.trim().toLocaleLowerCase(lang);
		const found = wanted ? all.filter(friend => textOf(friend).includes(wanted)) : all;
		arrange(list, found.map(friend => [JSON.stringify(friend), () => item(friend)]));
		status.textContent = wanted ? words.found(found.length.toLocaleString(lang)) : total ? words.count(total.toLocaleString(lang), total === 1) : words.noFriends;
		more.hidden = !token || wanted !== "";
		for (const part of [find, exports]) part.hidden = !total;
		first.hidden = total > 0;
	}

	/** @param {string} name @param {string} type @param {string} format */
	async function exportAll(name, type, format) {
		const parts = [];
		for (let pageToken = ""; pageToken || !parts.length;) {
			const said = await app.call("ExportFriends", { format, pageToken });
			parts.push(fromBase64(said.file));
			pageToken = said.nextPageToken;
			if (!pageToken) break;
		}
		save(name, type, parts);
	}

	const more = button(words.more, loadMore);
	search.addEventListener("input", async () => {
		draw();
		try {
			while (token && search.value && await loadMore()); // what is not there yet may fit, too
		} catch (error) {
			search.dispatchEvent(new CustomEvent("problem", { bubbles: true, detail: error }));
		}
	});
	const find = make("label", { hidden: true }, words.search, search);
	const first = make("a", { href: "#tap", className: "act", hidden: true }, words.tap);
	const exports = make("menu", { hidden: true }, button(words.exportVCard, () => exportAll("friends.vcf", "text/vcard", "EXPORT_FORMAT_UNSPECIFIED")),
		button(words.exportCSV, () => exportAll("friends.csv", "text/csv", "EXPORT_FORMAT_CSV")));
	return {
		element: make("section", {}, make("h1", {}, words.views.friends), find, status, first, list, more, exports),
		async refresh({ friends = 0 }, anew) {
			if (!anew && drawn === `${friends}` && all.length) return;
			await load(all.length);
			if (app.online) drawn = `${friends}`;
		},
	};
}
