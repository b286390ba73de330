import { focus } from "../../../lib/ui/draw.js";

/** Scrolls to a card and gives it the focus, so that the keyboard continues from there. @param {string} id the card's */
export const focusCard = id => focus(`#${id}`, { preventScroll: true })?.scrollIntoView();
