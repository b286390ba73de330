/** The import of an attendee list: choosing a file and a list, the preview, and applying it. */

import { Refused } from "../../../lib/api.js";
import { Action, button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focus, focusIfLost, h } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { Resource } from "../../../lib/ui/resource.js";
import guestWords from "../../../words/board/guests.js";
import words from "../../../words/board/guest-import.js";
import { describeError, drawError } from "../../errors.js";
import { field, fieldErrors, parseCount } from "../../field.js";
import { actions, callout, card, linkButton, pageHeader, pageURL, progress } from "../../parts.js";
import { choiceControls, noChoices } from "./choices.js";
import { noticeText } from "./notices.js";
import { sortNotices } from "./questions.js";
import { groupSize, previewCard } from "./report.js";
import { explain, isClosed, mailingWarning } from "./status.js";

/**
 * @import { ImportGuestsResponse, ImportOptions, ListGuestListsResponse } from "../../../lib/messages.js"
 * @typedef {{ options: ImportOptions, content: Blob, response: ImportGuestsResponse }} Preview
 */

// The limits of ImportGuests.
const maxListMiB = 16;
const maxInvitations = 25_000;

/** A browser refuses to read a file again once it has changed on disk, so the import uses a copy. @param {File} file */
async function copyFile(file) {
	const { name } = file;
	if (file.size > maxListMiB << 20) throw new Error(words.tooLarge({ name, size: maxListMiB }));
	const content = await file.arrayBuffer().catch(() => undefined);
	if (!content?.byteLength) throw new Error(words.unreadable({ name }));
	return new File([content], name);
}

/** Asks for confirmation if the import stops any links. @param {ImportGuestsResponse} response */
async function confirmStops(response) {
	const cancelled = groupSize(response, "deactivated");
	const replaced = groupSize(response, "new_link");
	if (!cancelled && !replaced) return true;
	const warnings = response.notices.filter(({ code }) => code === "filtered_export").map(noticeText);
	const lines = [...warnings, words.stops({ cancelled, replaced })];
	return confirmDanger({ title: words.stopTitle, lines, confirm: words.stopYes, cancel: guestWords.goBack });
}

/** @param {unknown} error */
function drawFailure(error) {
	if (error instanceof Refused && error.reason === "UPLOAD_TOO_LARGE") return words.tooManyRows({ rows: maxInvitations });
	return explain(error) === describeError(error) ? drawError(error) : explain(error);
}

