package vault_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/complaintstore"
	"pinfold/internal/vault/restrictionstore"
)

var goldenModerationLines = []string{
	`{"at":1,"epoch":1,"kind":"restricted","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","restriction":{"to":"hidden","by":"desk-1","number":2}}`,
	`{"at":2,"epoch":1,"kind":"complaint-closed","complaint":"03000000000000000000000000000000"}`,
}

func TestModerationWithdrawalsGolden(t *testing.T) {
	for n, w := range []vault.Withdrawal{
		{Kind: vault.RestrictionSet, Wearer: wearer(1), Restriction: vault.ListedRestriction{To: vault.Hidden, By: "desk-1", Number: 2}},
		{Kind: vault.ComplaintClosed, Complaint: vault.ComplaintID{3}},
	} {
		w.At, w.Epoch = fact.UnixMilli(n+1), 1
		if line, err := vault.Line(w); err != nil || string(line) != goldenModerationLines[n]+"\n" {
			t.Errorf("got %s, %v, want %s", line, err, goldenModerationLines[n])
		}
		if got, err := vault.ParseWithdrawal([]byte(goldenModerationLines[n])); err != nil || got != w {
			t.Errorf("got %+v, %v, want %+v", got, err, w)
		}
	}
	if _, err := vault.ParseWithdrawal(bytes.Replace([]byte(goldenModerationLines[0]), []byte("hidden"), []byte("banned"), 1)); err == nil {
		t.Error("an unknown restriction was accepted")
	}
}

func restrict(t *testing.T, g *gateway, n byte, to vault.Restriction) error {
	t.Helper()
	return insist(t, func() error {
		return restrictionstore.Set(t.Context(), g.Vault, wearer(n), restrictionstore.Change{Restriction: to, Operator: "desk", At: now})
	})
}

func awaitRestriction(t *testing.T, g *gateway, n byte, r vault.Restriction) {
	t.Helper()
	until(t, fmt.Sprintf("wearer %d is %s", n, r), func() bool { return restrictionstore.Get(g.Vault, wearer(n)) == r })
}

func TestRestrictionLifecycle(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	const kept, erased = 1, 2
	if restrictionstore.Any(a.Vault) {
		t.Error("got restrictions in an empty vault")
	}
	var desks sync.WaitGroup
	for _, g := range []*gateway{a, b, a, b} {
		desks.Go(func() { want(t, "hide concurrently", restrict(t, g, kept, vault.Hidden), nil) })
	}
	desks.Wait()
	want(t, "suspend", restrict(t, b, erased, vault.Suspended), nil)
	mustSet(t, b, kept, 0, "card")
	rotate(t, a)
	late := start(t, nc)
	awaitRestriction(t, late, erased, vault.Suspended)
	if history := restrictionstore.History(late.Vault, wearer(kept)); len(history) != 1 || history[0] != (restrictionstore.Change{Restriction: vault.Hidden, Operator: "desk", At: now}) {
		t.Errorf("got the history %v, want one change", history)
	}
	if !restrictionstore.Any(late.Vault) || restrictionstore.IsSuspended(late.Vault, wearer(kept)) || !restrictionstore.IsSuspended(late.Vault, wearer(erased)) {
		t.Error("want only the suspended wearer to be reported")
	}

	a.roster.fold(func(r *roster) { r.erased[wearer(erased)] = true })
	want(t, "sweep", a.Sweep(t.Context(), wearer(erased)), nil)
	awaitRestriction(t, b, erased, vault.Unrestricted)
	want(t, "restrict an erased wearer", restrict(t, b, erased, vault.Hidden), vault.ErrEnded)

	_, err := a.Clear(t.Context(), now)
	want(t, "clear", err, nil)
	if all, history := restrictionstore.Restricted(a.Vault), restrictionstore.History(a.Vault, wearer(kept)); len(all)+len(history) > 0 {
		t.Errorf("got %v and %v after Clear, want nothing", all, history)
	}
}

func TestFailedLiftIsNotListed(t *testing.T) {
	t.Parallel()
	var failing atomic.Bool
	g := start(t, embedded(t), func(v *vault.Vault) {
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
			if failing.Load() && strings.Contains(m.Subject, ".restriction.") {
				return nil, nats.ErrTimeout
			}
			return next()
		})
	})
	wantListed := func(all ...vault.Restriction) {
		t.Helper()
		list, err := vault.ReadWithdrawals(g.list)
		var got []vault.Restriction
		for _, w := range list {
			got = append(got, w.Restriction.To)
		}
		if err != nil || !slices.Equal(got, all) {
			t.Errorf("the list has %v, %v, want %v", got, err, all)
		}
	}
	want(t, "suspend", restrict(t, g, 1, vault.Suspended), nil)
	failing.Store(true)
	for _, to := range []vault.Restriction{vault.Unrestricted, vault.Hidden} {
		want(t, "loosen", restrictionstore.Set(t.Context(), g.Vault, wearer(1), restrictionstore.Change{Restriction: to, Operator: "desk", At: now}), vault.ErrRetry)
	}
	wantListed(vault.Suspended)
	failing.Store(false)
	want(t, "lift", restrict(t, g, 1, vault.Unrestricted), nil)
	wantListed(vault.Suspended, vault.Unrestricted)
}

