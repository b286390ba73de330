/** A line that says who saved an item of the branding, with a button that goes back to its file. */

import { button } from "../../../lib/ui/action.js";
import { h } from "../../../lib/ui/draw.js";
import words from "../../../words/board/look.js";
import { fromNow } from "../../dates.js";
import { operatorLabel } from "../../desk/names.js";
import { announce, technical } from "../../parts.js";
import { branding, itemIn, save } from "./items.js";

/** @param {import("../../router.js").Board} board @param {{ name: string, label: string, confirm?: () => Promise<boolean> }} options */
export function sourceLine(board, { name, label, confirm }) {
	const { store } = board;
	const { saved, file, version, operator, savedMs } = itemIn(store.get(branding), name);
	if (!saved) return undefined;

	async function useFile() {
		if (confirm && !await confirm()) return;
		await save(board, { item: name, version, change: "BRANDING_CHANGE_RESET" });
		announce(words.fileInUse);
	}

	const now = store.now();
	const when = fromNow(Math.min(Number(savedMs), now), now);
	return h("div", { className: "source" },
		h("span", {}, words.savedBy({ who: operatorLabel(board, operator), when }), file && ` ${words.overrides}`),
		file && button(words.useFile, { ariaLabel: `${words.useFile}: ${label}`, subject: `${name} ${version}`, run: useFile }),
		h("div", {}, file && technical(file)));
}
