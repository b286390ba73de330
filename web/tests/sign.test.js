/** The browser signs the same bytes as Go and C. */

import { toBase64URL, toHex } from "../lib/bytes.js";
import { jwkOf, sign, signJWS } from "../lib/sign.js";
import { digits as digitsOf, pinOf, writeHalf, writeProof } from "../lib/statement.js";
import { equal, ok, test } from "./harness.js";

test("vectors", async () => {
	const hex = text => Uint8Array.fromHex(text), read = async name => (await fetch("/vectors/" + name)).json();
	const keyOf = seed => crypto.subtle.importKey("pkcs8", hex("302e020100300506032b657004220420" + seed), "Ed25519", false, ["sign"]);
	const { pins, halves, proofs, digits } = await read("statements.json"), { app, games, epoch, time_ms, tickets, renewals } = await read("sessions.json");
	const keys = Object.fromEntries(await Promise.all(pins.map(async p => [await pinOf(hex(p.public_key)), await keyOf(p.seed)])));
	const all = (list, make) => Promise.all(list.map(async v => {
		const { statement, signature } = await sign(keys[v.pin], make(v));
		return toHex(statement) + toHex(signature);
	}));
	const key = await keyOf(app.seed), jwk = jwkOf(Uint8Array.fromBase64(app.jwk.x, { alphabet: "base64url" }));
	const got = {
		halves: await all(halves, ({ pin, peer, nonce, peer_nonce, counter, time_ms, rssi, link }) =>
			writeHalf({ pin, peer, nonce, peerNonce: peer_nonce, counter, time: time_ms, rssi, link })),
		proofs: await all(proofs, ({ pin, challenge, time_ms }) => writeProof({ pin, challenge, time: time_ms })),
		digits: await Promise.all(digits.map(v => digitsOf(hex(v.challenge)))),
		opens: await Promise.all(tickets.map(async v => await digitsOf(hex(v.challenge)) +
			await signJWS(key, jwk, "pinfold-open", { challenge: toBase64URL(hex(v.challenge)), iss: games }))),
		renewals: await Promise.all(renewals.map(v => signJWS(key, jwk, "pinfold-renew", {
			epoch, iat: time_ms / 1000, iss: games, random: toBase64URL(hex(v.random)), sid: v.session,
		}))),
	};
	for (const [what, vectors] of Object.entries({ halves, proofs, digits, opens: tickets, renewals })) {
		ok(vectors.length, "no vectors of " + what);
		equal(got[what], vectors.map(v => [v.bytes, v.signature, v.digits, v.open, v.jws].join("")));
	}
});
