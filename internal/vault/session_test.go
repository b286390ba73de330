package vault_test

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/sessionstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// faults has the next writes of records, but for gateways' own unless they are meant, go unanswered.
type faults struct {
	mu     sync.Mutex
	n      int
	stored bool
	own    bool
}

func (f *faults) in(v *vault.Vault) {
	vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
		f.mu.Lock()
		hit := f.n > 0 && strings.Contains(m.Subject, ".gw.") == f.own
		stored := f.stored
		if hit {
			f.n--
		}
		f.mu.Unlock()
		switch {
		case !hit:
			return next()
		case stored:
			if _, err := next(); err != nil {
				return nil, err
			}
		}
		return nil, nats.ErrTimeout
	})
}

// next lets the next n writes go unanswered, stored or not.
func (f *faults) next(n int, stored bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.n, f.stored = n, stored
}

func (f *faults) left() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.n
}

func code() codestore.Code {
	return codestore.Code{Kind: codestore.CodePair, Wearer: wearer(1), Operator: "desk-3", Made: now, Ends: now + minute}
}

// TestActEndsWithSession: a session that was ended before an act began is known to have been, also where the watch was cut
// off at that moment.
func TestActEndsWithSession(t *testing.T) {
	nc := embedded(t)
	a := start(t, nc)
	cut := func() {}
	b := start(t, nc, func(v *vault.Vault) {
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
			if strings.Contains(m.Subject, ".act.") {
				cut()
			}
			return next()
		})
	})
	mustOpen(t, b, session(1))
	_, err := actstore.Ask(t.Context(), b.Vault, act(1))
	want(t, "ask", err, nil)
	cut = func() {
		deleteConsumers(t, nc)
		want(t, "end its session", insist(t, func() error { return sessionstore.End(t.Context(), a.Vault, sid(1), now) }), nil)
	}
	_, err = actstore.Start(t.Context(), b.Vault, actstore.ActID{1}, now+minute)
	want(t, "start", err, vault.ErrEnded)
}

func act(n byte) actstore.Act {
	return actstore.Act{ID: actstore.ActID{n}, Wearer: wearer(n), Session: sid(n), Kind: actstore.ActErase, Due: now + minute}
}

