/** Offers, which a QR code shows. */

import { formatOffer, issueNonce, newNonceKey, parseOffer, verifyNonce } from "../lib/offer.js";
import { ok, test } from "./harness.js";

test("offers are read and written as in the Go client", async () => {
	const { valid, invalid } = await (await fetch("/vectors/offers.json")).json();
	ok(valid.length && invalid.length, "no vectors");
	for (const { pin, nonce, offer, link } of valid) {
		ok(formatOffer({ pin, nonce }) === offer, "format " + offer);
		for (const text of [offer, link]) ok(JSON.stringify(parseOffer(text)) === JSON.stringify({ pin, nonce }), "parse " + text);
		for (let n = 0; n < link.length; n++) ok(!parseOffer(link.slice(0, n)), "accepts truncated " + link.slice(0, n));
	}
	for (const vector of invalid) ok(!parseOffer(vector.offer ?? vector), "accepts " + JSON.stringify(vector));
});

test("a pin recognises only its own nonces", async () => {
	const key = newNonceKey(), nonce = await issueNonce(key, true);
	ok((await verifyNonce(key, nonce))?.shared, "rejects its own nonce");
	ok(!await verifyNonce(newNonceKey(), nonce), "accepts another pin's nonce");
	for (let i = 0; i < nonce.length; i++) {
		ok(!await verifyNonce(key, nonce.slice(0, i) + (nonce[i] === "0" ? "1" : "0") + nonce.slice(i + 1)), "accepts a change at digit " + i);
	}
});
