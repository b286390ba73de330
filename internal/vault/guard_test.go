package vault_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"pinfold/internal/platform/job"
	"pinfold/internal/security/permit"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/jobstore"
	"pinfold/internal/vault/kinds"
	"pinfold/internal/vault/sessionstore"
)

var errRevoked = errors.New("revoked")

// writeMethods returns every way to store a new record. One of the batches takes the path for single records.
func writeMethods(ctx context.Context, v *vault.Vault, key string) map[string]func() error {
	batch := []vault.Write{{Key: key, Value: []byte{1}}, {Key: key + "2", Value: []byte{1}}}
	return map[string]func() error{
		"Put":          func() error { _, err := v.Put(ctx, key, []byte{1}, 0); return err },
		"PutAll of 1":  func() error { _, err := v.PutAll(ctx, batch[:1]); return err },
		"PutAll of 2+": func() error { _, err := v.PutAll(ctx, batch); return err },
	}
}

func TestRevokedCallerChangesNothing(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	ctx := permit.With(t.Context(), func(context.Context) error { return errRevoked })
	for _, k := range kinds.All {
		for name, write := range writeMethods(ctx, g.Vault, k.Prefix) {
			want(t, name+" of "+k.Name, write(), errRevoked)
		}
		_, err := g.Remove(ctx, k.Prefix)
		want(t, "removing "+k.Name, err, errRevoked)
		if write := samples[k].write; write != nil && insist(t, func() error { return write(ctx, g.Vault) }) == nil {
			t.Errorf("the sample of %s was stored", k.Name)
		}
	}
	want(t, "Withdraw", g.Withdraw(ctx, vault.Withdrawal{At: now, Epoch: 1, Kind: vault.WearerErased, Wearer: wearer(1)}), errRevoked)
	want(t, "a lease, which holds no data", insist(t, func() error { return jobstore.Import.Acquire(ctx, g.Vault, "a", time.Minute) }), nil)
	want(t, "a write after the lease", writeMethods(ctx, g.Vault, "card.")["Put"](), errRevoked)

	want(t, "sync", insist(t, func() error { return g.Sync(t.Context()) }), nil)
	for _, k := range kinds.All {
		g.Read(func(view vault.View) {
			if view.LastRevision(k.Prefix) != 0 {
				t.Errorf("%s have changed", k.Name)
			}
		})
	}
	if list, err := vault.ReadWithdrawals(g.list); len(list) > 0 || err != nil {
		t.Errorf("the withdrawals list has %v, %v", list, err)
	}
}

// A session that ends itself is refused from its first write on, which is the entry in the withdrawals list.
func TestBegunChangeCompletes(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	ctx := permit.With(t.Context(), func(context.Context) error {
		if list, _ := vault.ReadWithdrawals(s.list); len(list) > 0 && list[len(list)-1].Kind == vault.SessionEnded {
			return errRevoked
		}
		return nil
	})
	id := sessionstore.Of(s.Vault, wearer(1))[0].ID
	s.must("end the session", func() error { return sessionstore.End(ctx, s.Vault, id, now) })
	if !sessionstore.HasEnded(s.Vault, id) {
		t.Error("the session has not ended")
	}
}

func TestFinishedVaultRefusesWhatTheFinishDestroys(t *testing.T) {
	t.Parallel()
	var finished atomic.Bool
	finished.Store(true)
	g := start(t, embedded(t), func(v *vault.Vault) { v.Finished = func() (bool, error) { return finished.Load(), nil } })
	for _, k := range kinds.All {
		if samples[k].outlives || k == sessionstore.Kind {
			if write := samples[k].write; write != nil {
				want(t, "the sample of "+k.Name, insist(t, func() error { return write(t.Context(), g.Vault) }), nil)
			}
			continue
		}
		for name, write := range writeMethods(t.Context(), g.Vault, k.Prefix) {
			want(t, name+" of "+k.Name, write(), vault.ErrFinished)
		}
		if write := samples[k].write; write != nil {
			before, _ := vault.ReadWithdrawals(g.list)
			err := insist(t, func() error { return write(t.Context(), g.Vault) })
			if after, _ := vault.ReadWithdrawals(g.list); err == nil || len(after) > len(before) {
				t.Errorf("the sample of %s: got %v and the withdrawals %v, want an error and none", k.Name, err, after[len(before):])
			}
		}
	}
	want(t, "sync", insist(t, func() error { return g.Sync(t.Context()) }), nil)
	if g.HoldsPersonalData() {
		t.Error("the vault holds personal data")
	}

	t.Log("A rotation still re-encrypts the record of a gateway that had not seen the finish")
	finished.Store(false)
	card := samples[cardstore.Kind]
	want(t, "a card", insist(t, func() error { return card.write(t.Context(), g.Vault) }), nil)
	finished.Store(true)
	if mustTurn(t, g); !g.HoldsPersonalData() || !card.visible(g.Vault) {
		t.Error("the card is not there")
	}
}

func TestFailingJobsReachOtherGateways(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	a.ShareFailing([]job.Problem{job.Witness})
	until(t, "the other gateway shows the failure", func() bool { all := b.Failing(); return len(all) == 1 && all[0] == job.Witness })
	a.ShareFailing(nil)
	until(t, "the failure has gone", func() bool { return len(b.Failing()) == 0 })
}
