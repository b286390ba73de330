//go:build browser

package web_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
)

// TestCounter: a counter is taken before anything is signed with it, so none is used twice.
func TestCounter(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[[]string](ctx, t, `(async () => {
		const { SoftwarePin } = await import("/web/lib/pin.js"), pin = await SoftwarePin.of("A"), { sign } = crypto.subtle;
		const tap = () => pin.signTap({ peer: "11".repeat(8), nonce: "22".repeat(16), peerNonce: "33".repeat(16) }, async () => true);
		crypto.subtle.sign = async () => { throw new Error("no power"); };
		const failed = await tap().catch(error => error.message);
		crypto.subtle.sign = sign;
		await tap();
		return [failed, ...(await pin.fetch(9)).map(({ statement }) => String(new DataView(statement.buffer).getUint32(52)))];
	})()`)
	if want := []string{"no power", "2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestTapsSignOnce: two tabs that connect to one offer, or accept one request, queue one half between them.
func TestTapsSignOnce(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[[]int](ctx, t, `(async () => {
		const { SoftwarePin } = await import("/web/lib/pin.js"), { Taps } = await import("/web/companion/model/taps.js");
		const { Store } = await import("/web/companion/model/store.js");
		const pin = await SoftwarePin.of("A"), app = new EventTarget(), tabs = [1, 2].map(() => new Taps(app, pin, new Store(app, pin)));
		await Promise.all(tabs.map(taps => taps.load()));
		const offer = { pin: "11".repeat(8), nonce: "22".repeat(16) }, queued = async () => (await pin.fetch(9)).length;
		await Promise.all(tabs.map(taps => taps.connect(offer, "")));
		const connected = await queued();
		await Promise.all(tabs.map(taps => taps.accept([{ ...offer, peerNonce: "33".repeat(16) }])));
		return [connected, await queued()];
	})()`)
	if !slices.Equal(got, []int{1, 2}) {
		t.Errorf("got %v halves queued after connecting and after accepting, want 1 and 2", got)
	}
}

// TestOfferVectors: the page reads and writes offers as the Go client does, and recognises only its own nonces.
func TestOfferVectors(t *testing.T) {
	vectors, err := os.ReadFile("../proto/testdata/offers.json")
	if err != nil || !json.Valid(vectors) {
		t.Fatalf("read vectors: %v", err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	for _, problem := range evaluate[[]string](ctx, t, fmt.Sprintf(`(async ({ valid, invalid }) => {
		const { formatOffer, parseOffer, newNonceKey, issueNonce, verifyNonce } = await import("/web/lib/offer.js"), problems = [];
		const check = (ok, what) => ok || problems.push(what);
		check(valid.length && invalid.length, "no vectors");
		for (const { pin, nonce, offer, link } of valid) {
			check(formatOffer({ pin, nonce }) === offer, "format " + offer);
			for (const text of [offer, link]) check(JSON.stringify(parseOffer(text)) === JSON.stringify({ pin, nonce }), "parse " + text);
			for (let n = 0; n < link.length; n++) check(!parseOffer(link.slice(0, n)), "accepts truncated " + link.slice(0, n));
		}
		for (const vector of invalid) check(!parseOffer(vector.offer ?? vector), "accepts " + JSON.stringify(vector));
		const key = newNonceKey(), nonce = await issueNonce(key, true);
		check((await verifyNonce(key, nonce))?.shared, "rejects its own nonce");
		check(!await verifyNonce(newNonceKey(), nonce), "accepts another pin's nonce");
		for (let i = 0; i < nonce.length; i++) {
			check(!await verifyNonce(key, nonce.slice(0, i) + (nonce[i] === "0" ? "1" : "0") + nonce.slice(i + 1)), "accepts a change at digit " + i);
		}
		return problems;
	})(%s)`, vectors)) {
		t.Error(problem)
	}
}
