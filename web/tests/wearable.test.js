/** The picture and the marks of a hardware pin. */

import { setDesign } from "../companion/model/outbox.js";
import { erasureWarnings, wearableNote, wearableStatus } from "../companion/view/wearable.js";
import { SoftwarePin } from "../lib/pin.js";
import { drawNow, mount } from "../lib/ui/draw.js";
import { message } from "../lib/wire.js";
import { equal, ok, test } from "./harness.js";
import { until } from "./tab.js";
import { click, respond } from "./view.js";
import {
	ACKNOWLEDGE, FETCH, PUT_PICTURE, RETIRE, connect, device, gateway, manualTimers, midway, pictureSize, pin, reaches, start, visit, wear,
} from "./wearable.js";

const advance = manualTimers();
const flags = () => [15, 16, 17].map(field => !!device.face[field]);
const largeWrites = () => device.writes.filter(size => size > 20).length;

function showStatus() {
	mount(document.body, () => wearableStatus(visit));
	visit.store.addEventListener("change", drawNow);
}

test("resumes without the gateway, and skips an unchanged picture", async () => {
	midway(device.gatt.disconnect);
	await start();
	await reaches("current");
	equal([device.stored, device.received, gateway.calls.length, Math.max(...device.writes)], [1, pictureSize, 1, 244]);
	visit.store.set({ position: { seq: "7" }, face: { friends: 2 } });
	await reaches("current");
	equal(gateway.calls.length, 1);
	visit.wearable.setBrandVersion("new");
	await reaches("current");
	equal([device.received, gateway.calls[1]], [pictureSize, { knownId: "AQEBAQEBAQE=", minSeq: "7" }]);
});

test("switches during a transfer, and survives a restart", async () => {
	midway(() => wear(2));
	await start();
	await reaches("current");
	ok(device.stored === 2 && device.received < 1.5 * pictureSize, `picture ${device.stored} after ${device.received} bytes`);
	device.transfer.offset = 0;
	midway(() => device.restart());
	wear(3);
	await until(() => device.stored === 3 && flags()[0]);
	await reaches("current");
});

test("other requests go first, and waiting is no timeout", async () => {
	let others;
	midway(() => {
		device.requests = [];
		device.onWrite = () => advance(4000);
		others = Promise.all([pin.fetch(1), pin.fetch(1)]).then(() => pin.acknowledge([1], []));
	});
	await start();
	pin.addEventListener("link", () => ok(false, "the link ended"));
	await reaches("current");
	await others;
	equal(device.requests.slice(0, 5), [PUT_PICTURE, FETCH, FETCH, ACKNOWLEDGE, PUT_PICTURE]);
});

for (const [name, fault] of Object.entries({
	fail: () => Promise.reject(new DOMException("", "NotSupportedError")),
	hang: () => new Promise(() => advance(5000)),
	"are truncated": bytes => {
		setTimeout(() => advance(5000));
		return bytes.subarray(0, 20);
	},
})) {
	test(`large writes ${name}`, async () => {
		device.onWrite = bytes => bytes.length > 64 ? fault(bytes) : bytes;
		await start();
		await reaches("current");
		equal([device.stored, device.writes.slice(-100).every(size => size <= 20)], [1, true]);
		ok(device.requests.length > pictureSize / 100, "the chunks are small");
	});
}

test("is not up to date during an edit or a fetch", async () => {
	await start();
	await reaches("current");
	const saved = Promise.withResolvers();
	const drawn = Promise.withResolvers();
	visit.store.addEventListener("change", () => ok(visit.wearable.status !== "current" || device.stored === 2, "up to date too early"));
	respond("SetDesign", () => saved.promise);
	visit.outbox.put({ method: setDesign, request: { design: { motif: "star" } } });
	await until(() => visit.outbox.status(setDesign) === "saving");
	Object.assign(gateway, { picture: 2, onCall: () => drawn.promise });
	saved.resolve({ design: { motif: "star" } });
	await until(() => gateway.calls.length === 2);
	equal(visit.wearable.status, "checking");
	drawn.resolve();
	await reaches("current");
});

test("an unavailable gateway and a busy pin", async () => {
	gateway.onCall = () => Promise.reject({ code: "unavailable" });
	await start();
	await reaches("offline");
	equal(flags(), [true, false, false]);
	gateway.onCall = () => {};
	device.onPut = () => ({ 9: message(0, 0, 300_000) });
	visit.app.dispatchEvent(new Event("online"));
	await reaches("paused");
	device.onPut = () => {};
	advance(300_000);
	await reaches("current");
});

