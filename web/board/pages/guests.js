/** The Guests page. Its query has filter, list, q and page for the table, or import=1 for the import. */

import { h, withProps } from "../../lib/ui/draw.js";
import { find } from "../parts.js";
import { importView } from "./guests/import.js";
import { listView } from "./guests/list.js";

/** @param {import("../router.js").Board} board @returns {import("../router.js").Page} */
export function page(board) {
	const list = listView(board);
	const importer = importView(board, list.showImported);
	/** @type {typeof list | typeof importer} */
	let current = list;
	return {
		needs: ["GetGames", "GuestService/ListGuestLists", "MailService/GetMailing"],
		draw: () => h("div", { id: "guests" }, [list, importer].map(view => withProps(view.draw(), { hidden: view !== current }))),
		open(query, left) {
			const wanted = query.has("import") ? importer : list;
			if (wanted !== current) find("main").focus();
			current = wanted;
			return current.open(query, left);
		},
		update: list.update,
		tick: () => current === list && list.poll(),
	};
}
