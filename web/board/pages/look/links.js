/** The form for the organiser's links. Each kind has one field, and any other link has the fields labelN and urlN. */

import { Refused } from "../../../lib/api.js";
import { focus, h } from "../../../lib/ui/draw.js";
import lookWords from "../../../words/board/look.js";
import kindNames from "../../../words/links.js";
import { Editor } from "../../editor.js";
import { FieldErrors } from "../../field.js";
import { card, more } from "../../parts.js";
import { branding, itemIn, save } from "./items.js";
import { sourceLine } from "./source.js";

/** @import { Link } from "../../../lib/brand.js" */

const words = lookWords.links;
const kinds = /** @type {const} */ (["privacy", "conduct", "programme"]);
const maxLinks = 4;
const rows = Array.from({ length: maxLinks }, (_, i) => ({ n: i + 1, label: `label${i}`, url: `url${i}` }));
/** @type {Record<string, string>} */
const labels = {
	...kindNames,
	...Object.fromEntries(rows.flatMap(({ n, label, url }) => [[label, words.label({ n })], [url, words.address({ n })]])),
};

/** @param {Link[]} [links] a gateway of an earlier release sends none @returns {Record<string, string>} */
function valuesOf(links = []) {
	const others = links.filter(link => !kinds.some(kind => kind === link.kind));
	return Object.fromEntries([
		...kinds.map(kind => [kind, links.find(link => link.kind === kind)?.url ?? ""]),
		...rows.flatMap(({ label, url }, i) => [[label, others[i]?.label ?? ""], [url, others[i]?.url ?? ""]]),
	]);
}

/** The links that have any text, each with the names of its fields. @param {Record<string, string>} values */
const entriesOf = values => [
	...kinds.map(kind => ({ fields: { label: kind, url: kind }, link: { kind, label: "", url: values[kind] } })),
	...rows.map(fields => ({ fields, link: { label: values[fields.label], url: values[fields.url] } })),
].filter(({ link }) => (link.label + link.url).trim());

/** Words the gateway's refusal of one link, if that is the error. @param {unknown} error @returns {string | undefined} */
export const linkProblem = error => error instanceof Refused ? words.problems[/** @type {"label"} */ (error.metadata.problem)] : undefined;

/** @param {import("../look.js").Look} look */
export function linksCard({ board, turnTo }) {
	const source = board.store.resource(branding);
	const editor = new Editor(board, {
		name: "look-links",
		labels,
		source,
		read: () => source.value && { version: itemIn(source.value, "links").version, values: valuesOf(source.value.links) },
		save: saveLinks,
	});

	/** @param {Record<string, string>} values @param {string} version */
	async function saveLinks(values, version) {
		const entries = entriesOf(values);
		await save(board, { item: "links", version }, JSON.stringify(entries.map(({ link }) => link))).catch(error => {
			const text = linkProblem(error);
			if (!text) throw error;
			const { fields } = entries[error.metadata.link];
			throw new FieldErrors({ [error.metadata.problem === "label" ? fields.label : fields.url]: text });
		});
	}

	/** Only the organiser can check that a page exists, so a saved address has a link. @param {string} name */
	function drawAddress(name) {
		const saved = source.value?.links?.find(link => link.url === editor.values[name]);
		const ariaLabel = `${words.open}: ${labels[name]}`;
		return editor.field(name, {
			inputMode: "url", autocomplete: "off", autocapitalize: "off", spellcheck: false, placeholder: "https://",
			extra: saved && h("a", { className: "onward", href: saved.url, target: "_blank", rel: "noopener noreferrer", ariaLabel }, words.open),
		});
	}

	function drawFields() {
		const entries = entriesOf(editor.values);
		const used = rows.findLastIndex(row => entries.some(({ fields }) => fields === row)) + 1;
		const shown = rows.slice(0, entries.length < maxLinks ? used + 1 : used);
		return h("div", { className: "stack", onfocusin: () => turnTo("join") },
			kinds.map(drawAddress),
			shown.map(({ label, url }) => h("div", { className: "field-row" }, editor.field(label, { dir: "auto" }), drawAddress(url))));
	}

	return {
		draw: () => card(words.title,
			editor.draw(drawFields, { saveLabel: words.save }),
			sourceLine(board, { name: "links", label: words.title }),
			more(words.more, h("p", {}, words.about))),
		/** The preview needs no addresses, and the typed ones are not yet validated. */
		draft: () => editor.loaded ? { links: entriesOf(editor.values).map(({ link }) => ({ ...link, url: "" })) } : {},
		reveal: () => focus("#look-links input", { preventScroll: true })?.closest(".card")?.scrollIntoView(),
	};
}
