package main

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/fold"
	"pinfold/internal/rules"
	"pinfold/internal/view"
	core "pinfold/services/tap"
)

// games is whose log `pinfold up` keeps.
const games = "tokyo2020"

// filled is a log into which halves were written without a gateway, in a server within this process. They bear no signatures: no fold looks
// at them.
type filled struct {
	server  *eventlog.Embedded
	nc      *nats.Conn
	log     *eventlog.JetStream
	wearers int
	taps    int
	last    fact.Seq
	waiting []fact.Record // for the next batch
}

// newFilled makes a log in data, as `pinfold up` keeps it, in which the rules stand, a time, and wearers, each with a pin.
func newFilled(ctx context.Context, data string, wearers int, at fact.UnixMilli) (f *filled, err error) {
	f = &filled{wearers: wearers}
	if f.server, err = eventlog.StartEmbedded(filepath.Join(data, "log"), 0, slog.New(slog.DiscardHandler)); err != nil {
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
	if f.log, err = eventlog.Create(ctx, f.nc, games, 1); err != nil {
		return nil, err
	}
	if err := f.append(ctx, fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: at}); err != nil {
		return nil, err
	}
	for i := range wearers {
		key := keyOf(i)
		if err := f.append(ctx, fact.PinRegistered{Key: key}, fact.PinPaired{Wearer: fact.WearerID(key[:16]), Proof: fact.Proof{Pin: key.PinID()}}); err != nil {
			return nil, err
		}
	}
	return f, f.flush(ctx)
}

// keyOf returns what stands for the key of the i-th pin.
func keyOf(i int) fact.PublicKey { return sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i))) }

// append appends facts, with others: flush does the last ones.
func (f *filled) append(ctx context.Context, facts ...fact.Fact) error {
	for _, one := range facts {
		f.waiting = append(f.waiting, fact.Record{Fact: one})
	}
	if len(f.waiting)+len(facts) <= eventlog.MaxBatch {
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

// meet has so many pairs tap who were no friends before. Of each, one half comes right behind the other.
func (f *filled) meet(ctx context.Context, taps int) error {
	for ; taps > 0; taps-- {
		// Each wearer meets the next one, then the next but one, and so on.
		a := f.taps % f.wearers
		b := (a + 1 + f.taps/f.wearers) % f.wearers
		f.taps++
		met := fact.Half{Pin: keyOf(a).PinID(), Peer: keyOf(b).PinID(), Counter: fact.Counter(f.taps), Link: fact.LinkNFC}
		binary.BigEndian.PutUint64(met.Nonce[:], uint64(f.taps))
		mate := met
		mate.Pin, mate.Peer, mate.Nonce, mate.PeerNonce = met.Peer, met.Pin, met.PeerNonce, met.Nonce
		if err := f.append(ctx, fact.HalfReported{Half: met, Carrier: met.Pin}, fact.HalfReported{Half: mate, Carrier: mate.Pin}); err != nil {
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

// fold measures the matcher alone: halves that are in the log already become friendships in a view and in the log. Then it measures
// how fast such a view is rebuilt.
func (b *bench) fold(ctx context.Context) (figures, error) {
	data, err := b.folder()
	if err != nil {
		return nil, err
	}
	f, err := newFilled(ctx, data, b.scale.logged/10, fact.UnixMilli(time.Now().UnixMilli()))
	if err != nil {
		return nil, err
	}
	defer f.close()
	if _, err := f.fold(ctx, filepath.Join(data, "tap.db")); err != nil { // the wearers
		return nil, err
	}
	if err := f.meet(ctx, b.scale.logged); err != nil {
		return nil, err
	}
	took, err := b.folded(ctx, "matcher", f, filepath.Join(data, "tap.db"))
	if err != nil {
		return nil, err
	}
	found := figures{matched: float64(2*b.scale.logged) / took.Seconds()}
	found[rebuilt], found[consumed], err = b.rebuild(ctx, "rebuild", f, filepath.Join(data, "again.db"))
	return found, err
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
