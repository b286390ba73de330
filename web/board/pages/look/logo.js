/** The card with the logo, and whether it contains the event's name. */

import { brand } from "../../../lib/brand.js";
import { make } from "../../../lib/dom.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { field } from "../../field.js";
import { announce, card } from "../../parts.js";
import { reload, saveLogoHasName } from "./items.js";
import { explain, pictureControl } from "./picture.js";

/** @param {import("../look.js").Look} look */
export function logoCard(look) {
	const { board, unsaved } = look, box = make("input", { type: "checkbox" }), hasName = field(words.logoHasName, box, words.logoHasNameHint);
	let saving = false;
	const picture = pictureControl(look, "logo", () => words.theLogo, () => look.turnTo("join"), {
		chosen: converted => void (box.checked = !!converted.logoHasName),
		saving: saveBox,
	});

	/** Saves the checkbox and reloads the branding, and repeats that if the checkbox has changed meanwhile. */
	async function saveBox() {
		for (let sent; sent !== box.checked;) {
			await saveLogoHasName(board, sent = box.checked);
			await reload(board);
		}
	}

	box.addEventListener("change", async () => {
		look.turnTo("join");
		if (unsaved.has("logo")) return look.render(); // it is saved with the logo
		if (saving) return;
		saving = true;
		try {
			await saveBox();
			announce(shared.saved);
		} catch (error) {
			hasName.setError(explain(error, "logo"));
			await reload(board);
		}
		saving = false;
		look.render();
	});

	return {
		element: card(words.logo, picture.element, make("small", {}, words.logoHint), hasName.element),
		render() {
			const chosen = unsaved.get("logo");
			if (!chosen && !saving) box.checked = !!brand.logoHasName;
			hasName.element.hidden = !chosen && !brand.logo;
			picture.render();
			look.preview({ logo: chosen, logoHasName: box.checked });
		},
	};
}