// TestSession walks through the life of a session.
func TestSession(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	ctx := t.Context()
	_, err := sessionstore.Renew(ctx, a.Vault, sid(1), [16]byte{1}, now)
	want(t, "renew before it is there", err, vault.ErrNotThere)
	want(t, "end before it is there", sessionstore.End(ctx, a.Vault, sid(1), now), vault.ErrNotThere)

	err = insist(t, func() error { _, err := sessionstore.Find(ctx, a.Vault, sid(1)); return err })
	want(t, "find before it is there", err, vault.ErrNone)

	opened := session(1)
	mustOpen(t, a, opened)
	var found sessionstore.Session
	err = insist(t, func() (err error) { found, err = sessionstore.Find(ctx, b.Vault, sid(1)); return err }) // at once, elsewhere
	want(t, "find", err, nil)
	if found.Wearer != opened.Wearer {
		t.Errorf("found %+v, want %+v", found, opened)
	}
	again := opened
	again.Made += minute
	got, err := sessionstore.Open(ctx, b.Vault, again)
	want(t, "the same app again, elsewhere", err, nil)
	opened.Used = again.Made
	if got != opened {
		t.Errorf("got %+v, want %+v", got, opened)
	}
	for name, change := range map[string]func(s *sessionstore.Session){
		"another app":    func(s *sessionstore.Session) { s.Thumbprint[5]++ },
		"another pin":    func(s *sessionstore.Session) { s.Pin[5]++ },
		"another wearer": func(s *sessionstore.Session) { s.Wearer[5]++ },
	} {
		other := session(1)
		change(&other)
		_, err := sessionstore.Open(ctx, b.Vault, other)
		want(t, name, err, vault.ErrOther)
	}
	for name, change := range map[string]func(s *sessionstore.Session){
		"no id":         func(s *sessionstore.Session) { s.ID = fact.SessionID{} },
		"no wearer":     func(s *sessionstore.Session) { s.Wearer = fact.WearerID{} },
		"no pin":        func(s *sessionstore.Session) { s.Pin = fact.PinID{} },
		"no thumbprint": func(s *sessionstore.Session) { s.Thumbprint = access.Thumbprint{} },
		"no time":       func(s *sessionstore.Session) { s.Made = 0 },
	} {
		bad := session(1)
		change(&bad)
		if _, err := sessionstore.Open(ctx, a.Vault, bad); err == nil || errors.Is(err, vault.ErrRetry) {
			t.Errorf("%s: got %v, want an error", name, err)
		}
	}

	got, err = sessionstore.Renew(ctx, b.Vault, sid(1), [16]byte{1}, now+2*minute)
	want(t, "renew", err, nil)
	if got.Used != now+2*minute || got.Made != now {
		t.Errorf("renewed: %+v", got)
	}
	_, err = sessionstore.Renew(ctx, a.Vault, sid(1), [16]byte{1}, now+2*minute)
	want(t, "the same renewal elsewhere", err, sessionstore.ErrReplayed)
	_, err = sessionstore.Renew(ctx, a.Vault, sid(1), [16]byte{1}, now+17*minute-1)
	want(t, "almost 15 minutes later", err, sessionstore.ErrReplayed)
	_, err = sessionstore.Renew(ctx, a.Vault, sid(1), [16]byte{1}, now+17*minute)
	want(t, "15 minutes later, when its own time is over", err, nil)

	young := session(1)
	young.ID, young.Made = sid(2), now+3*minute
	mustOpen(t, a, young)
	until(t, "both are there", func() bool { return len(sessionstore.Of(a.Vault, wearer(1))) == 2 })
	if all := sessionstore.Of(a.Vault, wearer(1)); all[0].ID != sid(1) || all[1].ID != sid(2) {
		t.Errorf("got %+v, want the older one first", all)
	}

	for range 2 {
		want(t, "end", insist(t, func() error { return sessionstore.End(ctx, b.Vault, sid(1), now+20*minute) }), nil)
	}
	_, err = sessionstore.Renew(ctx, a.Vault, sid(1), [16]byte{2}, now+20*minute)
	want(t, "renew what has ended", err, vault.ErrEnded)
	_, err = sessionstore.Open(ctx, a.Vault, session(1))
	want(t, "open what has ended", err, vault.ErrEnded)
	until(t, "it is gone", func() bool { _, lives := sessionstore.Get(a.Vault, sid(1)); return !lives })
	list, err := vault.ReadWithdrawals(a.list, b.list)
	if err != nil || len(list) != 1 || list[0] != (vault.Withdrawal{At: now + 20*minute, Epoch: 1, Kind: vault.SessionEnded, Session: sid(1)}) {
		t.Errorf("the list: %+v, %v", list, err)
	}
}

func TestRenewalsBounded(t *testing.T) {
	g := start(t, embedded(t))
	mustOpen(t, g, session(1))
	for i := range sessionstore.MaxRenewals {
		if _, err := sessionstore.Renew(t.Context(), g.Vault, sid(1), [16]byte{byte(i), 1}, now); err != nil {
			t.Fatal(err)
		}
	}
	_, err := sessionstore.Renew(t.Context(), g.Vault, sid(1), [16]byte{0, 2}, now)
	want(t, "one more", err, sessionstore.ErrTooOften)
	_, err = sessionstore.Renew(t.Context(), g.Vault, sid(1), [16]byte{0, 2}, now+15*minute)
	want(t, "one more, later", err, nil)
}

