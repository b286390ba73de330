package vault_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/errgroup"

	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/sessionstore"
)

// at has something happen around the nth write of a vault that is not of its own record.
type at struct {
	mu            sync.Mutex
	n, seen       int
	before, after func(error) error
}

func (a *at) in(v *vault.Vault) {
	vault.OneByOne(v)
	vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
		a.mu.Lock()
		hit := false
		if !strings.Contains(m.Subject, ".gw.") {
			a.seen++
			hit = a.seen == a.n
		}
		before, after := a.before, a.after
		a.mu.Unlock()
		if hit && before != nil {
			if err := before(nil); err != nil {
				return nil, err
			}
		}
		ack, err := next()
		if hit && after != nil {
			if err := after(err); err != nil {
				return nil, err
			}
		}
		return ack, err
	})
}

func (a *at) set(n int, before, after func(error) error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.n, a.seen, a.before, a.after = n, 0, before, after
}

func mustTurn(t testing.TB, g *gateway) {
	t.Helper()
	if err := insist(t, func() error { _, err := g.Rotate(t.Context()); return err }); err != nil {
		t.Fatal(err)
	}
}

// writesOfTurn is how many writes a turn of two cards makes: its own record, the record of the keys three times, and the cards.
const writesOfTurn = 6

// TestTurnMeetsCards sets cards while the keys turn: before and behind each write of the turn.
func TestTurnMeetsCards(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	hook := &at{}
	a, b := start(t, nc, hook.in), start(t, nc)
	mustSet(t, a, 1, 0, "never changed")
	version := mustSet(t, a, 2, 0, "first")
	for n := 1; n <= writesOfTurn; n++ {
		for _, behind := range []bool{false, true} {
			text := fmt.Sprint(n, behind)
			set := func(error) error { version = mustSet(t, b, 2, version, text); return nil }
			if hook.set(n, set, nil); behind {
				hook.set(n, nil, set)
			}
			mustTurn(t, a)
			for _, g := range []*gateway{a, b} {
				shows(t, g, 1, "never changed")
				shows(t, g, 2, text)
			}
		}
	}
}

// TestTurnDies ends a turn at each of its writes, which was stored or not. The next one goes on.
func TestTurnDies(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	hook := &at{}
	a, b := start(t, nc, hook.in), start(t, nc)
	mustSet(t, b, 1, 0, "one")
	mustSet(t, b, 2, 0, "two")
	for n := 1; n <= writesOfTurn; n++ {
		for _, stored := range []bool{false, true} {
			ctx, kill := context.WithCancel(t.Context())
			die := func(error) error { kill(); return nats.ErrTimeout }
			if hook.set(n, die, nil); stored {
				hook.set(n, nil, die)
			}
			if _, err := a.Rotate(ctx); err == nil {
				t.Fatalf("write %d: the turn did not die", n)
			}
			kill()
			hook.set(0, nil, nil)
			shows(t, b, 1, "one")
			mustTurn(t, b)
			shows(t, a, 1, "one")
			shows(t, b, 2, "two")
			if files, err := filepath.Glob(filepath.Join(a.Keys, "*")); err != nil || len(files) != 1 {
				t.Errorf("write %d: got the keys %q, %v, want one", n, files, err)
			}
		}
	}
}

