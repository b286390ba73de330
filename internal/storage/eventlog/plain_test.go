package eventlog_test

import (
	"math"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// TestPlain: a fact that is read without a message of protobuf is what the message says, however its bytes are changed, and what was
// written so has the one form.
func TestPlain(t *testing.T) {
	records := []fact.Record{
		{Fact: fact.FriendshipFormed{}, Derivation: fact.Derivation{Cause: 1, Count: 1}},
		{Fact: fact.FriendshipFormed{Mate: math.MaxUint64}, Derivation: fact.Derivation{Cause: math.MaxUint64, Index: math.MaxUint32 - 1, Count: math.MaxUint32}},
	}
	for _, f := range goldenFacts() {
		switch f.record.Fact.(type) {
		case fact.HalfReported, fact.FriendshipFormed:
			records = append(records, f.record)
		}
	}
	if len(records) < 6 {
		t.Fatalf("got %d facts: are there golden ones of both kinds?", len(records))
	}
	for _, want := range records {
		payload, err := eventlog.Encode(want)
		if err != nil {
			t.Fatal(err)
		}
		if got, ok := eventlog.DecodePlain(payload); !ok || got != want {
			t.Errorf("got %+v, %v, want %+v", got, ok, want)
		}
		wantSame(t, payload)
		for at := range payload {
			wantSame(t, payload[:at])
			for bit := range 8 {
				changed := append([]byte{}, payload...)
				changed[at] ^= 1 << bit
				wantSame(t, changed)
				wantSame(t, append(changed[:at:at], payload[at+1:]...))
			}
		}
		wantSame(t, append(payload[:len(payload):len(payload)], 0))
		wantSame(t, append(payload[:len(payload):len(payload)], payload...))
	}
}

// wantSame checks that what is read without a message is what is read with one.
func wantSame(t *testing.T, payload []byte) {
	t.Helper()
	got, ok := eventlog.DecodePlain(payload)
	if !ok {
		return
	}
	if want, err := eventlog.DecodeMessage(payload); err != nil || got != want {
		t.Errorf("%x: got %+v, want %+v, %v", payload, got, want, err)
	}
}