// TestUnanswered has each write go unanswered, once stored and once not, and then be tried again as callers do.
func TestUnanswered(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	f := &faults{}
	g := start(t, nc, f.in)
	ctx := t.Context()
	var text string
	n := byte(0)
	for _, stored := range []bool{false, true} {
		n++
		for _, call := range []struct {
			name string
			call func() error
			err  error // of the second try
		}{
			{"OpenSession", func() error { _, err := sessionstore.Open(ctx, g.Vault, session(n)); return err }, nil},
			{"Renew", func() error { _, err := sessionstore.Renew(ctx, g.Vault, sid(n), [16]byte{1}, now); return err }, map[bool]error{true: sessionstore.ErrReplayed}[stored]},
			{"MakeCode", func() (err error) { text, err = codestore.Create(ctx, g.Vault, code()); return err }, nil},
			{"UseCode", func() error {
				_, err := codestore.Spend(ctx, g.Vault, text, codestore.CodePair, spender(1), now)
				return err
			}, nil},
			{"UseCode for another", func() error {
				_, err := codestore.Spend(ctx, g.Vault, text, codestore.CodePair, spender(2), now)
				return err
			}, vault.ErrOther},
			{"Ask", func() error { _, err := actstore.Ask(ctx, g.Vault, act(n)); return err }, nil},
			{"Start", func() error { _, err := actstore.Start(ctx, g.Vault, actstore.ActID{n}, now+minute); return err }, nil},
			{"Refuse what was started", func() error { return actstore.Refuse(ctx, g.Vault, actstore.ActID{n}) }, actstore.ErrTooLate},
			{"Ask another", func() error { a := act(n); a.ID[1] = 1; _, err := actstore.Ask(ctx, g.Vault, a); return err }, nil},
			{"Refuse", func() error { return actstore.Refuse(ctx, g.Vault, actstore.ActID{n, 1}) }, nil},
			{"Start what was refused", func() error { _, err := actstore.Start(ctx, g.Vault, actstore.ActID{n, 1}, now+minute); return err }, actstore.ErrRefused},
		} {
			f.next(1, stored)
			err := call.call()
			if f.left() == 0 {
				want(t, call.name+", unanswered", err, vault.ErrRetry)
				err = call.call()
			}
			f.next(0, false)
			want(t, call.name, err, call.err)
		}
		// A removal names no revision, and so is tried again by itself.
		f.next(3, stored)
		want(t, "EndSession", insist(t, func() error { return sessionstore.End(ctx, g.Vault, sid(n), now) }), nil)
		_, err := sessionstore.Open(ctx, g.Vault, session(n))
		want(t, "OpenSession of what has ended", err, vault.ErrEnded)
	}
	mustOpen(t, g, session(9))
	f.next(100, false)
	want(t, "EndSession without any answer", sessionstore.End(ctx, g.Vault, sid(9), now), vault.ErrRetry)
}

