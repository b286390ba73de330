package backup

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/services/tap"
)

// restoredPair is a log of two people with a pin each that is being restored.
type restoredPair struct {
	t *testing.T
	tail
	state    view.Store
	ann, bob fact.WearerID
	pins     [2]fact.PinID
}

// newRestoredPair returns a log in which there are two people, and then these facts; the first of the sequences returned is that of the
// first of them.
func newRestoredPair(t *testing.T, facts ...func(*restoredPair) fact.Fact) *restoredPair {
	t.Helper()
	p := &restoredPair{t: t, state: view.NewMemory(), tail: tail{next: 1, stored: 1000, operator: "desk-1"}, ann: fact.WearerID{1}, bob: fact.WearerID{2}}
	p.fold(fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: 1000})
	for i, w := range []fact.WearerID{p.ann, p.bob} {
		key := fact.PublicKey{byte(i + 1)}
		p.pins[i] = key.PinID()
		p.fold(fact.PinRegistered{Key: key}, fact.PinPaired{Wearer: w, Proof: fact.Proof{Pin: p.pins[i]}})
	}
	for _, f := range facts {
		p.fold(f(p))
	}
	kept := p.next - 1
	p.restored = []fact.Restored{{Epoch: 2, Kept: kept}}
	p.fold(p.restored[0])
	p.records = nil
	return p
}

// firstFact is the sequence of the first fact behind the two people.
const firstFact = 7

