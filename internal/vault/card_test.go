package vault_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
)

func mustSet(t testing.TB, g *gateway, n byte, replaces uint64, text string) uint64 {
	t.Helper()
	var version uint64
	if err := insist(t, func() (err error) {
		version, err = cardstore.Set(t.Context(), g.Vault, wearer(n), replaces, []byte(text))
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return version
}

// shows waits until the gateway has that card of the wearer.
func shows(t testing.TB, g *gateway, n byte, text string) {
	t.Helper()
	until(t, fmt.Sprintf("the card of %d says %q", n, text), func() bool {
		c, err := cardstore.Get(g.Vault, wearer(n))
		return err == nil && string(c.Content) == text
	})
}

// TestCard walks through the life of a card at two gateways.
func TestCard(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	f := &faults{}
	a, b := start(t, nc, f.in), start(t, nc)
	if c, err := cardstore.Get(a.Vault, wearer(1)); err != nil || c.Version != 0 || c.Content != nil {
		t.Errorf("before it was set: got %v, %v", c, err)
	}
	if v := mustSet(t, a, 1, 0, "one"); v != 1 {
		t.Errorf("got version %d, want 1", v)
	}
	shows(t, a, 1, "one")
	shows(t, b, 1, "one")
	if v := mustSet(t, b, 1, 1, "two"); v != 2 {
		t.Errorf("got version %d, want 2", v)
	}
	shows(t, a, 1, "two")
	mustSet(t, a, 1, 1, "two") // as one does who lost the answer
	for _, replaces := range []uint64{0, 1, 3} {
		_, err := cardstore.Set(t.Context(), a.Vault, wearer(1), replaces, []byte("late"))
		stale, ok := errors.AsType[*vault.StaleError](err)
		if !ok || stale.Version != 2 {
			t.Errorf("replaces %d: got %v, want version 2", replaces, err)
		}
	}
	for i, stored := range []bool{true, false} {
		n := byte(10 + i)
		f.next(1, stored)
		_, err := cardstore.Set(t.Context(), a.Vault, wearer(n), 0, []byte("lost"))
		want(t, "an answer that was lost", err, vault.ErrRetry)
		mustSet(t, a, n, 0, "lost")
		shows(t, b, n, "lost")
		b.roster.fold(func(r *roster) { r.erased[wearer(n)] = true })
		want(t, "sweep", insist(t, func() error { return b.Sweep(t.Context(), wearer(n)) }), nil)
		until(t, "it is gone at both", func() bool {
			_, atA := cardstore.Get(a.Vault, wearer(n))
			_, atB := cardstore.Get(b.Vault, wearer(n))
			return errors.Is(atA, vault.ErrEnded) && errors.Is(atB, vault.ErrEnded)
		})
		err = insist(t, func() error { _, err := cardstore.Set(t.Context(), a.Vault, wearer(n), 0, []byte("again")); return err })
		want(t, "of an erased wearer", err, vault.ErrEnded)
	}
	if _, err := cardstore.Set(t.Context(), a.Vault, wearer(3), 0, make([]byte, vault.MaxContent+1)); err == nil {
		t.Error("a card was taken that is too large")
	}
}

// TestTurn: behind a turn all cards are as they were, and what was removed before opens with no key that is left.
func TestTurn(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	for n := range byte(20) {
		mustSet(t, a, n+1, 0, fmt.Sprint("card ", n+1))
	}
	old := cardRecord(a.Vault, wearer(1))
	first, err := os.ReadFile(filepath.Join(a.Keys, "vault-000001.key"))
	if err != nil {
		t.Fatal(err)
	}
	a.roster.fold(func(r *roster) { r.erased[wearer(1)] = true })
	b.roster.fold(func(r *roster) { r.erased[wearer(1)] = true })
	want(t, "sweep", a.Sweep(t.Context(), wearer(1)), nil)
	if !cardOpens(a.Vault, wearer(1), old) {
		t.Fatal("what was removed does not open before the turn, so nothing is shown")
	}
	for turn := range uint32(3) {
		done, err := a.Rotate(t.Context())
		if err != nil || done.Reencrypted[cardstore.Prefix] != 19 || done.Key != turn+2 {
			t.Fatalf("got %+v, %v, want 19 cards under key %d", done, err, turn+2)
		}
		if cardOpens(a.Vault, wearer(1), old) {
			t.Error("what was removed opens behind the turn")
		}
		for n := byte(2); n <= 20; n++ {
			shows(t, a, n, fmt.Sprint("card ", n))
			shows(t, b, n, fmt.Sprint("card ", n))
		}
	}
	files, err := filepath.Glob(filepath.Join(a.Keys, "*"))
	if err != nil || len(files) != 1 {
		t.Errorf("got the keys %q, %v, want one", files, err)
	}
	for _, path := range files {
		if text, err := os.ReadFile(path); err != nil || bytes.Contains(text, first) {
			t.Errorf("%s holds the first key: %v", path, err)
		}
	}
}

// TestTurnWithoutGateway: a turn where no gateway runs, as a keeper's is, and behind one that is gone without a word.
func TestTurnWithoutGateway(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	g := open(t, nc)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx) }()
	until(t, "the gateway is ready", func() bool { return g.Ready() == nil })
	mustSet(t, g, 1, 0, "kept")
	raw(t, nc, "gw.0123456789abcdef0123456789abcdef", nil, nil) // which reports no more
	stop()
	want(t, "run", <-ended, nil)

	keeper := open(t, nc)
	var clock atomic.Int64
	vault.SetClocks(keeper.Vault, func() (time.Duration, time.Duration) {
		ahead := time.Duration(clock.Add(int64(10 * time.Second)))
		return ahead, ahead
	})
	ctx, stop = context.WithCancel(t.Context())
	go func() { ended <- keeper.Watch(ctx) }()
	done, err := keeper.Rotate(ctx)
	if err != nil || done.Reencrypted[cardstore.Prefix] != 1 {
		t.Errorf("got %+v, %v, want one card", done, err)
	}
	stop()
	want(t, "watch", <-ended, nil)
	shows(t, start(t, nc), 1, "kept")
}

// BenchmarkCard opens the card of one wearer, as a page of friends does for each of 50.
func BenchmarkCard(b *testing.B) {
	g := start(b, embedded(b))
	mustSet(b, g, 1, 0, string(bytes.Repeat([]byte("x"), 300)))
	for b.Loop() {
		if _, err := cardstore.Get(g.Vault, wearer(1)); err != nil {
			b.Fatal(err)
		}
	}
}

// TestCardSetElsewhere sets a card at one gateway after the other, each before the watch of the next has brought it.
func TestCardSetElsewhere(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	both := []*gateway{start(t, nc), start(t, nc)}
	for version := range uint64(300) {
		mustSet(t, both[version%2], 1, version, fmt.Sprint(version))
	}
}