// TestRaces has two gateways do at once what only one may.
func TestRaces(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	ctx := t.Context()
	race := func(calls ...func(g *gateway) error) []error {
		errs := make([]error, 2)
		var wg sync.WaitGroup
		for i, g := range []*gateway{a, b} {
			wg.Go(func() { errs[i] = calls[i%len(calls)](g) })
		}
		wg.Wait()
		return errs
	}
	one := func(what string, errs []error, losing ...error) {
		t.Helper()
		lost := errs[0]
		if lost == nil {
			lost = errs[1]
		}
		if (errs[0] == nil) == (errs[1] == nil) {
			t.Fatalf("%s: got %v, want that one of two is done", what, errs)
		}
		for _, l := range losing {
			if errors.Is(lost, l) {
				return
			}
		}
		t.Errorf("%s: got %v, want one of %v", what, lost, losing)
	}
	for n := byte(1); n <= 20; n++ {
		for i, err := range race(func(g *gateway) error { _, err := sessionstore.Open(ctx, g.Vault, session(n)); return err }) {
			if err != nil {
				t.Errorf("the same app opens, try %d: %v", i, err)
			}
		}
		other := session(n)
		other.ID, other.Thumbprint = sid(100+n), access.Thumbprint{99}
		mine := session(n)
		mine.ID = other.ID
		one("two apps open one session", race(
			func(g *gateway) error { _, err := sessionstore.Open(ctx, g.Vault, mine); return err },
			func(g *gateway) error { _, err := sessionstore.Open(ctx, g.Vault, other); return err },
		), vault.ErrOther)
		one("one renewal", race(func(g *gateway) error {
			_, err := sessionstore.Renew(ctx, g.Vault, sid(n), [16]byte{7}, now)
			return err
		}), sessionstore.ErrReplayed)
		text, err := codestore.Create(ctx, a.Vault, code())
		if err != nil {
			t.Fatal(err)
		}
		one("one code", race(
			func(g *gateway) error {
				_, err := codestore.Spend(ctx, g.Vault, text, codestore.CodePair, spender(1), now)
				return err
			},
			func(g *gateway) error {
				_, err := codestore.Spend(ctx, g.Vault, text, codestore.CodePair, spender(2), now)
				return err
			},
		), vault.ErrOther)
		if _, err := actstore.Ask(ctx, a.Vault, act(n)); err != nil {
			t.Fatal(err)
		}
		one("refuse and start", race(
			func(g *gateway) error { return actstore.Refuse(ctx, g.Vault, actstore.ActID{n}) },
			func(g *gateway) error {
				_, err := actstore.Start(ctx, g.Vault, actstore.ActID{n}, now+minute)
				return err
			},
		), actstore.ErrTooLate, actstore.ErrRefused)
		// What ends a session wins over what renews it, whichever was first.
		race(
			func(g *gateway) error { return sessionstore.End(ctx, g.Vault, sid(n), now) },
			func(g *gateway) error {
				_, err := sessionstore.Renew(ctx, g.Vault, sid(n), [16]byte{8}, now)
				return err
			},
		)
		for i, err := range race(func(g *gateway) error {
			_, err := sessionstore.Renew(ctx, g.Vault, sid(n), [16]byte{byte(9)}, now)
			return err
		}) {
			want(t, []string{"renew at a", "renew at b"}[i], err, vault.ErrEnded)
		}
	}
}

// TestCode: errors and the bucket tell nothing of its text.
func TestCode(t *testing.T) {
	nc := embedded(t)
	g := start(t, nc)
	ctx := t.Context()
	text, err := codestore.Create(ctx, g.Vault, code())
	if err != nil {
		t.Fatal(err)
	}
	use := func(text string, kind codestore.CodeKind, u codestore.Use, at fact.UnixMilli) error {
		_, err := codestore.Spend(ctx, g.Vault, text, kind, codestore.Spender{Use: u, Pin: pin(1)}, at)
		if err != nil && strings.Contains(err.Error(), text) {
			t.Errorf("the error tells the code: %v", err)
		}
		return err
	}
	want(t, "for another kind", use(text, codestore.CodeGuest, codestore.Use{1}, now), vault.ErrOther)
	want(t, "when its time is over", use(text, codestore.CodePair, codestore.Use{1}, now+minute), codestore.ErrExpired)
	want(t, "that nobody made", use("aaaaaaaaaaaaaaaa", codestore.CodePair, codestore.Use{1}, now), vault.ErrNotThere)
	want(t, "used", use(text, codestore.CodePair, codestore.Use{1}, now), nil)
	want(t, "used again for the same, late", use(text, codestore.CodePair, codestore.Use{1}, now+minute), nil)
	want(t, "used for something else", use(text, codestore.CodePair, codestore.Use{2}, now), vault.ErrOther)
	for _, bad := range []string{"AAAAAAAAAAAAAAAA", "aaaaaaaaaaaaaaa", "aaaaaaaaaaaaaaa1", "aaaaaaaaaaaaaaaa.>"} {
		if err := use(bad, codestore.CodePair, codestore.Use{1}, now); err == nil || errors.Is(err, vault.ErrRetry) {
			t.Errorf("%q: got %v, want an error", bad, err)
		}
	}
	if err := use(text, codestore.CodePair, codestore.Use{}, now); err == nil || errors.Is(err, vault.ErrRetry) {
		t.Errorf("no use: got %v, want an error", err)
	}
	for name, change := range map[string]func(c *codestore.Code){
		"no wearer":          func(c *codestore.Code) { c.Wearer = fact.WearerID{} },
		"a guest's wearer":   func(c *codestore.Code) { c.Kind = codestore.CodeGuest },
		"a kind from beyond": func(c *codestore.Code) { c.Kind = 257 },
		"no operator":        func(c *codestore.Code) { c.Operator = "" },
		"a long operator":    func(c *codestore.Code) { c.Operator = strings.Repeat("a", 33) },
		"no time":            func(c *codestore.Code) { c.Ends = c.Made },
	} {
		bad := code()
		change(&bad)
		if _, err := codestore.Create(ctx, g.Vault, bad); err == nil || errors.Is(err, vault.ErrRetry) {
			t.Errorf("%s: got %v, want an error", name, err)
		}
	}
	guest := codestore.Code{Kind: codestore.CodeGuest, Operator: "desk-3", Made: now, Ends: now + minute}
	if text, err = codestore.Create(ctx, g.Vault, guest); err != nil {
		t.Fatal(err)
	}
	want(t, "a guest's", use(text, codestore.CodeGuest, codestore.Use{1}, now), nil)
	_, keys, _ := vault.Held(g.Vault)
	for key := range keys {
		if strings.Contains(key, text) {
			t.Errorf("a record is named after a code: %s", key)
		}
	}
}

