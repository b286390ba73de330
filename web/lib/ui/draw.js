/** Drawing. A view describes the screen for the current state, and each redraw patches the DOM to match. See docs/web-pages.md. */

import "../polyfill.js";
import { Part } from "./patch.js";
import { guardPresses, pressEnded } from "./press.js";

/**
 * @typedef {import("./patch.js").Child} Child false, null, undefined and "" draw nothing. An array is a list with its own keys
 * @typedef {import("./patch.js").Description} Description
 * @typedef {() => Child} View
 * @typedef {{ parent: Node, view: View, part: Part, end?: ChildNode, signal?: AbortSignal }} Root
 */
/**
 * @template E
 * @typedef {object} OwnProps
 * @property {string | number} [key] the identity of what is shown, such as a wearer's id. It never includes content that can change
 * @property {string} [subject] makes a control consequential, and identifies what a press affects. See press.js
 * @property {Record<string, string | number | undefined>} [style] by CSS name
 * @property {string} [list]
 * @property {string} [form]
 * @property {(element: E, signal: AbortSignal) => unknown} [onmount] is called after the element's first draw. The signal aborts when it is removed
 * @property {(element: E) => unknown} [ondraw] is called after each draw, to paint or measure. It must not cause another draw each time
 */
/** @template E @typedef {{ [T in keyof HTMLElementEventMap as `on${T}`]?: (event: HTMLElementEventMap[T] & { target: E }) => unknown }} Handlers */
/** @template E @typedef {Partial<Omit<E, keyof OwnProps<E> | keyof Handlers<E>>> & OwnProps<E> & Handlers<E> & { [attribute: `${string}-${string}`]: string | undefined }} Props */

/** @type {Set<Root>} */
const roots = new Set();
let scheduled = false;
let drawing = false;

/**
 * Describes an element. A property that is undefined is removed. The page is redrawn after each event handler.
 * @template {string} N
 * @param {N} tag @param {N extends keyof HTMLElementTagNameMap ? Props<HTMLElementTagNameMap[N]> : Record<string, unknown>} [props] @param {...Child} children
 * @returns {Description}
 */
export const h = (tag, props, ...children) => ({ type: tag, props: props ?? {}, children });

/** Describes the same element with more properties. @param {Description} element @param {Props<HTMLElement>} props @returns {Description} */
export const withProps = (element, props) => ({ ...element, props: { ...element.props, ...props } });

/**
 * Defines a part of a view that has its own state, which lasts as long as its key is drawn.
 * @template P @param {(props: P) => (props: P) => Child} setup creates the state and returns the view. Start requests in onmount
 * @returns {(props: P & { key?: string | number }) => Description}
 */
export const component = setup => props => ({ type: setup, props, children: [] });

/**
 * Wraps a function to return its last result while its arguments are identical. A redraw skips a description that it has just drawn,
 * including the components and buttons in it.
 * @template {unknown[]} A @template R @param {(...args: A) => R} compute @returns {(...args: A) => R}
 */
export function memo(compute) {
	/** @type {{ args: A, result: R } | undefined} */
	let last;
	return (...args) => {
		if (!last || args.some((arg, i) => arg !== last?.args[i])) last = { args, result: compute(...args) };
		return last.result;
	};
}

/** Replaces a container's content with a view, and draws it. @param {Element | ShadowRoot} container @param {View} view */
export function mount(container, view) {
	const wrapped = component(() => view); // a new component shares no elements with the previous view
	const fresh = () => wrapped({});
	const root = Array.from(roots).find(({ parent, end }) => parent === container && !end);
	if (root) {
		root.view = fresh;
	} else {
		container.replaceChildren();
		roots.add({ parent: container, view: fresh, part: new Part() });
	}
	drawNow();
}

/** Adds a view at the end of the page or before an element, until the signal aborts. @param {View} view @param {{ signal: AbortSignal, before?: Element }} where */
export function attach(view, { signal, before }) {
	const parent = before?.parentNode ?? document.body;
	const end = parent.insertBefore(new Comment(), before ?? null);
	roots.add({ parent, view, part: new Part(), end, signal });
	signal.addEventListener("abort", redraw);
	redraw();
}

