package main

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/storage/view"
	core "pinfold/services/tap"
)

// games is whose log `pinfold up` keeps.
const games = "tokyo2020"

// filled is a log into which halves were written without a gateway, in a server within this process. They bear no signatures: no fold looks
// at them.
type filled struct {
	server  *natsd.Embedded
	nc      *nats.Conn
	log     *eventlog.JetStream
	wearers int
	taps    int
	last    fact.Seq
	waiting []fact.Record // for the next batch
}

// newFilled makes a log in data, as `pinfold up` keeps it, in which the rules stand, a time, and wearers, each with a pin.
func newFilled(ctx context.Context, data string, wearers int, at fact.UnixMilli, options ...eventlog.Option) (f *filled, err error) {
	f = &filled{wearers: wearers}
	if f.server, err = natsd.StartEmbedded(filepath.Join(data, "log"), 0, slog.New(slog.DiscardHandler)); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			f.close()
		}
	}()
	if f.nc, err = f.server.Connect(); err != nil {
		return nil, err
	}
	if f.log, err = eventlog.Create(ctx, f.nc, games, 1, options...); err != nil {
		return nil, err
	}
	if err := f.append(ctx, fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: at}); err != nil {
		return nil, err
	}
	for i := range wearers {
		key := keyOf(i)
		if err := f.append(ctx, fact.PinRegistered{Key: key}, fact.PinPaired{Wearer: wearerOf(i), Proof: fact.Proof{Pin: key.PinID()}}); err != nil {
			return nil, err
		}
	}
	return f, f.flush(ctx)
}

// keyOf returns what stands for the key of the i-th pin.
func keyOf(i int) fact.PublicKey { return sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i))) }

// wearerOf returns who wears the i-th pin.
func wearerOf(i int) fact.WearerID { key := keyOf(i); return fact.WearerID(key[:]) }

// append appends reported facts, with others: flush does the last ones.
func (f *filled) append(ctx context.Context, facts ...fact.Fact) error {
	for _, one := range facts {
		if err := f.appendRecords(ctx, fact.Record{Fact: one}); err != nil {
			return err
		}
	}
	return nil
}

func (f *filled) appendRecords(ctx context.Context, records ...fact.Record) error {
	if f.waiting = append(f.waiting, records...); len(f.waiting)+len(records) <= eventlog.MaxBatch {
		return nil
	}
	return f.flush(ctx)
}

func (f *filled) flush(ctx context.Context) (err error) {
	if len(f.waiting) > 0 {
		f.last, err = f.log.Append(ctx, eventlog.Batch{Records: f.waiting})
		f.waiting = f.waiting[:0]
	}
	return err
}

// stage is how far a tap has come: it is so many facts.
type stage int

const (
	pending  stage = iota + 1 // one half
	reported                  // both
	formed                    // and the friendship, as the matcher would have written it: a fold stops at any other
)

// meet has so many pairs tap who were no friends before. Of each, one half comes right behind the other.
func (f *filled) meet(ctx context.Context, taps int, until stage) error {
	for ; taps > 0; taps-- {
		// Each wearer meets the next one, then the next but one, and so on.
		a := f.taps % f.wearers
		b := (a + 1 + f.taps/f.wearers) % f.wearers
		f.taps++
		met := fact.Half{Pin: keyOf(a).PinID(), Peer: keyOf(b).PinID(), Counter: fact.Counter(f.taps), Link: fact.LinkNFC}
		binary.BigEndian.PutUint64(met.Nonce[:], uint64(f.taps))
		mate := met
		mate.Pin, mate.Peer, mate.Nonce, mate.PeerNonce = met.Peer, met.Pin, met.PeerNonce, met.Nonce
		first := f.last + fact.Seq(len(f.waiting)) + 1
		lo, hi := wearerOf(a), wearerOf(b)
		if slices.Compare(lo[:], hi[:]) > 0 {
			lo, hi = hi, lo
		}
		if err := f.appendRecords(ctx, []fact.Record{
			{Fact: fact.HalfReported{Half: met, Carrier: met.Pin}},
			{Fact: fact.HalfReported{Half: mate, Carrier: mate.Pin}},
			{Fact: fact.FriendshipFormed{Lo: lo, Hi: hi, Tap: statement.TapID(met), Mate: first}, Derivation: fact.Derivation{Cause: first + 1, Count: 1}},
		}[:until]...); err != nil {
			return err
		}
	}
	return f.flush(ctx)
}