func TestAct(t *testing.T) {
	nc := embedded(t)
	g := start(t, nc)
	ctx := t.Context()
	start := func(id actstore.ActID, at fact.UnixMilli) error {
		_, err := actstore.Start(ctx, g.Vault, id, at)
		return err
	}
	for n := byte(1); n <= 4; n++ {
		mustOpen(t, g, session(n))
	}
	asked, err := actstore.Ask(ctx, g.Vault, act(1))
	want(t, "ask", err, nil)
	again, err := actstore.Ask(ctx, g.Vault, act(1))
	want(t, "ask again", err, nil)
	if asked.State != actstore.ActWaiting || again.ID != asked.ID || again.State != actstore.ActWaiting {
		t.Errorf("asked %+v, again %+v", asked, again)
	}
	other := act(1)
	other.Kind = actstore.ActExport
	_, err = actstore.Ask(ctx, g.Vault, other)
	want(t, "ask for something else", err, vault.ErrOther)
	for name, change := range map[string]func(a *actstore.Act){
		"no id":         func(a *actstore.Act) { a.ID = actstore.ActID{} },
		"no kind":       func(a *actstore.Act) { a.Kind = 0 },
		"a new kind":    func(a *actstore.Act) { a.Kind = actstore.ActCreateCode + 1 },
		"a long target": func(a *actstore.Act) { a.Target = make([]byte, 17) },
		"never due":     func(a *actstore.Act) { a.Due = 0 },
	} {
		bad := act(7)
		change(&bad)
		if _, err := actstore.Ask(ctx, g.Vault, bad); err == nil || errors.Is(err, vault.ErrRetry) {
			t.Errorf("%s: got %v, want an error", name, err)
		}
	}
	want(t, "start too early", start(asked.ID, now+minute-1), actstore.ErrNotDue)
	until(t, "it is brought", func() bool { return len(actstore.Due(g.Vault, now+minute)) == 1 })
	if due := actstore.Due(g.Vault, now+minute-1); len(due) != 0 {
		t.Errorf("due too early: %+v", due)
	}
	want(t, "start", start(asked.ID, now+minute), nil)
	want(t, "go on, whatever the clock", start(asked.ID, now), nil)
	until(t, "it is still to be done", func() bool {
		due := actstore.Due(g.Vault, now)
		return len(due) == 1 && due[0].State == actstore.ActDoing
	})
	want(t, "refuse", actstore.Refuse(ctx, g.Vault, asked.ID), actstore.ErrTooLate)
	want(t, "finish", actstore.Finish(ctx, g.Vault, asked.ID), nil)
	want(t, "start what is over", start(asked.ID, now+minute), vault.ErrEnded)
	want(t, "refuse what is over", actstore.Refuse(ctx, g.Vault, asked.ID), vault.ErrEnded)
	_, err = actstore.Ask(ctx, g.Vault, act(1))
	want(t, "ask what is over", err, vault.ErrEnded)

	_, err = actstore.Ask(ctx, g.Vault, act(2))
	want(t, "ask", err, nil)
	for range 2 {
		want(t, "refuse", actstore.Refuse(ctx, g.Vault, actstore.ActID{2}), nil)
	}
	want(t, "start what was refused", start(actstore.ActID{2}, now+minute), actstore.ErrRefused)
	until(t, "it is shown as refused", func() bool {
		acts := actstore.Of(g.Vault, wearer(2))
		return len(acts) == 1 && acts[0].State == actstore.ActRefused
	})
	if past := actstore.Past(g.Vault, now+2*minute); len(past) != 0 {
		t.Errorf("its session lives, and would be let: got %+v to forget, want none", past)
	}
	want(t, "end its session", insist(t, func() error { return sessionstore.End(ctx, g.Vault, sid(2), now) }), nil)
	until(t, "the refusal is of no more use", func() bool {
		past := actstore.Past(g.Vault, now+2*minute)
		return len(past) == 1 && past[0].ID == actstore.ActID{2}
	})

	// An act ends with the session that asked.
	_, err = actstore.Ask(ctx, g.Vault, act(3))
	want(t, "ask", err, nil)
	want(t, "end its session", insist(t, func() error { return sessionstore.End(ctx, g.Vault, sid(3), now) }), nil)
	want(t, "start without its session", start(actstore.ActID{3}, now+minute), vault.ErrEnded)
	until(t, "only what was refused is left", func() bool {
		return len(actstore.Due(g.Vault, now+minute)) == 0 && len(actstore.Of(g.Vault, wearer(3))) == 0
	})

	never := act(8)
	_, err = actstore.Ask(ctx, g.Vault, never)
	want(t, "ask", err, nil)
	want(t, "start without a session that anybody knows", start(never.ID, now+minute), vault.ErrNotThere)
}