/** @param {import("../../router.js").Board} board @param {(list: string, response: ImportGuestsResponse) => void} imported */
export function importView({ api, store }, imported) {
	const lists = store.resource("GuestService/ListGuestLists");
	const file = new Resource(copyFile);
	const preview = new Resource(loadPreview, { keepPrevious: true });
	const applying = new Action();
	const controls = choiceControls({ get: () => choices, set: setChoices, useList });
	let choices = noChoices();
	let forgetChoices = false;
	let sync = false;
	/** The list that the organiser chose, which is "" for a new one. @type {string | undefined} */
	let chosenList;
	let newList = { name: String(words.defaultList), error: "" };
	let howMany = { text: "", error: "" };
	/** The number of invitations without names in the preview. */
	let anonymous = 0;
	/** Whether the gateway refused the previous preview because the guests had changed. */
	let wasStale = false;
	/** An import creates its list before it ends, so the form shows the earlier lists meanwhile. @type {ListGuestListsResponse | undefined} */
	let listsBefore;
	/** Aborts when the organiser leaves the import. @type {AbortSignal | undefined} */
	let left;

	const knownLists = () => (applying.busy ? listsBefore : lists.value)?.lists ?? [];
	/** The preview, if it is for the options on screen. */
	const currentPreview = () => preview.loading || preview.error ? undefined : preview.value;

	/** The existing list to import into, or "". A preview stays with its list if someone else creates another. */
	function existingList() {
		const largest = knownLists().toSorted((a, b) => b.guests - a.guests)[0];
		const wanted = chosenList ?? preview.key?.list ?? largest?.name;
		return knownLists().some(({ name }) => name === wanted) ? wanted : "";
	}

	/** @param {ImportOptions} options @param {AbortSignal} signal @returns {Promise<Preview>} */
	async function loadPreview(options, signal) {
		const content = file.value ?? new Blob();
		const response = await api.upload("GuestService/ImportGuests", { options }, content, signal);
		return { options, content, response };
	}

	/** @returns {ImportOptions} */
	function chosenOptions() {
		const { answer, ...known } = choices; // an older gateway refuses this field
		return {
			list: existingList() || newList.name.trim().replace(/\s+/g, " "),
			choices: /** @type {typeof choices} */ (answer.length ? choices : known),
			forgetChoices,
			sync: sync && !!file.value && !!existingList(),
			count: anonymous,
		};
	}

	async function updatePreview() {
		const options = chosenOptions();
		const hasSource = !!file.value || anonymous > 0;
		applying.dismiss();
		wasStale = false;
		newList.error = hasSource && !options.list ? words.needsName : "";
		if (!hasSource || !options.list) return preview.clear();
		if (preview.error) preview.clear(); // the preview before the error must not come back
		await preview.open(options);
		explainName(preview.error);
	}

	/** Shows the gateway's refusal of the list's name beside its field. @param {unknown} error */
	function explainName(error) {
		const text = fieldErrors(error)["options.list"];
		if (!text) return;
		newList.error = text;
		focus("#import-list-name");
	}

	/** Continues at the next question if the control that was pressed has gone. */
	function focusPreview() {
		const response = currentPreview()?.response;
		if (!response) return;
		const hasQuestion = !response.problem && sortNotices(response).questions.length > 0;
		focusIfLost(hasQuestion ? "#import-question" : "#import-preview", { preventScroll: true });
	}

	/** @param {typeof choices} changed @param {{ forget: boolean }} [options] */
	async function setChoices(changed, options) {
		choices = changed;
		if (options?.forget) forgetChoices = true;
		await updatePreview();
		focusPreview();
	}

	/** @param {string} list */
	async function useList(list) {
		chosenList = list;
		if (!list && newList.name === words.defaultList) newList.name = "";
		if (!list) focus("#import-list-name");
		await updatePreview();
		focusPreview();
	}

	/** @param {boolean} checked */
	function setSync(checked) {
		sync = checked;
		return updatePreview();
	}

	function clearSource() {
		file.clear();
		preview.clear();
		applying.dismiss();
		anonymous = 0;
		wasStale = false;
	}

	/** @param {File} [chosen] */
	async function chooseFile(chosen) {
		if (!chosen || applying.busy) return;
		if (preview.key) chosenList = existingList();
		clearSource();
		choices = noChoices();
		forgetChoices = false;
		if (await file.open(chosen)) await updatePreview();
	}

	/** @param {Event} event */
	async function previewAnonymous(event) {
		event.preventDefault();
		const n = parseCount(howMany.text, maxInvitations);
		if (!n) {
			howMany.error = words.badCount({ most: maxInvitations });
			return;
		}
		file.clear();
		anonymous = n;
		await updatePreview();
	}

	/** @param {Preview} shown */
	async function confirmImport(shown) {
		if (shown !== currentPreview()) return; // the press has left the field with the list's name, which starts another preview
		if (await confirmStops(shown.response)) await applying.run(() => apply(shown).catch(recover));
		if (wasStale) focusPreview();
	}

	/** @param {Preview} shown */
	async function apply({ options, content, response }) {
		listsBefore = lists.value;
		await lists.save(async () => imported(options.list, await api.upload("GuestService/ImportGuests", { options, apply: response.token }, content)));
		clearSource();
		chosenList = undefined;
		sync = false;
		if (!left?.aborted) location.assign(pageURL("guests"));
	}

	/** @param {unknown} error why an import failed */
	async function recover(error) {
		if (error instanceof Refused && error.reason === "STALE") {
			await updatePreview();
			wasStale = true;
			if (left?.aborted) throw new Error(words.stale);
			return;
		}
		explainName(error);
		throw error instanceof Refused && error.passes ? new Error(words.interrupted) : error;
	}

	const drawPicker = () => h("label", { className: "drop" },
		h("input", {
			id: "guest-file", type: "file", className: "unseen", accept: ".csv,.tsv,.txt,.xlsx",
			async onchange({ target }) {
				await chooseFile(target.files?.[0]);
				target.value = ""; // the same file can be chosen again
			},
		}),
		h("strong", {}, file.value?.name ?? words.choose),
		h("small", {}, file.value ? words.chooseOther : words.limits({ size: maxListMiB, rows: maxInvitations })));

	function drawListFields() {
		const list = existingList();
		const options = new Map(knownLists().map(({ name }) => [name, name])).set("", words.newList);
		const hasLists = options.size > 1;
		return [
			hasLists && field({ label: words.list, hint: words.listHint, options, ...bind(list, useList) }),
			!list && field({
				id: "import-list-name", label: words.listName, error: newList.error, maxLength: 100, onchange: updatePreview,
				...bind(newList.name, name => newList = { name, error: "" }),
			}),
			!list && hasLists && callout("warning", h("p", {}, words.secondList)),
			list && !anonymous && field({ label: words.sync, hint: words.syncHint, ...bind(sync, setSync) }),
		];
	}

	const drawAnonymous = () => h("details", { hidden: !!file.value },
		h("summary", {}, words.anonymous),
		h("form", { className: "stack", onsubmit: previewAnonymous },
			field({
				label: words.howMany, hint: words.howManyHint, error: howMany.error, inputMode: "numeric", autocomplete: "off",
				...bind(howMany.text, text => howMany = { text, error: "" }),
			}),
			actions(h("button", {}, words.previewAnonymous))));

	/** @param {Preview} shown */
	function drawImportButtons(shown) {
		const disabled = !!lists.value?.importing && !applying.busy;
		const n = sortNotices(shown.response).questions.length;
		const run = () => confirmImport(shown);
		return [
			button(disabled ? words.otherImport : words.apply, { className: "act", disabled, subject: shown.response.token, run }),
			n > 0 && button(words.unanswered({ n }), { className: "plain", run: () => focus("#import-question") }),
		];
	}

	function progressText() {
		if (file.loading || preview.loading) return words.reading;
		return applying.busy ? words.applying : "";
	}

	function drawDecision() {
		const shown = currentPreview();
		const buttons = shown?.response.token && drawImportButtons(shown);
		const importError = left?.aborted ? undefined : applying.error; // if it is not drawn, it appears at the top of the page
		const error = importError ?? preview.error ?? file.error;
		const failure = !!error && !fieldErrors(error)["options.list"] && drawFailure(error);
		const canRetry = preview.error instanceof Refused && preview.error.passes;
		return h("div", { className: "card import-decision", hidden: isClosed(store) || !buttons && !progressText() && !failure },
			h("div", { role: "alert" }, wasStale && callout("warning", h("p", {}, words.stale))),
			mailingWarning(store),
			progress(progressText()),
			h("p", { className: "error", role: "alert" }, failure),
			actions(buttons, canRetry && button(words.retry, { run: updatePreview })));
	}

	/** @param {DragEvent} event */
	function ondrop(event) {
		event.preventDefault();
		return chooseFile(event.dataTransfer?.files[0]);
	}

	return {
		draw: () => h("div", { className: "narrow import", ondragover: event => event.preventDefault(), ondrop },
			pageHeader(guestWords.import, linkButton(words.back, pageURL("guests"))),
			h("div", { className: "stack" },
				isClosed(store) && callout("info", h("p", {}, guestWords.closed)),
				!isClosed(store) && h("div", { className: "stack", inert: applying.busy },
					card(words.source, drawPicker(), drawListFields(), drawAnonymous()),
					// After an error, an earlier preview is for other options.
					h("div", { className: "stack" }, preview.error ? controls.reset() : preview.value && previewCard(preview.value, controls))),
				drawDecision())),

		/** @param {URLSearchParams} query @param {AbortSignal} signal */
		open(query, signal) {
			left = signal;
			if (!preview.key || preview.error) chosenList = query.get("list") ?? chosenList;
		},
	};
}
