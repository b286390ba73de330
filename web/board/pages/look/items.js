/** The items of the branding: reading and saving them. See BrandingService. */

import { brand, collectible, editionPicture, refreshBrand } from "../../../lib/brand.js";

/**
 * @import { BrandingItem, GetBrandingResponse, Methods } from "../../../lib/messages.js"
 * @import { Board } from "../../router.js"
 * @typedef {Methods["BrandingService/SaveBranding"]["request"]} SaveRequest
 */

export const branding = "BrandingService/GetBranding";

/** @param {GetBrandingResponse | undefined} all @param {string} name @returns {BrandingItem} */
export const itemIn = (all, name) => (name === "links" ? all?.linksItem : all?.items.find(item => item.name === name))
	?? { name, version: "0", saved: false, file: "", operator: "", savedMs: "0" };

/** The URL of the image that is in effect for an item. @param {string} name */
export function imageOf(name) {
	const id = name.slice(name.indexOf("/") + 1);
	if (name.startsWith("edition/")) return editionPicture(id);
	if (name.startsWith("team/")) return brand.teams?.find(team => team.id === id)?.picture;
	return name === "logo" ? brand.logo : collectible(id)?.picture;
}

/** The change after which the event has no such item. @param {BrandingItem} item */
export const removal = item => item.file ? "BRANDING_CHANGE_NONE" : "BRANDING_CHANGE_RESET";

/** @param {Board} board @param {SaveRequest} request @param {BlobPart} [data] @param {AbortSignal} [signal] */
export const send = ({ api }, request, data = "", signal = undefined) => api.upload("BrandingService/SaveBranding", request, new Blob([data]), signal);

/** Changes the branding after any earlier change. The board's own look follows. @template R @param {Board} board @param {() => Promise<R>} write */
export const changeBranding = ({ store }, write) => store.resource(branding).save(() => write().finally(refreshBrand));

/** Saves an item. @param {Board} board @param {SaveRequest} request @param {BlobPart} [data] */
export const save = (board, request, data) => changeBranding(board, async () => {
	await send(board, request, data);
	if (request.item === "logo" && request.change) await sendLogoHasName(board, false); // the answer was about the logo that has gone
});

/** Sends whether the logo contains the name. The last answer wins. @param {Board} board @param {boolean} answer */
export async function sendLogoHasName(board, answer) {
	const { name, version, saved } = itemIn(await board.api.call(branding), "logo-has-name");
	if (answer) await send(board, { item: name, version }, "true");
	else if (saved) await send(board, { item: name, version, change: "BRANDING_CHANGE_RESET" });
}
