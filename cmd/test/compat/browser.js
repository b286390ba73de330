// The in-page half of browser_test.go, which evaluates indexeddb.js and this file as the body of an async function.

const [{ sleep }, { App }, { carry }, { SoftwarePin }, { change }] =
	await Promise.all(["api", "app", "courier", "pin", "store"].map(name => import(`/web/lib/${name}.js`)));
const { Visit } = await import("/web/companion/model/visit.js");

/** Runs the courier for one pass. */
async function carryOnce(app, pin) {
	const stop = new AbortController(), done = carry(app, pin, stop.signal);
	stop.abort();
	await done;
}

/** Fills the storage through the page's modules and returns a dump. */
async function write(codes) {
	allowKeyExport();
	const pins = await Promise.all(codes.map(code => SoftwarePin.of(code)));
	for (const pin of pins) await (await App.of(pin)).enter();
	const [pin, first, second] = pins, app = await App.of(pin);
	await pin.takeUp();
	/** The other pin's half is delivered now; this pin's stays queued. */
	async function tap(other) {
		const [nonce, peerNonce] = [pin.id + other.id, other.id + pin.id];
		await pin.signTap({ peer: other.id, nonce, peerNonce }, async () => true);
		await other.signTap({ peer: pin.id, nonce: peerNonce, peerNonce: nonce }, async () => true);
		await carryOnce(await App.of(other), other);
	}
	await tap(first);
	await carryOnce(app, pin);
	await tap(second);
	await first.forget();
	await second.forget();
	const visit = await Visit.of(pin);
	visit.end(); // so that the card stays queued
	visit.store.set({ friends: await app.call("ListFriends"), face: await app.call("GetFace") });
	visit.outbox.put({ method: "SetCard", request: { replaces: "0", card: { onWall: true, name: { text: "Ada", audience: "AUDIENCE_EVERYONE" } } } });
	while ((await change(c => c.list(["memory", pin.id]))).length < 3) await sleep(10);
	return dump();
}

/** Reads the storage through the page's modules, without a gateway. This empties the pin. */
async function read(nowMs) {
	const pin = await SoftwarePin.ofWindow(), { app, outbox, store } = await Visit.of(pin), statements = [];
	// In a new epoch the courier sends the undelivered statements, and those delivered in the 48 hours before nowMs.
	await carryOnce(Object.assign(new EventTarget(), {
		wearer: app.wearer, epoch: 2, nowMs,
		async call(_, request) {
			statements.push(...request.statements);
			return { epoch: 2, answers: request.statements.map(() => ({ status: "STATUS_ACCEPTED" })) };
		},
	}), pin);
	return {
		pin: pin.id, counter: await pin.counter(), wearer: app.wearer, epoch: app.epoch, appKey: JSON.parse(app.key), statements,
		friends: store.state.friends, face: store.state.face, card: outbox.get("SetCard")?.request,
	};
}
