/** The wearer's own enamel pin: what it looks like now, and changing it. */

import { h } from "../../lib/ui/draw.js";
import { pinImage } from "../../lib/ui/pins.js";
import { setDesign } from "../model/outbox.js";
import { serialPlate, wornCopy } from "./worn-copy.js";

/**
 * @import { Design } from "../../lib/messages.js"
 * @import { Visit } from "../model/visit.js"
 */

/** The wearer's design, including an edit that is not confirmed yet. @param {Visit} visit @returns {Partial<Design> | undefined} */
export function wornDesign({ outbox, store }) {
	const edit = outbox.get(setDesign);
	return edit && !edit.refused ? edit.request.design : store.state.design?.design;
}

/** Changes parts of the design. A background is also chosen for the wall and for a hardware pin. @param {Visit} visit @param {Partial<Design>} parts */
export function wear(visit, parts) {
	const { outbox, store } = visit;
	const { background } = parts;
	const chosen = outbox.get("ChooseBackground")?.request.background ?? store.state.awards?.chosen;
	if (background && background !== chosen) outbox.put({ method: "ChooseBackground", request: { background } });
	outbox.put({ method: setDesign, request: { design: { ...wornDesign(visit), ...parts } } });
}

/** The state of the last call of wear, as in Outbox.status. @param {Visit} visit */
export const wearStatus = ({ outbox }) => outbox.get(setDesign) ? outbox.status(setDesign) : outbox.status("ChooseBackground");

/** The name of a medal's ribbon in a design. @param {string} medal such as MEDAL_GOLD */
export const ribbonOf = medal => medal.replace("MEDAL_", "").toLowerCase();

/** The trading pin that the wearer wears. Saving a design takes it off, even before that is confirmed. @param {Visit} visit */
export function ownCopy(visit) {
	const edit = visit.outbox.get(setDesign);
	return edit && !edit.refused ? undefined : wornCopy(visit, visit.store.state.holdings?.worn);
}

/** The worn trading pin, or else the wearer's design. @param {Visit} visit @returns {import("../../lib/enamel.js").Pin} */
export const shownPin = visit => ownCopy(visit)?.pin ?? { design: wornDesign(visit), wearer: visit.app.wearer ?? "" };

/** The contents of an element of class "own-pin". @param {Visit} visit */
export const ownPinImage = visit => [serialPlate(ownCopy(visit)), pinImage(shownPin(visit))];

/** @param {Visit} visit */
export const ownPin = visit => h("span", { className: "own-pin" }, ownPinImage(visit));
