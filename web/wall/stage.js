/** Shows one scene at a time: two pins swapping, a medal or a rare find. stage.css animates it. */

import { make } from "../lib/dom.js";
import words from "../words/wall.js";
import { Graph } from "./graph.js";
import { clock } from "./panel.js";
import { MEDALS, PinSlot, medalRank, pinOf, starPin } from "./pins.js";
import { describe } from "./rare.js";

/**
 * A scene refers to people by number, so that a withdrawn name or pin also leaves the scenes that are waiting or being shown.
 * @typedef {{ pin: import("../lib/enamel.js").Pin, name?: string, detail?: string }} Actor
 * @typedef {{ kind: string, title: string, note?: string, actors: Actor[], badge?: Actor["pin"] }} Content
 * @typedef {() => Content | undefined} Scene returns undefined once it may no longer be shown
 */

/** How long a scene lasts if others are waiting, and how long otherwise, in ms. */
const shortMs = 3600, longMs = 8000;
/** In a rush, only the latest meetings and the latest medals wait, this many of each. */
const maxWaiting = 3;
/** The shortest time from one rare find to the next, in ms, so that a rush of finds leaves room for other news. */
const findGapMs = 15_000;
/** How many of the latest meetings are repeated while nothing happens. */
const repeated = 200;
const flags = 13, confetti = 22;

const random = (/** @type {number} */ below) => Math.floor(Math.random() * below);

/** Returns elements that CSS tells apart by --i. @param {string} className @param {number} length */
const numbered = (className, length) => make("div", { className }, ...Array.from({ length }, (_, i) => {
	const element = make("i");
	element.style.setProperty("--i", String(i));
	return element;
}));

/** @param {import("./graph.js").Person} person @returns {Actor} */
const actor = person => ({ pin: pinOf(person), name: person.name || words.somebody, detail: person.organisation });

/** @param {string} title @returns {Scene} */
function anonymous(title) {
	const seed = random(1000);
	return () => ({ kind: "swap", title, note: words.optIn, actors: [{ pin: starPin(seed) }, { pin: starPin(seed + 1) }] });
}

/** Two sample pins show how it works. @returns {Scene} */
function invitation() {
	const actors = [0, 1].map(() => ({ pin: { wearer: String(Math.random()) } }));
	return () => ({ kind: "swap", title: words.invite, note: words.optIn, actors });
}

/** The elements of one scene. */
class SceneView {
	#title = make("p", { className: "title" });
	#note = make("p", { className: "note" });
	#actors = [0, 1].map(() => ({ own: new PinSlot(), received: new PinSlot(), name: make("bdi"), detail: make("bdi") }));
	element = make("div", {}, numbered("confetti", confetti), this.#title, ...this.#actors.map(({ own, received, name, detail }) =>
		make("div", { className: "actor" }, own.element, received.element, make("p", {}, name, detail))), this.#note);

	/** @param {Content} content */
	show({ kind, title, note = "", actors, badge }) {
		this.element.className = `scene ${kind}`;
		this.#title.textContent = title;
		this.#note.textContent = note;
		this.#actors.forEach(({ own, received, name, detail }, i) => {
			const shown = actors.at(i);
			own.show(shown?.pin);
			received.show(shown && (badge ?? actors[1 - i]?.pin));
			name.textContent = shown?.name ?? "";
			name.style.setProperty("--longest", String(Math.max(1, ...name.textContent.split(" ").map(word => word.length))));
			detail.textContent = shown?.detail ?? "";
		});
	}
}

export class Stage {
	/** The event's number of friendships. */
	total = 0;
	#graph = new Graph();
	/** @type {Scene[]} */
	#meetings = [];
	/** @type {Scene[]} */
	#medals = [];
	/** The latest finds that wait. Only one of them is anonymous, and it comes last. @type {Scene[]} */
	#namedFinds = [];
	/** @type {Scene | undefined} */
	#anonymousFind;
	#nextFind = 0;
	/** Anonymous meetings that have not been shown. */
	#sparks = 0;
	/** @type {Scene | undefined} */
	#scene;
	#view = new SceneView();
	/** The content on screen, as JSON. */
	#shown = "";
	#began = 0;
	/** Whether the scene only fills a pause, so that news may interrupt it. */
	#filler = false;
	#turn = 0;

