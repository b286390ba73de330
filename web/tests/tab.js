/** A signed-in tab that runs the modules without a page. */

import { App } from "../lib/app.js";
import { SoftwarePin } from "../lib/pin.js";
import { change } from "../lib/store.js";
import { test } from "./harness.js";

const { setTimeout } = window;

export const tap = { peer: "11".repeat(8), nonce: "22".repeat(16), peerNonce: "33".repeat(16) };
export let pin, app;

/** Disables long timeouts, so that a test cannot pass by waiting for one, and shortens the others. */
export function shortenTimeouts() {
	window.setTimeout = (run, ms) => ms >= 10_000 ? 0 : setTimeout(run, ms / 10);
	AbortSignal.timeout = () => new AbortController().signal;
}

/** Registers a test with shortened timeouts. */
export const tabTest = (name, body) => test(name, () => (shortenTimeouts(), body()));

export async function until(condition) {
	while (!await condition()) await new Promise(resolve => setTimeout(resolve, 20));
}

/** Returns how often the gateway has received a call. */
export const callCount = async method => (await fetch("/calls/" + method)).json();
export const called = method => until(() => callCount(method));

export async function signIn() {
	pin = await SoftwarePin.of("A");
	await Promise.all([App.of(pin), pin.takeUp()]);
	const session = { id: "s", wearer: "w", games: "a", epoch: 1, token: "t", dueMs: Date.now() + 600e3, endsMs: Date.now() + 900e3, aheadMs: 0 };
	await change(async c => c.put(["app", pin.id], { session, ...await c.get(["app", pin.id]) }));
	app = await App.of(pin);
}

/** Waits until the pin's queue is empty, and returns the number of delivered statements. */
export const delivered = () => until(async () => !(await pin.fetch(1)).length).then(() => change(c => c.list(["carried"]))).then(all => all.length);
