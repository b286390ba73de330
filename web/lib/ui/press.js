/** Makes a press act on what the screen showed. A control is consequential if it has a subject: the person, pin or values that it affects. */

/** How long a consequential control ignores presses after it has appeared, moved or changed its subject. */
const settleMs = 500;
/** A smaller movement cannot put another control under the finger. */
const minMovePixels = 8;
/** How long a finger on a control can postpone redraws. */
const maxHoldMs = 500;
const consequential = "[data-subject]";

/** The controls that ignore presses now. One that has only moved still accepts keys. @type {WeakMap<Element, { timer: number, onlyMoved: boolean }>} */
const settling = new WeakMap();
/** The press in progress. `disturbed` has the controls that were settling at some time during it. @type {{ aimedAt?: Element, disturbed: Set<Element> } | undefined} */
let press;
/** @type {{ timer: number, done: PromiseWithResolvers<void> } | undefined} */
let hold;
/** The control on which a pointer is down. @type {{ control: Element, event: PointerEvent } | undefined} */
let down;

/** Resolves when the press on a control ends. It is undefined if there is none. */
export const pressEnded = () => hold?.done.promise;

/** The subject and the place of each consequential control. */
function measure() {
	const dialog = document.querySelector("body > dialog:last-of-type"); // one that has just closed counts until it is removed
	const shown = document.querySelectorAll(`${consequential}:not([hidden] *)`); // measuring forces a layout, even on a hidden page
	return new Map(Array.from(shown, control => {
		const box = control.getBoundingClientRect();
		const behindDialog = !!dialog && !dialog.contains(control);
		const covered = behindDialog || !box.width || !control.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
		return [control, { subject: control.getAttribute("data-subject"), box, covered }];
	}));
}

/** Changes the DOM, and guards the consequential controls that the change disturbs. @param {() => void} change */
export function guardPresses(change) {
	const measured = measure();
	change();
	followPressed();
	for (const [control, { subject, box, covered }] of measure()) {
		const before = measured.get(control);
		if (before?.subject !== subject || !before.box.width && box.width) {
			unsettle(control, { onlyMoved: false });
			continue;
		}
		const moved = Math.hypot(box.x - before.box.x, box.y - before.box.y) >= minMovePixels;
		if (moved || before.covered && !covered) unsettle(control, { onlyMoved: true });
	}
}

/** Sends the release to the pressed control, if a redraw has moved or covered it. */
function followPressed() {
	if (!down?.control.isConnected) return;
	const { control, event } = down;
	if (control.contains(document.elementFromPoint(event.clientX, event.clientY))) return;
	try {
		control.setPointerCapture(event.pointerId);
	} catch { // the pointer has gone without an event
		down = undefined;
	}
}

/** @param {Element} control @param {{ onlyMoved: boolean }} how */
function unsettle(control, { onlyMoved }) {
	const earlier = settling.get(control);
	clearTimeout(earlier?.timer);
	const timer = setTimeout(() => {
		settling.delete(control);
		control.removeAttribute("data-settling");
	}, settleMs);
	settling.set(control, { timer, onlyMoved: onlyMoved && (earlier?.onlyMoved ?? true) });
	control.setAttribute("data-settling", "");
	// A control that moves under a finger which was already on it is still the one that was meant.
	if (!onlyMoved || control !== press?.aimedAt) press?.disturbed.add(control);
}

/** @param {Event} event @param {string} selector */
const targetOf = ({ target }, selector) => target instanceof Element && target.closest(selector) || undefined;

/** A label stands for its control. @param {Event} event */
const consequentialTarget = event => targetOf(event, consequential) ?? targetOf(event, "label")?.querySelector(consequential) ?? undefined;

/** @param {Element} control @param {MouseEvent} click */
function accepts(control, click) {
	const byKey = click.detail === 0;
	if (byKey) return settling.get(control)?.onlyMoved ?? true;
	return press ? !press.disturbed.has(control) : !settling.has(control);
}

function endHold() {
	clearTimeout(hold?.timer);
	hold?.done.resolve();
	hold = undefined;
}

function endPress() {
	press = undefined;
	endHold();
}

addEventListener("pointerdown", event => {
	press = { aimedAt: consequentialTarget(event), disturbed: new Set(document.querySelectorAll("[data-settling]")) };
	const control = targetOf(event, "button, a, summary, label, [type=checkbox], [type=radio]");
	down = control && { control, event };
	if (!control) return;
	hold ??= { timer: setTimeout(endHold, maxHoldMs), done: Promise.withResolvers() };
}, { capture: true });

addEventListener("click", event => {
	const control = consequentialTarget(event);
	if (!control || accepts(control, event)) return;
	event.preventDefault();
	event.stopPropagation();
	endPress();
}, { capture: true });

addEventListener("click", event => {
	const controlClickFollows = !targetOf(event, consequential) && consequentialTarget(event);
	if (!controlClickFollows) endPress();
});
addEventListener("pointercancel", endPress);
for (const type of ["pointerup", "pointercancel"]) addEventListener(type, () => down = undefined, { capture: true });
