package vault_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

var byDesk = invitationstore.InviteOptions{Operator: "desk", At: now}

func deleteInvitation(t *testing.T, g *gateway, id vault.InvitationID) bool {
	t.Helper()
	var deleted []bool
	want(t, "delete", insist(t, func() (err error) {
		if err = g.CatchUp(t.Context()); err == nil {
			deleted, err = invitationstore.Delete(t.Context(), g.Vault, []vault.InvitationID{id}, byDesk)
		}
		return err
	}), nil)
	return slices.Contains(deleted, true)
}

func TestDeletionLeavesNoTrace(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	code, id, printed := invitedBadge(t, g, "ana")
	update := invitationstore.InvitationUpdate{ID: id, Code: code, NewCode: codestore.NewText(), Identity: "alias", Traces: []string{"trace"}}
	_, err := invitationstore.Update(t.Context(), g.Vault, []invitationstore.InvitationUpdate{update}, byDesk)
	want(t, "update", err, nil)
	want(t, "guest", gueststore.Update(t.Context(), g.Vault, []vault.InvitationID{id}, func(_ int, g gueststore.Guest) { g.AddMembership("list") }), nil)

	if first, again := deleteInvitation(t, g, id), deleteInvitation(t, g, id); !first || !again {
		t.Fatal("want the invitation deleted, also in a repeated call")
	}
	for _, key := range []string{codestore.InvitationKey(id), gueststore.Key(id), badgestore.Key(printed)} {
		if !g.Get(key).Gone {
			t.Errorf("%s is left", key)
		}
	}
	g.Read(func(view vault.View) {
		if hashes := codestore.Recognised(view); len(hashes) != 1 {
			t.Errorf("got the hashes %v, want only the mark", hashes)
		}
	})
	for _, identity := range []string{"ana", "alias"} {
		if r := invite(t, g, newInvitation(identity)); r.Outcome != invitationstore.InviteCreated || r.ID == id {
			t.Errorf("%s: got %+v, want a new invitation", identity, r)
		}
	}
}

func TestDeletionRacesWithJoin(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	for n := range byte(10) {
		one := newInvitation(fmt.Sprint(n))
		id := invite(t, a, one).ID
		var joining sync.WaitGroup
		var err error
		joining.Go(func() {
			for range n % 3 { // as many round trips as the deletion needs, and fewer
				_ = b.CatchUp(t.Context())
			}
			err = join(t, b, one.Code, n+1)
		})
		deleted := deleteInvitation(t, a, id)
		if joining.Wait(); deleted == (err == nil) {
			t.Errorf("deleted: %t, and the join returned %v", deleted, err)
		}
	}
}

// TestRestoreKeepsDeletions restores a backup from before the deletion, and one from before the import.
func TestRestoreKeepsDeletions(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	one := newInvitation("ana")
	one.Traces = []string{"trace"}
	id := invite(t, g, one).ID
	key := codestore.InvitationKey(id)
	codeKey, _ := codestore.Key(one.Code)
	unused := g.Get(codeKey).Value
	backup := []vault.Record{{Key: key, Value: g.Get(key).Value}, {Key: codeKey, Value: unused}}
	deleteInvitation(t, g, id)
	listed, err := vault.ReadWithdrawals(vault.WithdrawalsPath(g.Vault))
	want(t, "the list", err, nil)

	spent := vault.Withdrawal{Kind: vault.CodeSpent, Pin: pin(1), Code: vault.ListedCode{Key: codeKey}}
	other := newInvitation("ben")
	invite(t, g, other)
	want(t, "join", join(t, g, other.Code, 1), nil)
	otherKey, _ := codestore.Key(other.Code)
	spent.Code.Record = string(g.Get(otherKey).Value)
	for name, tt := range map[string]struct {
		also            []vault.Withdrawal
		removed, marked bool
	}{
		"deleted":              {nil, true, true},
		"lost to a join":       {[]vault.Withdrawal{spent}, false, false},
		"lost to a revocation": {[]vault.Withdrawal{{Kind: vault.InvitationRevoked, Invitation: id}}, true, false},
	} {
		for _, records := range [][]vault.Record{backup, nil} {
			values, removed, err := vault.PlanRestore(records, vault.Since{Withdrawals: slices.Concat(listed, tt.also)})
			_, r, decodeErr := codestore.Decode(values[codeKey])
			want(t, name, errors.Join(err, decodeErr), nil)
			if marked := slices.Contains(r.GetRecognition(), codestore.DeletionMark(id)); removed[key] != tt.removed || marked != tt.marked ||
				marked && (len(r.GetRecognition()) > 1 || !r.GetRevoked()) {
				t.Errorf("%s: removed: %t, with the code %v", name, removed[key], r)
			}
		}
	}
}

func TestEarlierDetailsEndWithTheirUndo(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	id, done := invite(t, g, newInvitation("ana")).ID, uint64(0)
	want(t, "guest", gueststore.Update(t.Context(), g.Vault, []vault.InvitationID{id}, func(_ int, g gueststore.Guest) {
		g.Record.SetUndo(vaultv1.GuestUndo_builder{Started: 2, Details: gatewayv1.Attendee_builder{Name: "Earlier"}.Build()}.Build())
	}), nil)
	for started := int64(1); started <= 3; started++ { // a gateway may see the guest's record before the import's
		want(t, "import", gueststore.UpdateLatestImport(t.Context(), g.Vault, func(u *vaultv1.ImportUndo) error {
			u.SetStarted(started)
			u.SetList("list")
			return nil
		}), nil)
		var err error
		done, err = gueststore.DeleteDeadLinks(t.Context(), g.Vault, done)
		want(t, "clean up", err, nil)
		if stored, err := g.Decrypt(gueststore.Key(id)); err != nil || bytes.Contains(stored.Content, []byte("Earlier")) != (started <= 2) {
			t.Errorf("import %d: got %q, %v", started, stored.Content, err)
		}
	}
}
