package world

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway"
	gatewayserver "pinfold/services/gateway/server"
)

// person is a wearer with a pin and a phone.
type person struct {
	name   string
	pin    *client.Pin
	wearer fact.WearerID
	off    time.Duration // how far the pin's clock is off
	unset  bool          // it was never set

	registered, paired bool // as far as the person knows
	out                bool // the pin or its wearer is in no service
	busy               bool // somebody waits for an answer
	outbox             []client.Signed
	stored             []client.Signed // accepted, in the epoch
	epoch              uint32          // that the phone knows of
	seq                uint64          // of the newest answer
	listed             uint64          // the min_seq of the last complete list of tap requests
}

// patience is how long somebody waits for an answer. It is no round time, so that no other one is over at the same instant:
// of two that are, either could come first.
const patience = 15*time.Second + 1234567

// upload is how many statements a phone brings at once, at most.
const upload = 6

func (w *world) addPeople(n int) {
	for i := range n {
		var secret [32]byte
		binary.BigEndian.PutUint64(secret[:], w.seed)
		secret[31] = byte(i + 1)
		p := &person{
			name: fmt.Sprintf("person %d", i), pin: client.RestorePin(secret, 0), epoch: 1,
			off: time.Duration(w.rng.IntN(120)-60) * time.Minute, unset: w.rng.IntN(5) == 0,
		}
		binary.BigEndian.PutUint64(p.wearer[:], w.rng.Uint64())
		w.people = append(w.people, p)
		if i > 1 { // the others come late
			by := p.pairing(w)
			w.write(fact.PinRegistered{Key: p.pin.Key()}, fact.PinPaired{Wearer: by.Wearer, Proof: by.Proof, Signature: by.Signature, Random: by.Random})
			p.registered, p.paired = true, true
		}
	}
}

func (w *world) anyone() *person { return w.people[w.rng.IntN(len(w.people))] }
func (w *world) anyGateway() *slot {
	return w.gateways[w.rng.IntN(len(w.gateways))]
}

// clock is what the pin's clock shows.
func (p *person) clock(w *world) fact.UnixMilli {
	if p.unset {
		return 0
	}
	return w.wall().Add(p.off)
}

// meet lets two people tap their pins. Each phone carries one half or both.
func (w *world) meet(a, b *person) {
	if a == b {
		return
	}
	sideA, sideB := a.pin.Approach(), b.pin.Approach()
	halfA, errA := sideA.Sign(sideB.Hello(), a.clock(w))
	halfB, errB := sideB.Sign(sideA.Hello(), b.clock(w))
	if errA != nil || errB != nil {
		panic(errors.Join(errA, errB)) // two different pins always can
	}
	w.say("%s meets %s", a.name, b.name)
	a.outbox = append(a.outbox, halfA)
	b.outbox = append(b.outbox, halfB)
	if w.rng.IntN(2) == 0 {
		a.outbox = append(a.outbox, halfB)
	}
}

// walk lets somebody's pin report the steps of the last quarter hour.
func (w *world) walk(p *person) {
	w.say("%s walks", p.name)
	p.outbox = append(p.outbox, p.pin.Count(client.SlotAt(w.wall())-1, []uint16{uint16(w.rng.IntN(800))}))
}

// call lets somebody ask a gateway, and hear the answer or not.
func (w *world) call(p *person, at *slot, what string, f func(context.Context, *gatewayserver.Gateway) error, heard func()) {
	p.busy = true
	w.say("%s %s at %s", p.name, what, at.name)
	w.calls++
	patience := patience + time.Duration(w.calls) // who asks at the same instant gives up one after another
	w.running.Go(func() {
		ctx, cancel := context.WithTimeout(gate.WithCaller(context.Background(), gate.Caller{Token: &access.Token{
			Wearer: p.wearer, Pin: p.pin.ID(), Session: fact.SessionID(p.wearer), Ends: time.Now().Add(time.Hour),
		}}), patience)
		defer cancel()
		err := w.ask(ctx, at, f)
		if ctx.Err() != nil { // whatever comes now, comes too late
			err = ctx.Err()
		}
		refusal, refused := errors.AsType[*gateway.Refusal](err)
		answer := "that it is done"
		if refused {
			answer = refusal.Detail
		} else if err != nil {
			answer = "that it may not be done" // which of several errors came first is no part of a run
		}
		if w.await(context.Background(), nil, p.name+" "+what+", and hears "+answer) != nil {
			return // the simulation has ended and released all callers at once, so they must not touch shared state
		}
		if refused {
			p.registered = p.registered && refusal.Reason != gateway.UnknownPin // by a gateway that knew more than the log does now
			p.out = !refusal.Retry()
		}
		if client.ReasonOf(err) == gatewayv1.Reason_REASON_UNKNOWN_PIN { // so for who delivers
			p.registered, p.paired = false, false
		}
		if err == nil {
			heard()
		}
		p.busy = false
	})
}

