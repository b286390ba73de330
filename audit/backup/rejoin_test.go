package backup

import (
	"encoding/base64"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// spentDeskCode returns the withdrawal of a desk code for the wearer, spent by a pin that no log knows.
func spentDeskCode(t *testing.T, wearer fact.WearerID) vault.Withdrawal {
	t.Helper()
	w := vault.Withdrawal{Epoch: 1, Kind: vault.CodeSpent, Pin: fact.PinID{9}}
	record, err := proto.Marshal(vaultv1.Code_builder{Kind: vaultv1.CodeKind_CODE_KIND_PAIR, Wearer: wearer[:], Operator: "desk-1", Made: 1, Ends: 2}.Build())
	if err == nil {
		err = w.Code.UnmarshalText([]byte(strings.Repeat("0", 32) + ":" + base64.StdEncoding.EncodeToString(record)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// TestUnfriendedWithReturningPin: Ann tapped with a pin that the restore loses, and then unfriended Bob. The tap must not make them
// friends when that pin returns.
func TestUnfriendedWithReturningPin(t *testing.T) {
	for name, unfriendedByIt := range map[string]bool{"unfriended on the lost pin": true, "unfriended on another pin": false} {
		t.Run(name, func(t *testing.T) {
			p, key := newRestoredPair(t), fact.PublicKey{9}
			list := []vault.Withdrawal{{Epoch: 1, Kind: vault.Unfriended, Wearer: p.ann, Other: p.bob, Pin: key.PinID(), Counter: 6, After: 1000}}
			if !unfriendedByIt {
				list[0].Pin = p.pins[0]
				list = append(list, spentDeskCode(t, p.ann))
			}
			if _, err := p.reapply(list); err != nil {
				t.Fatal(err)
			}
			p.pins[0] = key.PinID()
			p.fold(fact.PinRegistered{Key: key}, fact.PinPaired{Wearer: p.ann, Proof: fact.Proof{Pin: key.PinID()}})
			if p.fold(p.half(0, 1, 5), p.half(1, 1, 5)); p.friends() {
				t.Error("the old tap made them friends again")
			}
		})
	}
}

// TestRejoinBadProof: a corrupt join is skipped. In the log, it would make the audit refuse the whole restore.
func TestRejoinBadProof(t *testing.T) {
	p := newRestoredPair(t)
	w := spentDeskCode(t, p.ann)
	w.Wearer, w.Join = fact.WearerID{9}, vault.Join{Key: fact.PublicKey{9}}
	if n, err := p.reapply([]vault.Withdrawal{w}); n != 0 || err != nil || len(p.records) != 0 {
		t.Errorf("got %d, %v and the facts %v; want none", n, err, p.records)
	}
}