func (p *restoredPair) fold(facts ...fact.Fact) {
	p.t.Helper()
	if err := p.state.Update(func(tx kv.Tx) error {
		for _, f := range facts {
			if _, err := p.add(tx, f); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		p.t.Fatal(err)
	}
}

// half returns one side's half of a tap.
func (p *restoredPair) half(side int, nonce byte, counter fact.Counter) fact.HalfReported {
	nonces := [2]fact.Nonce{{nonce, 1}, {nonce, 2}}
	return fact.HalfReported{Half: fact.Half{
		Pin: p.pins[side], Peer: p.pins[1-side], Nonce: nonces[side], PeerNonce: nonces[1-side], Counter: counter, Link: 1,
	}}
}

// reapply repeats the joins and withdrawals of a list, as a restore does.
func (p *restoredPair) reapply(list []vault.Withdrawal) (rejoined int, err error) {
	err = p.state.Update(func(tx kv.Tx) (err error) {
		if rejoined, err = p.rejoin(tx, "games", list, quiet); err != nil {
			return err
		}
		return p.withdraw(tx, list)
	})
	return rejoined, err
}

func (p *restoredPair) friends() (yes bool) {
	_ = p.state.View(func(r view.Reader) error { _, yes = tap.FriendshipOf(r, p.ann, p.bob); return nil })
	return yes
}

func half(side int) func(*restoredPair) fact.Fact {
	return func(p *restoredPair) fact.Fact { return p.half(side, 1, 5) }
}

// TestWithdrawn: what was withdrawn after the backup is withdrawn again, once, also where it was about something that is lost and that
// phones will bring again.
func TestWithdrawn(t *testing.T) {
	const lost = 1000 // a sequence behind the backup
	blocked := func(p *restoredPair) fact.Fact { return fact.Blocked{Wearer: p.ann, Pin: p.pins[0], Other: p.bob} }
	unblocked := func(p *restoredPair) fact.Fact { return fact.Unblocked{Wearer: p.ann, Other: p.bob, After: firstFact} }
	for name, tt := range map[string]struct {
		log  []func(*restoredPair) fact.Fact
		list []vault.Withdrawal
		want string // the facts that follow
		// met is whether the halves that the two signed before the withdrawal, which come now, make them friends.
		met bool
	}{
		"nothing":                           {met: true},
		"a friendship":                      {log: pairOfHalves, list: []vault.Withdrawal{{Kind: vault.Unfriended, After: firstFact + 1, Counter: 6}}, want: "Unfriended"},
		"a friendship that had ended":       {log: append(slices.Clone(pairOfHalves), unfriended), list: []vault.Withdrawal{{Kind: vault.Unfriended, After: firstFact + 1, Counter: 6}}},
		"a friendship that is lost":         {list: []vault.Withdrawal{{Kind: vault.Unfriended, After: lost, Counter: 6}}, want: "Blocked Unblocked"},
		"one that was ended in a browser":   {list: []vault.Withdrawal{{Kind: vault.Unfriended, After: lost}}, want: "Blocked"},
		"a block":                           {list: []vault.Withdrawal{{Kind: vault.Blocked}}, want: "Blocked"},
		"a block that is there":             {log: []func(*restoredPair) fact.Fact{blocked}, list: []vault.Withdrawal{{Kind: vault.Blocked}}},
		"a block that was taken back":       {log: []func(*restoredPair) fact.Fact{blocked, unblocked}, list: []vault.Withdrawal{{Kind: vault.Blocked}, {Kind: vault.Unblocked, After: firstFact}}, met: true},
		"one that was taken back since":     {list: []vault.Withdrawal{{Kind: vault.Blocked, Counter: 6}, {Kind: vault.Unblocked, After: lost}}, want: "Blocked Unblocked"},
		"one whose answer was lost":         {list: []vault.Withdrawal{{Kind: vault.Blocked}, {Kind: vault.Blocked}}, want: "Blocked"},
		"a wearer, twice":                   {list: []vault.Withdrawal{{Kind: vault.WearerErased}, {Kind: vault.WearerErased}}, want: "WearerErased"},
		"a pin":                             {list: []vault.Withdrawal{{Kind: vault.PinRetired, Reason: fact.RetiredLost}}, want: "PinRetired"},
		"a session, which is the vault's":   {list: []vault.Withdrawal{{Kind: vault.SessionEnded}}, met: true},
		"of an epoch that is lost, a block": {list: []vault.Withdrawal{{Kind: vault.Blocked, Epoch: 7, After: 3}}, want: "Blocked"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newRestoredPair(t, tt.log...)
			for i := range tt.list {
				w := &tt.list[i]
				w.Epoch, w.Wearer, w.Other, w.Pin = max(w.Epoch, 1), p.ann, p.bob, p.pins[0]
			}
			if _, err := p.reapply(tt.list); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, r := range p.records {
				got = append(got, strings.TrimPrefix(fmt.Sprintf("%T", r.Fact), "fact."))
			}
			if said := strings.Join(got, " "); said != tt.want {
				t.Errorf("got %q, want %q", said, tt.want)
			}
			retired := strings.HasSuffix(tt.want, "Erased") || tt.want == "PinRetired"
			p.fold(p.half(0, 2, 6), p.half(1, 2, 6))
			if p.friends() != tt.met && !retired {
				t.Errorf("by the halves of before they are friends: %v", p.friends())
			}
			if p.fold(p.half(0, 3, 7), p.half(1, 3, 7)); strings.HasSuffix(tt.want, "Unblocked") && !p.friends() {
				t.Error("by a tap of later they are no friends")
			}
		})
	}
}

var pairOfHalves = []func(*restoredPair) fact.Fact{half(0), half(1)}

func unfriended(p *restoredPair) fact.Fact {
	return fact.Unfriended{Wearer: p.ann, Pin: p.pins[0], Counter: 6, Friendship: firstFact + 1}
}

// TestUnknownPin: a pin that was retired and that the log does not know is counted. It cannot be retired.
func TestUnknownPin(t *testing.T) {
	p := newRestoredPair(t)
	if _, err := p.reapply([]vault.Withdrawal{{Kind: vault.PinRetired, Epoch: 1, Pin: fact.PinID{9}, Reason: fact.RetiredLost}}); err != nil || p.unknown != 1 || len(p.records) != 0 {
		t.Errorf("got %v, %d unknown, %v", err, p.unknown, p.records)
	}
	_ = p.state.View(func(r view.Reader) error {
		if _, known := roster.PinByID(r, fact.PinID{9}); known {
			t.Error("the pin is known")
		}
		return nil
	})
}
