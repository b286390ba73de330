import { merge } from "../board/merge.js";
import { equal, test } from "./harness.js";

/** Reads "a b=Bee:x +Cee": items with an id, an optional name and optional aliases. An unsaved one starts with a plus. */
const list = text => text.split(" ").filter(Boolean).map(word => {
	const [, unsaved, id, name = id, aliases = ""] = word.match(/^(\+?)(\w*)(?:=(\w+))?(?::(\w+))?$/);
	return { id: unsaved ? "" : id, name, aliases };
});

/** Checks the merged list, and the names of the items that collide. The order is "". */
function merges(base, mine, theirs, want, ...colliding) {
	const { values, collisions } = merge(...[base, mine, theirs].map(text => ({ teams: list(text) })));
	equal([values.teams, collisions.map(({ item = "" }) => item)], [list(want), colliding]);
}

test("fields", () => equal(
	merge({ a: "1", b: "1", c: "1", d: true }, { a: "2", b: "1", c: "2", d: false }, { a: "1", b: "3", c: "3", d: false }),
	{ values: { a: "2", b: "3", c: "2", d: false }, collisions: [{ field: "c", theirs: "3" }] }));

test("different items", () => {
	merges("", "+Mine", "theirs", "theirs +Mine");
	merges("a b", "a +Mine b", "a b c", "a +Mine b c");
	merges("a b c", "b c", "a b", "b");
	merges("a b", "a=Ay b", "a b:x", "a=Ay b:x");
	merges("a b", "a=Ay b", "a:x b", "a=Ay:x b");
	merges("a b", "b", "b c", "b c");
	merges("a b", "+X +Y", "a b c", "c +X +Y"); // an import that replaces the list
	merges("a", "a + +", "a b", "a b + +");
});

test("both add the same item", () => {
	merges("a", "a +New:x", "a new=New", "a new=New:x");
	merges("a", "a leaf", "a leaf b", "a leaf b");
	merges("a", "a +New:x", "a new=New:y", "a new=New:x", "New");
});

test("an item gets its id while it is edited", () => merges("a +New +", "a +New:x +", "a new=New", "a new=New:x"));

test("the same item", () => {
	merges("a b", "a=Mine b", "a=Theirs b c", "a=Mine b c", "a");
	merges("a b", "b", "a:x b", "b", "a");
	merges("a b", "a:x b", "b", "a:x b", "a");
});

test("order", () => {
	merges("a b c", "c a b", "a b=Bee c d", "c a b=Bee d");
	merges("a b c", "a b c +D", "b a c", "b a c +D");
	merges("a b c", "b a c", "b a c d", "b a c d");
	merges("a b c", "b a c", "a c b", "b a c", "");
});
