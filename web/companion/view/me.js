/** The wearer: the own card and who sees it, the account, sessions, and what the gateway holds. */

import { fromBase64 } from "../../lib/bytes.js";
import { grouped } from "../../lib/code.js";
import { button, confirmDanger, fill, make, save } from "../../lib/dom.js";
import { change } from "../../lib/store.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/companion.js";
import { account, revealFlag } from "./account.js";
import { cardEditor, invitationDetails } from "./card.js";
import { pinForm } from "./pins.js";
import { dateTime } from "./screen.js";

/** @typedef {import("../../lib/api.js").Message} Message */

const words = inLanguage(languages);

/** The sessionStorage key that makes the next page load confirm an erasure. */
export const erasedFlag = "pinfold erased";

/** What the wearer can always ask for: the data, and to be erased. @param {import("../../lib/app.js").App} app @param {import("../companion.js").Pin} pin */
export function rights(app, pin) {
	const wearer = /** @type {string} */ (app.wearer);
	return make("menu", {},
		button(words.export, async () => save("pinfold.json", "application/json", [fromBase64((await app.consent("export", wearer, "ExportMe", {})).file)])),
		button(words.erase, async () => {
			if (!await confirmDanger(words.eraseAsk, words.eraseMeans, words.eraseNow, words.no)) return;
			await app.consent("erase", wearer, "EraseMe", {});
			await (await pin.phonePin())?.forget();
			await pin.forget();
			await change(c => c.delete(["celebrated", wearer]));
			sessionStorage.setItem(erasedFlag, "yes");
			location.reload();
		}, { className: "danger" }));
}

/** @param {import("../companion.js").Visit} visit @returns {import("../companion.js").View} */
export function me(visit) {
	const { app, pin, restart } = visit, card = cardEditor(visit), access = account(visit, reportLost);
	const sessions = make("ul", { className: "rows" }), acts = make("ul", { className: "rows" }), blocked = make("ul", { className: "rows" });
	const asked = make("section", { hidden: true }, make("h2", {}, words.asked), acts), shut = make("section", { hidden: true }, make("h2", {}, words.blocked), blocked);

	async function drawSessions() {
		const { sessions: list } = await app.call("ListSessions");
		fill(sessions, list, () => list.map((/** @type {Message} */ s) => {
			const name = s.current ? words.thisApp : words.otherApp(grouped(s.pin));
			return make("li", {}, make("span", {}, name, make("br"), make("small", {}, words.used(dateTime(s.usedMs)))), button(words.end, async () => {
				if (s.current) return app.end();
				await app.consent("end", s.id, "EndSession", { session: s.id });
				await drawSessions();
			}, { ariaLabel: `${words.end}: ${name}` }));
		}));
	}

	async function drawActs() {
		const waiting = (await app.call("ListActs")).acts.filter((/** @type {Message} */ act) => act.state === "ACT_STATE_WAITING");
		asked.hidden = !waiting.length;
		fill(acts, waiting, () => waiting.map((/** @type {Message} */ act) => make("li", {},
			make("span", {}, words.acts[/** @type {"ACT_KIND_PAIR"} */ (act.kind)] ?? words.acts.other, make("br"), make("small", {}, words.refuseBy(dateTime(act.dueMs)))),
			button(words.refuse, async () => { await app.call("RefuseAct", { id: act.id }); await drawActs(); }))));
	}

	async function drawBlocked() {
		const { blocked: list } = await app.call("ListBlocked");
		shut.hidden = !list.length;
		fill(blocked, list, () => list.map((/** @type {Message} */ pair) => make("li", {}, make("span", {}, words.blockedPerson(pair.wearer.slice(0, 4).toUpperCase())),
			button(words.unblock, async () => { await app.call("Unblock", { wearer: pair.wearer, after: pair.lastBlock }); await drawBlocked(); }))));
	}

	const deskNotice = make("p", { hidden: true }, words.deskFinds);
	async function drawDeskNotice() {
		deskNotice.hidden = !await invitationDetails(app);
	}

	/** Retires a pin, which ends its sessions. @param {string} lost */
	async function reportLost(lost) {
		await app.consent("lost", lost, "ReportLost", { pin: lost });
		if (lost === pin.id) restart();
		else await drawSessions();
	}

	const others = make("div", { hidden: true }, asked, access.element, make("h2", {}, words.sessions), sessions, shut,
		make("details", {}, make("summary", {}, words.another), make("p", {}, words.anotherMeans), pinForm(restart)),
		make("h2", {}, words.data), deskNotice, rights(app, pin));
	let loaded = false;
	return {
		element: make("section", { className: "me" }, make("h1", {}, words.views.me), card.element, others),
		async refresh(_, anew) {
			if (loaded && !anew) return;
			loaded = true;
			try {
				await card.refresh();
				await Promise.all([access.refresh(), ...app.online ? [drawSessions(), drawActs(), drawBlocked(), drawDeskNotice()] : []]);
				loaded = app.online;
			} catch (error) {
				loaded = false;
				if (app.online) throw error;
			} finally {
				others.hidden = false; // at once, so that nothing moves
				if (sessionStorage.getItem(revealFlag)) others.scrollIntoView();
				sessionStorage.removeItem(revealFlag);
			}
		},
	};
}
