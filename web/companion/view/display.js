/** A picture of the hardware pin's counters. It is drawn from the account, so it needs no link to the pin. */

import "../../lib/face.js";
import { h } from "../../lib/ui/draw.js";
import { wearableNote } from "./wearable.js";

/** It celebrates each friend who is added while it is mounted. @param {import("../model/visit.js").Visit} visit */
export const pinDisplay = visit => h("div", { className: "counters" },
	h("pinfold-face", { className: "display", face: visit.store.state.face }),
	wearableNote(visit, "counters"));
