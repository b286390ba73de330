/** The software pin. */

import { Store } from "../companion/model/store.js";
import { Taps } from "../companion/model/taps.js";
import { SoftwarePin } from "../lib/pin.js";
import { equal, test } from "./harness.js";

test("a counter is taken before anything is signed with it, so none is used twice", async () => {
	const pin = await SoftwarePin.of("A"), { sign } = crypto.subtle;
	const tap = () => pin.signTap({ peer: "11".repeat(8), nonce: "22".repeat(16), peerNonce: "33".repeat(16) }, async () => true);
	crypto.subtle.sign = async () => { throw new Error("no power"); };
	const failed = await tap().catch(error => error.message);
	crypto.subtle.sign = sign;
	await tap();
	equal([failed, ...(await pin.fetch(9)).map(({ statement }) => String(new DataView(statement.buffer).getUint32(52)))], ["no power", "2"]);
});

test("two tabs that connect to one offer, or accept one request, queue one half between them", async () => {
	const pin = await SoftwarePin.of("A"), app = new EventTarget(), tabs = [1, 2].map(() => new Taps(app, pin, new Store(app, pin)));
	await Promise.all(tabs.map(taps => taps.load()));
	const offer = { pin: "11".repeat(8), nonce: "22".repeat(16) }, queued = async () => (await pin.fetch(9)).length;
	await Promise.all(tabs.map(taps => taps.connect(offer, "")));
	const connected = await queued();
	await Promise.all(tabs.map(taps => taps.accept([{ ...offer, peerNonce: "33".repeat(16) }])));
	equal([connected, await queued()], [1, 2]);
});
