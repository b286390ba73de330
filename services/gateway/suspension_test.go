package gateway_test

import (
	"errors"
	"reflect"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
)

func halfOf(author, peer pin) []byte {
	return statement.AppendHalf(nil, fact.Half{Pin: author.id, Peer: peer.id, Nonce: fact.Nonce{1}, PeerNonce: fact.Nonce{2}, Counter: 1, Link: fact.LinkNFC})
}

type suspensions map[fact.WearerID]bool

func (s suspensions) Suspended(w fact.WearerID) bool { return s[w] }

// BenchmarkSuspensionCheck measures the admission of a half with and without the check.
func BenchmarkSuspensionCheck(b *testing.B) {
	store, raw, checking := people(b), halfOf(alice, bob), admission
	signature, suspended := alice.sign(raw), map[fact.WearerID]bool{wearerOf("carol"): true}
	checking.Suspensions = suspensions(suspended)
	for name, a := range map[string]gateway.Admission{"without": admission, "with": checking} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := store.View(func(r view.Reader) error { _, err := a.Admit(r, alice.id, raw, signature); return err }); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func admitHalf(t *testing.T, a gateway.Admission, store *view.Memory, carrier, author, peer pin) (refusal *gateway.Refusal) {
	t.Helper()
	raw := halfOf(author, peer)
	if err := store.View(func(r view.Reader) error {
		_, err := a.Admit(r, carrier.id, raw, author.sign(raw))
		return err
	}); err != nil && !errors.As(err, &refusal) {
		t.Fatal(err)
	}
	return refusal
}

// TestSuspension checks that only Bob's own sessions learn of his suspension. Everyone else gets what they would get if his pins were
// not registered.
func TestSuspension(t *testing.T) {
	tablet := newPin("bob's tablet")
	others := []fact.Fact{
		fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: slot.Start()}, registered(alice), paired(alice), registered(dora), paired(dora),
	}
	withoutBob := fold(t, others...)
	withBob := fold(t, append(others, registered(bob), paired(bob), registered(tablet), pairedWith(tablet, "bob"))...)
	suspending := admission
	suspending.Suspensions = suspensions{wearerOf("bob"): true}
	for _, half := range [][2]pin{{alice, bob}, {bob, alice}, {alice, tablet}, {tablet, dora}} {
		author, peer := half[0], half[1]
		if got := admitHalf(t, admission, withBob, alice, author, peer); got != nil {
			t.Fatalf("%s and %s without a suspension: got %v", author.name, peer.name, got)
		}
		for _, carrier := range []pin{alice, dora} {
			got, want := admitHalf(t, suspending, withBob, carrier, author, peer), admitHalf(t, admission, withoutBob, carrier, author, peer)
			if got == nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s and %s, carried by %s: got %+v, want %+v", author.name, peer.name, carrier.name, got, want)
			}
		}
		for _, carrier := range []pin{bob, tablet} {
			if got := admitHalf(t, suspending, withBob, carrier, author, peer); got == nil || got.Reason != gateway.Suspended || got.Retry() {
				t.Errorf("%s and %s, carried by %s: got %+v, want a final SUSPENDED", author.name, peer.name, carrier.name, got)
			}
		}
	}
	if got := admitHalf(t, suspending, withBob, bob, alice, dora); got != nil {
		t.Errorf("a half of two others, carried by Bob: got %v", got)
	}
}
