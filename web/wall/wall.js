/** The wall: who met whom, as a gateway tells it, or as a film does (film.js), which is the same page without a gateway. */

import { Pauses, call, persist, redirected, sleep, streams, watch } from "../lib/api.js";
import { applyBrand } from "../lib/brand.js";
import { hasMoved } from "../lib/moved.js";
import { qrCode } from "../lib/qr.js";
import { publicURL, setPublicURL } from "../lib/site.js";
import movedWords from "../words/moved.js";
import words from "../words/wall.js";
import { Album } from "./album.js";
import { showAnnouncement } from "./announcement.js";
import { Graph } from "./graph.js";
import { Layout } from "./layout.js";
import { Panel, find } from "./panel.js";
import { Picture } from "./picture.js";
import { medalRank } from "./pins.js";
import { RareShelf } from "./rare.js";
import { Stage } from "./stage.js";

/**
 * @typedef {import("./graph.js").Person} Person
 * @typedef {import("./graph.js").Friendship} Friendship
 * @typedef {{
 *	time: string, anew: boolean, people: Person[], gone: number[], friendships: Friendship[], ended: Friendship[], sparks: number,
 *	totals?: import("./panel.js").Totals | null, leaders: import("./panel.js").Place[], walkers?: { places: Change["leaders"] } | null,
 *	announcement?: { text: string } | null, rare?: import("./rare.js").RareChange | null,
 * }} Change a WatchWallResponse, as JSON has it
 */

/** What of a frame the layout may take, in ms; and while everybody looks for their place, and then it makes so many steps in each. */
const TIME = 2.5, [ANEW, STEPS] = [6, 4];
/** How much moves when two meet, and when a part of the people is new. */
const [MEET, RETURN] = [0.12, 0.3];
/** Rounds in which tints follow a change. */
const ROUNDS = 12;
/** How often what stands beside the picture is written, in ms: after a change, and for the clock alone. */
const WRITE = 500, CLOCK = 10_000;
/** How often people are moved who have not settled, in ms, for those who want no motion. */
const STILL = 4000;
/** When nobody has met for so long, in ms, one of the people is shown with their friends, for so long. */
const QUIET = 15_000, PORTRAIT = 7000;
/** Whoever chose a person in a hall has gone by then, in ms. */
const LOOK = 60_000;
/** For how long names are shown that no gateway stands by, in ms: longer than one takes to start again, and people may take their names back. */
const KEPT = 60_000;

class Wall {
	#graph = new Graph();
	/** The wall as it is told anew, until all of it is there. @type {Graph | undefined} */
	#coming;
	#layout = new Layout(this.#graph);
	#canvas = /** @type {HTMLCanvasElement} */ (find("figure canvas"));
	#picture = new Picture(this.#canvas, this.#graph);
	#panel = new Panel(() => this.#pick());
	#stage = new Stage(find("#stage"));
	#album = new Album(find("#album ul"), find("#album h2"));
	#rare = new RareShelf(find("#rare"));
	/** @type {Change["totals"]} */
	#totals;
	/** @type {Change["leaders"]} */
	#leaders = [];
	/** @type {Change["leaders"]} */
	#walkers = [];
	/** Of the log, in ms since 1970: what was told last, and when this viewing began. And when it was told, by performance.now(). */
	#time = 0;
	#began = 0;
	#told = 0;
	/** Nothing more is told: a film is over, and its clock stands still. */
	over = false;
	/** Rounds in which tints may still change. */
	#rounds = 0;
	#unwritten = false;
	/** When the text was written, and people were moved. */
	#written = -Infinity;
	#moved = -Infinity;
	/** One of the people is portrayed; and when that, or what else is shown, ends. */
	#portrays = false;
	#ends = performance.now() + QUIET;