func (f *filled) close() {
	f.nc.Close()
	f.server.Stop()
}

// fold folds the log on, by the core of tap into the view at path, until all that follows stands in the log too, and returns how long that took.
func (f *filled) fold(ctx context.Context, path string) (took time.Duration, err error) {
	file, err := view.OpenBolt(path)
	if err != nil {
		return 0, err
	}
	store := view.NewLazy(file)
	defer func() { err = errors.Join(err, store.Close()) }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	began := time.Now()
	runner, err := fold.Open(ctx, fold.Config{Core: core.Core{}, Log: f.log, View: store, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return 0, err
	}
	ended := make(chan error, 1)
	go func() { defer cancel(); ended <- runner.Run(ctx) }()
	head, err := f.log.Head(ctx)
	if err == nil {
		f.last, err = runner.Settle(ctx, head.Last)
	}
	took = time.Since(began)
	cancel()
	return took, errors.Join(<-ended, err)
}

// fold measures the matcher alone on a view without friendships, and, on another log, how fast a view is rebuilt.
func (b *bench) fold(ctx context.Context) (figures, error) {
	found := figures{}
	if err := b.onLog(ctx, func(f *filled, path string) (err error) {
		if _, err := f.fold(ctx, path); err != nil { // the wearers
			return err
		}
		found[matched], err = b.match(ctx, "matcher", f, path)
		return err
	}); err != nil {
		return nil, err
	}
	return found, b.onLog(ctx, func(f *filled, path string) (err error) {
		if err := f.meet(ctx, b.scale.logged, formed); err != nil {
			return err
		}
		found[rebuilt], found[consumed], err = b.rebuild(ctx, "rebuild", f, path)
		return err
	})
}

// onLog measures something on a new log of wearers, with a path for a view of it.
func (b *bench) onLog(ctx context.Context, measure func(f *filled, path string) error) error {
	data, err := b.folder()
	if err != nil {
		return err
	}
	f, err := newFilled(ctx, data, b.scale.logged/10, fact.UnixMilli(time.Now().UnixMilli()))
	if err != nil {
		return err
	}
	defer f.close()
	return measure(f, filepath.Join(data, "tap.db"))
}

// match returns how many halves a second that are in the log already become friendships, in the log and in a view that has all before them.
func (b *bench) match(ctx context.Context, name string, f *filled, path string) (float64, error) {
	if err := f.meet(ctx, b.scale.logged, reported); err != nil {
		return 0, err
	}
	took, err := b.folded(ctx, name, f, path)
	return float64(2*b.scale.logged) / took.Seconds(), err
}

// folded is filled.fold as a workload of that name.
func (b *bench) folded(ctx context.Context, name string, f *filled, path string) (took time.Duration, err error) {
	err = b.profiles.ofSelf(name, func() (err error) {
		took, err = f.fold(ctx, path)
		return err
	})
	return took, err
}

// rebuild returns how many facts a second are folded into a new view, and how many are only read and decoded.
func (b *bench) rebuild(ctx context.Context, name string, f *filled, path string) (folded, read float64, err error) {
	took, err := b.folded(ctx, name, f, path)
	if err != nil {
		return 0, 0, err
	}
	read, err = consume(ctx, f.nc, f.log, f.last)
	return float64(f.last) / took.Seconds(), read, err
}