test("released firmware", async () => {
	device.format = 0;
	await start();
	await pin.fetch(1);
	equal([visit.wearable.status, gateway.calls, largeWrites(), device.requests.includes(PUT_PICTURE)], ["unsupported", [], 0, false]);
	ok(!wearableNote(visit, "number"), "a note describes a picture");
	await pin.takeUp();
	equal((await pin.constructor.ofWindow()).pictureFormat, 0);
});

test("a released gateway, which is then upgraded", async () => {
	await start();
	await reaches("current");
	const upgraded = fetch;
	for (const status of [404, 501]) {
		window.fetch = async () => new Response("", { status, headers: { "Cross-Origin-Resource-Policy": "same-origin" } });
		wear(status % 100);
		await until(() => !flags()[0]);
		equal([visit.app.online, !!wearableStatus(visit)], [true, false]);
		window.fetch = upgraded;
		advance(600_000);
		await reaches("current");
		equal([flags()[0], device.stored], [true, status % 100]);
	}
});

test("failures leave the link usable, and offer a retry", async () => {
	await start();
	showStatus();
	const faults = [() => ({ 8: message(4) }), () => ({ 9: message() }), () => ({ 9: message(0, pictureSize + 1) }), device.gatt.disconnect];
	for (const fault of faults) {
		device.onPut = fault;
		wear(gateway.picture + 1);
		await reaches("failed");
		equal(await pin.fetch(1), []);
		device.onPut = () => {};
		await click("button");
		await reaches("current");
		equal(device.stored, gateway.picture);
	}
});

test("a second tab takes the link, until the first is shown", async () => {
	await start();
	await reaches("current");
	const second = await connect();
	await until(() => !pin.reconnects && second.near);
	equal(visit.wearable.status, "disconnected");
	equal(erasureWarnings(visit).length, 1);
	Object.defineProperty(document, "hidden", { value: true, configurable: true });
	dispatchEvent(new Event("online"));
	ok(!pin.reconnects, "a hidden tab took the link");
	delete document.hidden;
	device.stored = device.transfer.name = 9;
	document.dispatchEvent(new Event("visibilitychange"));
	await until(() => !second.reconnects && device.stored === 1);
	await reaches("current");
	equal(erasureWarnings(visit), []);
	document.dispatchEvent(new Event("visibilitychange"));
	ok(!second.reconnects, "a pin without a visit took the link");
});

test("marks, and erasure", async () => {
	await start();
	const editions = { on: true, places: [], series: [{ number: 1, days: [], editions: [{ id: 1, weight: 1 }] }] };
	const holdings = { copies: [], forTrade: [], trades: [], packs: 1, packsLeftToday: 1, offers: [{ recipient: "w" }] };
	for (const [parts, want] of [
		[{}, [true, true]],
		[{ holdings: { ...holdings, packsLeftToday: 0 } }, [false, true]],
		[{ holdings: { ...holdings, offers: [{ sender: "w", recipient: "f" }] } }, [true, false]],
		[{ editions: { ...editions, on: false } }, [false, false]],
		[{ games: { finished: true } }, [false, false]],
	]) {
		await visit.store.update(() => visit.store.set({ editions, holdings, games: {}, ...parts }));
		await pin.counter();
		equal(flags(), [true, ...want]);
	}
	visit.app.consent = async () => {};
	await visit.actions.eraseMe();
	ok(device.requests.includes(RETIRE), "the pin keeps its picture after the erasure");
});

test("announces each change once, and only to owners", async () => {
	await start();
	await reaches("current");
	showStatus();
	const heard = [];
	const region = document.querySelector("[role=status]");
	new MutationObserver(() => heard.push(region.textContent)).observe(region, { childList: true, characterData: true, subtree: true });
	for (const picture of [1, 2, 2]) {
		gateway.picture = picture;
		visit.wearable.refresh();
		await reaches("current");
	}
	equal(heard.filter(Boolean), ["Sending the picture to your wearable pin…", "Your wearable pin is up to date."]);

	const phoneOnly = { pin: await SoftwarePin.of("A"), store: { state: { account: { pins: [{ hardware: true, retired: true }] } } } };
	ok(!wearableStatus(phoneOnly) && !wearableNote(phoneOnly, "number"), "someone without a wearable sees its status");
});
