/** Which tap requests are signed without a press. */

import { fromHex, toBase64 } from "../lib/bytes.js";
import { equal } from "./harness.js";
import { a, advance, b, modelTest } from "./model.js";
import { pin, until } from "./tab.js";

const hour = 3_600_000, queued = async () => (await pin.fetch(99)).length;
let people = 10;
const connect = person => a.taps.connect(person, "", { wearer: person.wearer });

/** Reports whether a request from a new person is signed without a press. */
const answer = async (prepare, { shared = false, offer, ...fields } = {}) => {
	const id = String(people++), person = { pin: id.repeat(8), nonce: id.repeat(16), wearer: id };
	offer ??= await a.taps.offer(shared);
	await prepare(person);
	const before = await queued();
	a.store.set({ requests: { requests: [{ ...person, nonce: toBase64(fromHex(person.nonce)), peerNonce: toBase64(fromHex(offer.nonce)), ...fields }] } });
	a.taps.review();
	await until(async () => a.taps.state.received.some(request => request.wearer === id) || await queued() > before);
	a.store.set({ requests: { requests: [] } });
	return await queued() > before;
};

modelTest("requests", async () => {
	a.app.online = b.app.online = false;
	equal(await answer(() => {}), false);
	equal(await answer(connect), true);
	equal(await answer(connect, { pin: "ff".repeat(8) }), true); // from their other phone
	equal(await answer(connect, { formerFriend: true }), false);
	equal(await answer(async p => { await connect(p); await b.taps.dismiss(a.taps.state.sent[0]); }), false);
	equal(await answer(async p => {
		await connect(p);
		const [expired] = a.taps.state.sent;
		advance(48 * hour);
		await connect(p);
		await b.taps.dismiss(expired); // a late removal of the expired request must not undo Send again
	}), true);
	equal(await answer(async p => { await connect(p); a.store.set({ account: { blocked: [p] } }); }), false);
	equal(await answer(async p => { await connect(p); advance(47 * hour); }), true);
	equal(await answer(async p => { await connect(p); advance(48 * hour); }), false);
	equal(await answer(async p => { await connect(p); advance(48 * hour); await connect(p); advance(47 * hour); }), true); // Send again
	equal(await answer(async p => { await connect(p); advance(48 * hour); a.taps.review(); await until(() => a.taps.state.sent[0].failed); advance(-hour); }), false);
	const shown = await a.taps.offer(false);
	equal(await answer(() => { a.taps.isShowing = () => true; }, { offer: shown }), true);
	equal(await answer(() => {}, { offer: shown }), false);
	equal(await answer(() => {}, { shared: true }), false);
	equal(await answer(() => {}, { formerFriend: true }), false);
	equal(await answer(() => advance(120_000)), false);
	equal(await answer(() => a.taps.setGroup(true), { offer: shown }), false); // displayed two minutes earlier
	equal(await answer(() => advance(10 * 60_000)), true);
	equal(await answer(() => {}, { formerFriend: true }), false);
	equal(await answer(() => advance(5 * 60_000)), false);
});
