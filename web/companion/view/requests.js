/** Friend requests that wait for an answer, received and sent. */

import { arrange, button, confirmDanger, make } from "../../lib/dom.js";
import { requestID } from "../../lib/taps.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/companion.js";
import { dateTime, find, problem, toast } from "./screen.js";

/** @typedef {import("../../lib/taps.js").Received} Received @typedef {import("../../lib/taps.js").Sent} Sent */

const words = inLanguage(languages);
const pageSize = 20;

/** @param {import("../../lib/taps.js").Taps} taps */
export function requests(taps) {
	const received = make("ul", { className: "rows received" }), sent = make("ul", { className: "rows sent" });
	const receivedTitle = make("h2", { hidden: true }, words.received), sentTitle = make("summary"), outbox = make("details", { hidden: true }, sentTitle, sent);
	let shown = pageSize;
	const more = button(words.more, () => { shown += pageSize; return draw(); }, { hidden: true });

	/** @param {Received | Sent} request @param {string} name @param {string} detail @param {[string, () => unknown, string?][]} actions */
	function row(request, name, detail, actions) {
		const block = async () => { if (await confirmDanger(words.blockAsk, [words.blockMeans], words.block, words.no)) await taps.block(request); };
		actions.push([words.block, block, "danger"]);
		return make("li", {}, make("span", {}, make("strong", {}, make("bdi", {}, name)), make("br"), make("small", {}, make("bdi", {}, detail))),
			make("menu", {}, ...actions.map(([text, work, className = ""]) => button(text, work, { className, ariaLabel: `${text}: ${name}` }))));
	}

	/** @param {Received} request */
	const receivedRow = request => row(request, request.name || words.someone, [request.organisation, request.formerFriend && words.formerFriend].filter(Boolean).join(" · "),
		[[words.accept, () => taps.accept(request), "act"], [words.ignore, () => taps.ignore(request)]]);
	/** @param {Sent} request */
	const sentRow = request => row(request, request.name || words.someone, words.sentAt(dateTime(request.sentMs)), [[words.hide, () => taps.dismiss(request)]]);

	async function draw() {
		const state = await taps.state();
		arrange(received, state.received.slice(0, shown).map(request => [requestID(request) + request.name, () => receivedRow(request)]));
		arrange(sent, state.sent.map(request => [request.nonce + request.name, () => sentRow(request)]));
		sentTitle.textContent = `${words.sent} (${state.sent.length})`;
		[receivedTitle.hidden, outbox.hidden, more.hidden] = [!state.received.length, !state.sent.length, state.received.length <= shown];
		find("nav").querySelector("[href='#tap']")?.toggleAttribute("data-badge", state.received.length > 0);
	}

	taps.addEventListener("change", () => void draw().catch(problem));
	taps.addEventListener("request", event => {
		const { name } = /** @type {CustomEvent<Received>} */ (event).detail, reveal = () => received.scrollIntoView({ block: "center" });
		if (taps.isShowing()) void draw().then(() => received.lastElementChild?.scrollIntoView({ block: "nearest" }), problem);
		else toast("#tap", words.newRequest, make("strong", {}, make("bdi", {}, name))).addEventListener("click", () => setTimeout(reveal));
	});
	draw().catch(problem);
	return make("div", { className: "requests", ariaLive: "polite" }, outbox, receivedTitle, received, more);
}
