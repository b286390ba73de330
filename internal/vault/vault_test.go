package vault_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/storage/eventlog/logtest"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/kinds"
	"pinfold/internal/vault/sessionstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	games  = "tokyo2020"
	bucket = "PINFOLD_VAULT_tokyo2020_1"
	now    = fact.UnixMilli(1_600_000_000_000)
	minute = fact.UnixMilli(60_000)
)

var bg = context.Background()

var discard = slog.New(slog.DiscardHandler)

func TestMain(m *testing.M) {
	vault.Kinds = kinds.All
	goleak.VerifyTestMain(m)
}

// roster is what a gateway has folded, as a test wants it.
type roster struct {
	mu      sync.Mutex
	folded  fact.Seq
	erased  map[fact.WearerID]bool
	retired map[fact.PinID]fact.SessionID

	catchesUp bool // it advances only while someone waits
}

func (r *roster) Folded() fact.Seq {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.folded
}

func (r *roster) Erased(w fact.WearerID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.erased[w]
}

func (r *roster) Retired(p fact.PinID) (fact.SessionID, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	lives, retired := r.retired[p]
	return lives, retired
}

func (r *roster) AllErased() []fact.WearerID {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.erased))
}

func (r *roster) Wait(ctx context.Context, seq fact.Seq) error {
	r.fold(func(r *roster) {
		if r.catchesUp {
			r.folded = max(r.folded, seq)
		}
	})
	for r.Folded() < seq {
		select {
		case <-time.After(time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (r *roster) fold(change func(r *roster)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(r)
}

// gateway is a vault that runs, and what a test needs beside it.
type gateway struct {
	*vault.Vault
	roster *roster
	list   string // of withdrawals
	ended  chan error
}

// start returns a gateway whose vault was prepared and runs until the test ends, and is ready.
func start(t testing.TB, nc *nats.Conn, prepare ...func(*vault.Vault)) *gateway {
	t.Helper()
	g := open(t, nc)
	for _, p := range prepare {
		p(g.Vault)
	}
	run(t, g)
	until(t, "the gateway is ready", func() bool { return g.Ready() == nil })
	return g
}

func open(t testing.TB, nc *nats.Conn) *gateway {
	t.Helper()
	return openEpoch(t, nc, 1)
}

func openEpoch(t testing.TB, nc *nats.Conn, epoch uint32) *gateway {
	t.Helper()
	g := &gateway{
		roster: &roster{erased: map[fact.WearerID]bool{}, retired: map[fact.PinID]fact.SessionID{}},
		list:   filepath.Join(t.TempDir(), "withdrawals"), ended: make(chan error, 1),
	}
	list, err := vault.OpenWithdrawals(g.list, discard)
	if err != nil {
		t.Fatal(err)
	}
	if err := vault.Create(t.Context(), nc, games, epoch, 1, 0); err != nil {
		t.Fatal(err)
	}
	g.Vault, err = vault.Open(t.Context(), vault.Config{
		NATS: nc, Games: games, Epoch: epoch, Roster: g.roster, Keys: keysAt(t, nc), Withdrawals: list, Logger: discard,
	}, kinds.All)
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// folders are those of the keys, by the server that keeps the bucket.
var folders sync.Map

// keysAt returns the folder of keys that all gateways at that server share.
func keysAt(t testing.TB, nc *nats.Conn) string {
	t.Helper()
	folder, _ := folders.LoadOrStore(nc.ConnectedServerId(), t.TempDir())
	return folder.(string)
}

func run(t testing.TB, g *gateway) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); g.ended <- g.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
}

// failing is a test or a run of rapid.
type failing interface {
	Helper()
	Fatalf(format string, args ...any)
}

// until waits for a thing that comes by itself, for as long as the machine may take.
func until(t failing, what string, f func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	for !f() {
		select {
		case <-ctx.Done():
			t.Fatalf("waited in vain until %s", what)
		case <-time.After(2 * time.Millisecond):
		}
	}
}

// insist does what may be done again until it is not ErrRetry: a machine that is loaded gives one now and then.
func insist(t failing, do func() error) (err error) {
	t.Helper()
	until(t, "it is not to be tried again", func() bool { err = do(); return !errors.Is(err, vault.ErrRetry) })
	return err
}

func embedded(t testing.TB) *nats.Conn {
	t.Helper()
	e, err := natsd.StartEmbedded(filepath.Join(t.TempDir(), "log"), 0, discard)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Stop)
	nc, err := e.Connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return nc
}

func wearer(n byte) fact.WearerID { return fact.WearerID{n, 1} }
func pin(n byte) fact.PinID       { return fact.PinID{n, 2} }
func sid(n byte) fact.SessionID   { return fact.SessionID{n, 3} }

func session(n byte) sessionstore.Session {
	return sessionstore.Session{ID: sid(n), Wearer: wearer(n), Pin: pin(n), Thumbprint: access.Thumbprint{n}, Made: now}
}

func mustOpen(t testing.TB, g *gateway, s sessionstore.Session) {
	t.Helper()
	if err := insist(t, func() error { _, err := sessionstore.Open(t.Context(), g.Vault, s); return err }); err != nil {
		t.Fatal(err)
	}
	until(t, "the watch brings the session", func() bool { _, lives := sessionstore.Get(g.Vault, s.ID); return lives })
}

// raw writes to the bucket what no gateway does.
func raw(t testing.TB, nc *nats.Conn, key string, header nats.Header, data []byte) uint64 {
	t.Helper()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	ack, err := js.PublishMsg(t.Context(), &nats.Msg{Subject: "$KV." + bucket + "." + key, Header: header, Data: data})
	if err != nil {
		t.Fatal(err)
	}
	return ack.Sequence
}

func want(t testing.TB, what string, got error, wanted error) {
	t.Helper()
	if wanted == nil && got != nil || !errors.Is(got, wanted) {
		t.Errorf("%s: got %v, want %v", what, got, wanted)
	}
}

// TestExact has writers overwrite a few records all the time, and holds what the watch calls exact against all that was
// written: of each record it must have brought the last revision that is not behind the position, or a later one.
func TestExact(t *testing.T) {
	t.Parallel()
	s := logtest.Start(t)
	g := start(t, s.Connect())
	const writers, writes = 6, 3000
	var mu sync.Mutex
	revisions := map[string][]uint64{}
	var wg sync.WaitGroup
	for w := range writers {
		nc := s.Connect()
		wg.Go(func() {
			for i := range writes {
				key := fmt.Sprintf("card.%d", (i*7+w)%(w+2))
				revision := raw(t, nc, key, nil, nil)
				mu.Lock()
				revisions[key] = append(revisions[key], revision)
				mu.Unlock()
			}
		})
	}
	over := make(chan struct{})
	go func() { wg.Wait(); close(over) }()
	sights := exactSights(g.Vault, over)
	t.Logf("%d times exact during %d writes", len(sights), writers*writes)
	for _, s := range sights {
		for key, all := range revisions {
			var newest uint64
			for _, r := range all {
				if r <= s.exact {
					newest = max(newest, r)
				}
			}
			if s.revisions[key] < newest {
				t.Fatalf("exact at %d, and of %s it has brought %d, not %d", s.exact, key, s.revisions[key], newest)
			}
		}
	}
}

// sight is what a watch had brought when it was exact.
type sight struct {
	exact     uint64
	revisions map[string]uint64
}

// exactSights returns up to 3000 of them, until it is over.
func exactSights(v *vault.Vault, over <-chan struct{}) (sights []sight) {
	for {
		exact, revisions, moved := vault.Held(v)
		sights = append(sights, sight{exact, revisions})
		sights = sights[max(0, len(sights)-3000):]
		select {
		case <-moved:
		case <-over:
			return sights
		}
	}
}

// TestFresh: a gateway is fresh for 5 s from when it sent a report that came back, however well its watch goes on.
func TestFresh(t *testing.T) {
	nc := embedded(t)
	var mu sync.Mutex
	var offset time.Duration
	cut := false
	g := start(t, nc, func(v *vault.Vault) {
		vault.SetClocks(v, func() (monotonic, wall time.Duration) {
			mu.Lock()
			defer mu.Unlock()
			return offset, offset
		})
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), _ *nats.Msg) (*jetstream.PubAck, error) {
			mu.Lock()
			isCut := cut
			mu.Unlock()
			if isCut {
				return nil, nats.ErrTimeout
			}
			return next()
		})
	})
	set := func(isCut bool, by time.Duration) {
		mu.Lock()
		defer mu.Unlock()
		cut, offset = isCut, by
	}
	set(true, 5*time.Second)
	want(t, "5 s later, with no answers", g.Ready(), vault.ErrRetry)
	// Its watch goes on.
	revision := raw(t, nc, "card.1", nil, nil)
	want(t, "what its watch brings", insist(t, func() error { return g.Await(t.Context(), revision) }), nil)
	want(t, "with a watch that goes on", g.Ready(), vault.ErrRetry)
	_, err := sessionstore.Open(t.Context(), g.Vault, session(1))
	want(t, "OpenSession", err, vault.ErrRetry)
	_, err = sessionstore.Renew(t.Context(), g.Vault, sid(1), [16]byte{1}, now)
	want(t, "Renew", err, vault.ErrRetry)
	want(t, "EndSession", sessionstore.End(t.Context(), g.Vault, sid(1), now), vault.ErrRetry)
	_, err = codestore.Create(t.Context(), g.Vault, code())
	want(t, "MakeCode", err, vault.ErrRetry)
	_, err = codestore.Spend(t.Context(), g.Vault, "aaaaaaaaaaaaaaaa", codestore.CodePair, spender(1), now)
	want(t, "UseCode", err, vault.ErrRetry)
	_, err = actstore.Ask(t.Context(), g.Vault, act(1))
	want(t, "Ask", err, vault.ErrRetry)
	want(t, "Refuse", actstore.Refuse(t.Context(), g.Vault, actstore.ActID{1}), vault.ErrRetry)
	_, err = actstore.Start(t.Context(), g.Vault, actstore.ActID{1}, now)
	want(t, "Start", err, vault.ErrRetry)

	set(false, 5*time.Second)
	want(t, "report", insist(t, func() error { return g.Report(t.Context(), 0) }), nil)
	until(t, "it is fresh again", func() bool { return g.Ready() == nil })
}

