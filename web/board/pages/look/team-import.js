/** Imports teams from a table. A dialog shows how the file is read, and lets the organiser correct that. */

import { button } from "../../../lib/ui/action.js";
import { showDialog } from "../../../lib/ui/dialog.js";
import { focus, h, withProps } from "../../../lib/ui/draw.js";
import { Resource } from "../../../lib/ui/resource.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { actions, callout, count, progress } from "../../parts.js";
import { skipText, wordNotice } from "../guests/notices.js";
import { explain } from "./explain.js";
import { send } from "./items.js";
import { drawChoices, noChoices } from "./team-choices.js";
import { merged, replaced } from "./team-rows.js";

/**
 * @import { BrandingTeam, Notice, PreviewTeamsResponse, SaveBrandingResponse } from "../../../lib/messages.js"
 * @import { Child } from "../../../lib/ui/draw.js"
 * @import { Choices, Choose } from "./team-choices.js"
 * @import { Row } from "./team-rows.js"
 * @typedef {{ choices: Choices, response: SaveBrandingResponse, described: SaveBrandingResponse }} Reading described is the last response with columns
 */

const shownTeams = 6;
const shownAliases = 5;

/** A question about how the file is read, with the answer as a button. @param {Notice} notice @param {{ firstTeam?: string, choose: Choose }} options */
function drawQuestion(notice, { firstTeam, choose }) {
	const { code, line, fixes } = notice;
	if (["teams_without_members", "near_misses", "no_teams", "other_sheets"].includes(code)) return undefined;
	const header = code === "possible_header" || code === "no_header";
	if (!header && code !== "possible_booth_numbers" && code !== "ambiguous_columns") return callout("warning", wordNotice(notice));
	const name = code === "no_header" ? firstTeam : fixes[0]?.values[0].replace("name=", "");
	return callout("warning",
		h("p", {}, header ? words.maybeHeader({ line: line || 1 }) : words.maybeOtherColumn),
		name && actions(button(header ? words.isHeader : words.useColumn({ column: name }), { key: name, run: () => choose({ name }) })));
}

/** @param {BrandingTeam[]} teams @param {PreviewTeamsResponse} preview */
const drawTable = (teams, preview) => h("table", { className: "data" },
	h("thead", {}, h("tr", {}, [words.name, words.aliases, words.members].map(text => h("th", {}, text)))),
	h("tbody", {}, teams.slice(0, shownTeams).map(({ name, aliases }, i) => h("tr", {},
		h("td", {}, name),
		h("td", {}, aliases.slice(0, shownAliases).join("; ")),
		h("td", {}, count(preview.teams[i].members))))));

/** @param {PreviewTeamsResponse} preview */
const drawSkipped = ({ skipped, skippedCount }) => h("details", {},
	h("summary", {}, words.skipped({ n: skippedCount })),
	h("ul", {}, skipped.map(row => h("li", { key: row.line }, `${words.line({ n: row.line })}: `, h("bdi", {}, skipText(row))))));

const drawProblem = (/** @type {Child} */ content) => withProps(callout("error", content), { role: "alert" });

/** @param {SaveBrandingResponse} response @param {Choose} choose */
function drawOutcome({ teams, preview }, choose) {
	if (preview?.problem) return drawProblem(wordNotice(preview.problem));
	return preview && [
		preview.notices.map(notice => drawQuestion(notice, { firstTeam: teams[0]?.name, choose })),
		h("h3", {}, words.found({ n: teams.length })),
		teams.length > 0 && drawTable(teams, preview),
		teams.length > shownTeams && h("p", { className: "quiet" }, words.andMore({ n: teams.length - shownTeams })),
		preview.skippedCount > 0 && drawSkipped(preview),
	];
}

/**
 * @param {import("../../router.js").Board} board @param {File} file
 * @param {{ rows: () => Row[], apply: (rows: Row[]) => void }} list the list that is being edited
 */
export async function importTeams(board, file, { rows, apply }) {
	/** @type {Resource<Reading, Choices>} */
	const reading = new Resource(read, { keepPrevious: true });
	const chosen = () => reading.key ?? noChoices;
	/** @type {Choose} */
	const choose = changes => reading.open({ ...chosen(), ...changes });

	/** @param {Choices} choices @param {AbortSignal} signal @returns {Promise<Reading>} */
	async function read(choices, signal) {
		const { sheet, name, aliases, skip } = choices;
		const column = [];
		if (name) column.push(`name=${name}`);
		if (aliases !== undefined) column.push(`aliases=${aliases}`);
		const response = await send(board, { item: "teams", dryRun: true, table: { sheet, column, skip } }, file, signal);
		const described = response.preview?.columns.length ? response : reading.value?.described ?? response;
		return { choices, response, described };
	}

	/** @param {Reading} shown @param {() => void} close */
	function drawAnswers({ choices, response: { teams } }, close) {
		const n = rows().length;
		const both = { subject: JSON.stringify({ choices, n }), disabled: reading.outdated };
		/** @param {typeof merged} combine */
		function finish(combine) {
			close();
			apply(combine(rows(), teams));
		}
		return teams.length > 0 && [
			n > 0 && button(words.replaceTeams({ n }), { ...both, className: "danger", run: () => finish(replaced) }),
			button(words.addTeams, { ...both, className: "act", run: () => finish(merged) }),
		];
	}

	/** @param {() => void} close */
	function draw(close) {
		if (board.operator.ended.aborted) return undefined;
		const { value, error } = reading;
		return h("dialog", { className: "team-import", "aria-labelledby": "team-import-title" },
			h("div", { className: "stack" },
				h("h2", { id: "team-import-title" }, words.importTitle({ file: file.name })),
				h("div", { className: "stack" },
					value && drawChoices(value.described, { choices: chosen(), choose }),
					error ? drawProblem(h("p", {}, explain(error, "teams"))) : value && drawOutcome(value.response, choose)),
				progress(reading.loading ? words.reading : ""),
				h("menu", {}, button(shared.cancel, { run: () => close() }), value && !error && drawAnswers(value, close))));
	}

	void reading.open(noChoices).then(first => first && focus(".team-import :is(select, input, button)"));
	await showDialog(draw);
	reading.clear();
}
