package vault_test

import (
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
)

func updateInvitation(t *testing.T, g *gateway, one invitationstore.InvitationUpdate) (outcome invitationstore.UpdateOutcome) {
	t.Helper()
	want(t, "update", insist(t, func() error {
		outcomes, err := invitationstore.Update(t.Context(), g.Vault, []invitationstore.InvitationUpdate{one}, invitationstore.InviteOptions{Operator: "desk", At: now})
		if err == nil {
			outcome = outcomes[0]
		}
		return err
	}), nil)
	return outcome
}

// transfer gives an invitation to a new holder.
func transfer(id vault.InvitationID, from, to invitationstore.NewInvitation) invitationstore.InvitationUpdate {
	return invitationstore.InvitationUpdate{ID: id, SetDetails: true, Details: to.Details, Identity: to.Identity, Code: from.Code, NewCode: to.Code}
}

// TestUpdateInterrupted loses the request or the response of each write, or rotates the key just before it.
func TestUpdateInterrupted(t *testing.T) {
	t.Parallel()
	nc, hook := embedded(t), &at{}
	a, b := start(t, nc, hook.in), start(t, nc)
	lose := func(error) error { return nats.ErrTimeout }
	rotateNow := func(error) error { mustTurn(t, b); return nil }
	for name, fault := range map[string][2]func(error) error{"request lost": {lose, nil}, "response lost": {nil, lose}, "rotation": {rotateNow, nil}} {
		for n := 1; n <= 3; n++ { // the old code, the new code, then the invitation
			carl, dora := newInvitation(fmt.Sprint("carl ", name, n)), newInvitation(fmt.Sprint("dora ", name, n))
			id := invite(t, a, carl).ID
			hook.set(n, fault[0], fault[1])
			if got := updateInvitation(t, a, transfer(id, carl, dora)); got != invitationstore.UpdateApplied {
				t.Fatalf("%s: got outcome %d", dora.Identity, got)
			}
			if i := readInvitation(t, b, id); string(i.Details) != dora.Identity {
				t.Errorf("%s: got the details %q", dora.Identity, i.Details)
			}
			_, err := codestore.Find(t.Context(), b.Vault, carl.Code)
			want(t, carl.Identity, err, vault.ErrEnded)
			if got := invite(t, b, dora); got != (invitationstore.InviteResult{ID: id, Outcome: invitationstore.InviteUnchanged}) {
				t.Errorf("%s: importing again gives %+v", dora.Identity, got)
			}
		}
	}
}

// TestUpdateMeetsJoin runs a join before each write of an update, and an update before each write of a join.
func TestUpdateMeetsJoin(t *testing.T) {
	t.Parallel()
	nc, hook := embedded(t), &at{}
	a, b := start(t, nc, hook.in), start(t, nc)
	var person byte
	for _, c := range []struct {
		name      string
		cancel    bool
		joinFirst bool // the join is interrupted, not the update
		write     int
		joinError error
	}{
		{name: "join before the old code is written", write: 1},
		{name: "join before the new code is written", write: 2},
		{name: "join before the invitation is written", write: 3},
		{name: "join before the cancellation", cancel: true, write: 1},
		{name: "join after the cancellation", cancel: true, write: 2, joinError: codestore.ErrCancelled},
		{name: "transfer before the spend", joinFirst: true, write: 1, joinError: vault.ErrEnded},
		{name: "transfer before the claim", joinFirst: true, write: 2},
		{name: "cancellation before the spend", cancel: true, joinFirst: true, write: 1, joinError: codestore.ErrCancelled},
		{name: "cancellation before the claim", cancel: true, joinFirst: true, write: 2},
	} {
		person++
		carl, dora := newInvitation("carl "+c.name), newInvitation("dora "+c.name)
		change := transfer(invite(t, a, carl).ID, carl, dora)
		if change.Cancel = c.cancel; c.cancel {
			change.NewCode = ""
		}
		var outcome invitationstore.UpdateOutcome
		var err error
		if c.joinFirst {
			hook.set(c.write, func(error) error { outcome = updateInvitation(t, b, change); return nil }, nil)
			err = join(t, a, carl.Code, person)
		} else {
			hook.set(c.write, func(error) error { err = join(t, b, carl.Code, person); return nil }, nil)
			outcome = updateInvitation(t, a, change)
		}
		want(t, c.name, err, c.joinError)
		i := readInvitation(t, b, change.ID)
		if c.joinError == nil {
			if outcome != invitationstore.UpdateJoined || string(i.Details) != carl.Identity || i.Wearer != wearer(person) || i.Cancelled {
				t.Errorf("%s: got outcome %d and %+v, want Carl's invitation unchanged", c.name, outcome, i)
			}
			if _, err := codestore.Find(t.Context(), b.Vault, dora.Code); err == nil {
				t.Errorf("%s: Dora's code works too", c.name)
			}
			continue
		}
		if outcome != invitationstore.UpdateApplied || string(i.Details) != dora.Identity || i.Cancelled != c.cancel {
			t.Errorf("%s: got outcome %d and %+v, want the change applied", c.name, outcome, i)
		}
		if c.cancel {
			updateInvitation(t, b, invitationstore.InvitationUpdate{ID: change.ID, Reinstate: true})
			want(t, c.name+": another phone joins after the reinstatement", join(t, b, carl.Code, 100+person), nil)
		}
	}
}