// TestTurnsAtOnce has two gateways turn the keys at the same time, again and again.
func TestTurnsAtOnce(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	both := []*gateway{start(t, nc), start(t, nc)}
	for n := range byte(10) {
		mustSet(t, both[0], n+1, 0, fmt.Sprint(n))
	}
	for range 5 {
		var turns sync.WaitGroup
		for _, g := range both {
			turns.Go(func() {
				if _, err := g.Rotate(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		turns.Wait()
		for n := range byte(10) {
			shows(t, both[n%2], n+1, fmt.Sprint(n))
		}
	}
}

// TestTurnOvertaken begins a turn while another one waits to destroy its keys.
func TestTurnOvertaken(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	first, second := &at{}, &at{}
	a, b := start(t, nc, first.in), start(t, nc, second.in)
	var waits atomic.Bool
	begun := make(chan struct{})
	start(t, nc, func(v *vault.Vault) { // a gateway that does not report the keys which the first turn leaves until the second has begun
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), _ *nats.Msg) (*jetstream.PubAck, error) {
			if waits.Load() {
				<-begun
			}
			return next()
		})
	})
	mustSet(t, a, 1, 0, "one")
	mustSet(t, a, 2, 0, "two")
	var other errgroup.Group
	first.set(writesOfTurn, func(error) error { waits.Store(true); return nil }, func(err error) error {
		other.Go(func() error { _, err := b.Rotate(t.Context()); return err })
		return err
	})
	second.set(2, nil, func(err error) error { close(begun); return err }) // its own record, and a key more
	if _, err := a.Rotate(t.Context()); err != nil {
		t.Error(err)
	}
	if err := other.Wait(); err != nil {
		t.Error(err)
	}
	shows(t, a, 1, "one")
	shows(t, b, 2, "two")
}

// onLog is a log writer that calls do for each line that contains text.
type onLog struct {
	text string
	do   func()
}

func (o onLog) Write(line []byte) (int, error) {
	if strings.Contains(string(line), o.text) {
		o.do()
	}
	return len(line), nil
}

// TestTurnWaits: a gateway that cannot read the new key holds the turn up, and is named; once it can, the next turn ends.
func TestTurnWaits(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	a := start(t, nc, func(v *vault.Vault) {
		v.Logger = slog.New(slog.NewTextHandler(onLog{"is waiting for a gateway", cancel}, nil))
	})
	apart := t.TempDir()
	b := start(t, nc, func(v *vault.Vault) { v.Keys = apart })
	first, err := os.ReadFile(filepath.Join(a.Keys, "vault-000001.key"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(apart, "vault-000001.key"), first, 0o600); err != nil {
		t.Fatal(err)
	}
	mustSet(t, b, 1, 0, "one")
	if _, err := a.Rotate(ctx); !errors.Is(err, vault.ErrRetry) || !strings.Contains(err.Error(), vault.Own(b.Vault)) {
		t.Fatalf("got %v, want the name of %s", err, vault.Own(b.Vault))
	}
	shows(t, a, 1, "one")
	shows(t, b, 1, "one")
	second, err := os.ReadFile(filepath.Join(a.Keys, "vault-000002.key"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(apart, "vault-000002.key"), second, 0o600); err != nil {
		t.Fatal(err)
	}
	go func() { // the turn goes on to a third one, since the second lived when it began
		for t.Context().Err() == nil {
			if third, err := os.ReadFile(filepath.Join(a.Keys, "vault-000003.key")); err == nil {
				_ = os.WriteFile(filepath.Join(apart, "vault-000003.key"), third, 0o600)
				return
			}
			<-time.After(time.Millisecond)
		}
	}()
	mustTurn(t, a)
	shows(t, b, 1, "one")
}

// TestKeepTurning: it is time when the oldest key is old, however new the one is that a turn has made which did not end.
func TestKeepTurning(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	first := filepath.Join(g.Keys, "vault-000001.key")
	old := time.Now().Add(-25 * time.Hour)
	if err := errors.Join(os.Chtimes(first, old, old), os.WriteFile(filepath.Join(g.Keys, "vault-000002.key"), make([]byte, 32), 0o600)); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- g.KeepRotating(ctx, 24*time.Hour) }()
	until(t, "the old key is destroyed", func() bool { _, err := os.Stat(first); return errors.Is(err, fs.ErrNotExist) })
	stop()
	want(t, "keep turning", <-ended, nil)
}

// TestClear: all sessions end and all cards go, in writes of many at once, or one by one where the server does not answer such; each session
// is listed before.
func TestClear(t *testing.T) {
	t.Parallel()
	for _, answered := range []bool{true, false} {
		nc := embedded(t)
		var singly atomic.Int64
		g := start(t, nc, func(v *vault.Vault) {
			if !answered {
				vault.OneByOne(v)
			}
			vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
				if !strings.Contains(m.Subject, ".gw.") {
					singly.Add(1)
				}
				return next()
			})
		})
		for n := range byte(3) {
			mustOpen(t, g, session(n+1))
		}
		mustSet(t, g, 1, 0, "one")
		singly.Store(0)
		removed, err := g.Clear(t.Context(), now)
		sessions, cards := removed[sessionstore.Prefix], removed[cardstore.Prefix]
		if err != nil || sessions != 3 || cards != 1 {
			t.Errorf("got %d sessions, %d cards, %v, want 3 and 1", sessions, cards, err)
		}
		if n := singly.Load(); answered != (n == 0) {
			t.Errorf("batches are answered: %t; %d writes by themselves", answered, n)
		}
		list, err := vault.ReadWithdrawals(g.list)
		if err != nil || len(list) != 3 {
			t.Errorf("the list holds %v, %v, want 3 sessions", list, err)
		}
		for n := range byte(3) {
			if _, err := sessionstore.Find(t.Context(), g.Vault, sid(n+1)); !errors.Is(err, vault.ErrEnded) {
				t.Errorf("session %d: got %v, want that it has ended", n+1, err)
			}
		}
		if !g.Get(cardstore.Key(wearer(1))).Gone {
			t.Error("the card is still there")
		}
	}
}

// TestSleepOverTurn: a gateway that slept has no key in its memory when it wakes, before it knows what became of them.
func TestSleepOverTurn(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a := start(t, nc)
	var mu sync.Mutex
	slept := time.Duration(0)
	var writes sync.Mutex
	b := start(t, nc, holdBack(&writes), func(v *vault.Vault) {
		vault.SetClocks(v, func() (time.Duration, time.Duration) {
			mu.Lock()
			defer mu.Unlock()
			return 0, slept
		})
	})
	mustSet(t, a, 1, 0, "one")
	shows(t, b, 1, "one")
	writes.Lock()
	mu.Lock()
	slept = time.Hour
	mu.Unlock()
	if c, err := cardstore.Get(b.Vault, wearer(1)); !errors.Is(err, vault.ErrRetry) {
		t.Errorf("as it wakes: got %q, %v, want ErrRetry", c.Content, err)
	}
	writes.Unlock()
	mustTurn(t, a)
	shows(t, b, 1, "one")
}

// TestCardMeetsErasure: a card is written at a gateway that has not heard yet that its wearer was erased, before and behind the removal.
func TestCardMeetsErasure(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	hook := &at{}
	a, b := start(t, nc), start(t, nc, hook.in)
	for n, behind := range []bool{false, true} {
		w := byte(n + 1)
		version := mustSet(t, a, w, 0, "first")
		shows(t, b, w, "first")
		erase := func(error) error {
			a.roster.fold(func(r *roster) { r.erased[wearer(w)] = true })
			want(t, "sweep", a.Sweep(t.Context(), wearer(w)), nil)
			return nil
		}
		if hook.set(1, erase, nil); behind {
			hook.set(1, nil, erase)
		}
		// Behind its write, the gateway may have answered before it could know.
		if _, err := cardstore.Set(t.Context(), b.Vault, wearer(w), version, []byte("late")); !errors.Is(err, vault.ErrEnded) && (err != nil || !behind) {
			t.Errorf("behind %t: got %v, want ErrEnded", behind, err)
		}
		until(t, "the card is gone for ever", func() bool { return b.Get(cardstore.Key(wearer(w))).Gone })
	}
}
