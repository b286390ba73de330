/** The wearer: the own card and who sees it, sessions, the pin, and what the gateway holds. */

import { Refused } from "../lib/api.js";
import { fromBase64 } from "../lib/bytes.js";
import { ask, button, fill, make, save } from "../lib/dom.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/companion.js";
import { cardForm } from "./card.js";
import { pinForm } from "./pins.js";

/** @typedef {import("../lib/api.js").Message} Message */

const words = inLanguage(languages);
const when = new Intl.DateTimeFormat(lang, { dateStyle: "medium", timeStyle: "short" });

/** What the wearer can always ask for: the data, and to be erased. @param {import("../lib/app.js").App} app @param {import("../companion.js").Pin} pin */
export function rights(app, pin) {
	const wearer = /** @type {string} */ (app.wearer);
	return [
		button(words.export, async () => save("pinfold.json", "application/json", [fromBase64((await app.consent("export", wearer, "ExportMe", {})).file)])),
		button(words.erase, async () => {
			if (!await ask(words.eraseAsk, words.eraseMeans, { yes: words.erase }, words.no)) return;
			await app.consent("erase", wearer, "EraseMe", {});
			await pin.forget();
			location.reload();
		}, { className: "danger" }),
	];
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function me({ app, pin, memory }) {
	const card = make("div");
	const sessions = make("ul", { className: "rows" }), acts = make("ul", { className: "rows" }), blocked = make("ul", { className: "rows" });
	const asked = make("section", { hidden: true }, make("h2", {}, words.asked), acts), shut = make("section", { hidden: true }, make("h2", {}, words.blocked), blocked);

	/** Draws the card once: what the person writes is not to go. One that waits to be sent is newer than what the gateway has. */
	async function drawCard() {
		if (card.hasChildNodes()) return;
		const waits = await memory.waiting("SetCard"), show = (/** @type {Message} */ said) => card.replaceChildren(cardForm(memory, said));
		if (waits) show({ ...waits, version: waits.replaces });
		else await memory.read("GetMyCard", {}, show);
	}

	async function drawSessions() {
		const { sessions: list } = await app.call("ListSessions");
		fill(sessions, list, () => list.map((/** @type {Message} */ s) => make("li", {}, make("span", {}, s.current ? words.thisApp : words.otherApp(s.pin), make("br"),
			make("small", {}, words.used(when.format(Number(s.usedMs))))), s.pin !== pin.id && button(words.lostOther, () => lose(s.pin)),
			button(words.end, async () => {
				if (s.current) return app.end();
				await app.consent("end", s.id, "EndSession", { session: s.id });
				await drawSessions();
			}, { ariaLabel: `${words.end}: ${s.current ? words.thisApp : words.otherApp(s.pin)}` }))));
	}

	async function drawActs() {
		const waiting = (await app.call("ListActs")).acts.filter((/** @type {Message} */ act) => act.state === "ACT_STATE_WAITING");
		asked.hidden = !waiting.length;
		fill(acts, waiting, () => waiting.map((/** @type {Message} */ act) => make("li", {},
			make("span", {}, words.acts[/** @type {"ACT_KIND_PAIR"} */ (act.kind)] ?? act.kind, make("br"), make("small", {}, when.format(Number(act.dueMs)))),
			button(words.refuse, async () => { await app.call("RefuseAct", { id: act.id }); await drawActs(); }))));
	}

	async function drawBlocked() {
		const { blocked: list } = await app.call("ListBlocked");
		shut.hidden = !list.length;
		fill(blocked, list, () => list.map((/** @type {Message} */ pair) => make("li", {}, make("code", {}, pair.wearer.slice(0, 8)),
			button(words.unblock, async () => { await app.call("Unblock", { wearer: pair.wearer, after: pair.lastBlock }); await drawBlocked(); }))));
	}

	/** Reports a pin lost, after which its sessions end, and this one if it is its own. @param {string} lost */
	async function lose(lost) {
		if (!await ask(words.lostAsk, [words.lostMeans], { yes: words.lost }, words.no)) return;
		await app.consent("lost", lost, "ReportLost", { pin: lost });
		if (lost === pin.id) goOn();
		else await drawSessions();
	}

	/** Has the page go on, with another pin. @param {import("../companion.js").Pin} [another] */
	const goOn = another => card.dispatchEvent(new CustomEvent("pin", { bubbles: true, detail: another }));
	const others = make("div", { hidden: true }, asked, make("h2", {}, words.sessions), sessions, shut,
		make("h2", {}, words.data), make("menu", {}, button(words.lost, () => lose(pin.id)), ...rights(app, pin)),
		make("details", {}, make("summary", {}, words.another), make("p", {}, words.anotherMeans), pinForm(goOn)));
	let begun = false;
	return {
		element: make("section", { className: "me" }, make("h1", {}, words.views.me), card, others),
		async refresh(_, anew) {
			if (begun && (!anew || others.hidden)) return;
			begun = true;
			try {
				await drawCard();
				if (begun = app.online) await Promise.all([drawSessions(), drawActs(), drawBlocked()]);
			} catch (error) {
				begun = !(error instanceof Refused);
				if (app.online) throw error;
			} finally {
				others.hidden = false; // at once, so that nothing moves
			}
		},
	};
}