// enrol lets somebody's pin be registered, and then be paired.
func (w *world) enrol(p *person, at *slot) {
	what, decide, done := "registers", p.register, &p.registered
	if p.registered {
		what, decide, done = "pairs", p.pairing(w).Facts, &p.paired
	}
	losses := w.losses
	w.call(p, at, what, func(ctx context.Context, g *gatewayserver.Gateway) error { return g.Enrol(ctx, decide) }, func() {
		*done = losses == w.losses // else it may be gone
	})
}

func (p *person) register(r kv.Reader) ([]fact.Fact, error) {
	return gateway.Register(r, fact.PinRegistered{}, []fact.PinID{p.pin.ID()}, []fact.PublicKey{p.pin.Key()})
}

func (p *person) pairing(w *world) gateway.Pairing {
	random := [16]byte{1}
	signed := p.pin.Prove(statement.Challenge(games, p.wearer, random), p.clock(w))
	proof, err := statement.ParseProof(signed.Statement)
	if err != nil {
		panic(err) // the pin made it
	}
	return gateway.Pairing{Games: games, Wearer: p.wearer, Random: random, Proof: proof, Signature: signed.Signature}
}

// deliver lets a phone bring some of what it holds, and reports whether it does. It keeps that until it hears what became of it.
func (w *world) deliver(p *person, at *slot) bool {
	w.rng.Shuffle(len(p.outbox), func(i, j int) { p.outbox[i], p.outbox[j] = p.outbox[j], p.outbox[i] })
	some := slices.Clone(p.outbox[:min(len(p.outbox), 1+w.rng.IntN(upload))])
	if len(p.stored) > 0 && w.rng.IntN(4) == 0 { // a phone that forgot that it was answered
		some = append(some, p.stored[w.rng.IntN(len(p.stored))])
	}
	leave := func() {}
	if w.mustLook(at, p, some) {
		var free bool
		if leave, free = at.enter("look"); !free {
			return false
		}
	}
	var b gatewayv1.DeliverRequest_builder
	for _, s := range some {
		b.Statements = append(b.Statements, gatewayv1.SignedStatement_builder{Statement: s.Statement, Signature: s.Signature[:]}.Build())
	}
	var answer *gatewayv1.DeliverResponse
	w.call(p, at, fmt.Sprintf("delivers %d", len(some)), func(ctx context.Context, g *gatewayserver.Gateway) (err error) {
		defer leave()
		answer, err = g.Deliver(ctx, b.Build())
		return err
	}, func() { w.answered(p, some, answer) })
	return true
}

// answered is what a phone does with the answers to what it brought.
func (w *world) answered(p *person, some []client.Signed, r *gatewayv1.DeliverResponse) {
	if r.GetEpoch() < p.epoch {
		return // it comes from a gateway that is no more
	}
	if r.GetEpoch() > p.epoch { // the log was restored: what it accepted before may be lost
		p.epoch = r.GetEpoch()
		p.outbox = append(p.outbox, p.stored...)
		p.stored, p.seq = nil, 0
	}
	for i, a := range r.GetAnswers() {
		is := func(s client.Signed) bool { return string(s.Statement) == string(some[i].Statement) }
		if a.GetStatus() == gatewayv1.Status_STATUS_REFUSED {
			w.say("%s is told %v", p.name, a.GetReason())
			if !a.GetRetry() || w.calm && w.allIn() {
				p.outbox = slices.DeleteFunc(p.outbox, is)
				w.history.refused[a.GetReason()]++
			}
			continue
		}
		w.history.accepted(w, some[i].Statement, a, r.GetEpoch())
		p.seq = max(p.seq, a.GetSeq())
		p.outbox = slices.DeleteFunc(p.outbox, is)
		if !slices.ContainsFunc(p.stored, is) {
			p.stored = append(p.stored, some[i])
		}
	}
}

// allIn reports whether nobody is left who will yet be enrolled: what is refused for want of that stays refused.
func (w *world) allIn() bool {
	return !slices.ContainsFunc(w.people, func(p *person) bool { return !p.paired && !p.out })
}

// look lets somebody look at their awards, as of what they were told last.
func (w *world) look(p *person, at *slot) {
	leave, free := at.enter("read")
	if !free {
		return
	}
	var answer *rewardsv1.GetAwardsResponse
	req := rewardsv1.GetAwardsRequest_builder{Wearer: p.wearer.String(), MinSeq: p.seq}.Build()
	epoch := w.history.epoch
	w.call(p, at, "asks for awards", func(ctx context.Context, g *gatewayserver.Gateway) (err error) {
		defer leave()
		answer, err = g.GetAwards(ctx, req)
		return err
	}, func() { w.history.read(p.wearer, epoch, req.GetMinSeq(), answer) })
}
