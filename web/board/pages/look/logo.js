/** The card with the logo, and whether it contains the event's name. */

import { brand } from "../../../lib/brand.js";
import { Action } from "../../../lib/ui/action.js";
import { h } from "../../../lib/ui/draw.js";
import shared from "../../../words/board/console.js";
import words from "../../../words/board/look.js";
import { field } from "../../field.js";
import { announce, card } from "../../parts.js";
import { explain } from "./explain.js";
import { branding, changeBranding, sendLogoHasName } from "./items.js";

/** @param {import("../look.js").Look} look */
export function logoCard({ board, pictures, turnTo }) {
	const logo = pictures.of("logo");
	/** The last change of the checkbox. Each change has its own action, so none is dropped. */
	let answer = { checked: false, saving: new Action() };

	function hasName() {
		if (logo.chosen) return logo.chosen.hasName;
		return answer.saving.busy ? answer.checked : !!brand.logoHasName;
	}

	/** @param {boolean} checked @param {import("./picture.js").Chosen | undefined} chosen */
	function setHasName(checked, chosen) {
		turnTo("join");
		if (chosen) chosen.hasName = checked;
		answer = { checked, saving: new Action() };
		return answer.saving.run(async () => {
			await board.store.resource(branding).saved();
			if (chosen && !chosen.saved) return; // the answer will be saved with the logo
			await changeBranding(board, () => sendLogoHasName(board, checked));
			announce(shared.saved);
		});
	}

	function drawCheckbox() {
		const { chosen } = logo;
		return (chosen || brand.logo) && field({
			label: words.logoHasName,
			hint: words.logoHasNameHint,
			error: explain(answer.saving.error, "logo"),
			subject: "logo",
			checked: hasName(),
			oninput: event => setHasName(event.target.checked, chosen),
		});
	}

	return {
		draw: () => card(words.logo,
			logo.draw({ label: words.theLogo, reveal: () => turnTo("join") }),
			h("small", {}, words.logoHint),
			drawCheckbox()),
		draft: () => ({ logo: logo.chosen?.url, logoHasName: hasName() }),
	};
}
