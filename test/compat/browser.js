// The in-page half of browser_test.go, which evaluates indexeddb.js and this file as the body of an async function.

const [{ Refused }, { App }, { carry }, { Memory }, { SoftwarePin }] =
	await Promise.all(["api", "app", "courier", "memory", "pin"].map(name => import(`/web/lib/${name}.js`)));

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
	await new Memory(app, pin).read("ListFriends", {}, () => {});
	await new Memory(app, pin).see("WatchFace", await app.call("GetFace"));
	const offline = { call: () => Promise.reject(new Refused({ code: "unavailable" })) };
	await new Memory(offline, pin).send("SetCard", { replaces: "0", card: { onWall: true, name: { text: "Ada", audience: "AUDIENCE_EVERYONE" } } });
	return dump();
}

/** Reads the storage through the page's modules, without a gateway. This empties the pin. */
async function read(nowMs) {
	const pin = await SoftwarePin.ofWindow(), app = await App.of(pin), memory = new Memory(app, pin), statements = [];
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
		friends: await memory.seen("ListFriends"), face: await memory.seen("WatchFace"), card: await memory.waiting("SetCard"),
	};
}
