/** The base URL of the links and QR codes that a page shows. */

import { call } from "./api.js";

/** The gateway's --public-url. It differs from the page's origin if, for example, the board is opened at 127.0.0.1. */
export let publicURL = location.origin;

/** @param {import("./api.js").Message} [games] a GetGames response */
export function setPublicURL(games) {
	publicURL = games?.publicUrl || location.origin;
}

/** Asks the gateway. If that fails, the URL stays as it is. */
export const loadPublicURL = () => call("GetGames", {}, { signal: AbortSignal.timeout(5_000) }).then(setPublicURL, () => {});