	/** @param {HTMLElement} element */
	constructor(element) {
		element.append(numbered("bunting", flags), this.#view.element);
	}

	/** Starts over with another stream's numbers. @param {Graph} graph */
	begin(graph) {
		[this.#graph, this.#meetings, this.#medals, this.#namedFinds, this.#anonymousFind] = [graph, [], [], [], undefined];
		this.#play(this.#fill(), true);
	}

	/** @param {number} a @param {number} b the numbers of two people who have just met */
	meet(a, b) {
		this.#meetings = [...this.#meetings, this.#swap(a, b, words.swapped)].slice(-maxWaiting);
	}

	/** @param {import("./graph.js").Person} winner who has just won a medal */
	medal(winner) {
		const medal = MEDALS[medalRank(winner)];
		/** @type {Scene} */
		const scene = () => {
			const person = this.#graph.person(winner.number);
			if (person?.medal !== medal) return undefined;
			const detail = words.friends({ n: person.friends ?? 0 });
			return { kind: `award ${medal}-award`, title: words.won[medal], actors: [{ ...actor(person), detail }] };
		};
		this.#medals = [...this.#medals, scene].slice(-maxWaiting);
	}

	/** @param {() => import("./rare.js").RarePin | undefined} current the edition, while the wall lists it @param {number} number the finder's, or 0 */
	find(current, number) {
		/** @type {Scene} */
		const scene = () => {
			const rare = current(), finder = this.#graph.person(number);
			if (!rare || number && !finder?.design) return undefined;
			const { pin, name } = describe(rare), title = rare.place ? words.placeFind : words.rareFind;
			const found = finder ? { pin, name: actor(finder).name, detail: name } : { pin, name };
			const note = rare.left > 0 ? words.leftOf({ n: rare.left, all: rare.limit }) : words.gone;
			return { kind: "award find", title, note, actors: [found], badge: finder && pinOf(finder) };
		};
		if (number) this.#namedFinds = [...this.#namedFinds, scene].slice(-maxWaiting);
		else this.#anonymousFind = scene;
	}

	/** @param {number} many anonymous meetings */
	spark(many) {
		this.#sparks += many;
	}

	/** Brings the scene up to date with the graph, or ends it. */
	refresh() {
		const content = this.#scene?.(), json = JSON.stringify(content);
		if (!content) return this.#next();
		if (json !== this.#shown) this.#view.show(content);
		this.#shown = json;
	}

	/** Call it in each frame. @param {number} now */
	run(now) {
		const find = now >= this.#nextFind && (this.#namedFinds[0] ?? this.#anonymousFind);
		const waiting = find || this.#meetings.length + this.#medals.length + this.#sparks > 0;
		if (this.#scene && now - this.#began < (!waiting ? longMs : this.#filler ? 0 : shortMs)) return;
		if (!find) return this.#next();
		if (!this.#namedFinds.shift()) this.#anonymousFind = undefined;
		if (!find()) return;
		this.#nextFind = now + findGapMs;
		this.#play(find, false);
	}

	/** @param {number} a @param {number} b @param {string} title @returns {Scene} */
	#swap(a, b, title) {
		return () => {
			const one = this.#graph.person(a), other = this.#graph.person(b);
			return one && other && this.#graph.areFriends(a, b) ? { kind: "swap", title, actors: [actor(one), actor(other)] } : undefined;
		};
	}

	/** Meetings and medals take turns. Anonymous meetings get one scene together when neither is waiting. */
	#next() {
		[this.#meetings, this.#medals] = [this.#meetings, this.#medals].map(scenes => scenes.filter(scene => scene()));
		const [first, second] = ++this.#turn % 2 ? [this.#meetings, this.#medals] : [this.#medals, this.#meetings];
		const news = first.shift() ?? second.shift(), sparks = this.#sparks;
		if (news) return this.#play(news, false);
		this.#sparks = 0;
		this.#play(sparks ? anonymous(sparks === 1 ? words.swapped : words.swaps({ n: sparks })) : this.#fill(), !sparks);
	}

	/** Returns a scene for a pause. @returns {Scene} */
	#fill() {
		const { ties, a, b, since, people } = this.#graph;
		if (ties === 0 || this.#turn % 4 === 3) return this.total > 0 && this.#turn % 2 === 0 ? anonymous(words.swapsSoFar({ n: this.total })) : invitation();
		const i = ties - 1 - random(Math.min(ties, repeated));
		return this.#swap(people[a[i]]?.number ?? 0, people[b[i]]?.number ?? 0, words.swappedAt({ time: clock.format(since[i]) }));
	}

	/** New elements restart the animations. @param {Scene} scene @param {boolean} filler */
	#play(scene, filler) {
		const view = new SceneView();
		this.#view.element.replaceWith(view.element);
		[this.#scene, this.#view, this.#shown, this.#filler, this.#began] = [scene, view, "", filler, performance.now()];
		this.refresh();
	}
}
