/** A picture of the hardware pin's display. It is drawn from the account, so it needs no link to the pin. */

import "../../lib/face.js";
import { h } from "../../lib/ui/draw.js";

/** It celebrates each friend who is added while it is mounted. @param {import("../model/visit.js").Visit} visit */
export const pinDisplay = ({ store }) => h("pinfold-face", { className: "display", face: store.state.face });
