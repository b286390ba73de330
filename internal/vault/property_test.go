package vault_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/storage/eventlog/logtest"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/sessionstore"
)

// dumb is what the sessions and acts must be, without any of what makes it hard. There are three of each; the act n is
// asked for by the session n.
type dumb struct {
	base  uint32 // tells the records of one run from those of others
	at    fact.UnixMilli
	opens [3]string // "" never, "lives", "ended"
	used  [3]fact.UnixMilli
	made  [3]fact.UnixMilli
	rand  [3]map[byte]fact.UnixMilli
	acts  [3]string // "" never, "waiting", "refused", "doing", "over"
}

func (d *dumb) sid(n int) (id fact.SessionID) {
	binary.BigEndian.PutUint32(id[:], d.base)
	id[15] = byte(n + 1)
	return id
}

func (d *dumb) session(n int) sessionstore.Session {
	s := sessionstore.Session{ID: d.sid(n), Wearer: wearer(1), Pin: pin(1), Thumbprint: access.Thumbprint{1}, Made: d.at}
	binary.BigEndian.PutUint32(s.Wearer[2:], d.base)
	return s
}

func (d *dumb) act(n int) actstore.Act {
	return actstore.Act{ID: actstore.ActID(d.sid(n)), Wearer: d.session(n).Wearer, Session: d.sid(n), Kind: actstore.ActErase, Due: now + 5*minute}
}

// call is one call: what it must answer, what its first write meets, and what it does.
type call struct {
	name   string
	do     func(g *gateway) error
	answer error
	write  string // "" there is none, "stored", "conflict" of a create, "removal"
	effect func()
}

func (d *dumb) open(n int) call {
	c := call{name: "OpenSession", do: func(g *gateway) error { _, err := sessionstore.Open(bg, g.Vault, d.session(n)); return err }, write: "conflict"}
	switch d.opens[n] {
	case "":
		c.write = "stored"
		c.effect = func() { d.opens[n], d.made[n], d.used[n], d.rand[n] = "lives", d.at, d.at, map[byte]fact.UnixMilli{} }
	case "lives":
		c.effect = func() { d.used[n] = d.at }
	default:
		c.answer = vault.ErrEnded
	}
	return c
}

func (d *dumb) renew(n int, random byte) call {
	c := call{name: "Renew", do: func(g *gateway) error {
		_, err := sessionstore.Renew(bg, g.Vault, d.sid(n), [16]byte{random}, d.at)
		return err
	}}
	granted, known := d.rand[n][random]
	switch {
	case d.opens[n] == "":
		c.answer = vault.ErrNotThere
	case d.opens[n] == "ended":
		c.answer = vault.ErrEnded
	case known && d.at < granted+15*minute:
		c.answer = sessionstore.ErrReplayed
	default:
		c.write, c.effect = "stored", func() { d.rand[n][random], d.used[n] = d.at, d.at }
	}
	return c
}

func (d *dumb) end(n int) call {
	c := call{name: "EndSession", do: func(g *gateway) error { return sessionstore.End(bg, g.Vault, d.sid(n), d.at) }}
	switch d.opens[n] {
	case "":
		c.answer = vault.ErrNotThere
	case "lives":
		c.write, c.effect = "removal", func() { d.opens[n] = "ended" }
	}
	return c
}

func (d *dumb) ask(n int) call {
	c := call{name: "Ask", do: func(g *gateway) error { _, err := actstore.Ask(bg, g.Vault, d.act(n)); return err }, write: "conflict"}
	switch d.acts[n] {
	case "":
		c.write, c.effect = "stored", func() { d.acts[n] = "waiting" }
	case "over":
		c.answer = vault.ErrEnded
	}
	return c
}

func (d *dumb) refuse(n int) call {
	c := call{name: "Refuse", do: func(g *gateway) error { return actstore.Refuse(bg, g.Vault, actstore.ActID(d.sid(n))) }}
	switch d.acts[n] {
	case "":
		c.answer = vault.ErrNotThere
	case "waiting":
		c.write, c.effect = "stored", func() { d.acts[n] = "refused" }
	case "doing":
		c.answer = actstore.ErrTooLate
	case "over":
		c.answer = vault.ErrEnded
	}
	return c
}