// holdBack lets no write of a vault through while the lock is held, and so no report that makes it fresh.
func holdBack(writes *sync.Mutex) func(*vault.Vault) {
	return func(v *vault.Vault) {
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), _ *nats.Msg) (*jetstream.PubAck, error) {
			writes.Lock()
			defer writes.Unlock()
			return next()
		})
	}
}

// TestSleep: a machine that slept has a monotonic clock that did not go on, and one that is set a wall's clock that jumps.
// Either ends what was proven, and the gateway proves itself again.
func TestSleep(t *testing.T) {
	nc := embedded(t)
	var mu sync.Mutex
	var slept time.Duration
	var writes sync.Mutex
	g := start(t, nc, holdBack(&writes), func(v *vault.Vault) {
		vault.SetClocks(v, func() (monotonic, wall time.Duration) {
			mu.Lock()
			defer mu.Unlock()
			return 0, slept
		})
	})
	for _, by := range []time.Duration{time.Hour, -time.Hour, time.Minute} {
		writes.Lock()
		mu.Lock()
		slept += by
		mu.Unlock()
		if by > 0 {
			want(t, "after a sleep", g.Ready(), vault.ErrRetry)
		}
		writes.Unlock()
		want(t, "report", insist(t, func() error { return g.Report(t.Context(), 0) }), nil)
		until(t, "it is fresh again", func() bool { return g.Ready() == nil })
	}
}

