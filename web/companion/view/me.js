/** Me: what is urgent, and one row for each page about the wearer's card and account. */

import { toText } from "../../lib/bytes.js";
import { grouped } from "../../lib/code.js";
import { button } from "../../lib/ui/action.js";
import { confirmDanger } from "../../lib/ui/dialog.js";
import { h, withProps } from "../../lib/ui/draw.js";
import badgeWords from "../../words/badge.js";
import words from "../../words/companion.js";
import emailWords from "../../words/email.js";
import friendWords from "../../words/friends.js";
import waitingWords from "../../words/waiting.js";
import { setMailLanguage } from "../model/email.js";
import { deleteKeepsakesOf } from "../model/keepsakes.js";
import { unsavedRequests } from "../model/savedscans.js";
import { actName, deviceList, markDevicesReviewed, needsAttention, recovery, refusableActs } from "./account.js";
import { announcementsPage } from "./announcements.js";
import { areBadgesOffered, myBadges } from "./badges.js";
import { cardEditor } from "./card.js";
import { unsentComplaints } from "./complaint.js";
import { download, downloadHelp } from "./download.js";
import { emailSection, isEmailOffered } from "./email.js";
import { savingBox } from "./form.js";
import { blockedPeople, formerContacts } from "./former.js";
import { languageChoice } from "./language.js";
import { eventLinks } from "./links.js";
import { pinForm } from "./pins.js";
import { restrictionNotice } from "./restriction.js";
import { actionButton, actionMenu, dateTime, erasedFlag } from "./screen.js";
import { isLoading, pageRow, subpage } from "./subpage.js";
import { allowTradingButton } from "./trade-allow.js";
import { wearLink } from "./wear.js";
import { erasureWarnings } from "./wearable.js";
import { ownPin } from "./wearing.js";

/**
 * @import { Act, SessionInfo } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

const texts = waitingWords.awaited;

/** What the wearer can always ask for: the data, and to be erased. @param {Visit} visit */
export function rights(visit) {
	const { actions, app } = visit;

	async function exportData() {
		download("rights", { name: "pinfold.json", type: "application/json", content: toText(await actions.exportMe()) });
	}

	async function erase() {
		const lines = [...words.eraseMeans, words.recordKeeps, ...erasureWarnings(visit)];
		if (!await confirmDanger({ title: words.eraseAsk, lines, confirm: words.eraseNow, cancel: words.no })) return;
		const { wearer = "" } = app;
		await actions.eraseMe();
		await deleteKeepsakesOf(wearer);
		sessionStorage.setItem(erasedFlag, "yes");
		location.reload();
	}

	return [
		actionMenu(action => [button(words.export, { action, run: exportData }), button(words.erase, { className: "danger", action, run: erase })]),
		downloadHelp("rights"),
	];
}

/** @param {Visit} visit */
const drawNameChoice = ({ taps }) => taps && [
	savingBox({ label: words.showName, subject: "name with code", stored: !!taps.state.named, save: named => taps.setNamed(named) }),
	h("small", {}, words.showNameMeans),
];

/** Unsaved changes survive a visit to another screen. @param {Visit} visit */
function cardPage(visit) {
	const editor = cardEditor(visit);
	const drawContent = () => [editor.draw(), drawNameChoice(visit)];
	const page = subpage(visit, { name: "card", title: friendWords.card, draw: drawContent, update: editor.update });
	return {
		...page,
		isUnsaved: editor.isUnsaved,
		/** The attribute stops an upgrade from reloading the page. */
		draw: () => withProps(page.draw(), { "data-unsaved": editor.isUnsaved() ? "" : undefined }),
	};
}

/** Signing out deletes what only this device has. @param {Visit} visit @param {SessionInfo} session */
async function endSession(visit, session) {
	const loses = session.current && (unsavedRequests(visit).length > 0 || visit.outbox.notes.some(edit => edit.request.text));
	if (loses && !await confirmDanger({ title: texts.signOutAsk, lines: [texts.signOutMeans], confirm: words.end, cancel: words.no })) return;
	await visit.actions.endSession(session);
}