func (d *dumb) start(n int) call {
	c := call{name: "Start", do: func(g *gateway) error {
		_, err := actstore.Start(bg, g.Vault, actstore.ActID(d.sid(n)), d.at)
		return err
	}}
	switch {
	case d.acts[n] == "":
		c.answer = vault.ErrNotThere
		return c
	case d.acts[n] == "refused":
		c.answer = actstore.ErrRefused
		return c
	case d.acts[n] == "over":
		c.answer = vault.ErrEnded
		return c
	case d.acts[n] == "waiting" && d.at < now+5*minute:
		c.answer = actstore.ErrNotDue
		return c
	case d.acts[n] == "waiting":
		c.write = "stored"
	}
	c.effect = func() { d.acts[n] = "doing" }
	switch d.opens[n] {
	case "":
		c.answer = vault.ErrNotThere
	case "ended":
		c.answer = vault.ErrEnded
	}
	return c
}

// do makes the call at the gateway, with an answer to its first write that is lost or not, and holds it against the model.
func (d *dumb) do(t *rapid.T, g *gateway, f *faults, n int, c call, fault string) {
	until(t, "the gateway has seen how the session stands", func() bool {
		_, lives := sessionstore.Get(g.Vault, d.sid(n))
		return lives == (d.opens[n] == "lives") && g.Get(sessionstore.Key(d.sid(n))).Gone == (d.opens[n] == "ended")
	})
	f.next(map[bool]int{true: 1}[fault != ""], fault == "stored")
	err := c.do(g)
	f.next(0, false)
	lost := fault != "" && (c.write == "stored" || c.write == "conflict" && fault == "not stored")
	answer := c.answer
	if lost {
		answer = vault.ErrRetry
	}
	if answer == nil && err != nil || !errors.Is(err, answer) {
		t.Fatalf("%s of %d: got %v, want %v", c.name, n, err, answer)
	}
	if c.effect != nil && (!lost || fault == "stored") {
		c.effect()
	}
	// An act whose session is no more is over once that was found, which a lost answer to its start is too early for.
	if c.name == "Start" && d.acts[n] == "doing" && d.opens[n] == "ended" && !lost {
		d.acts[n] = "over"
	}
}

// stands holds what the gateway has seen in the end against the model.
func (d *dumb) stands(t *rapid.T, g *gateway) {
	for n, state := range d.opens {
		until(t, fmt.Sprintf("session %d is as it must be", n), func() bool {
			s, lives := sessionstore.Get(g.Vault, d.sid(n))
			return lives == (state == "lives") && (!lives || s.Used == d.used[n] && s.Made == d.made[n])
		})
	}
	states := map[actstore.ActState]string{actstore.ActWaiting: "waiting", actstore.ActRefused: "refused", actstore.ActDoing: "doing"}
	until(t, "the acts are as they must be", func() bool {
		got := d.acts
		for n := range got {
			if got[n] != "over" {
				got[n] = ""
			}
		}
		for _, a := range actstore.Of(g.Vault, d.session(0).Wearer) {
			got[a.ID[15]-1] = states[a.State]
		}
		return got == d.acts
	})
}

// TestProperty has two gateways do whatever callers may ask, in any order, with answers that are lost, and holds it against
// a dumb model.
func TestProperty(t *testing.T) {
	t.Parallel()
	s := logtest.Start(t)
	f := &faults{}
	both := []*gateway{start(t, s.Connect(), f.in), start(t, s.Connect(), f.in)}
	runs := uint32(0)
	rapid.Check(t, func(t *rapid.T) {
		runs++
		d := &dumb{base: runs, at: now}
		for range rapid.IntRange(1, 25).Draw(t, "calls") {
			n := rapid.IntRange(0, 2).Draw(t, "n")
			random := rapid.ByteRange(0, 2).Draw(t, "random")
			d.at += fact.UnixMilli(rapid.IntRange(0, 4).Draw(t, "minutes")) * minute
			c := rapid.SampledFrom([]func() call{
				func() call { return d.open(n) }, func() call { return d.open(n) }, func() call { return d.renew(n, random) },
				func() call { return d.end(n) }, func() call { return d.ask(n) }, func() call { return d.refuse(n) },
				func() call { return d.start(n) },
			}).Draw(t, "call")()
			d.do(t, rapid.SampledFrom(both).Draw(t, "gateway"), f, n, c, rapid.SampledFrom([]string{"", "", "stored", "not stored"}).Draw(t, "fault"))
		}
		for _, g := range both {
			d.stands(t, g)
		}
	})
}
