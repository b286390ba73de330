/** The Guests page. Its query has filter, list, q and page for the table, or import=1 for the import. */

import { make } from "../../lib/dom.js";
import { importView } from "./guests/import.js";
import { listView } from "./guests/list.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const list = listView(board), importer = importView(board, list.showImported);
	let current = list.element;
	return {
		element: make("div", { id: "guests" }, list.element, importer.element),
		needs: ["GetGames", "GuestService/ListGuestLists", "MailService/GetMailing"],
		render() {
			list.render();
			importer.render();
		},
		open(query) {
			const importing = query.has("import"), shown = importing ? importer.element : list.element;
			[list.element.hidden, importer.element.hidden] = [importing, !importing];
			if (shown !== current) shown.closest("main")?.focus();
			current = shown;
			return importing ? importer.open(query) : list.open(query);
		},
		tick: () => current === list.element && list.reload(),
	};
}
