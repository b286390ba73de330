import { Resource } from "../lib/ui/resource.js";
import { equal, test } from "./harness.js";

/** A resource whose requests the test answers. */
function scripted(options) {
	const requests = [];
	const resource = new Resource(key => {
		requests.push({ key, ...Promise.withResolvers() });
		return requests.at(-1).promise;
	}, options);
	return { resource, requests };
}

const nextTask = () => new Promise(done => setTimeout(done));

test("an older response or error never replaces a newer response", async () => {
	const { resource, requests } = scripted();
	const results = [resource.refresh(), resource.refresh(), resource.refresh()];
	requests[2].resolve("new");
	equal(await Promise.all(results), ["new", "new", "new"]);
	requests[0].resolve("old");
	requests[1].reject("failed");
	await nextTask();
	equal([resource.value, !!resource.error, resource.loading], ["new", false, false]);
});

test("a slow response arrives although later requests have started", async () => {
	const { resource, requests } = scripted();
	const first = resource.refresh();
	await resource.poll();
	equal(requests.length, 1);
	void resource.refresh();
	requests[0].resolve("slow");
	equal(await first, "slow");
});

test("a value stays after an error, but not under another key", async () => {
	const { resource, requests } = scripted();
	void resource.open("ana");
	requests[0].resolve("Ana");
	const failing = resource.refresh();
	requests[1].reject("offline");
	equal([await failing, resource.value, resource.error], [undefined, "Ana", "offline"]);
	const late = resource.refresh();
	void resource.open("ben");
	requests[2].resolve("Ana again");
	await nextTask();
	equal([await late, resource.value, resource.error, requests[3].key], [undefined, undefined, undefined, "ben"]);
});

test("a save's result replaces a slow refresh", async () => {
	const { resource, requests } = scripted();
	resource.set(300);
	void resource.refresh();
	await resource.save(async () => 900, saved => saved);
	requests[0].resolve(300);
	await nextTask();
	equal([resource.value, resource.outdated], [900, false]);
});

test("a value is outdated until a request that started after the save has answered", async () => {
	const { resource, requests } = scripted();
	void resource.refresh();
	const saved = resource.save(async () => "response");
	await nextTask();
	requests[0].resolve(300);
	await nextTask();
	equal(resource.outdated, true);
	requests[1].resolve(900);
	equal([await saved, resource.value, resource.outdated], ["response", 900, false]);
});

test("saves run in order, also after a failure", async () => {
	const { resource } = scripted();
	const first = Promise.withResolvers();
	const append = (item, list) => [...list, item];
	resource.set([]);
	const saves = [() => first.promise, () => Promise.reject("refused"), async () => "third"].map(write => resource.save(write, append));
	await nextTask();
	first.resolve("first");
	equal((await Promise.allSettled(saves)).map(({ status }) => status), ["fulfilled", "rejected", "fulfilled"]);
	equal(resource.value, ["first", "third"]);
});

test("a save does not change another key's value", async () => {
	const { resource } = scripted();
	const response = Promise.withResolvers();
	void resource.open("ana");
	resource.set("Ana");
	const saved = resource.save(() => response.promise, name => name);
	void resource.open("ben");
	resource.set("Ben");
	response.resolve("Ana Silva");
	equal([await saved, resource.value], ["Ana Silva", "Ben"]);
});

test("a write does not wait for an earlier save's reload", async () => {
	const { resource, requests } = scripted();
	const saves = [resource.save(async () => "first"), resource.save(async () => "second")];
	await nextTask();
	requests[1].resolve("both");
	equal([await Promise.all(saves), resource.value], [["first", "second"], "both"]);
});