/** Redraws the page soon. Handlers, actions and resources call it, so a page needs it only after other changes, such as a timer's. */
export function redraw() {
	if (scheduled) return;
	scheduled = true;
	void Promise.resolve(pressEnded()).then(() => scheduled && drawNow());
}

/** Redraws the page at once, for code that needs the new elements. */
export function drawNow() {
	checkNotDrawing();
	scheduled = false;
	/** @type {import("./patch.js").Pass} */
	const pass = { afterwards: [], handle };
	const focused = ancestry(document.activeElement);
	guardPresses(() => {
		drawing = true;
		for (const root of roots) reporting(() => drawRoot(root, pass));
		drawing = false;
		keepFocus(focused);
		for (const hook of pass.afterwards) reporting(hook); // a hook may scroll
	});
}

/** Throws if a view is being drawn. Views must not start requests or change stores. */
export function checkNotDrawing() {
	if (drawing) throw new Error("a view has a side effect: move it to a handler, to onmount or to the page's update");
}

/** Draws the page, and focuses the first visible match of a selector, even if it is not a control. @param {string} selector @param {FocusOptions} [options] */
export function focus(selector, options) {
	drawNow();
	const matches = /** @type {HTMLElement[]} */ (Array.from(document.querySelectorAll(selector)));
	const element = matches.find(match => match.getClientRects().length);
	if (element) focusElement(element, options);
	return element;
}

/** Like focus, unless a control has the focus. Use it after an await, when the person may be typing elsewhere. @param {string} selector @param {FocusOptions} [options] */
export function focusIfLost(selector, options) {
	drawNow();
	const onControl = document.activeElement instanceof HTMLElement && document.activeElement.tabIndex >= 0;
	if (!onControl) focus(selector, options);
}

/** @param {Root} root @param {import("./patch.js").Pass} pass */
function drawRoot(root, pass) {
	const ended = root.signal?.aborted || !root.parent.isConnected;
	root.part.drawIn(root.parent, ended ? [] : [root.view()], pass, root.end);
	if (!ended) return;
	root.end?.remove();
	roots.delete(root);
}

/** @type {import("./patch.js").Pass["handle"]} */
function handle(handler, event) {
	if (drawing) return queueMicrotask(() => handle(handler, event)); // removing a focused field dispatches blur and change
	const result = handler(event);
	redraw();
	if (result instanceof Promise) void result.finally(redraw);
}

/** One failing view or hook must not stop the others. @param {() => void} work */
function reporting(work) {
	try {
		work();
	} catch (error) {
		reportError(error);
	}
}

/** An element and its ancestors inside the body. @param {Element | null} element @returns {HTMLElement[]} */
const ancestry = element => element instanceof HTMLElement && element !== document.body ? [element, ...ancestry(element.parentElement)] : [];

/** A screen reader announces these by their role. It would read out all the text of a plain element. */
const containers = "ul, ol, menu, dialog, main, [data-keeps-focus]";

/** If the focused element was removed or hidden, its container gets the focus. Another control would act on the next key press. @param {HTMLElement[]} focused */
function keepFocus(focused) {
	if (document.activeElement !== document.body && !document.activeElement?.closest("[hidden]")) return;
	const container = focused.find(element => element.getClientRects().length && (element === focused[0] || element.matches(containers)));
	if (container) focusElement(container, { preventScroll: true });
}

/** Returns a function that gives a lost focus back to the element that has it now, or else to that element's container. */
export function rememberFocus() {
	const focused = ancestry(document.activeElement);
	return () => keepFocus(focused);
}

/** @param {HTMLElement} element @param {FocusOptions} [options] */
function focusElement(element, options) {
	if (element.tabIndex < 0 && !element.hasAttribute("tabindex")) {
		element.tabIndex = -1;
		element.addEventListener("blur", () => element.removeAttribute("tabindex"), { once: true });
	}
	element.focus(options);
}

addEventListener("brand", redraw);
addEventListener("redraw", drawNow); // for code outside the page's bundle, such as a test
