/** The board's panel with the attendees' open reports, which the API calls complaints, and the restricted accounts. */

import { arrange, button, make } from "../lib/dom.js";
import { slot, withNode } from "../lib/message.js";
import boardWords from "../words/board/main.js";
import words from "../words/board/moderation.js";
import { formatTime, zoneVersion } from "./dates.js";
import { actionButton } from "./desk/action.js";
import { showError } from "./errors.js";
import { accountRow } from "./desk/matches.js";
import { knownName, loadNames, personLabel } from "./desk/names.js";
import { describeChange, publicName, restrictionButtons, restrictionTag } from "./desk/restriction.js";

/** @typedef {import("../lib/api.js").Message} Message */

/** A card as text. It has no links, because a reported card may lead to anything. @param {Message} card @param {string} caption @param {HTMLElement} remark */
function drawCard({ name, organisation, note, handles = [] }, caption, remark) {
	const rows = [[boardWords.details.name, name], [boardWords.details.organisation, organisation], [words.note, note],
		...handles.map((/** @type {Message} */ { label, text }) => [label || words.contact, text])].filter(([, text]) => text);
	return make("figure", {}, make("figcaption", {}, caption),
		make("dl", { className: "details" }, ...rows.flatMap(([label, text]) => [make("dt", {}, make("bdi", {}, label)), make("dd", { dir: "auto" }, text)])), remark);
}

/** The card that the reporter sent, and the one that the gateway added. @param {Message} complaint */
function evidence({ account, card, cardVerified, storedCard }) {
	if (!card && !storedCard) return [make("p", { className: "status" }, account.erased ? words.cardErased : words.noCard)];
	return [card && drawCard(card, words.cardSeen, make("small", { className: cardVerified ? "verified" : "bad" }, cardVerified ? words.verified : words.unverified)),
		storedCard && drawCard(storedCard, words.cardStored, make("small", {}, words.cardStoredMeans))].filter(Boolean);
}

/** The wearers who filed the complaints or are reported in them. @param {Message[]} complaints @returns {string[]} */
const peopleIn = complaints => complaints.flatMap(({ account, reporter }) => [account.wearer, reporter]);

/** Adds what a button applies to to its name, for screen readers. @param {HTMLElement} control @param {string} subject */
const about = (control, subject) => Object.assign(control, { ariaLabel: `${control.textContent}: ${subject}` });

/**
 * @param {{ call: import("./board.js").Call, openPerson: (wearer: string) => unknown, staff: (operator: string) => string }} tools
 * @param {(total: number) => void} counted gets the number of open reports
 */
export function moderationPanel({ call, openPerson, staff }, counted) {
	const queue = make("ul", { id: "complaints" }), restricted = make("ul", { id: "restricted" }), queueStatus = make("p", { className: "status" }), restrictedStatus = make("p", { className: "status" });
	const done = make("p", { role: "status", className: "status done" }), failure = make("p", { role: "alert", className: "error" });
	const act = (/** @type {import("./desk/action.js").Action} */ action) => actionButton(action, async (name, response) => {
		await refresh();
		done.textContent = response.notice ?? boardWords.done({ act: boardWords.acts[name][0] });
		done.classList.toggle("bad", !!response.notice);
		if (response.notice) done.scrollIntoView({ block: "nearest" });
	});
	let turn = 0, /** @type {import("./desk/names.js").Names} */ names = {};

	/** @param {Message} account */
	const nameOf = account => account.erased ? words.erased : knownName(names, account.wearer) || account.name || personLabel(names, account.wearer);

	/** @param {Message} complaint @param {string} subject */
	function drawComplaint(complaint, subject) {
		const { id, kind, comment, reporter, filedMs } = complaint, title = words.kinds[/** @type {keyof typeof words.kinds} */ (kind)] ?? words.kinds.COMPLAINT_KIND_OTHER;
		const close = act({ name: "closeComplaint", subject, run: () => call("ModerationService/CloseComplaint", { id }).catch(error => {
			if (error.reason !== "STALE") throw error;
			return { notice: words.complaintChanged };
		}) });
		const name = personLabel(names, reporter), openReporter = button("", () => openPerson(reporter));
		openReporter.append(...withNode(words.reporter({ name: slot }), make("bdi", {}, name)));
		return make("li", {}, make("h4", {}, title, " ", make("small", {}, formatTime(filedMs, "exact"))), comment && make("blockquote", { dir: "auto" }, comment), ...evidence(complaint),
			make("menu", {}, about(openReporter, subject), about(close, `${subject}, ${words.reporter({ name })}`)));
	}

	/** All reports about one account. @param {Message[]} complaints */
	function drawCase(complaints) {
		const { account } = complaints[0], subject = nameOf(account), shownAs = publicName(account);
		const tools = { call, act: (/** @type {import("./desk/action.js").Action} */ action) => act({ ...action, subject }) };
		return make("li", { className: "panel" },
			make("h3", {}, make("bdi", {}, subject), " ", restrictionTag(account)),
			!!shownAs && shownAs !== subject && make("small", {}, words.shownAs, make("bdi", {}, shownAs)),
			make("menu", {}, ...[button(words.openAccount, () => openPerson(account.wearer)), ...account.erased ? [] : restrictionButtons(tools, account)].map(control => about(control, subject))),
			make("ol", {}, ...complaints.map(complaint => drawComplaint(complaint, subject))));
	}

	/** Shows the open reports, grouped by account. @param {Message} response */
	function showQueue({ complaints, total }) {
		/** @type {Map<string, Message[]>} */
		const cases = new Map();
		for (const complaint of complaints) cases.set(complaint.account.wearer, [...cases.get(complaint.account.wearer) ?? [], complaint]);
		arrange(queue, Array.from(cases.values(), group => [JSON.stringify([group, peopleIn(group).map(wearer => names[wearer]), zoneVersion]), () => drawCase(group)]));
		queueStatus.textContent = !total ? words.noComplaints : total > complaints.length ? words.moreComplaints({ n: complaints.length, total }) : words.confidential;
		counted(total);
	}

	/** @param {Message} response */
	function showRestricted({ accounts, total }) {
		arrange(restricted, accounts.map((/** @type {Message} */ account) => {
			const name = nameOf(account), change = account.history.length ? describeChange(account.history.at(-1), staff) : "";
			return [JSON.stringify([account, name, change]), () => accountRow(account, name, change, () => openPerson(account.wearer))];
		}));
		restrictedStatus.textContent = !total ? words.noRestricted : total > accounts.length ? words.moreRestricted({ n: accounts.length, total }) : "";
	}

	async function refresh() {
		const mine = ++turn;
		const results = await Promise.allSettled([call("ModerationService/ListComplaints"), call("ModerationService/FindAccounts", { restricted: true })]);
		const [open, limited] = results.map(result => result.status === "fulfilled" ? result.value : undefined);
		const loaded = await loadNames(call, [...peopleIn(open?.complaints ?? []), ...limited?.accounts.map((/** @type {Message} */ account) => account.wearer) ?? []]);
		if (mine !== turn || document.querySelector("dialog[open]")) return; // a dialog's button must stay, to get its result
		names = loaded;
		if (open) showQueue(open);
		if (limited) showRestricted(limited);
		showError(failure, results.find(result => result.status === "rejected")?.reason);
	}

	return {
		element: make("section", { id: "moderation" }, make("h2", {}, words.complaints), failure, queueStatus, done, queue, make("h2", {}, words.restricted), restrictedStatus, restricted),
		refresh,
	};
}
