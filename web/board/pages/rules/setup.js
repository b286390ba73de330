/** Downloads the set-up as one file, and loads it into another event. docs/reference/rules.md describes the file. */

import { Refused } from "../../../lib/api.js";
import { refreshBrand } from "../../../lib/brand.js";
import { button, make, save } from "../../../lib/dom.js";
import lookWords from "../../../words/board/look.js";
import words from "../../../words/board/rules.js";
import { describeError } from "../../errors.js";
import { loadDraft, saveDraft } from "../../drafts.js";
import { actions, announce, callout, card, more, progress, technical } from "../../parts.js";
import { exportLook, importLook, lossesOfLook } from "../look/transfer.js";
import { exportMail, importMail } from "../mail/transfer.js";
import { exportTrading, planTrading } from "../trading/transfer.js";
import { describeProblem } from "./form.js";
import { confirmChange, reviewOf } from "./review.js";

/** @typedef {import("./form.js").RulesForm} RulesForm */
/** @typedef {{ format: string, version: number, rules: RulesForm, look: any, mail: any, trading?: any }} Setup */

const format = "pinfold-setup", version = 1;
/** More than the 32 MiB of pictures that an event can store take as text. */
const maxBytes = 64 << 20;
/** The rules that loading replaces. */
const loaded = /** @type {const} */ (["bronze", "silver", "gold", "collectibles", "starterCollectibles", "friendsPerCollectible", "stepGoal", "graceHours", "qrTaps"]);
/** The draft that holds the file's name while it is being applied. */
const unfinished = "set-up";

/** @param {File} file @returns {Promise<Setup>} */
async function readSetup(file) {
	if (file.size > maxBytes) throw new Error(words.setup.wrongFile);
	const bytes = new Uint8Array(await file.arrayBuffer());
	const text = new TextDecoder({ 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0]] ?? "utf-8").decode(bytes); // it drops the byte order mark
	let setup;
	try {
		setup = JSON.parse(text);
	} catch {
		throw new Error(!text || text.includes(format) ? words.setup.corrupt : words.setup.wrongFile);
	}
	if (setup?.format !== format) throw new Error(words.setup.wrongFile);
	if (setup.version > version) throw new Error(words.setup.newer);
	const complete = setup.version === version && setup.look instanceof Object && (setup.look.teams ?? []).every?.((/** @type {unknown} */ team) => team instanceof Object)
		&& "mail" in setup && typeof setup.rules?.name === "string" && loaded.every(key => setup.rules[key] != null);
	if (!complete) throw new Error(words.setup.corrupt);
	return setup;
}

/** @param {unknown} error */
function explain(error) {
	if (!(error instanceof Refused) || error.passes) return [describeError(error)];
	if (error.reason === "STALE") return [words.setup.stale];
	return [{ MALFORMED: words.setup.corrupt, UPLOAD_TOO_LARGE: lookWords.full }[error.reason] ?? words.setup.refused, technical(error.message)];
}

/** @param {import("../../router.js").Board} board @param {() => boolean} isEdited whether the rules' form has unsaved edits */
export function setupCard(board, isEdited) {
	const { api, store, operator: { games } } = board, working = progress();
	const failure = make("div", { className: "error", role: "alert" }), interrupted = make("div");
	const picker = make("input", { type: "file", id: "setup-file", accept: ".json,application/json", hidden: true });
	let busy = false;

	/** Runs one job at a time, and reports its error. @param {() => Promise<void>} job */
	async function run(job) {
		if (busy) return;
		[busy, failure.textContent] = [true, ""];
		await job().catch(error => failure.append(...explain(error)));
		busy = false;
		working.show("");
		showInterrupted();
	}

	function showInterrupted() {
		const name = loadDraft(games, unfinished);
		interrupted.hidden = !name;
		interrupted.replaceChildren(name ? callout("warning", make("p", {}, words.setup.interrupted({ file: name }))) : "");
	}

	async function download() {
		if (isEdited()) throw new Error(words.setup.unsaved);
		working.show(words.setup.collecting);
		const [{ form: rules }, look, mail = null, trading] = await Promise.all([
			api.call("RulesService/GetRulesForm"), exportLook(board), exportMail(board), exportTrading(board)]);
		save(`${games}-setup.json`, "application/json", [JSON.stringify({ format, version, rules, look, mail, trading }, null, "\t"), "\n"]);
	}

	/** @param {Partial<RulesForm>} form @param {string} basedOn @param {boolean} dryRun */
	async function changeRules(form, basedOn, dryRun) {
		const result = await api.call("RulesService/ChangeRules", { form, version: basedOn, dryRun }).catch(error => {
			throw error instanceof Refused && error.code === "invalid_argument" ? new Error(words.setup.corrupt) : error;
		});
		const [problem] = result.problems;
		if (!problem) return result;
		const label = problem.row ? words.row.name({ n: problem.row }) : words.labels[/** @type {keyof RulesForm} */ (problem.field)];
		throw new Error(words.setup.badValue({ problem: label + words.colon + describeProblem(problem) }));
	}

	/** Each step is idempotent, so loading the file again completes an interrupted load. @param {File} file */
	async function load(file) {
		if (isEdited()) throw new Error(words.setup.unsaved);
		working.show(words.setup.reading);
		const { rules, look, mail, trading } = await readSetup(file), current = await api.call("RulesService/GetRulesForm");
		const form = { ...current.form, ...Object.fromEntries(loaded.map(key => [key, rules[key]])) };
		const plan = await changeRules(form, current.version, true), takeName = make("input", { type: "checkbox" });
		const losses = await lossesOfLook(board, look), pins = trading && await planTrading(board, trading, rules.firstDay, form.firstDay ?? "");
		working.show("");
		if (!await confirmChange(board, words.setup.load, words.setup.replace, [
			make("p", {}, words.setup.replaces({ name: rules.name })),
			make("label", { className: "check", hidden: rules.name === form.name }, takeName, words.setup.takeName({ name: rules.name })),
			...losses.length ? [callout("warning", ...losses.map(text => make("p", {}, text)))] : [],
			...pins ? [pins.review] : [],
			...reviewOf(plan),
		])) return;

		interrupted.hidden = true;
		working.show(words.setup.loading, 0);
		await changeRules(takeName.checked ? { ...form, name: rules.name } : form, current.version, false);
		saveDraft(games, unfinished, file.name);
		await store.refresh();
		await refreshBrand();
		await importLook(board, look, (done, total) => working.show(words.setup.loading, .1 + .8 * done / total));
		await pins?.load();
		await importMail(board, mail ?? undefined);
		saveDraft(games, unfinished, undefined);
		await refreshBrand();
		announce(words.setup.loaded);
	}

	picker.addEventListener("change", async () => {
		const file = picker.files?.[0];
		if (file) await run(() => load(file));
		picker.value = ""; // so that the same file can be chosen again
	});
	showInterrupted();
	return card(words.setup.title, interrupted,
		actions(button(words.setup.download, () => run(download)), button(words.setup.load, () => busy || picker.click()), picker), working.element, failure,
		more("", make("p", {}, words.setup.about)));
}
