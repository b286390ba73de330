/** Downloads the set-up as one file, and loads it into another event. docs/reference/rules.md describes the file. */

import { Refused } from "../../../lib/api.js";
import { refreshBrand } from "../../../lib/brand.js";
import { Action, button } from "../../../lib/ui/action.js";
import { h, redraw } from "../../../lib/ui/draw.js";
import { bind } from "../../../lib/ui/edits.js";
import { saveFile } from "../../../lib/ui/share.js";
import lookWords from "../../../words/board/look.js";
import words from "../../../words/board/rules.js";
import { describeError } from "../../errors.js";
import { loadDraft, saveDraft } from "../../drafts.js";
import { actions, announce, callout, card, find, more, progress, technical } from "../../parts.js";
import { exportLook, importLook, lossesOfLook } from "../look/transfer.js";
import { exportMail, importMail } from "../mail/transfer.js";
import { exportTrading, planTrading } from "../trading/transfer.js";
import { describeProblem, source } from "./form.js";
import { confirmChange, reviewOf } from "./review.js";

/** @typedef {import("./form.js").RulesForm} RulesForm */
/** @typedef {{ format: string, version: number, rules: RulesForm, look: any, mail: any, trading?: any }} Setup */

const format = "pinfold-setup", version = 1;
/** More than the 32 MiB of pictures that an event can store take as text. */
const maxBytes = 64 << 20;
/** An event has at most this many editions, and fewer collectibles and teams. */
const maxEntries = 1000;
/** The rules that loading replaces. */
const loaded = /** @type {const} */ (["bronze", "silver", "gold", "collectibles", "starterCollectibles", "friendsPerCollectible", "stepGoal", "graceHours", "qrTaps"]);
/** The draft that holds the file's name while it is being applied. */
const unfinished = "set-up";

/** Whether a list or map is longer than any event's. @param {Setup} setup */
function hasLongList({ rules, look, trading }) {
	const isLong = (/** @type {any} */ list) => Object.keys(list ?? {}).length > maxEntries;
	return [rules.collectibles, look.teams, look.pictures, look.links, trading?.series, trading?.places, trading?.pictures].some(isLong)
		|| isLong(trading?.series?.flatMap?.((/** @type {any} */ series) => series?.editions));
}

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
	if (!complete || hasLongList(setup)) throw new Error(words.setup.corrupt);
	return setup;
}

/** The file has no codes, because whoever has a code can use it. */
const printAgain = () => callout("warning", h("p", {}, words.setup.printAgain));

/** @param {unknown} error */
function explain(error) {
	if (!(error instanceof Refused) || error.passes) return [describeError(error)];
	if (error.reason === "STALE") return [words.setup.stale];
	return [{ MALFORMED: words.setup.corrupt, UPLOAD_TOO_LARGE: lookWords.full }[error.reason] ?? words.setup.refused, technical(error.message)];
}

/** @param {import("../../router.js").Board} board @param {() => boolean} isEdited whether the rules' form has unsaved edits */
export function setupCard(board, isEdited) {
	const { api, store, operator: { games } } = board;
	const action = new Action();
	/** The progress of the action. @type {{ text: string, part?: number }} */
	let step = { text: "" };
	let hasLoaded = false;

	/** @param {string} text @param {number} [part] */
	function showStep(text, part) {
		step = { text, part };
		redraw();
	}

	async function download() {
		if (isEdited()) throw new Error(words.setup.unsaved);
		showStep(words.setup.collecting);
		const [{ form: rules }, look, mail = null, trading] = await Promise.all([
			api.call(source), exportLook(board), exportMail(board), exportTrading(board)]);
		saveFile(`${games}-setup.json`, "application/json", [JSON.stringify({ format, version, rules, look, mail, trading }, null, "\t"), "\n"]);
	}

	/** @param {{ form: Partial<RulesForm>, version: string, dryRun?: boolean }} request */
	async function changeRules(request) {
		const result = await api.call("RulesService/ChangeRules", request).catch(error => {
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
		showStep(words.setup.reading);
		const { rules, look, mail, trading } = await readSetup(file);
		const current = await api.call(source);
		const form = { ...current.form, ...Object.fromEntries(loaded.map(key => [key, rules[key]])) };
		const plan = await changeRules({ form, version: current.version, dryRun: true });
		const losses = await lossesOfLook(board, look);
		const pins = trading && await planTrading(board, trading, rules.firstDay, form.firstDay ?? "");
		let takeName = false;
		const review = () => [
			h("p", {}, words.setup.replaces({ name: rules.name })),
			rules.name !== form.name && h("label", { className: "check" },
				h("input", { type: "checkbox", ...bind(takeName, checked => takeName = checked) }),
				words.setup.takeName({ name: rules.name })),
			losses.length > 0 && callout("warning", losses.map(text => h("p", {}, text))),
			printAgain(),
			pins?.review,
			reviewOf(plan),
		];
		showStep("");
		if (!await confirmChange(board, { title: words.setup.load, apply: words.setup.replace, review })) return;

		showStep(words.setup.loading, 0);
		await store.resource(source).save(async () => {
			await changeRules({ form: takeName ? { ...form, name: rules.name } : form, version: current.version });
			saveDraft(games, unfinished, file.name);
		});
		await refreshBrand();
		await importLook(board, look, (done, total) => showStep(words.setup.loading, .1 + .8 * done / total));
		await pins?.load();
		await importMail(board, mail ?? undefined);
		saveDraft(games, unfinished, undefined);
		await refreshBrand();
		hasLoaded = true;
		announce(words.setup.loaded);
	}

	/** @param {HTMLInputElement} picker */
	async function choose(picker) {
		const file = picker.files?.[0];
		if (file) await action.run(() => load(file));
		picker.value = ""; // so that the same file can be chosen again
	}

	function draw() {
		const interrupted = !action.busy && loadDraft(games, unfinished);
		return card(words.setup.title,
			interrupted && callout("warning", h("p", {}, words.setup.interrupted({ file: interrupted }))),
			hasLoaded && printAgain(),
			actions(
				button(words.setup.download, { action, run: download }),
				button(words.setup.load, { action, run: () => find("#setup-file").click() }),
				h("input", { type: "file", id: "setup-file", accept: ".json,application/json", hidden: true, onchange: event => choose(event.target) })),
			progress(action.busy ? step.text : "", step.part),
			h("div", { className: "error", role: "alert" }, explain(action.error)),
			more("", h("p", {}, words.setup.about)));
	}

	return { draw };
}