// TestNeed: what one gateway has folded or answered with, all must have folded.
func TestNeed(t *testing.T) {
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	a.roster.fold(func(r *roster) { r.folded = 7 })
	want(t, "report", insist(t, func() error { return a.Report(t.Context(), 9) }), nil)
	if got := a.Need(); got != 9 {
		t.Errorf("who answered with 9 needs %d", got)
	}
	want(t, "who answered with 9 and folded 7", a.ReadyNow(), vault.ErrRetry)
	until(t, "the other knows", func() bool { return b.Need() == 9 })
	b.roster.fold(func(r *roster) { r.folded = 8 })
	want(t, "the other, which folded less", b.Ready(), vault.ErrRetry)
	b.roster.fold(func(r *roster) { r.catchesUp = true })
	until(t, "Ready waits for a roster that is catching up", func() bool { return b.Ready() == nil })
	// A report that cannot be read may have held more, until another one is in its place, or none for ever.
	for _, next := range []nats.Header{nil, {"KV-Operation": {"DEL"}}} {
		raw(t, nc, "gw.00", nil, []byte{0xff})
		until(t, "it is brought", func() bool { return b.Ready() != nil })
		want(t, "with a report that cannot be read", b.Ready(), vault.ErrRetry)
		raw(t, nc, "gw.00", next, nil)
		until(t, "it can be read", func() bool { return b.Ready() == nil })
	}
}

// TestStopped: a gateway whose record was stopped, removed or lost begins as a new instance.
func TestStopped(t *testing.T) {
	nc := embedded(t)
	g := start(t, nc)
	stopped, err := proto.Marshal(vaultv1.Gateway_builder{Stopped: true}.Build())
	if err != nil {
		t.Fatal(err)
	}
	for name, stop := range map[string]func(key string){
		"stopped": func(key string) { raw(t, nc, key, nil, stopped) },
		"removed": func(key string) { raw(t, nc, key, nats.Header{"KV-Operation": {"DEL"}}, nil) },
	} {
		was := vault.Own(g.Vault)
		stop(was)
		want(t, name, insist(t, func() error { return g.Report(t.Context(), 0) }), nil)
		until(t, "it is ready again", func() bool { return g.Ready() == nil })
		if vault.Own(g.Vault) == was {
			t.Errorf("%s: it went on as the same instance", name)
		}
	}
}