func complain(t *testing.T, g *gateway, reporter, subject byte, text string) error {
	t.Helper()
	return insist(t, func() error {
		if err := g.CatchUp(t.Context()); err != nil {
			return err
		}
		return complaintstore.File(t.Context(), g.Vault, wearer(reporter), wearer(subject), func([]byte) []byte { return []byte(text) })
	})
}

// complaints returns the open complaints by their content, which must be the given texts.
func complaints(t *testing.T, g *gateway, texts ...string) map[string]complaintstore.Complaint {
	t.Helper()
	var all []complaintstore.Complaint
	want(t, "list", insist(t, func() (err error) {
		if err = g.CatchUp(t.Context()); err == nil {
			all, err = complaintstore.All(g.Vault)
		}
		return err
	}), nil)
	found := map[string]complaintstore.Complaint{}
	for _, c := range all {
		found[string(c.Content)] = c
	}
	if len(all) != len(texts) || complaintstore.Count(g.Vault) != len(texts) || slices.ContainsFunc(texts, func(text string) bool { return found[text].Version == 0 }) {
		t.Fatalf("got %v and the count %d, want %q", found, complaintstore.Count(g.Vault), texts)
	}
	return found
}

// TestComplaintLifecycle checks that a rotation keeps open complaints, and destroys those that were replaced, closed, erased or cleared.
func TestComplaintLifecycle(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	const erased, swept = 8, 9
	pairs := map[string][2]byte{
		"replaced": {1, 2}, "closed": {1, 3}, "by erased": {erased, 2}, "about erased": {2, erased}, "by swept": {swept, 2}, "about swept": {2, swept},
	}
	var texts []string
	for text, pair := range pairs {
		want(t, text, complain(t, a, pair[0], pair[1], text), nil)
		texts = append(texts, text)
	}
	old, decrypts := complaints(t, b, texts...), map[string]func() bool{}
	for text, c := range old {
		var record []byte
		if record, decrypts[text] = complaintOpener(b.Vault, c.ID); bytes.Contains(record, []byte(text)) || !decrypts[text]() {
			t.Fatal("want a record that is encrypted and can be decrypted")
		}
	}
	want(t, "replace at another gateway", complain(t, b, 1, 2, "new"), nil)
	closeOld := func(text string) error {
		return complaintstore.Close(t.Context(), b.Vault, old[text].ID, old[text].Version, now)
	}
	if closeOld("replaced") == nil {
		t.Error("closed a replacement that nobody has read")
	}
	for range 2 {
		want(t, "close", closeOld("closed"), nil)
	}
	want(t, "close an unknown one", complaintstore.Close(t.Context(), b.Vault, vault.ComplaintID{1}, 1, now), vault.ErrNone)
	a.roster.fold(func(r *roster) { r.erased[wearer(swept)] = true })
	want(t, "sweep", a.Sweep(t.Context(), wearer(swept)), nil)
	complaints(t, b, "new", "by erased", "about erased")

	a.roster.fold(func(r *roster) { r.erased[wearer(erased)] = true }) // nobody sweeps, and b never learns of it
	rotate(t, a)
	for text, stillDecrypts := range decrypts {
		if stillDecrypts() {
			t.Errorf("the old complaint %q can still be decrypted", text)
		}
	}
	_, newDecrypts := complaintOpener(b.Vault, complaints(t, b, "new")["new"].ID)
	want(t, "a late complaint about an erased wearer", complain(t, b, 1, erased, "late"), vault.ErrEnded)

	for n := range byte(complaintstore.MaxComplaints - 1) {
		want(t, "fill the quota", complain(t, a, 1, 100+n, "more"), nil)
	}
	want(t, "one too many", complain(t, b, 1, 3, "more"), complaintstore.ErrTooManyComplaints)
	want(t, "a replacement needs no room", complain(t, b, 1, 100, "again"), nil)
	want(t, "another reporter", complain(t, b, 2, 1, "other"), nil)

	_, err := a.Clear(t.Context(), now)
	want(t, "clear", err, nil)
	rotate(t, a)
	if complaints(t, b); newDecrypts() {
		t.Error("a complaint survived Clear")
	}
}
