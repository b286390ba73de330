package vault_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

func newInvitation(name string) invitationstore.NewInvitation {
	return invitationstore.NewInvitation{Identity: name, Details: []byte(name), Code: strings.ToLower(rand.Text()[:16])}
}

func invite(t *testing.T, g *gateway, one invitationstore.NewInvitation) invitationstore.InviteResult {
	t.Helper()
	var results []invitationstore.InviteResult
	if err := insist(t, func() (err error) {
		results, err = invitationstore.Invite(t.Context(), g.Vault, []invitationstore.NewInvitation{one}, invitationstore.InviteOptions{Operator: "desk", At: now})
		return err
	}); err != nil {
		t.Error(err)
		return invitationstore.InviteResult{}
	}
	return results[0]
}

func join(t *testing.T, g *gateway, code string, n byte) error {
	t.Helper()
	return insist(t, func() error {
		if _, err := codestore.Find(t.Context(), g.Vault, code); errors.Is(err, vault.ErrNone) { // codestore.Spend would ask for a retry
			return err
		}
		_, err := codestore.Spend(t.Context(), g.Vault, code, codestore.CodeGuest, codestore.Spender{Use: codestore.Use{n}, Pin: pin(n), Wearer: wearer(n)}, now)
		return err
	})
}

func readInvitation(t *testing.T, g *gateway, id vault.InvitationID) (i invitationstore.Invitation) {
	t.Helper()
	if err := insist(t, func() (err error) {
		if err = g.CatchUp(t.Context()); err == nil {
			i, err = invitationstore.Get(g.Vault, id)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return i
}

// TestInviteInterrupted loses the request or the response of each write, or rotates the key just before it.
func TestInviteInterrupted(t *testing.T) {
	t.Parallel()
	nc, hook := embedded(t), &at{}
	a, b := start(t, nc, hook.in), start(t, nc)
	invite(t, a, newInvitation("first"))
	lose := func(error) error { return nats.ErrTimeout }
	rotateNow := func(error) error { mustTurn(t, b); return nil }
	for name, fault := range map[string][2]func(error) error{"request lost": {lose, nil}, "response lost": {nil, lose}, "rotation": {rotateNow, nil}} {
		for n := 1; n <= 2; n++ { // the invitation, then its code
			one := newInvitation(fmt.Sprint(name, n))
			hook.set(n, fault[0], fault[1])
			got := invite(t, a, one)
			if got.Outcome != invitationstore.InviteCreated && got.Outcome != invitationstore.InviteUnchanged {
				t.Fatalf("%s: got outcome %d", one.Identity, got.Outcome)
			}
			if i := readInvitation(t, b, got.ID); string(i.Details) != one.Identity {
				t.Errorf("%s: got the details %q", one.Identity, i.Details)
			}
			if c, err := codestore.Find(t.Context(), b.Vault, one.Code); err != nil || c.Invitation != got.ID {
				t.Errorf("%s: got the code %+v, %v", one.Identity, c, err)
			}
		}
	}
}

// TestConcurrentImports starts with no secret, so the gateways also race to create that.
func TestConcurrentImports(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	both := []*gateway{start(t, nc), start(t, nc)}
	for round := range 5 {
		var imports [2]invitationstore.NewInvitation
		var results [2]invitationstore.InviteResult
		var group sync.WaitGroup
		for n, g := range both {
			imports[n] = newInvitation(fmt.Sprint(round))
			group.Go(func() { results[n] = invite(t, g, imports[n]) })
		}
		group.Wait()
		valid := 0
		for n, r := range results {
			err := join(t, both[n], imports[n].Code, byte(1+2*round+n))
			if (err == nil) != (r.Outcome != invitationstore.InviteOtherCode) {
				t.Errorf("round %d: outcome %d, but joining gives %v", round, r.Outcome, err)
			}
			if err == nil {
				valid++
			}
		}
		if valid != 1 || results[0].ID != results[1].ID {
			t.Errorf("round %d: got %d valid codes and %v, want one invitation with one code", round, valid, results)
		}
	}
}

// TestReissueMeetsJoin runs each operation in the middle of the other.
func TestReissueMeetsJoin(t *testing.T) {
	t.Parallel()
	nc, hook := embedded(t), &at{}
	a, b := start(t, nc, hook.in), start(t, nc)
	ana, ben := newInvitation("ana"), newInvitation("ben")

	was := readInvitation(t, a, invite(t, a, ana).ID)
	hook.set(2, func(error) error { return join(t, b, ana.Code, 1) }, nil)
	code, err := invitationstore.Reissue(t.Context(), a.Vault, was, "desk", codestore.DeskToken{}, now)
	want(t, "a reissue that the join overtook", err, vault.ErrRetry)
	want(t, "its code", join(t, b, code, 2), vault.ErrEnded)
	if got := readInvitation(t, b, was.ID).Wearer; got != wearer(1) {
		t.Errorf("got wearer %v, want the one who joined first", got)
	}

	was = readInvitation(t, b, invite(t, a, ben).ID)
	hook.set(2, func(error) (err error) {
		code, err = invitationstore.Reissue(t.Context(), b.Vault, was, "desk", codestore.DeskToken{}, now)
		return err
	}, nil)
	want(t, "a join that the reissue overtook", join(t, a, ben.Code, 3), vault.ErrEnded)
	want(t, "the new code", join(t, a, code, 4), nil)
	if got := readInvitation(t, b, was.ID).Wearer; got != wearer(4) {
		t.Errorf("got wearer %v, want the one with the new code", got)
	}
}

// TestInvitationErasure checks that one rotation makes removed details unreadable, even if nobody swept after the erasure.
func TestInvitationErasure(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	ids, records := map[string]vault.InvitationID{}, map[string][]byte{}
	for n, name := range []string{"stays", "was erased", "was revoked"} {
		one := newInvitation(name)
		ids[name] = invite(t, g, one).ID
		want(t, name, join(t, g, one.Code, byte(n+1)), nil)
		records[name] = invitationRecord(g.Vault, ids[name])
		if bytes.Contains(records[name], one.Details) || !invitationOpens(g.Vault, ids[name], records[name]) {
			t.Fatalf("%s: want a record that is encrypted and can be decrypted", name)
		}
	}
	if invitationOpens(g.Vault, ids["stays"], records["was erased"]) {
		t.Error("a record also decrypts as another invitation")
	}
	g.roster.fold(func(r *roster) { r.erased[wearer(2)] = true })
	_, err := invitationstore.Revoke(t.Context(), g.Vault, ids["was revoked"], now, badgestore.HandOver)
	want(t, "revoke", err, nil)
	if done := rotate(t, g); done.Reencrypted[invitationstore.Prefix] != 1 || done.Reencrypted[cardstore.Prefix] != 0 {
		t.Errorf("got %+v, want only one invitation re-encrypted", done)
	}
	for _, name := range []string{"was erased", "was revoked"} {
		if invitationOpens(g.Vault, ids[name], records[name]) || invite(t, g, newInvitation(name)).Outcome != invitationstore.InviteRemoved {
			t.Errorf("%s: want the details destroyed, and no new invitation", name)
		}
	}
	if i := readInvitation(t, g, ids["stays"]); string(i.Details) != "stays" || i.Wearer != wearer(1) {
		t.Errorf("after the rotation, got %+v", i)
	}

	invite(t, g, newInvitation("never came"))
	record := invitationRecord(g.Vault, ids["stays"])
	for range 2 { // finishing can be repeated
		_, err := g.Clear(t.Context(), now)
		want(t, "clear", err, nil)
		if invited, joined, err := invitationstore.Counts(g.Vault); invited != 2 || joined != 1 || err != nil {
			t.Errorf("after Clear, got %d invited, %d joined, %v, want 2 and 1", invited, joined, err)
		}
	}
	rotate(t, g)
	if _, err := invitationstore.Get(g.Vault, ids["stays"]); !errors.Is(err, vault.ErrEnded) || invitationOpens(g.Vault, ids["stays"], record) {
		t.Errorf("an invitation survived Clear: %v", err)
	}
}

// TestAbandonedJoins checks which spends a restore repeats.
func TestAbandonedJoins(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	for n, replaced := range map[byte]bool{1: true, 3: false} {
		one := newInvitation(fmt.Sprint(n))
		id := invite(t, g, one).ID
		want(t, "the first join", join(t, g, one.Code, n), nil)
		code, err := invitationstore.Reissue(t.Context(), g.Vault, readInvitation(t, g, id), "desk", codestore.DeskToken{}, now)
		if want(t, "reissue", err, nil); replaced {
			want(t, "the second join", join(t, g, code, n+1), nil)
		}
	}
	list, err := vault.ReadWithdrawals(vault.WithdrawalsPath(g.Vault))
	want(t, "read", err, nil)
	var joined []byte
	for _, w := range invitationstore.WithoutAbandonedJoins(list) {
		if w.Kind == vault.CodeSpent {
			joined = append(joined, w.Wearer[0])
		}
	}
	if slices.Sort(joined); !slices.Equal(joined, []byte{2, 3}) {
		t.Errorf("got the joins of wearers %v, want 2 and 3", joined)
	}
}

// TestEncryptRefusesErasedWearer covers a gateway whose roster has not folded the erasure yet.
func TestEncryptRefusesErasedWearer(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	g := start(t, nc)
	claim, record := codestore.Claim{ID: vault.InvitationID{1}, Wearer: wearer(1)}, &vaultv1.Card{}
	claim.StoreIn(record)
	encrypt := func() error { return g.Encrypt(codestore.InvitationKey(claim.ID), record, []byte("details")) }
	want(t, "before the erasure", insist(t, encrypt), nil)
	revision := raw(t, nc, vault.ErasureMarker(wearer(1)), nats.Header{"KV-Operation": {"DEL"}}, nil)
	want(t, "await", insist(t, func() error { return g.Await(t.Context(), revision) }), nil)
	if err := encrypt(); err == nil || !strings.Contains(err.Error(), "erased") {
		t.Errorf("after the erasure: got %v", err)
	}
}