	constructor() {
		const light = matchMedia("(prefers-color-scheme: light) and (width < 100rem)"), still = matchMedia("(prefers-reduced-motion: reduce)");
		const other = /** @type {HTMLAnchorElement} */ (find("footer a"));
		const fit = () => {
			const asked = new URLSearchParams(location.search), theme = asked.get("theme") ?? (light.matches ? "light" : "dark");
			document.documentElement.dataset.theme = theme;
			asked.set("theme", theme === "light" ? "dark" : "light");
			other.href = `?${asked}`;
			other.textContent = theme === "light" ? words.dark : words.light;
			this.#picture.still = still.matches;
			this.#picture.fit(theme === "light" ? "light" : "dark");
			this.#moved = -Infinity;
		};
		for (const query of [light, still]) query.addEventListener("change", fit);
		addEventListener("brand", () => { this.#unwritten = true; }); // the standings need the teams
		new ResizeObserver(fit).observe(this.#canvas);
		this.#canvas.addEventListener("click", ({ clientX, clientY }) => {
			const number = this.#graph.people[this.#picture.at(clientX, clientY)]?.number ?? 0;
			this.#panel.picked = number === this.#panel.picked ? 0 : number;
			this.#pick();
		});
		addEventListener("keydown", ({ key }) => {
			if (key !== "Escape") return;
			this.#panel.picked = 0;
			this.#pick();
		});
		const draw = (/** @type {number} */ now) => {
			this.#draw(now);
			requestAnimationFrame(draw);
		};
		requestAnimationFrame(draw);
	}

	/** @param {Change} change */
	take(change) {
		if (change.anew) [this.#coming, this.#leaders, this.#walkers] = [new Graph(), [], []]; // their numbers are others' now
		if (change.anew || change.announcement) showAnnouncement(change.announcement?.text ?? "");
		const graph = this.#coming ?? this.#graph;
		this.#time = Number(change.time);
		this.#told = performance.now();
		this.#totals = change.totals ?? this.#totals;
		if (change.leaders.length > 0) this.#leaders = change.leaders;
		this.#walkers = change.walkers?.places ?? this.#walkers;
		graph.leave(change.gone);
		for (const person of change.people) {
			const before = graph.person(person.number);
			this.#panel.honour(before, person);
			if (before && medalRank(person) > medalRank(before)) this.#stage.medal(person);
			graph.put(person);
		}
		const met = change.friendships.filter(friendship => graph.meet(friendship));
		for (const friendship of change.ended) graph.part(friendship);
		this.#unwritten = true;
		this.#stage.total = Number(this.#totals?.friendships ?? 0);
		if (!document.hidden) {
			this.#picture.spark(change.sparks);
			this.#stage.spark(change.sparks);
		}
		if (this.#coming) {
			if (!change.totals) return; // they come last
			this.#rare.take(change.rare ?? { anew: true, pins: [], finds: [] });
			this.#begin(this.#coming);
			return;
		}
		if (change.rare) {
			this.#rare.take(change.rare);
			for (const { edition, number } of change.rare.finds) this.#stage.find(() => this.#rare.pins.get(edition), number);
			this.#stage.refresh();
		}
		if (met.length + change.ended.length + change.people.length + change.gone.length === 0) return;
		this.#layout.stir(met.length > 0 ? MEET : MEET / 2);
		this.#picture.change();
		this.#stage.refresh();
		this.#rounds = ROUNDS;
		if (document.hidden) return;
		for (const { a, b, time } of met) {
			if (Number(time) < this.#began) continue; // the two are new on the wall, and not to each other
			this.#picture.light(graph.slotOf(a) ?? -1, graph.slotOf(b) ?? -1);
			this.#stage.meet(a, b);
			if (!this.#panel.picked) this.#show(-1, QUIET);
		}
	}

	/** Shows no announcement and nobody's name, pin or team any more, until the wall is told anew. */
	forget() {
		showAnnouncement("");
		for (const person of this.#graph.people) if (person) this.#graph.put({ ...person, name: "", organisation: "", design: undefined, team: "" });
		this.#stage.refresh();
		this.#unwritten = true;
		this.#picture.change();
	}

	/** Shows the wall that has come. People whom it knew by name stay where they were. @param {Graph} graph */
	#begin(graph) {
		const known = graph.standAs(this.#graph);
		this.#coming = undefined;
		this.#graph = graph;
		this.#began = this.#time;
		this.#layout = new Layout(graph);
		this.#layout.stir(2 * known > graph.count ? RETURN : 1);
		for (let i = 0; i < 4 * ROUNDS; i++) graph.group();
		this.#picture.change(graph);
		this.#moved = performance.now();
		this.#panel.begin();
		this.#stage.begin(graph);
	}

	/** Shows who was chosen, or everybody again. */
	#pick() {
		const slot = this.#graph.slotOf(this.#panel.picked) ?? -1;
		this.#show(slot, slot < 0 ? QUIET : LOOK);
		this.#unwritten = true;
		this.#written = -Infinity;
	}

	/** @param {number} slot whose friends are shown, or -1 @param {number} time in ms */
	#show(slot, time) {
		this.#portrays = false;
		this.#ends = performance.now() + time;
		this.#picture.show(slot);
	}

	/** While nothing happens, one after the other is shown with their friends, and in between everybody. */
	#portray() {
		const { people, friends } = this.#graph, worthy = Array.from(people.keys()).filter(slot => people[slot]?.name && friends[slot] > 2);
		if (this.#panel.picked || this.#portrays || worthy.length === 0) {
			this.#panel.picked = 0;
			this.#pick();
			return;
		}
		this.#show(worthy[Math.floor(Math.random() * worthy.length)], PORTRAIT);
		this.#portrays = true;
	}

	/** @param {number} now */
	#draw(now) {
		const picture = this.#picture, layout = this.#layout, anew = layout.heat > RETURN;
		const furthest = layout.run(picture.still ? Infinity : anew ? STEPS : 1, performance.now() + (anew || picture.still ? ANEW : TIME));
		if (this.#rounds > 0 && furthest > 0) {
			this.#rounds--;
			this.#graph.group();
		}
		const held = picture.still && layout.heat > 0.01 && now - this.#moved < STILL;
		if (!held) this.#moved = now;
		picture.draw(now, furthest, held);
		this.#stage.run(now);
		this.#album.run(now);
		this.#rare.run(now);
		if (now > this.#ends) this.#portray();
		if (now - this.#written > (this.#unwritten ? WRITE : CLOCK) && this.#time > 0) {
			this.#written = now;
			this.#unwritten = false;
			this.#panel.write(this.#graph, this.#totals ?? undefined, this.#leaders, this.#walkers, this.#time + (this.over ? 0 : performance.now() - this.#told));
		}
	}
}

/**
 * Shows what the source tells, for ever or to its end.
 * @param {AsyncIterable<Change | null>} source null = nobody knows who still allows it
 */
export async function play(source) {
	find("main").hidden = false;
	const wall = new Wall();
	void applyBrand();
	for await (const change of source) {
		if (change) wall.take(change);
		else wall.forget();
	}
	wall.over = true;
}

/** Resolves once the page is seen. */
const seen = () => new Promise(resolve => {
	const look = () => {
		if (document.hidden) return;
		document.removeEventListener("visibilitychange", look);
		resolve(undefined);
	};
	document.addEventListener("visibilitychange", look);
	look();
});

/** What the gateway tells, again after each break. While nobody sees the page it rests, and then it is told anew. @returns {AsyncGenerator<Change | null, never, void>} */
async function* live() {
	let told = performance.now();
	/** @type {WakeLockSentinel | undefined} */
	let awake;
	for (const pauses = new Pauses();;) {
		await seen();
		// A hall that goes dark after a while would be no wall. Not every browser can or wants to prevent it.
		if (awake?.released ?? true) awake = await navigator.wakeLock?.request("screen").catch(() => undefined);
		if (document.hidden) continue;
		const hidden = new AbortController(), hide = () => hidden.abort();
		document.addEventListener("visibilitychange", hide);
		/** @type {unknown} */
		let broke;
		try {
			for await (const change of watch("WallService/WatchWall", {}, { signal: hidden.signal })) {
				pauses.reset();
				told = performance.now();
				find("#away").textContent = "";
				yield /** @type {Change} */ (change);
			}
		} catch (error) {
			broke = error;
		} finally {
			document.removeEventListener("visibilitychange", hide);
		}
		if (hidden.signal.aborted) continue;
		if (broke) find("#away").textContent = redirected ? movedWords.reload : words.away; // a poll ends without an error
		if (redirected && await hasMoved()) location.reload();
		if (performance.now() - told > KEPT) yield null;
		await sleep(pauses.next(broke, 24_000));
	}
}

/** Shows the app's address. The page is public, so it must never show an invitation or the poster's link. */
function showAddress() {
	const href = `${publicURL}/`, text = words.own({ host: new URL(publicURL).host });
	find("#join").hidden = false;
	Object.assign(find("#join a"), { href, textContent: text });
	find("#join div").replaceChildren(qrCode(href, text));
}

/** Phones may be unable to open this page's own address, so a failed call is repeated. */
async function learnAddress() {
	setPublicURL(await persist(() => call("GetGames")).catch(() => undefined));
	showAddress();
}

if (!document.getElementById("film")) {
	showAddress();
	streams.addEventListener("flowing", learnAddress, { once: true }); // the gateway is reachable now
	play(live());
}