/** @param {Visit} visit @param {SessionInfo} session */
function drawSession(visit, session) {
	const name = session.current ? words.thisApp : words.otherApp({ id: grouped(session.pin) });
	return h("li", { key: session.id },
		h("span", {}, name, h("br"), !session.current && h("small", {}, words.used({ date: dateTime(session.usedMs) }))),
		allowTradingButton(visit, session, name),
		actionButton(words.end, { ariaLabel: `${words.end}: ${name}`, subject: session.id, run: () => endSession(visit, session) }));
}

/** @param {Visit} visit */
const devicesPage = visit => subpage(visit, {
	name: "devices",
	title: words.devices,
	update: () => markDevicesReviewed(visit),
	draw: () => [
		deviceList(visit),
		h("h2", {}, words.sessions),
		h("ul", { className: "rows" }, visit.store.state.account?.sessions.map(session => drawSession(visit, session))),
		h("details", {}, h("summary", {}, words.another), h("p", {}, words.anotherMeans), pinForm(next => visit.end(next))),
	],
});

/** @param {Visit} visit */
const peoplePage = visit => subpage(visit, {
	name: "people",
	title: words.blockAndReport,
	draw: () => [!visit.store.state.account?.blocked.length && h("p", {}, words.nobodyBlocked), blockedPeople(visit), formerContacts(visit)],
});

/** @param {Visit} visit */
const dataPage = visit => subpage(visit, {
	name: "data",
	title: words.data,
	draw: () => [rights(visit), [words.deskFinds, words.recordKeeps, words.staffReads].map(text => h("p", {}, text))],
});

/** @param {Visit} visit @param {Act} act */
const drawAct = (visit, act) => h("li", { key: act.id },
	h("span", {}, actName(act), h("br"), h("small", {}, words.refuseBy({ date: dateTime(act.dueMs) }))),
	actionButton(words.refuse, { subject: act.id, run: () => visit.actions.refuseAct(act.id) }));

/** What the wearer must see without opening a page. @param {Visit} visit */
function drawUrgent(visit) {
	const acts = refusableActs(visit);
	return h("div", { className: "urgent" },
		acts.length > 0 && h("section", {}, h("h2", {}, words.asked), h("ul", { className: "rows" }, acts.map(act => drawAct(visit, act)))),
		restrictionNotice(visit),
		unsentComplaints(visit));
}

/** @param {Visit} visit */
const drawSupportID = ({ pin }) => h("p", { className: "support" },
	words.supportID, " ", h("code", { id: "support-id" }, grouped(pin.id)),
	h("br"),
	h("small", {}, words.supportIDMeans));

/** @param {Visit} visit */
export function me(visit) {
	const pages = {
		card: cardPage(visit),
		announcements: announcementsPage(visit),
		badge: subpage(visit, { name: "badge", title: badgeWords.badge.title, draw: () => myBadges(visit) }),
		email: subpage(visit, { name: "email", title: emailWords.mail.heading, draw: () => emailSection(visit) }),
		recovery: subpage(visit, { name: "recovery", title: words.keepAccess, draw: () => recovery(visit) }),
		devices: devicesPage(visit),
		people: peoplePage(visit),
		data: dataPage(visit),
	};

	function drawRows() {
		const needs = needsAttention(visit);
		const { address, pendingAddress } = visit.store.state.account?.email ?? {};
		return [
			h("ul", { className: "rows pages" }, pageRow(pages.card, {
				picture: ownPin(visit),
				detail: visit.sharedCard.name || friendWords.unnamed,
				warning: (pages.card.isUnsaved() || needs.card) && friendWords.unsaved,
			})),
			h("ul", { className: "rows pages" },
				pageRow(pages.announcements),
				areBadgesOffered(visit) && pageRow(pages.badge),
				isEmailOffered(visit) && pageRow(pages.email, { detail: address, warning: pendingAddress && emailWords.mail.enterDigits }),
				pageRow(pages.recovery, { warning: needs.recovery && words.saveLink }),
				pageRow(pages.devices, { warning: needs.devices && words.remindDevice }),
				pageRow(pages.people),
				pageRow(pages.data)),
		];
	}

	const draw = () => h("section", { className: "me" },
		h("div", { className: "heading" },
			h("h1", {}, words.views.me),
			wearLink(),
			languageChoice({ save: tag => setMailLanguage(visit, tag), hasUnsavedCard: pages.card.isUnsaved() })),
		h("div", { hidden: isLoading(visit) }, drawUrgent(visit), drawRows(), drawSupportID(visit), eventLinks()));
	return { draw, pages: Object.values(pages) };
}
