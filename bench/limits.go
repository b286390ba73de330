package main

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"
	"go.etcd.io/bbolt"
	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// limits measures what the machine can, by the libraries on which Pinfold stands and nothing else.
func (b *bench) limits(ctx context.Context) (found figures, err error) {
	found = figures{}
	for _, limit := range []struct {
		of      figure
		measure func(context.Context) (float64, error)
	}{
		{fsyncs, b.fsync},
		{verifications, b.verify},
		{appends, b.append},
		{puts, func(ctx context.Context) (float64, error) { return b.put(ctx, 0) }},
	} {
		if found[limit.of], err = limit.measure(ctx); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// rate returns how many things a second are done, by so many at once. Each call says how many it did.
func rate(ctx context.Context, lasts time.Duration, atOnce int, do func() (int, error)) (float64, error) {
	var done atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	began := time.Now()
	for range atOnce {
		group.Go(func() error {
			for time.Since(began) < lasts && ctx.Err() == nil {
				n, err := do()
				if err != nil {
					return err
				}
				done.Add(int64(n))
			}
			return ctx.Err()
		})
	}
	err := group.Wait()
	return float64(done.Load()) / time.Since(began).Seconds(), err
}

// fsync appends a page to a file and forces it to the disk.
func (b *bench) fsync(ctx context.Context) (float64, error) {
	file, err := os.Create(filepath.Join(b.dir, "file"))
	if err != nil {
		return 0, err
	}
	defer file.Close()
	block := make([]byte, 4096)
	return rate(ctx, b.scale.lasts, 1, func() (int, error) {
		_, err := file.Write(block)
		return 1, errors.Join(err, file.Sync())
	})
}

// verify verifies the signatures of halves, on all cores.
func (b *bench) verify(ctx context.Context) (float64, error) {
	halves := delivered(b.crew.taps)
	var next atomic.Int64
	return rate(ctx, b.scale.lasts, runtime.GOMAXPROCS(0), func() (int, error) {
		h := halves[int(next.Add(1))%len(halves)]
		if !statement.Verify(b.crew.pins[h.author()].Key(), h.signed().Statement, h.signed().Signature) {
			return 0, errors.New("a signature does not verify")
		}
		return 1, nil
	})
}

// append stores friendships in atomic batches, several on their way at once, in a server that syncs each before it answers.
func (b *bench) append(ctx context.Context) (float64, error) {
	dir, err := b.folder()
	if err != nil {
		return 0, err
	}
	server, err := natsd.StartEmbedded(dir, 0, slog.New(slog.DiscardHandler))
	if err != nil {
		return 0, err
	}
	defer server.Stop()
	nc, err := server.Connect()
	if err != nil {
		return 0, err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		return 0, err
	}
	const subject = "raw"
	if _, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: subject, Subjects: []string{subject}, AllowAtomicPublish: true}); err != nil {
		return 0, err
	}
	payload, err := eventlog.Encode(fact.Record{
		Fact:       fact.FriendshipFormed{Lo: fact.WearerID{1}, Hi: fact.WearerID{2}, Tap: fact.TapID{3}, Mate: 1_000_000},
		Derivation: fact.Derivation{Cause: 1_000_001, Count: 1},
	})
	if err != nil {
		return 0, err
	}
	return rate(ctx, b.scale.lasts, 4, func() (int, error) {
		batch := make([]*nats.Msg, eventlog.MaxBatch)
		for i := range batch {
			batch[i] = nats.NewMsg(subject)
			batch[i].Data = payload
		}
		_, err := jetstreamext.PublishMsgBatch(ctx, js, batch, jetstreamext.BatchFlowControl{AckFirst: false})
		return len(batch), err
	})
}

// put puts random keys into a bbolt file that holds so many already, 10,000 with each commit: fewer are slower.
func (b *bench) put(ctx context.Context, held int) (float64, error) {
	const commit = 10_000
	db, err := bbolt.Open(filepath.Join(b.dir, "raw.db"), 0o600, &bbolt.Options{InitialMmapSize: 1 << 30})
	if err != nil {
		return 0, err
	}
	defer db.Close()
	random := rand.NewChaCha8([32]byte{})
	write := func() (int, error) {
		return commit, db.Update(func(tx *bbolt.Tx) error {
			bucket, err := tx.CreateBucketIfNotExists([]byte("pair"))
			for range commit {
				var key [32]byte // those of a pair
				_, _ = random.Read(key[:])
				if err == nil {
					err = bucket.Put(key[:], make([]byte, 16))
				}
			}
			return err
		})
	}
	db.NoSync = true
	for range held / commit {
		if _, err := write(); err != nil {
			return 0, err
		}
	}
	db.NoSync = false
	return rate(ctx, b.scale.lasts, 1, write)
}

// consume reads a packed log by the ordered consumer of NATS, and decodes each fact.
func consume(ctx context.Context, nc *nats.Conn, log *eventlog.JetStream, last fact.Seq) (perSecond float64, err error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	consumer, err := js.OrderedConsumer(ctx, log.Name(), jetstream.OrderedConsumerConfig{})
	if err != nil {
		return 0, err
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(10_000))
	if err != nil {
		return 0, err
	}
	defer messages.Stop()
	for read := fact.Seq(0); read < last; {
		m, err := messages.Next(jetstream.NextContext(ctx))
		if err != nil {
			return 0, err
		}
		facts, _, err := eventlog.Unpack(m.Data())
		if err != nil {
			return 0, err
		}
		family := fact.Family(m.Subject()[strings.LastIndexByte(m.Subject(), '.')+1:])
		for _, payload := range facts {
			if _, err := eventlog.Decode(family, payload); err != nil {
				return 0, err
			}
		}
		read += fact.Seq(len(facts))
	}
	return float64(last) / time.Since(began).Seconds(), nil
}
