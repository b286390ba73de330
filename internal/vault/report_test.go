package vault

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/vault/keydir"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

func newTwin() *twin { return &twin{random: &dice{r: rand.New(rand.NewPCG(1, 2))}} }

// vaultAt returns a vault at the twin that does not run yet.
func vaultAt(bucket *twin, keys string) *Vault {
	v := newVault(Config{Games: "tokyo2020", Epoch: 1, Roster: newLogRoster(), Keys: keys, Logger: slog.New(slog.DiscardHandler)}, Kinds)
	(&link{twin: bucket}).connect(v)
	return v
}

// startAt returns the vault of a gateway at the twin that is ready, and what ends it.
func startAt(t *testing.T, bucket *twin, keys string) (v *Vault, stop func()) {
	t.Helper()
	v = vaultAt(bucket, keys)
	if err := v.begin(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- v.Run(ctx) }()
	for v.Ready() != nil {
		rest(reportEvery)
	}
	return v, func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

// reports returns what was written as records of gateways.
func (t *twin) reports() (all []version) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, v := range t.written {
		if strings.Contains(v.subject, "."+gatewayPrefix) {
			all = append(all, v)
		}
	}
	return all
}

// TestTurnSlowWatch: a keeper's turn waits until the watch has brought the bucket for the first time, for as long as that takes.
func TestTurnSlowWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bucket, keys := newTwin(), t.TempDir()
		_, stop := startAt(t, bucket, keys)
		stop()
		keeper := vaultAt(bucket, keys)
		follow := keeper.follow
		keeper.follow = func(ctx context.Context) error {
			rest(time.Minute)
			return follow(ctx)
		}
		if done, err := turnAlone(t, keeper); err != nil || done.Key != 2 {
			t.Errorf("got %+v, %v, want the second key", done, err)
		}
	})
}

// turnAlone turns the keys as a keeper does, for two minutes at most.
func turnAlone(t *testing.T, keeper *Vault) (Rotated, error) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	ended := make(chan error, 1)
	go func() { ended <- keeper.Watch(ctx) }()
	done, err := keeper.Rotate(ctx)
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	return done, err
}

// TestTurnNames: a gateway that reports each second and cannot read the new key is named in the log.
func TestTurnNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bucket, apart := newTwin(), t.TempDir()
		a, stopA := startAt(t, bucket, t.TempDir())
		defer stopA()
		first, err := os.ReadFile(keydir.Path(a.Keys, 1))
		if err == nil {
			err = os.WriteFile(keydir.Path(apart, 1), first, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		b, stopB := startAt(t, bucket, apart)
		defer stopB()
		var said bytes.Buffer
		keeper := vaultAt(bucket, a.Keys)
		keeper.Logger = slog.New(slog.NewTextHandler(&said, nil))
		if _, err := turnAlone(t, keeper); !errors.Is(err, ErrRetry) {
			t.Errorf("got %v, want ErrRetry", err)
		}
		if n := strings.Count(said.String(), b.own.key); n != 1 {
			t.Errorf("it is named %d times, want once:\n%s", n, said.String())
		}
	})
}

// TestLeave: a gateway that ends leaves behind what it answered with last, and says no more.
func TestLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bucket := newTwin()
		v, stop := startAt(t, bucket, t.TempDir())
		if err := v.Report(t.Context(), 9); err != nil { // which the watch has not brought yet
			t.Fatal(err)
		}
		stop()
		all := bucket.reports()
		last := all[len(all)-1]
		r, err := decodeGateway(last.subject, Entry{Value: last.data})
		if err != nil || !r.GetStopped() || r.GetAnswered() != 9 || r.GetLog() != 9 {
			t.Errorf("its last record is %v, %v, want it stopped, with 9", r, err)
		}
		if err := v.Report(t.Context(), 10); !errors.Is(err, ErrRetry) {
			t.Errorf("a call that is late: got %v, want ErrRetry", err)
		}
		if more := len(bucket.reports()) - len(all); more > 0 {
			t.Errorf("it has made for %d more records, which nobody ever stops", more)
		}
	})
}

// TestLeaveDuringReport stops a gateway between the storing of its first or second report and the acknowledgement.
func TestLeaveDuringReport(t *testing.T) {
	for interrupted := range 2 {
		synctest.Test(t, func(t *testing.T) {
			bucket := newTwin()
			v := vaultAt(bucket, t.TempDir())
			if err := v.begin(t.Context()); err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			send, lookUp := v.send, v.last
			v.last = func(call context.Context, subject string) (*jetstream.RawStreamMsg, error) {
				if call.Err() != nil {
					return nil, call.Err()
				}
				return lookUp(call, subject)
			}
			v.send = func(call context.Context, m *nats.Msg) (*jetstream.PubAck, error) {
				if call.Err() != nil {
					return nil, call.Err()
				}
				ack, err := send(call, m)
				if ctx.Err() == nil && len(bucket.reports()) > interrupted {
					stop()
					return nil, context.Canceled
				}
				return ack, err
			}
			if err := v.Run(ctx); err != nil {
				t.Fatal(err)
			}
			all := bucket.reports()
			last := all[len(all)-1]
			if r, err := decodeGateway(last.subject, Entry{Value: last.data}); err != nil || !r.GetStopped() {
				t.Errorf("report %d was interrupted: the last record is %v, %v, want it stopped", interrupted+1, r, err)
			}
		})
	}
}

// TestRestoreOutage: what a restore fills the vault with is written once and whole, though answers are lost and the server is away for a while.
func TestRestoreOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		at, people := &link{twin: newTwin()}, newLogRoster()
		v := vaultAt(at.twin, t.TempDir())
		at.connect(v)
		key, wearer := fact.PublicKey{1}, fact.WearerID{1}
		if err := people.view.Update(func(tx kv.Tx) error {
			roster.Apply(tx, fact.Entry{Seq: 1, Record: fact.Record{Fact: fact.PinRegistered{Key: key}}})
			roster.Apply(tx, fact.Entry{Seq: 2, Record: fact.Record{Fact: fact.PinPaired{Wearer: wearer, Proof: fact.Proof{Pin: key.PinID()}}}})
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		var records []Record
		for i := range byte(3) {
			id, pin := fact.SessionID{i, 1}, key.PinID()
			value, err := proto.Marshal(vaultv1.Session_builder{Wearer: wearer[:], Pin: pin[:], Thumbprint: make([]byte, 32), Made: 1}.Build())
			if err != nil {
				t.Fatal(err)
			}
			records = append(records, Record{"session." + Hex(id), value})
		}
		send := v.send
		v.send = func(ctx context.Context, m *nats.Msg) (*jetstream.PubAck, error) { // the first is stored, and then the server is away
			if !at.dead.Load() && len(at.written) == 0 {
				_, _ = send(ctx, m)
				at.dead.Store(true)
				time.AfterFunc(10*time.Second, func() { at.dead.Store(false) })
				return nil, nats.ErrTimeout
			}
			return send(ctx, m)
		}
		sendAll := v.sendAll
		v.sendAll = func(ctx context.Context, all []*nats.Msg) (uint64, error) {
			if len(at.written) == 0 {
				return 0, nats.ErrTimeout
			}
			return sendAll(ctx, all)
		}
		v.Roster = people
		r, err := v.planRestore(people, keydir.Key{}, records, Since{})
		if err != nil {
			t.Fatal(err)
		}
		delete(r.values, restoreTimeKey)
		if err := r.write(t.Context()); err != nil || len(at.written) != len(records) {
			t.Errorf("got %v and %d records, want %d", err, len(at.written), len(records))
		}
	})
}
