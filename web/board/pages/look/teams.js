/** The card with the teams: their list, their members and the organisations that nearly match one. */

import { Refused } from "../../../lib/api.js";
import { brand } from "../../../lib/brand.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { focus, h, memo } from "../../../lib/ui/draw.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { Editor } from "../../editor.js";
import { FieldErrors } from "../../field.js";
import { same } from "../../merge.js";
import { callout, card, more } from "../../parts.js";
import { explain } from "./explain.js";
import { fileButton } from "./files.js";
import { branding, itemIn, save } from "./items.js";
import { confirmLosses, describeLosses, teamLosses } from "./losses.js";
import { sourceLine } from "./source.js";
import { teamAdvice } from "./team-advice.js";
import { importTeams } from "./team-import.js";
import { teamList } from "./team-list.js";
import { teamPictures } from "./team-pictures.js";
import { previewID, rowOf, splitAliases, withAliases } from "./team-rows.js";

/**
 * @import { AskOnce } from "../../editor.js"
 * @import { Row } from "./team-rows.js"
 */

/** Counting decrypts every invitation, so it is repeated only once in this many rounds of polling, and when the teams change. */
const countRounds = 30;
const formID = "look-teams";

const focusCard = () => focus("#look .card:has(> .advice)", { preventScroll: true });

/** @param {import("../look.js").Look} look */
export function teamsCard(look) {
	const { board } = look;
	const source = board.store.resource(branding);
	const members = board.store.resource("TeamService/PreviewTeams");
	const byID = memo((/** @type {typeof members.value} */ response) => new Map(response?.teams.map(team => [team.id, team])));
	const counted = (/** @type {string} */ id) => byID(members.value).get(id);
	const savedVersion = () => itemIn(source.value, "teams").version;
	const uploads = teamPictures(board);
	const list = teamList(look, { counted, edit: teams => editor.edit({ teams }) });
	/** @type {Editor} */
	const editor = new Editor(board, {
		name: formID,
		labels: { teams: words.teams },
		source,
		read: () => source.value && { version: savedVersion(), values: { teams: source.value.teams.map(rowOf) } },
		changed: values => list.follow(values.teams),
		save: (values, version, askOnce) => saveTeams(values.teams, version, askOnce),
	});
	/** @returns {Row[]} */
	const rows = () => editor.values.teams ?? [];
	/** The saved teams whose members were counted last. */
	let countedFor = source.value?.teams;
	/** The rows that were last submitted for saving. @type {Row[] | undefined} */
	let submitted;

	/** @param {Row[]} typed @param {string} version @param {AskOnce} askOnce */
	async function saveTeams(typed, version, askOnce) {
		submitted = typed;
		const filled = typed.filter(row => (row.id + row.name + row.aliases).trim());
		const json = JSON.stringify(filled.map(row => ({ ...row, aliases: splitAliases(row.aliases) })));
		try {
			if (!await acceptLosses(json, version, askOnce)) return false;
			await save(board, { item: "teams", version }, json);
			return true;
		} catch (error) {
			if (!(error instanceof Refused && error.metadata.field)) throw error;
			list.blame(filled[Number(error.metadata.team)]);
			throw new FieldErrors({ teams: explain(error, "teams") });
		}
	}

	/** @param {string} json the new list @param {string} version @param {AskOnce} askOnce */
	async function acceptLosses(json, version, askOnce) {
		const losses = await teamLosses(board, json);
		if (!losses.length) return true;
		// A list that is out of date would seem to remove the teams that someone else has added.
		await source.refresh();
		if (savedVersion() !== version) throw new Refused({ code: "failed_precondition", reason: "STALE" });
		return askOnce(losses.map(loss => `${loss.name} ${loss.members}`).sort(), () => confirmLosses(losses));
	}

	async function confirmFile() {
		const lines = [words.useFileMeans, ...describeLosses(await teamLosses(board, undefined))];
		return confirmDanger({ title: words.useFileAsk, lines, confirm: words.useFile, cancel: consoleWords.cancel });
	}

	/** Replaces the list. It is saved at once, unless that would also save other edits. @param {Row[]} teams */
	function apply(teams) {
		const alone = !editor.isEdited || editor.saving.busy && rows() === submitted;
		editor.edit({ teams });
		look.turnTo("teams");
		if (alone) {
			submitted = teams;
			void editor.saveEdits();
		} else {
			focus(`#${formID}-save`);
		}
	}

	/** @type {import("./team-advice.js").AddAlias} */
	function addAlias({ team, organisation }) {
		focusCard();
		apply(rows().map(row => counted(row.id)?.name === team ? withAliases(row, splitAliases(organisation)) : row));
	}

	function drawList() {
		const choose = (/** @type {File[]} */ [file]) => importTeams(board, file, { rows, apply });
		const tools = [
			fileButton(words.importList, { id: "team-list", accept: ".csv,.tsv,.txt,.xlsx", choose }),
			!!source.value?.teams.length && uploads.drawButton(),
		];
		return list.draw({ error: editor.errors.teams, tools });
	}

	function draw() {
		const tooLarge = !!source.value?.aliasesOmitted;
		return card(words.teams,
			h("p", { className: "quiet" }, words.teamsHint),
			teamAdvice({ counted: members.value, rows: rows(), addAlias, showEmpty: list.showEmpty }),
			tooLarge && callout("warning", h("p", {}, words.listTooLarge)),
			!tooLarge && h("div", {}, editor.draw(drawList, { saveLabel: words.saveTeams })),
			uploads.drawOutcome(),
			sourceLine(board, { name: "teams", label: words.theTeams, confirm: confirmFile }),
			more("", h("p", {}, words.teamsHelp)));
	}

	function draft() {
		const saved = new Map(brand.teams?.map(({ id, picture }) => [id, picture]));
		const pictureOf = (/** @type {Row} */ { id }) => look.pictures.unsaved(`team/${id}`) ?? saved.get(id);
		const named = rows().filter(row => row.name.trim());
		return { teams: named.map(row => ({ id: previewID(row), name: row.name, picture: pictureOf(row) })) };
	}

	return {
		draw,
		draft,
		count: () => members.refresh(),
		tick: (/** @type {number} */ round) => (round % countRounds === countRounds - 1 || members.error) && members.poll(),
		update() {
			const teams = source.value?.teams;
			if (countedFor && !same(countedFor, teams)) void members.refresh();
			countedFor = teams;
		},
		reveal() {
			look.turnTo("teams");
			focusCard()?.scrollIntoView();
		},
	};
}
