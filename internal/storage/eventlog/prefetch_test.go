package eventlog_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// settled waits until the reader has stopped prefetching.
func settled(t *testing.T, r eventlog.Reader) (b eventlog.Buffer) {
	t.Helper()
	until(t, "the buffer is full", func() bool { b = eventlog.BufferOf(r); return !b.Asking })
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	return b
}

// TestPrefetchBytes reads large messages slowly. The buffer stays within its limit plus one request.
func TestPrefetchBytes(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, testPrefetchBytes)
}

func testPrefetchBytes(t *testing.T, format eventlog.Format) {
	const mib = eventlog.PrefetchBytes
	nc := logtest.Start(t, func(o *server.Options) { o.MaxPayload = 4 * mib }).Connect()
	for games, tt := range map[string]struct {
		sizes    []int
		maxBytes int // of a request, in the end
	}{
		"large":          {slices.Repeat([]int{mib * 3 / 10}, 20), mib},
		"above-requests": {[]int{1, mib * 5 / 2, 1, mib, mib * 5 / 2, 1}, 4 * mib},
	} {
		log := create(t, nc, games, format)
		for _, size := range tt.sizes {
			publish(t, nc, "pinfold."+games+".time", nil, payloadOf(format, make([]byte, size)))
		}
		r := reader(t, log, 1)
		if b := settled(t, r); b.Facts == len(tt.sizes) {
			t.Errorf("%s: got %+v, want only a part of the log", games, b)
		}
		for i, size := range tt.sizes {
			if got := readN(t, r, fact.Seq(i+1), 1)[0]; len(got.Payload) != size {
				t.Fatalf("%s: sequence %d has %d bytes, want %d", games, got.Seq, len(got.Payload), size)
			}
			if b := eventlog.BufferOf(r); b.Bytes > mib+tt.maxBytes || b.MaxBytes > tt.maxBytes {
				t.Fatalf("%s: got %+v, want requests of at most %d bytes", games, b, tt.maxBytes)
			}
		}
	}
}

// TestPrefetchFacts checks that a reader stops at its limit of facts, although they have fewer bytes than their limit.
func TestPrefetchFacts(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	log := create(t, nc, games, eventlog.Packed)
	const size, messages = 100, 30
	for range messages {
		publish(t, nc, timeFamily, nil, eventlog.Pack(slices.Repeat([][]byte{make([]byte, size)}, eventlog.MaxBatch)...))
	}
	r := reader(t, log, 1)
	if b := settled(t, r); b.Facts < eventlog.Prefetch || b.Bytes >= eventlog.PrefetchBytes {
		t.Errorf("got %+v, want the facts of one request", b)
	}
	readN(t, r, 1, messages*eventlog.MaxBatch)
}

// importingAccount has the exports and imports of deploy/nats/accounts.conf.
const importingAccount = `
accounts {
  LOG {
    jetstream: enabled
    exports: [{ service: "$JS.API.>", response_type: stream }, { service: "pinfold.*.*" }]
    users: [{ user: gateway, password: test }]
  }
  SERVICES {
    imports: [{ service: { account: LOG, subject: "$JS.API.>" } }, { service: { account: LOG, subject: "pinfold.*.*" } }]
    users: [{ user: fold, password: test }]
  }
}`

// TestExactBudget delivers a message that leaves one byte of a request, or none, or needs one more. With none left, the server ends the
// request without a status, so the reader must count bytes exactly as the server does.
func TestExactBudget(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, testExactBudget)
}

func testExactBudget(t *testing.T, format eventlog.Format) {
	conf := filepath.Join(t.TempDir(), "nats.conf")
	if err := os.WriteFile(conf, []byte(importingAccount), 0o600); err != nil {
		t.Fatal(err)
	}
	s := logtest.Start(t, func(o *server.Options) {
		if err := o.ProcessConfigFile(conf); err != nil {
			t.Fatal(err)
		}
	})
	as := func(user string) *nats.Conn {
		nc, err := eventlog.Connect(strings.Replace(s.URL(), "//", "//"+user+":test@", 1), "test", false, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(nc.Close)
		return nc
	}
	gateway := as("gateway")
	for user, nc := range map[string]*nats.Conn{"gateway": gateway, "fold": as("fold")} {
		for _, left := range []int{1, 0, -1} {
			games := fmt.Sprint(user, left+1)
			create(t, gateway, games, format)
			r := reader(t, openLog(t, nc, games), 1)
			var seq fact.Seq
			deliver := func(size int) eventlog.Buffer {
				publish(t, nc, "pinfold."+games+".time", nats.Header{"Pinfold-Hint": {"none"}}, payloadOf(format, bytes.Repeat([]byte{1}, size)))
				seq++
				readN(t, r, seq, 1)
				return eventlog.BufferOf(r)
			}
			const first = 100_000
			budget := deliver(first).Budget
			overhead := eventlog.PrefetchBytes - budget - first
			want := map[int]int{1: 1, 0: eventlog.PrefetchBytes, -1: eventlog.PrefetchBytes - budget - 1}[left]
			if got := deliver(budget - overhead - left); got.Budget != want {
				t.Errorf("%s, %d bytes left: got %+v, want a budget of %d", user, left, got, want)
			}
			if got := deliver(1); got.MaxBytes != eventlog.PrefetchBytes {
				t.Errorf("%s, %d bytes left: got %+v, want requests of the usual size", user, left, got)
			}
		}
	}
}
