/** Me: what is urgent, and one row for each page about the wearer's card and account. */

import { toText } from "../../lib/bytes.js";
import { grouped } from "../../lib/code.js";
import { button, confirmDanger, fill, make } from "../../lib/dom.js";
import badgeWords from "../../words/badge.js";
import words from "../../words/companion.js";
import emailWords from "../../words/email.js";
import friendWords from "../../words/friends.js";
import waitingWords from "../../words/waiting.js";
import { setMailLanguage } from "../model/email.js";
import { deleteKeepsakesOf } from "../model/keepsakes.js";
import { unsavedRequests } from "../model/savedscans.js";
import { actName, deviceList, needsAttention, recovery, refusableActs } from "./account.js";
import { announcementsPage } from "./announcements.js";
import { myBadges } from "./badges.js";
import { cardEditor } from "./card.js";
import { unsentComplaints } from "./complaint.js";
import { download } from "./download.js";
import { emailSection } from "./email.js";
import { box } from "./form.js";
import { blockedPeople, formerContacts } from "./former.js";
import { languageChoice } from "./language.js";
import { pinForm } from "./pins.js";
import { restrictionNotice } from "./restriction.js";
import { dateTime, erasedFlag, problem } from "./screen.js";
import { isLoading, subpage } from "./subpage.js";
import { wearLink } from "./wear.js";
import { ownPin } from "./wearing.js";

/**
 * @import { Act, SessionInfo } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

const texts = waitingWords.awaited;

/** What the wearer can always ask for: the data, and to be erased. @param {Visit} visit */
export function rights({ actions, app }) {
	/** @type {HTMLElement} */
	const menu = make("menu", {},
		button(words.export, async () => download(menu, "pinfold.json", "application/json", toText(await actions.exportMe()))),
		button(words.erase, async () => {
			if (!await confirmDanger(words.eraseAsk, words.eraseMeans, words.eraseNow, words.no)) return;
			const { wearer = "" } = app;
			await actions.eraseMe();
			await deleteKeepsakesOf(wearer);
			sessionStorage.setItem(erasedFlag, "yes");
			location.reload();
		}, { className: "danger" }));
	return menu;
}

/** The editor stays in the document, so unsaved changes survive a visit to another screen. @param {Visit} visit */
function cardPage(visit) {
	const { taps } = visit, card = cardEditor(visit), named = box(words.showName);
	named.input.addEventListener("change", () => taps?.setNamed(named.input.checked).catch(problem));
	const page = subpage(visit, "card", friendWords.card, [card.element, taps && named.row, taps && make("small", {}, words.showNameMeans)], () => {
		card.render();
		named.input.checked = !!taps?.state.named;
	});
	return {
		...page,
		isUnsaved: card.isUnsaved,
		/** The attribute stops an upgrade from reloading the page. @param {AbortSignal} signal */
		open: signal => signal.addEventListener("abort", () => page.element.toggleAttribute("data-unsaved", card.isUnsaved())),
	};
}

/** @param {Visit} visit */
function devicesPage(visit) {
	const { actions, store } = visit, devices = deviceList(visit), sessions = make("ul", { className: "rows" });

	/** Signing out deletes what only this device has. @param {SessionInfo} session */
	async function end(session) {
		const loses = session.current && (unsavedRequests(visit).length > 0 || visit.outbox.notes.some(edit => edit.request.text));
		if (!loses || await confirmDanger(texts.signOutAsk, [texts.signOutMeans], words.end, words.no)) await actions.endSession(session);
	}

	/** @param {SessionInfo} session */
	function sessionRow(session) {
		const name = session.current ? words.thisApp : words.otherApp({ id: grouped(session.pin) });
		return make("li", {}, make("span", {}, name, make("br"), !session.current && make("small", {}, words.used({ date: dateTime(session.usedMs) }))),
			button(words.end, () => end(session), { ariaLabel: `${words.end}: ${name}` }));
	}

	const another = make("details", {}, make("summary", {}, words.another), make("p", {}, words.anotherMeans), pinForm(next => visit.end(next)));
	return subpage(visit, "devices", words.devices, [devices.element, make("h2", {}, words.sessions), sessions, another], () => {
		const all = store.state.account?.sessions ?? [];
		devices.render();
		fill(sessions, all, () => all.map(sessionRow));
	});
}