// TestCancelledIsNotCounted also checks that a cancellation survives a rotation, and that an update fails after Clear.
func TestCancelledIsNotCounted(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	rita := newInvitation("rita")
	invite(t, g, newInvitation("ana"))
	cancel := invitationstore.InvitationUpdate{ID: invite(t, g, rita).ID, Cancel: true, Code: rita.Code}
	updateInvitation(t, g, cancel)
	rotate(t, g)
	want(t, "join", join(t, g, rita.Code, 1), codestore.ErrCancelled)
	for range 2 {
		if invited, _, err := invitationstore.Counts(g.Vault); invited != 1 || err != nil {
			t.Errorf("got %d invited, %v, want 1", invited, err)
		}
		_, err := g.Clear(t.Context(), now)
		want(t, "clear", err, nil)
	}
	_, err := invitationstore.Update(t.Context(), g.Vault, []invitationstore.InvitationUpdate{cancel}, invitationstore.InviteOptions{Operator: "desk", At: now})
	want(t, "update after Clear", err, vault.ErrEnded)
}

// TestManyCorrections checks that the spend of a code with the most recognition hashes fits in the withdrawals list.
func TestManyCorrections(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	ana := newInvitation("ana")
	id := invite(t, g, ana).ID
	for n := range 20 {
		updateInvitation(t, g, invitationstore.InvitationUpdate{ID: id, Identity: fmt.Sprint(n), Traces: []string{fmt.Sprint(n), "stays"}})
	}
	want(t, "join", join(t, g, ana.Code, 1), nil)
	list, err := vault.ReadWithdrawals(vault.WithdrawalsPath(g.Vault))
	want(t, "read", err, nil)
	list[0].Join.Key[0] = 1
	if line, err := vault.Line(list[0]); err != nil || len(line) > vault.MaxLine-200 { // leaves room for a long operator name
		t.Errorf("got a line of %d bytes, %v", len(line), err)
	}
	for _, identity := range []string{"ana", "19"} {
		if got := invite(t, g, newInvitation(identity)); got.ID != id {
			t.Errorf("%s: got a second invitation", identity)
		}
	}
}

func TestCancelledGetsNoBadge(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	code, id, printed := invitedBadge(t, g, "rita")
	updateInvitation(t, g, invitationstore.InvitationUpdate{ID: id, Cancel: true, Code: code})
	if page, _, total, err := badgestore.Holders(g.Vault, vault.InvitationID{}, 10); len(page) != 0 || total != 0 || err != nil {
		t.Errorf("got %d of %d holders, %v, want none", len(page), total, err)
	}
	_, err := badgestore.Issue(t.Context(), g.Vault, id, nobody, now)
	want(t, "issue a badge", err, codestore.ErrCancelled)
	_, err = invitationstore.Reissue(t.Context(), g.Vault, readInvitation(t, g, id), "desk", codestore.DeskToken{}, now)
	want(t, "reissue", err, nil)
	if page, _, total, err := badgestore.Holders(g.Vault, vault.InvitationID{}, 10); total != 1 || err != nil || page[0].Badges[0].ID != printed {
		t.Errorf("after the reinstatement, got %+v of %d holders, %v, want the same badge", page, total, err)
	}
}
