/** Saves many teams' pictures at once. Each file has the name or an alias of its team. */

import { make } from "../../../lib/dom.js";
import words from "../../../words/board/look.js";
import { announce, callout, progress } from "../../parts.js";
import { fileButton, imageTypes, uploadable } from "./files.js";
import { branding, itemIn, reload, send } from "./items.js";
import { explainFully } from "./picture.js";
import { nameKey } from "./team-list.js";

/** @param {import("../../router.js").Board} board */
export function teamPictures(board) {
	const working = progress(), report = make("div", { role: "alert" });
	const { element: button } = fileButton(words.addPictures, { id: "team-pictures", accept: imageTypes, multiple: true }, async files => {
		const all = board.store.get(branding), problems = [];
		const ids = new Map(all?.teams.flatMap(({ id, name, aliases }) => [name, ...aliases].map(one => [nameKey(one), id])));
		report.replaceChildren();
		for (const [i, file] of files.entries()) {
			const id = ids.get(nameKey(file.name.replace(/\.[^.]*$/, ""))), item = `team/${id}`;
			working.show(words.savingPictures({ n: i + 1, all: files.length }), i / files.length);
			const problem = id ? await send(board, { item, version: itemIn(all, item).version }, await uploadable(file)).then(() => [], error => explainFully(error, item)) : [words.matchesNoTeam];
			if (problem.length) problems.push(make("li", {}, make("bdi", {}, file.name), ": ", ...problem));
		}
		await reload(board);
		working.show("");
		const summary = words.picturesSaved({ n: files.length - problems.length, all: files.length });
		if (problems.length) report.append(callout("warning", make("p", {}, summary), make("ul", {}, ...problems)));
		else announce(summary);
	});
	return { button, element: make("div", { className: "outcome" }, working.element, report) };
}
