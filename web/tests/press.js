/** The page of TestPress. Its timers run only when the test says so. */

import { button } from "../lib/ui/action.js";
import { drawNow, h, mount, redraw } from "../lib/ui/draw.js";

const timers = new Map();
let lastTimer = 0;
const state = { name: "Ana", top: 0 };
const accepted = [];

const view = ({ name, top }) => button(name, { subject: name, style: { height: "100px", "margin-top": `${top}px` }, run: () => accepted.push(name) });

export function start() {
	window.setTimeout = work => {
		timers.set(++lastTimer, work);
		return lastTimer;
	};
	window.clearTimeout = id => timers.delete(id);
	mount(document.body, () => h("main", {}, view(state), state.covered && h("div", { style: { position: "fixed", inset: 0 } })));
}

export function change(changes) {
	Object.assign(state, changes);
	redraw();
}

export function runTimers() {
	const due = [...timers.values()];
	timers.clear();
	for (const work of due) work();
	drawNow();
}

export const takeAccepted = () => accepted.splice(0).join();
