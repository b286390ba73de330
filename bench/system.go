package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"pinfold/bench/peer"
	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// taker takes halves, and shows what follows from them. Its methods may be called at the same time.
type taker interface {
	// deliver hands in halves over the connection of a phone. Once it returns they are on the disk.
	deliver(ctx context.Context, phone int, halves []half) error
	// settle returns once all that follows from what was delivered can be read.
	settle(ctx context.Context) error
	// friends returns how many a person's face shows.
	friends(ctx context.Context, person int) (int, error)
	// close ends it.
	close() error
}

// friendsOf returns an error unless everybody has the friends that the taps gave them.
func friendsOf(ctx context.Context, s taker, people int, taps []tap) error {
	want := make([]int, people)
	for _, t := range taps {
		want[t.people[0]]++
		want[t.people[1]]++
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(phones)
	for person, n := range want {
		group.Go(func() error {
			got, err := s.friends(ctx, person)
			if err == nil && got != n {
				err = fmt.Errorf("it is wrong: person %d has %d friends, and not %d", person, got, n)
			}
			return err
		})
	}
	return group.Wait()
}

// phones is how many are connected.
const phones = 32

// service is one behind the gateway's API: Pinfold, or what a team would build on a database.
type service struct {
	*process
	data     string // the directory of `pinfold up`; "" for other systems
	phones   []*grpc.ClientConn
	sessions []*client.Session // of the people; nil = it asks for none
	wearers  []string          // of the people
	last     atomic.Uint64     // sequence of the log up to which halves were accepted; 0 = it has no log
}

// openWithFriends starts `pinfold up` on a new log, and delivers that many of the people's first taps.
func (b *bench) openWithFriends(ctx context.Context, people *crew, taps int) (*service, error) {
	data, err := b.folder()
	if err != nil {
		return nil, err
	}
	s, err := b.openPinfold(ctx, data, people)
	if err != nil {
		return nil, err
	}
	return s, bring(ctx, s, people.taps[:taps], uploaders, uploaded)
}

// openPinfold starts `pinfold up` on the folder, and lets the people in.
func (b *bench) openPinfold(ctx context.Context, data string, people *crew) (*service, error) {
	p, err := b.startUp(ctx, data)
	if err != nil {
		return nil, err
	}
	s := &service{process: p, data: data}
	if s.phones, err = p.phones(phones); err != nil {
		return nil, err
	}
	return s, s.enter(ctx, people)
}

// enter registers and pairs the people's pins.
func (s *service) enter(ctx context.Context, people *crew) error {
	s.sessions, s.wearers = make([]*client.Session, len(people.pins)), make([]string, len(people.pins))
	gateway := client.New(s.phones[0])
	var keys []client.PublicKey
	for _, pin := range people.pins {
		keys = append(keys, pin.Key())
	}
	if _, err := gateway.Operator(client.TokenFile(s.at.Token)).RegisterAll(ctx, keys, nil, nil); err != nil {
		return err
	}
	entering, ctx := errgroup.WithContext(ctx)
	entering.SetLimit(256)
	for i, pin := range people.pins {
		entering.Go(func() (err error) {
			press := func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) }
			s.sessions[i], err = gateway.Enter(ctx, client.NewApp(), pin.ID(), press, nil)
			return err
		})
	}
	return entering.Wait()
}

// as returns a context of calls that a person makes.
func (s *service) as(ctx context.Context, person int) (context.Context, error) {
	if s.sessions == nil {
		return ctx, nil
	}
	token, err := s.sessions[person].AccessToken(ctx)
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token), err
}

func (s *service) deliver(ctx context.Context, phone int, halves []half) error {
	ctx, err := s.as(ctx, halves[0].author())
	if err != nil {
		return err
	}
	var b gatewayv1.DeliverRequest_builder
	for _, h := range halves {
		signed := h.signed()
		b.Statements = append(b.Statements, gatewayv1.SignedStatement_builder{Statement: signed.Statement, Signature: signed.Signature[:]}.Build())
	}
	return persist(ctx, func(ctx context.Context) error {
		r, err := gatewayv1.NewGatewayServiceClient(s.phones[phone%len(s.phones)]).Deliver(ctx, b.Build())
		for _, a := range r.GetAnswers() {
			err = cmp.Or(err, client.Refusal(a))
		}
		for last := s.last.Load(); last < r.GetSeq() && !s.last.CompareAndSwap(last, r.GetSeq()); last = s.last.Load() {
		}
		return err
	})
}

// persist makes a call again until it succeeds, as phones do where a gateway has too much to do.
func persist(ctx context.Context, call func(context.Context) error) error {
	var before error
	err := client.Persist(ctx, call, func(err error) { before = err })
	if err != nil && before != nil {
		err = fmt.Errorf("%w, after %w", err, before)
	}
	return err
}

func (s *service) settle(ctx context.Context) error {
	_, err := s.friends(ctx, 0) // which waits for all that was accepted
	return err
}

func (s *service) friends(ctx context.Context, person int) (int, error) {
	ctx, err := s.as(ctx, person)
	if err != nil {
		return 0, err
	}
	var face *gatewayv1.Face
	err = persist(ctx, func(ctx context.Context) (err error) {
		request := gatewayv1.GetFaceRequest_builder{Wearer: s.wearers[person], MinSeq: s.last.Load()}.Build()
		face, err = gatewayv1.NewGatewayServiceClient(s.phones[person%len(s.phones)]).GetFace(ctx, request)
		return err
	})
	return int(face.GetFriends()), err
}

func (s *service) close() error {
	var err error
	for _, phone := range s.phones {
		err = errors.Join(err, phone.Close())
	}
	return errors.Join(err, s.stop())
}

// database is one without a service before it: halves come to it as its own client brings them, and nobody checks signatures.
type database struct {
	peer.Store
	people []peer.Person
}

func (d database) deliver(ctx context.Context, _ int, halves []half) error {
	list := make([]fact.Half, len(halves))
	for i, h := range halves {
		var err error
		if list[i], err = statement.ParseHalf(h.signed().Statement); err != nil {
			return err
		}
	}
	return d.Add(ctx, list)
}

func (d database) settle(context.Context) error { return nil }

func (d database) friends(ctx context.Context, person int) (int, error) {
	face, err := d.Face(ctx, d.people[person].Wearer)
	return int(face.Friends), err
}

func (d database) close() error { return d.Close() }
