/** The wall's stage and layout. */

import { showBrand } from "../lib/brand.js";
import { Graph } from "../wall/graph.js";
import { Layout } from "../wall/layout.js";
import { Sprites } from "../wall/sprites.js";
import { Stage } from "../wall/stage.js";
import { equal, ok, test } from "./harness.js";
import { until } from "./tab.js";

test("the stage shows only a burst's latest meetings, and drops a withdrawn name or friendship", () => {
	const element = document.createElement("div"), graph = new Graph(), stage = new Stage(element), seen = [];
	const look = () => seen.push(Array.from(element.querySelectorAll(".title, bdi:first-child"), e => e.textContent).join(" ").trim());
	const next = () => stage.run(performance.now() + 60_000);
	for (let number = 1; number <= 1001; number++) graph.put({ number, name: "P" + number });
	stage.begin(graph);
	for (let b = 2; b <= 1001; b++) {
		graph.meet({ a: 1, b });
		stage.meet(1, b);
	}
	stage.spark(500);
	next(), look();
	graph.leave([999]), stage.refresh(), look();
	graph.put({ number: 1000 }), stage.refresh(), look();
	graph.part({ a: 1, b: 1001 });
	const winner = { number: 1, name: "P1", medal: "gold" };
	graph.put(winner), stage.medal(winner);
	next(), look();
	next(), look();
	equal(seen, ["New friends! P1 P999", "New friends! P1 P1000", "New friends! P1 Someone", "Gold medal! P1", "New friendships: 500"]);
}, "/check?lang=en");

test("the stage spaces out a burst of finds, and drops a withdrawn finder or edition", () => {
	const element = document.createElement("div"), graph = new Graph(), stage = new Stage(element), start = performance.now();
	let rare = { edition: 110, name: "", design: { motif: "lion" }, limit: 400, left: 7 };
	const shown = () => Array.from(element.querySelectorAll(".find :is(.title, bdi, .note)"), e => e.textContent).filter(Boolean).join(", ");
	const at = seconds => (stage.run(start + 1000 * seconds), shown());
	for (let number = 1; number <= 200; number++) graph.put({ number, name: "P" + number, design: {} });
	stage.begin(graph);
	for (let number = 1; number <= 200; number++) for (const finder of [number, 0]) stage.find(() => rare, finder);
	equal([at(10), at(24)], ["Rare find!, P198, Lion, 7 of 400 left", ""]);
	equal(at(25), "Rare find!, P199, Lion, 7 of 400 left");
	graph.leave([199]), stage.refresh();
	equal(shown(), "");
	graph.put({ number: 200, name: "P200" }); // the narrower consent
	equal([at(40), at(41), at(60)], ["", "Rare find!, Lion, 7 of 400 left", ""]);
	rare.left = 0;
	stage.find(() => rare, 0);
	equal(at(80), "Rare find!, Lion, None left");
	rare = undefined, stage.refresh();
	equal(shown(), "");
}, "/check?lang=en");

/** Lays out ten teams of sixty, who mostly meet their own team. Then one more person comes. */
function settle() {
	const teams = 10, each = 60, people = teams * each, graph = new Graph(), layout = new Layout(graph), { hypot } = Math;
	let seed = 1, steps = 0;
	const random = most => Math.floor((seed = seed * 16807 % 2147483647) / 2147483647 * most);
	for (let i = 0; i < people; i++) graph.put({ number: i + 1 });
	for (let i = 0; i < people; i++) for (let k = 0; k < 5; k++) {
		graph.meet({ a: i + 1, b: 1 + (random(10) ? i % teams : random(teams)) + teams * random(each), time: i });
	}
	layout.stir(1);
	while (layout.run(1) > 0 && steps < 9999) steps++;
	const x = graph.x.slice(0, people), y = graph.y.slice(0, people), apart = (i, j) => hypot(x[i] - x[j], y[i] - y[j]);
	const middles = Array.from({ length: teams }, (_, team) => [x, y].map(at => at.filter((_, i) => i % teams === team).reduce((a, b) => a + b) / each));
	let home = 0, all = 0, near = 0, closest = Infinity, moved = 0;
	for (let i = 0; i < people; i++) {
		const away = middles.map(([mx, my]) => hypot(x[i] - mx, y[i] - my));
		home += away.indexOf(Math.min(...away)) === i % teams ? 1 / people : 0;
		for (let j = 0; j < i; j++) {
			all += apart(i, j) / (people * (people - 1) / 2);
			closest = Math.min(closest, apart(i, j));
		}
	}
	for (let i = 0; i < graph.ties; i++) near += apart(graph.a[i], graph.b[i]) / graph.ties;
	graph.put({ number: people + 1 });
	graph.meet({ a: people + 1, b: 1, time: people });
	layout.stir(0.12);
	const beside = hypot(graph.x[people] - x[0], graph.y[people] - y[0]);
	layout.run();
	for (let i = 0; i < people; i++) moved += hypot(graph.x[i] - x[i], graph.y[i] - y[i]) / people;
	return { steps, home, near: near / all, closest, beside, moved: moved / all, places: [...x, ...y].join() };
}

