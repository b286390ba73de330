package cells

import (
	"encoding/binary"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/services/tap"
)

// person is a wearer with a pin.
type person struct {
	name    string
	wearer  fact.WearerID
	key     fact.PublicKey
	pin     fact.PinID
	counter fact.Counter
	out     bool // the pin is retired, or the wearer erased
}

func (w *world) addPerson() {
	p := &person{name: fmt.Sprint("person ", len(w.people))}
	w.random(p.wearer[:])
	w.random(p.key[:])
	p.pin = p.key.PinID()
	w.home(p.wearer).write(p.introduction()...)
	w.people = append(w.people, p)
}

func (w *world) anyone() *person { return w.people[w.rng.IntN(len(w.people))] }

func (w *world) random(b []byte) {
	for i := 0; i < len(b); i += 8 {
		binary.BigEndian.PutUint64(b[i:], w.rng.Uint64())
	}
}

// introduction is what a cell needs to know of a pin, as it stands at its wearer's home. It proves itself.
func (p *person) introduction() []fact.Fact {
	return []fact.Fact{fact.PinRegistered{Key: p.key}, fact.PinPaired{Wearer: p.wearer, Proof: fact.Proof{Pin: p.pin}}}
}

// delivery is what is brought to a cell until that has acknowledged it. Pins that are not known to be known there are introduced with it.
type delivery struct {
	to    *cell
	pins  []*person
	facts []fact.Fact
}

// receipt is a half of which a phone was told that it is stored.
type receipt struct {
	at   *cell
	half fact.Half
}

// meet lets two people tap their pins. Each phone carries one half or both.
func (w *world) meet(a, b *person) {
	if a == b {
		return
	}
	w.say("%s meets %s", a.name, b.name)
	a.counter++
	b.counter++
	halfA := fact.Half{Pin: a.pin, Peer: b.pin, Counter: a.counter, Link: fact.LinkNFC}
	w.random(halfA.Nonce[:])
	w.random(halfA.PeerNonce[:])
	halfB := fact.Half{Pin: b.pin, Peer: a.pin, Nonce: halfA.PeerNonce, PeerNonce: halfA.Nonce, Counter: b.counter, Link: fact.LinkNFC}
	phoneA, phoneB := []fact.Half{halfA}, []fact.Half{halfB}
	if w.rng.IntN(2) == 0 && !w.calm {
		phoneA = append(phoneA, halfB)
	}
	for _, halves := range [][]fact.Half{phoneA, phoneB} {
		d := &delivery{to: w.cellOf(a.wearer, b.wearer), pins: []*person{a, b}}
		for _, h := range halves {
			d.facts = append(d.facts, fact.HalfReported{Half: h, Carrier: halves[0].Pin})
		}
		w.outbox = append(w.outbox, d)
	}
}

// deliverOne brings something that somebody holds. It stays until it is acknowledged, and at times beyond that.
func (w *world) deliverOne() {
	if len(w.outbox) > 0 {
		w.deliver(w.rng.IntN(len(w.outbox)))
	}
}

func (w *world) deliver(i int) {
	d := w.outbox[i]
	_, err := d.to.report(d.pins, d.facts, w.misfortune())
	w.say("%d facts are brought to %s: %v", len(d.facts), d.to.name, err)
	if err != nil {
		return
	}
	for _, f := range d.facts {
		if h, ok := f.(fact.HalfReported); ok {
			w.receipts = append(w.receipts, receipt{d.to, h.Half})
		}
	}
	if w.calm || w.rng.IntN(8) > 0 {
		w.outbox = slices.Delete(w.outbox, i, i+1)
	}
}

// report appends facts, and before them who the pins are, unless the cell is known to know them.
func (c *cell) report(pins []*person, facts []fact.Fact, fault eventlog.Fault) (fact.Seq, error) {
	var all []fact.Fact
	for _, p := range pins {
		if !c.knows[p.pin] {
			all = append(all, p.introduction()...)
		}
	}
	seq, err := c.append(batchOf(append(all, facts...)), fault)
	if err == nil {
		for _, p := range pins {
			c.knows[p.pin] = true
		}
	}
	return seq, err
}

// leave retires somebody's pin, or erases the wearer. That is said at home and to every cell of pairs: to those too that know nothing of
// them yet, and so with an introduction.
func (w *world) leave(p *person) {
	if p.out {
		return
	}
	p.out = true
	f, pins := fact.Fact(fact.PinRetired{Pin: p.pin, Reason: fact.RetiredLost}), []*person{p}
	if w.rng.IntN(2) == 0 {
		f, pins = fact.WearerErased{Wearer: p.wearer}, nil
	}
	if w.broken == unintroduced {
		pins = nil
	}
	w.say("%s: %T", p.name, f)
	for _, to := range append([]*cell{w.home(p.wearer)}, w.pairs...) {
		w.outbox = append(w.outbox, &delivery{to: to, pins: pins, facts: []fact.Fact{f}})
	}
}

// quarrel lets the one end a friendship with the other, or block them, or take that back; or the two who did so last. What nobody
// acknowledges at once is given up.
func (w *world) quarrel(a, b *person) {
	if w.foes[0] != nil && w.rng.IntN(2) == 0 {
		a, b = w.foes[0], w.foes[1]
	}
	w.foes = [2]*person{a, b}
	c := w.cellOf(a.wearer, b.wearer)
	if a == b || a.out || !c.up() {
		return
	}
	order := func(f fact.Fact) (fact.Seq, error) {
		fault := w.misfortune()
		if fault == eventlog.Late {
			fault = eventlog.Lost
		}
		seq, err := c.report([]*person{a, b}, []fact.Fact{f}, fault)
		w.say("%s about %s: %T: %v", a.name, b.name, f, err)
		return seq, err
	}
	var friendship tap.Friendship
	var last fact.Seq
	var blocked, friends bool
	_ = c.services[0].view.View(func(r view.Reader) error { // it fails where f does
		last, blocked = tap.LastBlock(r, a.wearer, b.wearer)
		friendship, friends = tap.FriendshipOf(r, a.wearer, b.wearer)
		return nil
	})
	if blocked {
		// Halves of the two that come late, and one that was signed behind them, with somebody else, and is there before.
		w.meet(a, b)
		w.meet(a, w.anyone())
		w.deliver(len(w.outbox) - 2)
	}
	block := fact.Blocked{Wearer: a.wearer, Pin: a.pin, Counter: a.counter, Other: b.wearer, After: last}
	switch {
	case blocked && w.broken == forgetful:
		_, _ = order(fact.Unblocked{Wearer: a.wearer, Other: b.wearer, After: last})
	case blocked:
		// Unblocked names no counter, and this cell does not know what the pin has signed elsewhere: so the block is renewed first.
		if again, err := order(block); err == nil {
			_, _ = order(fact.Unblocked{Wearer: a.wearer, Other: b.wearer, After: again})
		}
	case w.rng.IntN(3) == 0:
		_, _ = order(block)
	case !friends:
	case w.rng.IntN(4) == 0:
		_, _ = order(fact.FriendshipRevoked{Friendship: friendship.Cause, Reason: fact.RevokedError})
	default:
		_, _ = order(fact.Unfriended{Wearer: a.wearer, Pin: a.pin, Counter: a.counter, Friendship: friendship.Cause})
	}
}
