/** The companion page's entry point. docs/web-pages.md describes its structure. */

import { BluetoothPin } from "../lib/bluetooth.js";
import { applyBrand, setTitle } from "../lib/brand.js";
import { firstScreen, settle } from "../lib/offline.js";
import { closeDialogsOnBack } from "./back.js";
import { fetchViews } from "./loadviews.js";
import { hasCode, hasOffer, signCode, takeOffer } from "./model/address.js";
import { pinInUse, run } from "./session.js";
import { reportMove } from "./view/connection.js";
import { clearProblems, find, mountMessages, problem } from "./view/screen.js";

/** Reports whether a reload would lose nothing, such as typed text or a Bluetooth link. */
function canReload() {
	if (find("header").hidden) return !pinInUse && document.querySelector("input")?.value === "";
	return !["#me", "#friends", "#design", "#recap", "#wear"].includes(location.hash.split("/")[0]) && !(pinInUse instanceof BluetoothPin) && !document.querySelector("dialog, [data-unsaved]");
}

addEventListener("problem", event => problem(/** @type {CustomEvent} */ (event).detail));
addEventListener("click", event => { if (event.target instanceof Element && event.target.closest("button:not(#problem *)")) clearProblems(); }, { capture: true });
addEventListener("hashchange", () => { if (hasCode() || (hasOffer() || signCode(location.hash)) && find("header").hidden) location.reload(); });

mountMessages();
reportMove();
takeOffer();
closeDialogsOnBack();
setTitle("");
// One download at a time: a code's first screen, then the views, then the rest for offline use.
void (hasCode() ? firstScreen().then(fetchViews) : fetchViews()).then(() => settle(canReload));
void applyBrand({ poll: false });
run().catch(problem);
