/** A scripted hardware pin behind Web Bluetooth, and a visit that is signed in with it. firmware/e2e tests with the real firmware. */

import { frame, read, unframe } from "../lib/bluetooth-link.js";
import { toBase64 } from "../lib/bytes.js";
import { change } from "../lib/store.js";
import { message } from "../lib/wire.js";
import { until } from "./tab.js";
import { respond } from "./view.js";

export const FETCH = 4, ACKNOWLEDGE = 5, SET_FACE = 7, RETIRE = 11, PUT_PICTURE = 12;
export const pictureSize = 4001;

/** It is also its own service and characteristics. A picture is named by the first byte of its id. */
class Device extends EventTarget {
	id = "device";
	format = 1;
	writes = [];
	requests = [];
	/** The fields of the last SetFace. */
	face = {};
	stored = 0;
	transfer = { name: 0, offset: 0 };
	/** The number of picture bytes that have arrived. */
	received = 0;
	/** It may wait, throw, or return the part of a write that arrives. */
	onWrite = () => {};
	/** It may return the fields of another response. */
	onPut = () => {};
	#frame = [];

	gatt = {
		connected: false,
		connect: async () => Object.assign(this.gatt, { connected: true }),
		getPrimaryService: async () => this,
		disconnect: () => {
			if (!this.gatt.connected) return;
			this.gatt.connected = false;
			this.dispatchEvent(new Event("gattserverdisconnected"));
		},
	};
	getCharacteristic = async () => this;
	startNotifications = async () => {};

	async writeValueWithResponse(bytes) {
		this.writes.push(bytes.length);
		for (const byte of await this.onWrite(bytes) ?? bytes) {
			if (byte !== 0x7E) this.#frame.push(byte);
			else this.#handle(read(unframe(this.#frame.splice(0))));
		}
	}

	restart() {
		this.face = {};
		this.transfer.offset = 0;
		this.#notify(this.#info());
	}

	#info = () => ({ 2: encode({ 2: new Uint8Array(32), 13: this.format }) });

	#handle({ 1: number, ...request }) {
		if (!number) return;
		const field = Number(Object.keys(request)[0]);
		const body = read(request[field]);
		this.requests.push(field);
		if (field === SET_FACE) this.face = body;
		const response = field === PUT_PICTURE ? this.onPut() ?? { 9: this.#put(body) } : this.#info();
		this.#notify({ 1: number, ...response });
	}

	#put({ 1: [name], 2: size, 3: offset = 0, 4: data = [] }) {
		this.received += data.length;
		if (name !== this.transfer.name) this.transfer = { name, offset: 0 };
		if (Number(offset) === this.transfer.offset) this.transfer.offset += data.length;
		if (this.transfer.offset === Number(size)) this.stored = name;
		return message(Number(this.stored === name), this.transfer.offset);
	}

	#notify(fields) {
		this.value = new DataView(frame(encode(fields)).buffer);
		this.dispatchEvent(new Event("characteristicvaluechanged"));
	}
}

const encode = fields => message(...Object.assign([], fields).slice(1));

export const device = new Device();
export const gateway = { picture: 1, calls: [], onCall() {} };
export let pin, visit;

export const reaches = status => until(() => visit.wearable.status === status);

/** Changes the worn picture, as the stream would report it. */
export function wear(picture) {
	gateway.picture = picture;
	visit.store.set({ holdings: { copies: [], offers: [], trades: [], worn: { edition: 1, number: picture } } });
}

/** Runs a function before the first write after the pin has a quarter of a picture. */
export function midway(run) {
	device.onWrite = async () => {
		if (device.transfer.offset < pictureSize / 4) return;
		device.onWrite = () => {};
		await run();
	};
}

/** Connects as a new tab would. */
export async function connect() {
	Object.defineProperty(navigator, "bluetooth", { value: { requestDevice: async () => device }, configurable: true });
	const { BluetoothPin } = await import("../lib/bluetooth.js");
	return BluetoothPin.choose();
}

export async function start() {
	respond("GetGames", () => ({ timeMs: Date.now() }));
	respond("GetWornPicture", async request => {
		const id = toBase64(new Uint8Array(8).fill(gateway.picture));
		gateway.calls.push(request);
		await gateway.onCall();
		return { id, picture: request.knownId === id ? "" : toBase64(Uint8Array.from({ length: pictureSize }, (_, i) => i)) };
	});
	pin = await connect();
	const session = { id: "s", wearer: "w", games: "a", epoch: 1, token: "t", dueMs: Infinity, endsMs: Infinity, aheadMs: 0 };
	await change(c => c.put(["app", pin.id], { session }));
	const { Visit } = await import("../companion/model/visit.js");
	visit = await Visit.of(pin);
	await pin.show({ friends: 1 });
	visit.wearable.run();
}

/** Stops the timers of a second or more, and returns a function that advances their clock. Shorter ones run at once. */
export function manualTimers() {
	const { setTimeout, clearTimeout } = window;
	const timers = new Set();
	window.setTimeout = (run, ms = 0) => {
		if (ms < 1000) return setTimeout(run);
		const timer = { run, ms };
		timers.add(timer);
		return timer;
	};
	window.clearTimeout = timer => timers.delete(timer) || clearTimeout(timer);
	return ms => {
		for (const timer of Array.from(timers)) {
			timer.ms -= ms;
			if (timer.ms <= 0 && timers.delete(timer)) timer.run();
		}
	};
}
