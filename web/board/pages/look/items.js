/** The items of the branding: where each comes from, and saving one. See BrandingService. */

import { brand, collectible, editionPicture, refreshBrand } from "../../../lib/brand.js";
import { button, fill, make } from "../../../lib/dom.js";
import words from "../../../words/board/look.js";
import { fromNow } from "../../dates.js";
import { announce, staffLabel, technical } from "../../parts.js";

/**
 * @import { BrandingItem, GetBrandingResponse, Methods } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {Methods["BrandingService/SaveBranding"]["request"]} SaveRequest
 */

export const branding = "BrandingService/GetBranding";

/** @param {GetBrandingResponse | undefined} all @param {string} name @returns {BrandingItem} */
export const itemIn = (all, name) => all?.items.find(item => item.name === name) ?? { name, version: "0", saved: false, file: "", operator: "", savedMs: "0" };

/** The URL of the image that is in effect for an item. @param {string} name */
export function imageOf(name) {
	const id = name.slice(name.indexOf("/") + 1);
	if (name.startsWith("edition/")) return editionPicture(id);
	return name === "logo" ? brand.logo : name.startsWith("team/") ? brand.teams?.find(team => team.id === id)?.picture : collectible(id)?.picture;
}

/** The change after which the event has no such item. @param {BrandingItem} item */
export const removal = item => item.file ? "BRANDING_CHANGE_NONE" : "BRANDING_CHANGE_RESET";

/** @param {Board} board @param {SaveRequest} request @param {BlobPart} [data] @param {AbortSignal} [signal] */
export const send = ({ api }, request, data = "", signal = undefined) => api.upload("BrandingService/SaveBranding", request, new Blob([data]), signal);

/** Loads the branding again, so that the board itself follows a change. @param {Board} board */
export async function reload({ store }) {
	await store.refresh([branding]);
	await refreshBrand();
}

/** Saves an item. @param {Board} board @param {SaveRequest} request @param {BlobPart} [data] */
export async function save(board, request, data) {
	try {
		const response = await send(board, request, data);
		if (request.item === "logo" && request.change) await saveLogoHasName(board, false); // the answer was about the logo that has gone
		return response;
	} finally {
		await reload(board);
	}
}

/** Saves whether the logo contains the name. The last answer wins. @param {Board} board @param {boolean} answer */
export async function saveLogoHasName(board, answer) {
	const item = itemIn(await board.api.call(branding), "logo-has-name"), { name, version } = item;
	if (answer) await send(board, { item: name, version }, "true");
	else if (item.saved) await send(board, { item: name, version, change: "BRANDING_CHANGE_RESET" });
}

/** Focuses an element that is not a control, for example because the pressed button is about to go. @param {HTMLElement} element */
export function moveFocus(element) {
	element.tabIndex = -1;
	element.addEventListener("blur", () => element.removeAttribute("tabindex"), { once: true });
	element.focus({ preventScroll: true });
}

/**
 * A line that says who saved an item, with a button that goes back to its file.
 * @param {Board} board @param {string} name @param {() => string} label
 * @param {() => Promise<boolean>} [confirm]
 */
export function sourceLine(board, name, label, confirm = async () => true) {
	const item = () => itemIn(board.store.get(branding), name), text = make("span");
	const element = make("div", { className: "source" }, text), back = button(words.useFile, async () => {
		const { version } = item();
		if (!await confirm()) return;
		await save(board, { item: name, version, change: "BRANDING_CHANGE_RESET" });
		moveFocus(element);
		announce(words.fileInUse);
	});
	const details = make("div");
	element.append(back, details);
	return {
		element,
		render() {
			const { saved, file, operator, savedMs } = item(), now = board.store.now();
			const said = saved ? words.savedBy({ who: staffLabel(board.store, operator), when: fromNow(Math.min(Number(savedMs), now), now) }) + (file && ` ${words.overrides}`) : "";
			if (text.textContent !== said) text.textContent = said;
			fill(details, file, () => file ? [technical(file)] : []);
			[element.hidden, back.hidden, back.ariaLabel] = [!said, !(saved && file), `${words.useFile}: ${label()}`];
		},
	};
}
