/** The board's panel with the attendees' open reports, which the API calls complaints, and the restricted accounts. */

import { drawNow, h } from "../lib/ui/draw.js";
import { Resource } from "../lib/ui/resource.js";
import words from "../words/board/moderation.js";
import { actionButton, describeOutcome } from "./desk/action.js";
import { accountName, drawCase } from "./desk/complaints.js";
import { accountRow } from "./desk/matches.js";
import { loadNames, operatorLabel } from "./desk/names.js";
import { describeChange } from "./desk/restriction.js";
import { drawError } from "./errors.js";
import { openPerson } from "./parts.js";
import { reportCount } from "./reportcount.js";

/** @import { Message } from "../lib/api.js" */
/** @import { Call } from "./board.js" */
/** @typedef {{ items: Message[], total: number, names: import("./desk/names.js").Names }} List */

/** @param {Call} call @returns {Promise<List>} */
async function loadComplaints(call) {
	const { complaints, total } = await call("ModerationService/ListComplaints");
	const wearers = complaints.flatMap((/** @type {Message} */ { account, reporter }) => [account.wearer, reporter]);
	return { items: complaints, total, names: await loadNames(call, wearers) };
}

/** @param {Call} call @returns {Promise<List>} */
async function loadRestricted(call) {
	const { accounts, total } = await call("ModerationService/FindAccounts", { restricted: true });
	const wearers = accounts.map((/** @type {Message} */ account) => account.wearer);
	return { items: accounts, total, names: await loadNames(call, wearers) };
}

/** @param {List} list */
function describeComplaints({ items, total }) {
	if (!total) return words.noComplaints;
	return total > items.length ? words.moreComplaints({ n: items.length, total }) : words.confidential;
}

/** @param {List} list */
function describeRestricted({ items, total }) {
	if (!total) return words.noRestricted;
	return total > items.length ? words.moreRestricted({ n: items.length, total }) : "";
}

/** @param {import("./router.js").Board} board */
export function moderationPanel(board) {
	const call = board.api.desk;
	const complaints = new Resource(() => loadComplaints(call));
	const restricted = new Resource(() => loadRestricted(call));
	const count = reportCount(board.api);
	/** @type {import("./desk/restriction.js").Tools} */
	const tools = { call, act: action => actionButton(action, write => perform(action.name, write)) };
	const staff = (/** @type {string} */ name) => operatorLabel(board, name);
	let outcome = { text: "", refused: false };

	complaints.addEventListener("change", () => {
		if (complaints.value && complaints.value.total !== count.value) void count.refresh();
	});

	/** A change can affect both lists. @param {import("./desk/action.js").ActionName} name @param {() => Promise<Message>} write */
	async function perform(name, write) {
		const { notice } = await complaints.save(() => write().finally(() => void restricted.refresh()));
		outcome = { text: describeOutcome(name, { notice }), refused: !!notice };
		if (!notice) return;
		drawNow();
		document.querySelector("#moderation .done")?.scrollIntoView({ block: "nearest" });
	}

	/** The open reports, grouped by account. @param {List} list */
	function drawCases({ items, names }) {
		const wearers = new Set(items.map(({ account }) => account.wearer));
		return Array.from(wearers, wearer => drawCase(tools, names, items.filter(({ account }) => account.wearer === wearer)));
	}

	/** @param {List} list */
	const drawAccounts = ({ items, names }) => items.map(account => accountRow(account, {
		name: accountName(names, account),
		detail: account.history.length ? describeChange(account.history.at(-1), staff) : "",
		open: () => openPerson(account.wearer),
	}));

	const draw = () => h("section", { id: "moderation" },
		h("h2", {}, words.complaints),
		h("p", { role: "alert", className: "error" }, drawError(complaints.error ?? restricted.error)),
		h("p", { className: "status" }, complaints.value && describeComplaints(complaints.value)),
		h("p", { role: "status", className: outcome.refused ? "status done bad" : "status done" }, outcome.text),
		h("ul", { id: "complaints" }, complaints.value && drawCases(complaints.value)),
		h("h2", {}, words.restricted),
		h("p", { className: "status" }, restricted.value && describeRestricted(restricted.value)),
		h("ul", { id: "restricted" }, restricted.value && drawAccounts(restricted.value)));

	return {
		draw,
		refresh: () => Promise.all([complaints.refresh(), restricted.refresh()]),
		poll: () => Promise.all([complaints.poll(), restricted.poll()]),
	};
}
