/** Changes the DOM in place to match a description. Pages use it through draw.js. */

import { setControlState, setProperties } from "./properties.js";

/**
 * @typedef {Record<string, any>} Props
 * @typedef {(props: any) => (props: any) => Child} Setup
 * @typedef {{ type: string | Setup | Node, props: Props, children: Child[] }} Description
 * @typedef {Description | Node | string | number | false | null | undefined | Children} Child
 * @typedef {Child[]} Children
 */
/**
 * @typedef {object} Pass one redraw
 * @property {(() => void)[]} afterwards hooks to call once the DOM is complete
 * @property {(handler: (event: Event) => unknown, event: Event) => void} handle calls an event handler
 */

const textType = "#text";
const listType = "#list";
/** Most parts have no children, so they share this map. @type {ReadonlyMap<string | number, Part>} */
const noParts = new Map();
const svgTags = new Set(["svg", "g", "path", "polyline", "line", "rect", "circle", "text"]);

/** @param {Child} child @returns {Description | undefined} */
function describe(child) {
	if (!child && child !== 0) return undefined;
	if (typeof child !== "object") return { type: textType, props: { text: String(child) }, children: [] };
	if (Array.isArray(child)) return { type: listType, props: {}, children: child };
	return child instanceof Node ? { type: child, props: {}, children: [] } : child;
}

/** What was drawn for a description: a node, a list or a component. It lasts while its key and type stay the same. */
export class Part {
	/** Lists and components have no node of their own. @type {Node | undefined} */
	#node;
	/** @type {Description | undefined} */
	#description;
	/** By key, or else by position. */
	#children = noParts;
	/** The child nodes that this part has placed. Any others are left alone. @type {Node[]} */
	#placed = [];
	/** @type {ReturnType<Setup> | undefined} */
	#view;
	/** @type {AbortController | undefined} */
	#mounted;
	/** Calls the handler of the latest description. @type {EventListener | undefined} */
	#listener;
	/** Whether a control's choice may differ from its description, after input or a change of its options. */
	#changed = false;

	/** Draws content in a parent. @param {Node} parent @param {Child[]} content @param {Pass} pass @param {Node | null} [end] the node that follows the content */
	drawIn(parent, content, pass, end = null) {
		this.#updateChildren(content, pass);
		const nodes = this.#childNodes([]);
		if (nodes.length === this.#placed.length && nodes.every((node, i) => node === this.#placed[i])) return;
		place(parent, this.#placed, nodes, end);
		this.#changed = true;
		this.#placed = nodes;
	}

	/** @param {Node[]} nodes receives them */
	#childNodes(nodes) {
		for (const child of this.#children.values()) {
			if (child.#node) nodes.push(child.#node);
			else child.#childNodes(nodes);
		}
		return nodes;
	}

	/** @param {Child[]} content @param {Pass} pass */
	#updateChildren(content, pass) {
		/** @type {Map<string | number, Part>} */
		const children = new Map();
		for (let position = 0; position < content.length; position++) {
			const description = describe(content[position]);
			if (!description) continue;
			let key = description.props.key === undefined ? position : String(description.props.key);
			while (children.has(key)) key = `${key}\n`; // children with the same key are matched in order
			const old = this.#children.get(key);
			const part = old && old.#description?.type === description.type ? old : new Part();
			part.#update(description, pass);
			children.set(key, part);
		}
		this.#children.forEach((old, key) => {
			if (children.get(key) !== old) old.#unmount(pass);
		});
		this.#children = children;
	}

	/** @param {Description} description @param {Pass} pass */
	#update(description, pass) {
		const before = this.#description;
		if (description === before) return;
		this.#description = description;
		const { type, props, children } = description;
		if (type === textType) {
			this.#node ??= new Text();
			if (props.text !== before?.props.text) this.#node.nodeValue = props.text;
		} else if (type === listType) {
			this.#updateChildren(children, pass);
		} else if (typeof type === "function") {
			this.#view ??= type(props);
			this.#updateChildren([this.#view(props)], pass);
		} else if (typeof type === "string") {
			this.#node ??= svgTags.has(type) ? document.createElementNS("http://www.w3.org/2000/svg", type) : document.createElement(type);
			this.#updateElement(description, before?.props ?? {}, pass);
		} else {
			this.#node = type;
		}
	}

	/** @param {Description} description @param {Props} before @param {Pass} pass */
	#updateElement({ props, children }, before, pass) {
		const element = /** @type {HTMLElement} */ (this.#node);
		setProperties(element, props, before, type => this.#listen(type, pass.handle));
		this.drawIn(element, children, pass);
		setControlState(element, props, before, this.#changed); // a select needs its options first
		this.#changed = false;
		if (props.onmount && !this.#mounted) {
			this.#mounted = new AbortController();
			const { signal } = this.#mounted;
			pass.afterwards.push(() => props.onmount(element, signal));
		}
		if (props.ondraw) pass.afterwards.push(() => props.ondraw(element));
	}

	/** @param {string} type @param {Pass["handle"]} handle */
	#listen(type, handle) {
		this.#listener ??= event => {
			const handler = this.#description?.props[`on${event.type}`];
			if (!handler) return;
			this.#changed ||= event.type === "change" || event.type === "input";
			handle(handler, event);
		};
		this.#node?.addEventListener(type, this.#listener);
	}

	/** @param {Pass} pass */
	#unmount(pass) {
		const mounted = this.#mounted;
		if (mounted) pass.afterwards.unshift(() => mounted.abort());
		for (const child of this.#children.values()) child.#unmount(pass);
	}
}

/** Moving a node would end its focus or a press on it. @param {Node} node */
const isInUse = node => node instanceof Element && (node.contains(document.activeElement) || node.matches(":active"));

/** @param {Node} node @param {Node | null} other */
const follows = (node, other) => !!other && (other.compareDocumentPosition(node) & Node.DOCUMENT_POSITION_FOLLOWING) !== 0;

/** Replaces one sequence of a parent's nodes with another. @param {Node} parent @param {Node[]} before @param {Node[]} wanted @param {Node | null} end */
function place(parent, before, wanted, end) {
	if (!before.length) {
		for (const node of wanted) parent.insertBefore(node, end);
		return;
	}
	const staying = new Set(wanted);
	for (const node of before) {
		if (!staying.has(node) && node.parentNode === parent) parent.removeChild(node);
	}
	let next = before.find(node => node.parentNode === parent) ?? end;
	for (const node of wanted) {
		const staysPut = node === next || node.parentNode === parent && isInUse(node) && follows(node, next);
		if (staysPut) next = node.nextSibling;
		else parent.insertBefore(node, next);
	}
}
