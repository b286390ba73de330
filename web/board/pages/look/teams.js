/** The card with the teams: their list, their members and the organisations that nearly match one. */

import { Refused } from "../../../lib/api.js";
import { button, confirmDanger, fill, make } from "../../../lib/dom.js";
import consoleWords from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { editor } from "../../editor.js";
import { FieldErrors } from "../../field.js";
import { actions, callout, card, linkButton, more, pageURL } from "../../parts.js";
import { branding, imageOf, itemIn, moveFocus, save, sourceLine } from "./items.js";
import { confirmLosses, describeLosses, teamLosses } from "./losses.js";
import { explain } from "./picture.js";
import { teamImport } from "./team-import.js";
import { previewID, rowOf, splitAliases, teamList, withAliases } from "./team-list.js";
import { teamPictures } from "./team-pictures.js";

/** @import { Row } from "./team-list.js" */

const members = "TeamService/PreviewTeams";
/** Counting decrypts every invitation, so it is repeated only once in this many rounds of polling, and when the teams change. */
const countRounds = 30;
const shownMisses = 5;

/** @param {import("../look.js").Look} look */
export function teamsCard(look) {
	const { board } = look, { store } = board, advice = make("div", { className: "stack advice" });
	/** The saved teams by id. @type {Map<string, import("../../../lib/messages.js").TeamPreview>} */
	let counts = new Map();
	let countedFor = "", allMisses = false;
	const importer = teamImport(board, () => list.get(), change), pictures = teamPictures(board);
	const list = teamList(look, id => counts.get(id), [importer.button, pictures.button]);
	const source = sourceLine(board, "teams", () => words.theTeams, async () =>
		confirmDanger(words.useFileAsk, [words.useFileMeans, ...describeLosses(await teamLosses(board, undefined))], words.useFile, consoleWords.cancel));
	const tooLarge = callout("warning", make("p", {}, words.listTooLarge));
	const form = editor(board, {
		name: "look-teams", fields: { teams: list }, saveLabel: words.saveTeams,
		read() {
			const all = store.get(branding);
			return all && { version: itemIn(all, "teams").version, values: { teams: all.teams.map(rowOf) } };
		},
		changed: preview,
		async save(values, version, askOnce) {
			const rows = /** @type {Row[]} */ (values.teams), filled = rows.filter(row => (row.id + row.name + row.aliases).trim());
			const json = JSON.stringify(filled.map(row => ({ ...row, aliases: splitAliases(row.aliases) })));
			try {
				const losses = await teamLosses(board, json);
				if (losses.length) {
					// A list that is out of date would seem to remove the teams that someone else has added.
					await store.refresh([branding]);
					if (itemIn(store.get(branding), "teams").version !== version) throw new Refused({ code: "failed_precondition", reason: "STALE" });
					if (!await askOnce(losses.map(({ name, members: n }) => [name, n]).sort(), () => confirmLosses(losses))) return false;
				}
				return await save(board, { item: "teams", version }, json);
			} catch (error) {
				if (!(error instanceof Refused && error.metadata.field)) throw error;
				list.blame(rows.indexOf(filled[Number(error.metadata.team)]));
				throw new FieldErrors({ teams: explain(error, "teams") });
			}
		},
	});
	const editing = make("div", {}, form.element);
	const element = card(words.teams, make("p", { className: "quiet" }, words.teamsHint), advice, tooLarge, editing, pictures.element, importer.element, source.element,
		more("", make("p", {}, words.teamsHelp)));

	function preview() {
		look.preview({ teams: list.get().filter(row => row.name.trim()).map(row =>
			({ id: previewID(row), name: row.name, picture: look.unsaved.get(`team/${row.id}`) ?? imageOf(`team/${row.id}`) })) });
	}

	/** Replaces the list. It is saved at once, unless that would also save other edits. @param {Row[]} teams */
	function change(teams) {
		const alone = !form.isEdited();
		form.edit({ teams });
		look.turnTo("teams");
		if (alone) form.element.requestSubmit();
		else form.element.querySelector(/** @type {"button"} */ (":scope > .actions > .act"))?.focus();
	}

	/** @param {import("../../../lib/messages.js").NearMiss} miss */
	function nearMiss({ organisation, invitations, teams }) {
		const add = (/** @type {string} */ team) => button(teams.length > 1 ? words.addTo({ team }) : words.addAlias, () => {
			moveFocus(element);
			change(list.get().map(row => counts.get(row.id)?.name === team ? withAliases(row, splitAliases(organisation)) : row));
		}, { ariaLabel: `${teams.length > 1 ? words.addTo({ team }) : words.addAlias}: ${organisation}` });
		return make("li", {}, make("span", {}, make("strong", {}, make("bdi", {}, organisation)), " ", words.resembles({ teams: teams.join(", "), n: invitations })), actions(...teams.map(add)));
	}

	function renderAdvice() {
		const { teams = [], teamsWithoutMembers: empty = [], nearMisses = [] } = store.get(members) ?? {};
		const typed = new Set(nearMisses.length ? list.get().flatMap(row => splitAliases(row.aliases)) : []), misses = nearMisses.filter(miss => !typed.has(miss.organisation));
		const shown = allMisses ? misses : misses.slice(0, shownMisses), nobody = empty.length === teams.length;
		fill(advice, [empty, shown, misses.length, nobody], () => [
			shown.length > 0 && callout("warning", make("p", {}, words.nearMisses), make("ul", { className: "lines" }, ...shown.map(nearMiss)),
				shown.length < misses.length && actions(button(words.allMisses({ n: misses.length }), () => {
					allMisses = true;
					renderAdvice();
				}))),
			empty.length > 0 && (nobody ? callout("info", make("p", {}, words.noMembersYet), actions(linkButton(words.openGuests, pageURL("guests"))))
				: callout("warning", make("p", {}, words.withoutMembers({ n: empty.length })), actions(button(words.showEmpty, list.showEmpty)))),
		].filter(part => !!part));
	}

	const recount = () => store.refresh([members]);

	return {
		element, count: recount,
		tick: (/** @type {number} */ round) => (round % countRounds === countRounds - 1 || store.error(members)) && recount(),
		show() {
			look.turnTo("teams");
			moveFocus(element);
			element.scrollIntoView();
		},
		render() {
			const all = store.get(branding), saved = JSON.stringify(all?.teams), changed = countedFor && countedFor !== saved;
			countedFor = saved;
			if (changed) void recount();
			counts = new Map(store.get(members)?.teams.map(team => [team.id, team]));
			[tooLarge.hidden, editing.hidden, pictures.button.hidden] = [!all?.aliasesOmitted, !!all?.aliasesOmitted, !all?.teams.length];
			form.render();
			list.render();
			source.render();
			renderAdvice();
			preview();
		},
	};
}