// TestSweep: what the roster forbids goes, whether it was there before or comes later.
func TestSweep(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	ctx := t.Context()
	second := session(1)
	second.ID = sid(11)
	for _, s := range []sessionstore.Session{session(1), second, session(2)} {
		mustOpen(t, a, s)
	}
	text, err := codestore.Create(ctx, a.Vault, code())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := actstore.Ask(ctx, a.Vault, act(1)); err != nil {
		t.Fatal(err)
	}
	until(t, "all is brought", func() bool { return len(a.Of(wearer(1), "")) == 4 })

	a.roster.fold(func(r *roster) { r.retired[pin(1)] = sid(11) })
	want(t, "sweep", a.Sweep(ctx, wearer(1)), nil)
	_, err = sessionstore.Open(ctx, a.Vault, session(1))
	want(t, "a session of a retired pin", err, vault.ErrEnded)
	_, err = sessionstore.Renew(ctx, a.Vault, sid(1), [16]byte{1}, now)
	want(t, "renew it", err, vault.ErrEnded)
	_, err = sessionstore.Renew(ctx, a.Vault, sid(11), [16]byte{1}, now)
	want(t, "renew the one that lives on", err, nil)
	until(t, "it goes everywhere", func() bool { _, lives := sessionstore.Get(b.Vault, sid(1)); return !lives })

	a.roster.fold(func(r *roster) { r.erased[wearer(1)] = true })
	_, err = sessionstore.Renew(ctx, a.Vault, sid(11), [16]byte{2}, now)
	want(t, "renew after the erasure", err, vault.ErrEnded)
	_, err = codestore.Spend(ctx, a.Vault, text, codestore.CodePair, spender(1), now)
	want(t, "use a code after it", err, vault.ErrEnded)
	want(t, "start an act after it", func() error { _, err := actstore.Start(ctx, a.Vault, actstore.ActID{1}, now+minute); return err }(), vault.ErrEnded)
	want(t, "sweep", a.Sweep(ctx, wearer(1)), nil)
	until(t, "all of it goes", func() bool { return len(b.Of(wearer(1), "")) == 0 })
	if _, lives := sessionstore.Get(b.Vault, sid(2)); !lives {
		t.Error("another's session went too")
	}

	// A gateway whose roster lags makes one anew.
	third := session(1)
	third.ID, third.Pin = sid(12), pin(9)
	if _, err := sessionstore.Open(ctx, b.Vault, third); err != nil {
		t.Fatal(err)
	}
	until(t, "it is removed", func() bool { return b.Get(sessionstore.Key(third.ID)).Gone })

	// One that starts later finds what others left.
	c := open(t, nc)
	c.roster.fold(func(r *roster) { r.erased[wearer(2)] = true })
	run(t, c)
	until(t, "it is removed", func() bool { return b.Get(sessionstore.Key(sid(2))).Gone })
}