test("the layout settles", () => {
	const { steps, home, near, closest, beside, moved, places } = settle();
	ok(steps <= 500, `it takes ${steps} steps`);
	ok(home >= 0.9, `only ${home} of the people are nearest to their own team`);
	ok(near <= 0.4, `friends are ${near} of the mean distance apart`);
	ok(closest >= 0.3, `two people are only ${closest} apart`);
	ok(beside <= 2, `the newcomer is ${beside} from their friend`);
	ok(moved <= 0.1, `the newcomer moves the others by ${moved} of the mean distance`);
	ok(settle().places === places, "the same people stand elsewhere the second time");
});

/** Lets people meet at random. Returns how many lines of the backbone each line crosses, and how many people with friends have no line. */
function tangle(people, friendships) {
	const graph = new Graph(), layout = new Layout(graph);
	let seed = 1, crossings = 0;
	const somebody = () => 1 + (seed = seed * 16807 % 2147483647) % people;
	for (let i = 0; i < people; i++) graph.put({ number: i + 1 });
	for (let part = 1; part <= 40; part++) {
		while (graph.ties < friendships * part / 40) graph.meet({ a: somebody(), b: somebody() });
		layout.stir(0.12);
		layout.run(part < 40 ? 20 : Infinity);
	}
	const { a, b, x, y } = graph, lines = Array.from({ length: graph.ties }, (_, i) => i).filter(i => graph.inBackbone(i));
	const side = (i, p) => (x[b[i]] - x[a[i]]) * (y[p] - y[a[i]]) - (y[b[i]] - y[a[i]]) * (x[p] - x[a[i]]);
	const parts = (i, j) => side(i, a[j]) * side(i, b[j]) < 0;
	for (const i of lines) for (const j of lines) if (parts(i, j) && parts(j, i)) crossings++;
	return [crossings / lines.length, graph.friends.filter(Boolean).length - new Set(lines.flatMap(i => [a[i], b[i]])).size];
}

test("without groups, the strong lines can be followed and leave nobody out", () => {
	for (const [people, friendships] of [[10, 30], [400, 10_000], [2000, 10_000]]) {
		const [crossings, leftOut] = tangle(people, friendships);
		ok(crossings <= 0.5 && leftOut === 0, `${people} people: a line crosses ${crossings} others, and ${leftOut} have none`);
	}
});

test("a pin whose picture failed to load is painted again", async () => {
	const red = new OffscreenCanvas(8, 8).getContext("2d");
	red.fillStyle = "#f00";
	red.fillRect(0, 0, 8, 8);
	const collectible = { id: "gopher", picture: "/missing.png" };
	showBrand({ name: "", collectibles: [collectible] });
	const sprites = new Sprites();
	const person = { number: 1, background: "gopher" };
	function centre() {
		sprites.paint();
		return sprites.of(person, 64)?.getContext("2d").getImageData(32, 32, 1, 1).data;
	}
	const isRed = ([r, g]) => r > 200 && g < 100;
	await until(centre);
	ok(!isRed(centre()), "the motif is red too");
	collectible.picture = URL.createObjectURL(await red.canvas.convertToBlob());
	await until(() => isRed(centre()));
});
