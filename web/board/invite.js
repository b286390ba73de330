/** The board's panel that turns an attendee list, or a number, into invitations and their files. */

import { Refused } from "../lib/api.js";
import { randomCode } from "../lib/code.js";
import { ask, button, confirmDanger, make, save } from "../lib/dom.js";
import { Gateway, Import, maxInvitations, maxListMiB } from "./invitations.js";
import { publicURL } from "../lib/site.js";
import { inLanguage, lang } from "../lib/words.js";
import * as languages from "../words/invite.js";
import { columnChoices } from "./invite/columns.js";
import { isNewcomer, isUpdate, preview, updateResult } from "./invite/preview.js";

const words = inLanguage(languages);
const number = (/** @type {number} */ n) => n.toLocaleString(lang);
const paragraph = (/** @type {string} */ text, className = "") => make("p", { className }, text);

/** Warns if the links would work only on the gateway's own computer. */
const addressWarning = () => /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(publicURL).hostname) && paragraph(words.localAddress(publicURL), "notice");

/**
 * The panel is hidden unless the operator may invite.
 * @param {{ token: string, may: (...roles: string[]) => boolean }} operator
 * @returns {HTMLElement}
 */
export function invitePanel({ token, may }) {
	const step = make("fieldset"), status = make("p", { role: "status", className: "status" }), bar = make("progress", { hidden: true, ariaLabel: words.title });
	const title = make("h2", { tabIndex: -1 }, words.title);
	const panel = make("section", { id: "invite", hidden: !may("register") }, make("link", { rel: "stylesheet", href: "/web/board/invite.css" }), title, status, bar, step);
	const progress = (/** @type {number} */ part) => { bar.value = part; };
	let event = { games: "", createdMs: 0 }, activity = "";
	const gateway = new Gateway(token, failed => {
		if (event.games && !panel.isConnected) throw new DOMException("the operator signed out", "AbortError");
		status.textContent = failed ? words.retrying : activity;
	});

	/** @param {...(Node | false | undefined)} parts */
	const show = (...parts) => step.replaceChildren(...parts.flatMap(part => part || []));
	/** @param {unknown} [detail] undefined clears the page's problem */
	const report = detail => panel.dispatchEvent(new CustomEvent("problem", { bubbles: true, detail }));

	/** Runs one task at a time, with the controls disabled. @param {string} text @param {() => Promise<unknown>} task */
	async function busy(text, task) {
		const focused = step.contains(document.activeElement) && document.activeElement?.id;
		[status.textContent, activity, bar.hidden, step.disabled] = [text, text, false, true];
		bar.removeAttribute("value");
		if (event.games) report();
		await task().catch(report);
		[status.textContent, bar.hidden, step.disabled] = ["", true, false];
		if (focused !== false && document.activeElement === document.body) (document.getElementById(focused ?? "") ?? title).focus({ preventScroll: true });
	}

	/** Shows a saved import, or else the first step. */
	const begin = () => busy(words.loading, async () => {
		show(make("menu", { className: "retry" }, button(words.retry, begin)));
		event = await gateway.event();
		const saved = await Import.saved(event);
		if (saved) showImport(saved);
		else showStart();
	});

	function showStart() {
		const file = make("input", { id: "attendees", type: "file", accept: ".csv,.tsv,.txt,.xlsx", onchange: () => choose(file.files?.[0]).then(() => { file.value = ""; }) });
		const count = make("input", { id: "anonymous", type: "number", min: "1", max: String(maxInvitations), required: true });
		const form = make("form", {}, make("label", {}, words.howMany, count), make("button", {}, words.createAnonymous));
		form.addEventListener("submit", submission => {
			submission.preventDefault();
			create(Array.from({ length: count.valueAsNumber }, () => ({ identity: `anonymous ${randomCode()}` })));
		});
		show(paragraph(words.about), addressWarning(),
			make("label", { className: "drop" }, make("strong", {}, words.choose), make("small", {}, words.limits(number(maxListMiB), number(maxInvitations))), file),
			make("h3", {}, words.anonymous), paragraph(words.aboutAnonymous), form);
	}

	/** @param {File} [file] */
	async function choose(file) {
		if (!file) return;
		await busy(words.reading, async () => {
			if (file.size > maxListMiB << 20) throw new Error(words.tooLarge(file.name, number(maxListMiB)));
			// A browser refuses to read a file again once it has changed on disk, so keep a copy.
			const content = await file.arrayBuffer().catch(() => Promise.reject(new Error(words.unreadable(file.name))));
			await showList(new File([content], file.name), { sheet: "", columns: {} });
		});
	}

	/** @param {File} file @param {import("./invitations.js").Overrides} overrides */
	async function showList(file, overrides) {
		const heading = make("h3", {}, file.name), cancel = button(words.otherFile, showStart);
		const choices = (/** @type {import("./invitations.js").List} */ list) =>
			columnChoices(list, overrides, changed => busy(words.reading, () => showList(file, changed)));
		try {
			const list = await gateway.read(file, overrides);
			const { element, decided } = preview(list), confirm = button("", () => apply(decided()), { id: "create", className: "act" });
			const label = () => {
				const added = decided().filter(isNewcomer).length, updates = decided().filter(isUpdate).length;
				confirm.textContent = !updates ? words.create(number(added)) : !added ? words.update(number(updates)) : words.createAndUpdate(number(added), number(updates));
				confirm.hidden = !added && !updates;
			};
			element.addEventListener("change", label);
			label();
			show(heading, addressWarning(), choices(list), element, make("menu", { className: "decision" }, confirm, cancel));
		} catch (error) {
			// The previous comparison must go in any case, because it is for other columns.
			const unreadable = error instanceof Refused && error.code === "invalid_argument";
			show(heading, unreadable && make("p", { className: "error", role: "alert" }, error.message.replace(`${error.reason}: `, "")),
				unreadable && choices({ labels: JSON.parse(error.metadata.labels ?? "null") ?? [] }),
				make("menu", {}, !unreadable && button(words.retry, () => busy(words.reading, () => showList(file, overrides))), cancel));
			if (!unreadable) throw error;
		}
	}

	/** @param {Parameters<typeof Import.start>[1]} people */
	const create = people => busy(words.creating, async () => upload(await Import.start(event, people)));

	/**
	 * Updates come first: if they are interrupted, uploading the list again repeats them.
	 * @param {import("./invitations.js").Ticket[]} tickets
	 */
	const apply = tickets => busy(words.applying, async () => {
		const result = updateResult(tickets, await gateway.update(tickets, progress));
		const newcomers = tickets.filter(isNewcomer).map(({ attendee, comparison }) => ({ identity: comparison.newIdentity ?? "", attendee }));
		if (newcomers.length) await upload(await Import.start(event, newcomers), result);
		else show(result, make("menu", {}, button(words.finish, begin, { id: "finish" })));
	});

	/** @param {Import} job @param {Node | false} [updated] the result of the list's updates */
	async function upload(job, updated) {
		show(paragraph(words.safeToReload));
		try {
			await job.upload(gateway, progress);
			if (!job.valid.length) await job.erase();
		} finally {
			showImport(job, updated);
		}
	}

	/** @param {Import} job @param {Node | false} [updated] */
	function showImport(job, updated) {
		const { valid, total, complete } = job;
		const language = make("select", { id: "slip-language" },
			...Object.entries({ en: "English", ja: "日本語", fr: "Français" }).map(([value, name]) => make("option", { value, lang: value, selected: value === lang }, name)));
		const kept = paragraph(job.erased ? words.erased : words.kept, "notice");

		/** @param {string} id @param {string} label @param {() => string} path */
		const download = (id, label, path) => button(label, () => busy(words.preparing, async () => {
			await gateway.event(); // the public address may have changed
			const { name, content } = await gateway.file(path(), valid);
			save(name, content.type, [content]);
			[status.textContent, bar.hidden] = ["", true];
			// A page cannot see whether a download was saved or cancelled.
			if (!complete || job.erased || !await ask(words.wasSaved(name), [words.wasSavedMeans], { yes: words.saved }, words.notYet)) return;
			await job.erase();
			kept.textContent = words.erased;
		}), { id, className: complete ? "act" : "" });

		const finish = button(complete ? words.finish : words.discard, async () => {
			if (!job.erased && !await confirmDanger(words.eraseLinks, [words.eraseMeans], words.erase, words.keep)) return;
			await job.erase();
			await begin();
		}, { id: "finish" });

		show(updated, make("h3", {}, complete ? words.created(number(valid.length)) : words.interrupted(number(valid.length), number(total))),
			complete && valid.length < total && paragraph(words.takenMeanwhile(number(total - valid.length))),
			!complete && make("menu", {}, button(words.resume, () => busy(words.creating, () => upload(job, updated)), { id: "resume", className: "act" })),
			...valid.length ? [paragraph(complete ? words.aboutFiles : words.partialFiles), addressWarning(), make("label", {}, words.slipLanguage, language), make("menu", {},
				download("get-csv", words.csv, () => "csv"),
				download("get-a4", words.slips("A4"), () => `slips?paper=a4&language=${language.value}`),
				download("get-letter", words.slips("Letter"), () => `slips?paper=letter&language=${language.value}`)), complete && kept] : [],
			make("menu", {}, finish));
	}

	panel.addEventListener("dragover", drag => drag.preventDefault());
	panel.addEventListener("drop", drop => {
		drop.preventDefault();
		if (!step.disabled && step.querySelector("#attendees")) choose(drop.dataTransfer?.files[0]);
	});
	if (may("register")) begin();
	return panel;
}
