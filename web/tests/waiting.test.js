/** A request does not outlast the friendship that it led to, and its person can return. */

import { Refused } from "../lib/api.js";
import { equal } from "./harness.js";
import { a, advance, gateway, modelTest } from "./model.js";
import { tap, until } from "./tab.js";

modelTest("a person returns after a suspension", async () => {
	gateway["QRService/PreviewTap"] = () => { throw new Refused({ code: "not_found", reason: "UNKNOWN_PEER" }); };
	await a.taps.connect({ pin: tap.peer, nonce: tap.nonce }, "Ben");
	(await a.nextCall()).respond();
	await until(() => a.taps.state.sent[0].failed);
	const [gone] = a.taps.state.sent;
	gateway["QRService/PreviewTap"] = () => ({ wearer: "ben", name: "Ben" });
	advance(3_600_000); a.taps.review();
	(await a.nextCall()).respond();
	await until(() => a.taps.state.sent[0].name);
	equal([gone, a.taps.state.sent[0]].map(({ name, failed }) => [name, failed]), [["", "unknown"], ["Ben", "expired"]]);
});

modelTest("unfriended while the page was closed", async () => {
	await a.taps.connect({ pin: tap.peer, nonce: tap.nonce }, "Ben", { wearer: "ben", relation: "RELATION_NONE" });
	gateway["QRService/PreviewTap"] = () => ({ wearer: "ben", relation: "RELATION_FORMER_FRIEND" });
	advance(3_600_000); a.taps.review();
	(await a.nextCall()).respond();
	await until(() => !a.taps.state.sent.length);
	await a.taps.connect({ pin: tap.peer, nonce: tap.nonce }, "Ben");
	(await a.nextCall()).respond();
	await until(() => a.taps.state.sent[0].wearer);
	equal(a.taps.state.sent.map(({ name }) => name), ["Ben"]);
});

modelTest("a lookup was interrupted", async () => {
	await a.taps.connect({ pin: tap.peer, nonce: tap.nonce }, "Ben");
	await a.taps.remember({ ["pin " + tap.peer]: "ben" });
	a.store.setFriends([{ wearer: "ben", friendship: "1" }]); a.taps.review();
	await until(() => !a.taps.state.sent.length);
	equal(a.taps.sent, []);
});
