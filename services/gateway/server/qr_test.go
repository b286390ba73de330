package server

import (
	"testing"

	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
)

// TestRequestWakesOnlyItsPin passes halves through a hub. Only a QR half wakes a watcher, and only those of its peer pin.
func TestRequestWakesOnlyItsPin(t *testing.T) {
	h := newHub(nil, eventlog.Position{}, nil, nil, quiet)
	author, phone, hardware := fact.PinID{1}, fact.PinID{2}, fact.PinID{3}
	watchers := map[fact.PinID]*watcher{}
	for pin, wearer := range map[fact.PinID]fact.WearerID{author: {1}, phone: {2}, hardware: {2}} {
		watchers[pin], _ = h.watch(wearer, pin)
	}
	for i, half := range []fact.Half{{Pin: author, Peer: phone, Link: fact.LinkQR}, {Pin: author, Peer: hardware, Link: fact.LinkNFC}} {
		payload, err := eventlog.Encode(fact.Record{Fact: fact.HalfReported{Half: half}})
		if err == nil {
			err = h.pass(t.Context(), eventlog.Message{Seq: fact.Seq(i + 1), Family: fact.Tap, Payload: payload})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for pin, want := range map[fact.PinID]fact.Seq{author: 0, phone: 1, hardware: 0} {
		w := watchers[pin]
		if got, woken := h.lastRequest(w), len(w.wake) > 0; got != want || woken != (want != 0) || h.changed(w) != 0 {
			t.Errorf("pin %v: request %d, woken %t, face must reach %d; want request %d and no wait", pin, got, woken, h.changed(w), want)
		}
		h.leave(w)
	}
	if len(h.byPin) != 0 {
		t.Errorf("%d pins are still indexed after their watchers left", len(h.byPin))
	}
}