/** @param {Visit} visit */
function peoplePage(visit) {
	const blocked = blockedPeople(visit), former = formerContacts(visit), nobody = make("p", {}, words.nobodyBlocked);
	return subpage(visit, "people", words.blockAndReport, [nobody, blocked.element, former.element], () => {
		blocked.render();
		former.render();
		nobody.hidden = !blocked.element.hidden;
	});
}

/** @param {Visit} visit */
function dataPage(visit) {
	const deskNotice = make("p", {}, words.deskFinds);
	return subpage(visit, "data", words.data, [rights(visit), deskNotice], () => { deskNotice.hidden = !visit.store.state.account?.attendee; });
}

/** What the wearer must see without opening a page. @param {Visit} visit */
function urgentNotices(visit) {
	const restricted = restrictionNotice(visit), unsent = unsentComplaints(visit);
	const acts = make("ul", { className: "rows" }), asked = make("section", { hidden: true }, make("h2", {}, words.asked), acts);
	/** @param {Act} act */
	const actRow = act => make("li", {},
		make("span", {}, actName(act), make("br"), make("small", {}, words.refuseBy({ date: dateTime(act.dueMs) }))),
		button(words.refuse, () => visit.actions.refuseAct(act.id)));
	return {
		element: make("div", { className: "urgent" }, asked, restricted.element, unsent.element),
		render() {
			const waiting = refusableActs(visit);
			asked.hidden = !waiting.length;
			fill(acts, waiting, () => waiting.map(actRow));
			restricted.render();
			unsent.render();
		},
	};
}

/** @param {Visit} visit */
export function me(visit) {
	const badges = myBadges(visit), address = emailSection(visit), link = recovery(visit), urgent = urgentNotices(visit), worn = ownPin(visit);
	const card = cardPage(visit), devices = devicesPage(visit);
	const badge = subpage(visit, "badge", badgeWords.badge.title, [badges.element], badges.render);
	const email = subpage(visit, "email", emailWords.mail.heading, [address.element], address.render);
	const keep = subpage(visit, "recovery", words.keepAccess, [link.element], link.render);
	const others = [announcementsPage(visit), badge, email, keep, devices, peoplePage(visit), dataPage(visit)];
	card.link.prepend(worn.element);

	const language = languageChoice({ save: tag => setMailLanguage(visit, tag), hasUnsavedCard: card.isUnsaved });
	const content = make("div", { hidden: true }, urgent.element,
		make("ul", { className: "rows pages" }, card.row), make("ul", { className: "rows pages" }, ...others.map(page => page.row)),
		make("p", { className: "support" }, words.supportID, " ", make("code", { id: "support-id" }, grouped(visit.pin.id)), make("br"), make("small", {}, words.supportIDMeans)));
	return {
		element: make("section", { className: "me" }, make("div", { className: "heading" }, make("h1", {}, words.views.me), wearLink(), language), content),
		pages: [card, ...others],
		render() {
			const needs = needsAttention(visit), { address: confirmed = "", pendingAddress } = visit.store.state.account?.email ?? {};
			content.hidden = isLoading(visit);
			urgent.render();
			worn.render();
			[badge.row.hidden, email.row.hidden] = [!badges.isOffered(), !address.isOffered()];
			card.describe(visit.sharedCard.name || friendWords.unnamed, card.isUnsaved() || needs.card ? friendWords.unsaved : "");
			email.describe(confirmed, pendingAddress && emailWords.mail.enterDigits);
			keep.describe("", needs.recovery ? words.saveLink : "");
			devices.describe("", needs.devices ? words.remindDevice : "");
		},
	};
}