// TestNewerFields: an update keeps what a newer gateway wrote.
func TestNewerFields(t *testing.T) {
	nc := embedded(t)
	g := start(t, nc)
	mustOpen(t, g, session(1))
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	kv, err := js.KeyValue(t.Context(), bucket)
	if err != nil {
		t.Fatal(err)
	}
	key := sessionstore.Key(sid(1))
	e, err := kv.Get(t.Context(), key)
	if err != nil {
		t.Fatal(err)
	}
	newer := protowire.AppendString(protowire.AppendTag(nil, 99, protowire.BytesType), "from tomorrow")
	raw(t, nc, key, nil, append(e.Value(), newer...))
	if _, err := sessionstore.Renew(t.Context(), g.Vault, sid(1), [16]byte{1}, now); err != nil {
		t.Fatal(err)
	}
	if e, err = kv.Get(t.Context(), key); err != nil || !strings.Contains(string(e.Value()), "from tomorrow") {
		t.Errorf("got %q, %v, want the newer field kept", e.Value(), err)
	}
}

// TestUnreadable: a record that cannot be read is an error that names it, the field and the rule, and not what it holds.
func TestUnreadable(t *testing.T) {
	nc := embedded(t)
	g := start(t, nc)
	for name, tt := range map[string]struct {
		value []byte
		rule  string
	}{
		"no message":     {[]byte{0xff}, "cannot be read"},
		"short wearer":   {protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), "hidden"), "wearer: 6 bytes: want 16"},
		"nothing inside": {nil, "thumbprint: 0 bytes: want 32"},
	} {
		key := sessionstore.Key(sid(1))
		if err := g.Await(t.Context(), raw(t, nc, key, nil, tt.value)); err != nil {
			t.Fatal(err)
		}
		_, err := sessionstore.Renew(t.Context(), g.Vault, sid(1), [16]byte{1}, now)
		if err == nil || errors.Is(err, vault.ErrRetry) || !strings.Contains(err.Error(), tt.rule) || !strings.Contains(err.Error(), key) || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%s: got %v, want an error that names %s and %q", name, err, key, tt.rule)
		}
		if _, lives := sessionstore.Get(g.Vault, sid(1)); lives {
			t.Errorf("%s: it is a session", name)
		}
	}
	// What is no key of this family is not taken for one.
	raw(t, nc, "session.ABC", nil, nil)
	if _, err := g.Put(t.Context(), "card.1", make([]byte, vault.MaxRecord+1), 0); err == nil || !strings.Contains(err.Error(), "want at most") {
		t.Errorf("too large a record: %v", err)
	}
}