// TestReportUnanswered loses answers to reports, stored or not: the instance goes on.
func TestReportUnanswered(t *testing.T) {
	nc := embedded(t)
	f := &faults{own: true}
	g := start(t, nc, f.in)
	was := vault.Own(g.Vault)
	for _, stored := range []bool{false, true} {
		f.next(1, stored)
		if err := g.Report(t.Context(), 1); err != nil {
			t.Errorf("stored %t: %v", stored, err)
		}
		if f.left() > 0 {
			t.Errorf("stored %t: no write was tried", stored)
		}
	}
	g.roster.fold(func(r *roster) { r.folded = 1 })
	until(t, "it is ready", func() bool { return g.Ready() == nil })
	if vault.Own(g.Vault) != was {
		t.Error("it began as a new instance")
	}
}

// deleteConsumers cuts all watches off.
func deleteConsumers(t testing.TB, nc *nats.Conn) {
	t.Helper()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	stream, err := js.Stream(t.Context(), "KV_"+bucket)
	if err != nil {
		t.Fatal(err)
	}
	for name := range stream.ConsumerNames(t.Context()).Name() {
		if err := stream.DeleteConsumer(t.Context(), name); err != nil {
			t.Fatal(err)
		}
	}
}

// TestWatchCut takes the watch's consumers away, again and again, while records are written and removed.
func TestWatchCut(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	g, other := start(t, nc), start(t, nc)
	for i := byte(1); i <= 3; i++ {
		deleteConsumers(t, nc)
		want(t, "open", insist(t, func() error { _, err := sessionstore.Open(t.Context(), other.Vault, session(i)); return err }), nil)
		if i > 1 {
			want(t, "end", insist(t, func() error { return sessionstore.End(t.Context(), other.Vault, sid(i-1), now) }), nil)
		}
		until(t, "the watch comes back", func() bool { _, lives := sessionstore.Get(g.Vault, sid(i)); return lives })
		if _, lives := sessionstore.Get(g.Vault, sid(i-1)); lives {
			t.Errorf("session %d has ended, and the watch that came back shows it", i-1)
		}
	}
}

// TestRestart stops the server and starts it again, once as it was and once from an older copy.
func TestRestart(t *testing.T) {
	t.Parallel()
	s := logtest.Start(t)
	g := start(t, s.Connect())
	mustOpen(t, g, session(1))
	was := vault.Own(g.Vault)
	s.Stop()
	kept := s.Keep()
	s.Start()
	until(t, "it opens a session again", func() bool { _, err := sessionstore.Open(t.Context(), g.Vault, session(2)); return err == nil })
	if vault.Own(g.Vault) != was {
		t.Error("it is another instance")
	}
	until(t, "it brings the session", func() bool { _, lives := sessionstore.Get(g.Vault, sid(2)); return lives })
	s.Stop()
	s.Restore(kept)
	s.Start()
	until(t, "what was lost is gone", func() bool { _, lives := sessionstore.Get(g.Vault, sid(2)); return !lives })
	until(t, "it opens a session again", func() bool { _, err := sessionstore.Open(t.Context(), g.Vault, session(3)); return err == nil })
	if _, lives := sessionstore.Get(g.Vault, sid(1)); !lives {
		t.Error("the session that was kept is lost")
	}
}

// TestLag: the memory of a gateway that is fresh does not go back, though the watch begins again at a server that lags.
func TestLag(t *testing.T) {
	g := start(t, embedded(t))
	mustOpen(t, g, session(1))
	vault.ReachOlder(g.Vault)
	if _, lives := sessionstore.Get(g.Vault, sid(1)); !lives {
		t.Error("the session is gone")
	}
}

// TestReplaced removes the bucket, as a restore does.
func TestReplaced(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	g := start(t, nc)
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	if err := vault.Create(t.Context(), nc, games, 2, 1, 0); err != nil {
		t.Fatal(err)
	}
	if err := js.DeleteStream(t.Context(), "KV_"+bucket); err != nil {
		t.Fatal(err)
	}
	if err := <-g.ended; !errors.Is(err, vault.ErrReplaced) {
		t.Errorf("got %v, want ErrReplaced", err)
	}
	_, err = vault.Open(t.Context(), vault.Config{NATS: nc, Games: games, Epoch: 1}, kinds.All)
	want(t, "open", err, vault.ErrNoVault)
}
