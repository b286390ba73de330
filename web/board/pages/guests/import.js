/** The import of an attendee list: choosing a file and a list, the preview, and applying it. */

import { Refused } from "../../../lib/api.js";
import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import guestWords from "../../../words/board/guests.js";
import words from "../../../words/board/guest-import.js";
import { describeError, errorNodes } from "../../errors.js";
import { field, parseCount, showFieldErrors } from "../../field.js";
import { actions, callout, card, linkButton, pageHeader, pageURL, progress } from "../../parts.js";
import { choiceControls, noChoices } from "./choices.js";
import { noticeText } from "./notices.js";
import { sortNotices } from "./questions.js";
import { groupSize, previewCard } from "./report.js";
import { explain, isClosed, isMailing, mailingWarning } from "./status.js";

/** @import { ImportGuestsResponse, ImportOptions } from "../../../lib/messages.js" */

/** The limits of ImportGuests. */
const maxListMiB = 16, maxInvitations = 25_000;

/** @param {import("../../router.js").Board} board @param {(list: string, response: ImportGuestsResponse) => void} imported */
export function importView({ api, store }, imported) {
	/** @type {File | undefined} */
	let file;
	/** The preview on screen. @type {{ options: ImportOptions, response: ImportGuestsResponse } | undefined} */
	let previewed;
	let choices = noChoices(), forgetChoices = false, anonymous = 0, applying = false, request = new AbortController();
	/** The list that the organiser chose, which is "" for a new one. @type {string | undefined} */
	let chosenList;

	const picker = make("input", { id: "guest-file", type: "file", className: "unseen", accept: ".csv,.tsv,.txt,.xlsx" });
	picker.addEventListener("change", () => choose(picker.files?.[0]).then(() => { picker.value = ""; }));
	const fileName = make("strong"), fileHint = make("small");
	const lists = make("select"), listField = field(words.list, lists, words.listHint);
	const nameInput = make("input", { value: words.defaultList, maxLength: 100, onchange: () => preview() }), name = field(words.listName, nameInput);
	const secondList = callout("warning", make("p", {}, words.secondList));
	const sync = field(words.sync, make("input", { type: "checkbox", onchange: () => preview() }), words.syncHint);
	lists.addEventListener("change", () => useList(lists.value));

	const howMany = field(words.howMany, make("input", { inputMode: "numeric", autocomplete: "off" }), words.howManyHint);
	const anonymousForm = make("form", { className: "stack" }, howMany.element, actions(make("button", {}, words.previewAnonymous)));
	anonymousForm.addEventListener("submit", event => {
		event.preventDefault();
		const n = parseCount(howMany.get(), maxInvitations);
		if (!n) return howMany.setError(words.badCount({ most: maxInvitations }));
		[file, anonymous] = [undefined, n];
		void preview();
	});
	const withoutNames = make("details", {}, make("summary", {}, words.anonymous), anonymousForm);

	const working = progress(), failure = make("p", { className: "error", role: "alert" }), retry = button(words.retry, () => preview(), { hidden: true });
	const outcome = make("div", { className: "stack" }), stale = make("div", { role: "alert" }), closed = callout("info", make("p", {}, guestWords.closed));
	const applyButton = button(words.apply, apply, { className: "act" }), mailing = mailingWarning(store);
	const unanswered = button("", () => document.getElementById("import-question")?.focus(), { className: "plain" });
	const decision = make("div", { className: "card import-decision" }, stale, mailing, working.element, failure, actions(applyButton, retry, unanswered));
	const controls = choiceControls({
		get: () => choices, useList,
		set(changed, forget = forgetChoices) {
			[choices, forgetChoices] = [changed, forget];
			return preview();
		},
	});
	const draw = previewCard(controls);
	const form = make("div", { className: "stack" },
		card(words.source, make("label", { className: "drop" }, picker, fileName, fileHint), listField.element, name.element, secondList, sync.element, withoutNames), outcome);
	const element = make("div", { className: "narrow import", hidden: true }, pageHeader(guestWords.import, linkButton(words.back, pageURL("guests"))),
		make("div", { className: "stack" }, closed, form, decision));
	element.addEventListener("dragover", drag => drag.preventDefault());
	element.addEventListener("drop", drop => {
		drop.preventDefault();
		if (!applying) void choose(drop.dataTransfer?.files[0]);
	});

	/** @param {string} list */
	function useList(list) {
		chosenList = list;
		if (!list && nameInput.value === words.defaultList) nameInput.value = "";
		render();
		if (!list) name.focus();
		return preview();
	}

	/** @param {File} [chosen] */
	async function choose(chosen) {
		if (!chosen) return;
		// A browser refuses to read a file again once it has changed on disk, so keep a copy.
		const large = chosen.size > maxListMiB << 20, content = large ? undefined : await chosen.arrayBuffer().catch(() => undefined);
		[file, anonymous, choices, forgetChoices] = [content?.byteLength ? new File([content], chosen.name) : undefined, 0, noChoices(), false];
		await preview();
		if (!file) fail(new Error(large ? words.tooLarge({ name: chosen.name, size: maxListMiB }) : words.unreadable({ name: chosen.name })));
	}

	/** @param {unknown} error */
	function fail(error) {
		if (error instanceof Refused && error.reason === "UPLOAD_TOO_LARGE") failure.textContent = words.tooManyRows({ rows: maxInvitations });
		else if (!showFieldErrors({ "options.list": name }, error)) failure.replaceChildren(...explain(error) === describeError(error) ? errorNodes(error) : [explain(error)]);
		render();
	}

	async function preview() {
		request.abort();
		const { signal } = request = new AbortController(), list = lists.value || nameInput.value.trim().replace(/\s+/g, " ");
		const { answer, ...known } = choices; // an older gateway refuses this field
		const options = {
			list, choices: /** @type {typeof choices} */ (answer.length ? choices : known), forgetChoices, sync: !!file && !sync.element.hidden && sync.get(), count: anonymous,
		}, wanted = !!file || anonymous > 0;
		[previewed, failure.textContent, retry.hidden] = [undefined, "", true];
		stale.replaceChildren();
		name.setError(wanted && !list ? words.needsName : "");
		working.show(wanted && list ? words.reading : "");
		render();
		if (!wanted || !list) return outcome.replaceChildren();
		try {
			const response = await api.upload("GuestService/ImportGuests", { options }, file ?? new Blob(), signal);
			if (signal.aborted) return;
			previewed = { options, response };
			const focused = outcome.contains(document.activeElement) ? document.activeElement?.id : undefined;
			outcome.replaceChildren(draw(response, options));
			if (focused !== undefined) [focused, "import-question", "import-preview"].map(id => document.getElementById(id)).find(Boolean)?.focus({ preventScroll: true });
		} catch (error) {
			if (signal.aborted) return;
			outcome.replaceChildren(...controls.reset()); // an earlier preview is for other options
			retry.hidden = !(error instanceof Refused && error.passes);
			fail(error);
		}
		working.show("");
		render();
	}

	async function apply() {
		if (!previewed) return;
		const { options, response } = previewed, cancels = groupSize(response, "deactivated"), replaces = groupSize(response, "new_link");
		const stops = [...response.notices.filter(({ code }) => code === "filtered_export").map(noticeText), words.stops({ cancelled: cancels, replaced: replaces })];
		if (cancels + replaces && !await confirmDanger(words.stopTitle, stops, words.stopYes, guestWords.goBack)) return;
		[applying, failure.textContent] = [true, ""];
		working.show(words.applying);
		render();
		try {
			imported(options.list, await api.upload("GuestService/ImportGuests", { options, apply: response.token }, file ?? new Blob()));
			[file, anonymous, chosenList] = [undefined, 0, undefined];
			sync.set(false);
			await preview();
			if (!element.closest("[hidden]")) location.assign(pageURL("guests"));
		} catch (error) {
			if (error instanceof Refused && error.reason === "STALE") {
				await preview();
				stale.replaceChildren(callout("warning", make("p", {}, words.stale)));
			} else {
				fail(error instanceof Refused && error.passes ? new Error(words.interrupted) : error);
			}
		} finally {
			applying = false;
			working.show("");
			render();
		}
	}

	function render() {
		const { lists: all = [], importing = false } = store.get("GuestService/ListGuestLists") ?? {}, over = isClosed(store);
		const names = all.map(list => list.name), usual = all.toSorted((a, b) => b.guests - a.guests)[0]?.name ?? "";
		if (!applying) { // the import creates its list before it ends
			fill(lists, names, () => [...names.map(value => make("option", { value }, value)), make("option", { value: "" }, words.newList)]);
			// A preview stays with its list if someone else creates another.
			const wanted = chosenList ?? (previewed ? previewed.options.list : usual), value = names.includes(wanted) ? wanted : "";
			if (lists.value !== value) lists.value = value;
			[listField.element.hidden, name.element.hidden, secondList.hidden] = [!names.length, !!value, !names.length || !!value];
			sync.element.hidden = !value || anonymous > 0;
		}
		fileName.textContent = file?.name ?? words.choose;
		fileHint.textContent = file ? words.chooseOther : words.limits({ size: maxListMiB, rows: maxInvitations });
		[closed.hidden, form.hidden, form.inert, withoutNames.hidden] = [!over, over, applying, !!file];
		[applyButton.hidden, applyButton.disabled] = [!previewed?.response.token, importing && !applying];
		applyButton.textContent = applyButton.disabled ? words.otherImport : words.apply;
		mailing.hidden = !isMailing(store);
		const open = previewed?.response.token ? sortNotices(previewed.response).questions.length : 0;
		[unanswered.hidden, unanswered.textContent] = [!open, words.unanswered({ n: open })];
		decision.hidden = over || applyButton.hidden && working.element.hidden && !failure.textContent;
	}

	return {
		element, render,
		/** @param {URLSearchParams} query */
		open(query) {
			if (!previewed && !applying) chosenList = query.get("list") ?? chosenList;
			render();
		},
	};
}