// TestMeanwhile: what is folded while a record is written counts, and so does the time that this took.
func TestMeanwhile(t *testing.T) {
	nc := embedded(t)
	var mu sync.Mutex
	meanwhile := func() {}
	offset := time.Duration(0)
	g := start(t, nc, func(v *vault.Vault) {
		vault.SetClocks(v, func() (monotonic, wall time.Duration) {
			mu.Lock()
			defer mu.Unlock()
			return offset, offset
		})
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
			if !strings.Contains(m.Subject, ".gw.") {
				mu.Lock()
				do := meanwhile
				mu.Unlock()
				do()
			}
			return next()
		})
	})
	set := func(do func()) {
		mu.Lock()
		defer mu.Unlock()
		meanwhile = do
	}
	ctx := t.Context()
	for n := byte(1); n <= 3; n++ {
		mustOpen(t, g, session(n))
	}
	c := code()
	c.Wearer = wearer(3)
	text, err := codestore.Create(ctx, g.Vault, c)
	if err != nil {
		t.Fatal(err)
	}
	erase := func(n byte) { set(func() { g.roster.fold(func(r *roster) { r.erased[wearer(n)] = true }) }) }
	erase(1)
	_, err = sessionstore.Renew(ctx, g.Vault, sid(1), [16]byte{1}, now)
	want(t, "renew while the wearer is erased", err, vault.ErrEnded)
	erase(2)
	_, err = sessionstore.Open(ctx, g.Vault, session(2))
	want(t, "open while the wearer is erased", err, vault.ErrEnded)
	erase(3)
	_, err = codestore.Spend(ctx, g.Vault, text, codestore.CodePair, spender(1), now)
	want(t, "use a code while the wearer is erased", err, vault.ErrEnded)
	set(func() {})
	mustOpen(t, g, session(4))
	set(func() {
		mu.Lock()
		defer mu.Unlock()
		offset += 2 * time.Minute
	})
	if _, err = sessionstore.Renew(ctx, g.Vault, sid(4), [16]byte{1}, now); !errors.Is(err, vault.ErrRetry) || !strings.Contains(err.Error(), "the renewal took") {
		t.Errorf("a renewal of two minutes: got %v", err)
	}
}

// FuzzRecord: whatever stands in the bucket is read or refused, and what is read keeps the rules of its kind.
func FuzzRecord(f *testing.F) {
	id := sid(1).String()
	w, p := wearer(1), pin(1)
	for key, message := range map[string]proto.Message{
		"session." + id: vaultv1.Session_builder{Wearer: w[:], Pin: p[:], Thumbprint: make([]byte, 32), Made: 1, Used: 1}.Build(),
		"code." + id:    vaultv1.Code_builder{Kind: vaultv1.CodeKind_CODE_KIND_PAIR, Wearer: w[:], Operator: "desk-3", Made: 1, Ends: 2}.Build(),
		"act." + id: vaultv1.Act_builder{
			Wearer: w[:], Session: w[:], Kind: vaultv1.ActKind_ACT_KIND_ERASE, Target: p[:], Due: 1, State: vaultv1.ActState_ACT_STATE_DOING,
		}.Build(),
	} {
		value, err := proto.Marshal(message)
		if err != nil {
			f.Fatal(err)
		}
		if record, _ := decode(key, value); record == nil {
			f.Fatalf("%s cannot be read", key)
		}
		f.Add(key, value)
		f.Add(key+"0", value)
	}
	f.Fuzz(func(t *testing.T, key string, value []byte) {
		switch record, concerned := decode(key, value); r := record.(type) {
		case sessionstore.Session:
			if key != sessionstore.Key(r.ID) || concerned != r.Wearer {
				t.Errorf("%q: %+v", key, r)
			}
		case codestore.Code:
			if (r.Wearer == fact.WearerID{}) != (r.Kind == codestore.CodeGuest) || r.Ends <= r.Made || concerned != r.Wearer {
				t.Errorf("%+v", r)
			}
		case actstore.Act:
			if key != actstore.Key(r.ID) || len(r.Target) > 16 || r.State < actstore.ActWaiting || r.State > actstore.ActDoing || concerned != r.Wearer {
				t.Errorf("%q: %+v", key, r)
			}
		}
	})
}

// TestFindTogether: whoever looks for sessions that are not there waits for a report, and all for the same one.
func TestFindTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, reports, stop := vault.StartSimulated(t)
		defer stop()
		before := reports()
		var all sync.WaitGroup
		for i := range 200 {
			all.Go(func() {
				if _, err := sessionstore.Find(t.Context(), v, fact.SessionID{byte(i), 1}); !errors.Is(err, vault.ErrNone) {
					t.Errorf("got %v, want ErrNone", err)
				}
			})
		}
		all.Wait()
		if more := reports() - before; more > 5 {
			t.Errorf("they made for %d reports", more)
		}
	})
}
