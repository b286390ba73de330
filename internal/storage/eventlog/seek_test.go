package eventlog_test

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

func appendFenced(t *testing.T, log eventlog.Log, fence fact.Seq, records []fact.Record) (fact.Seq, error) {
	return log.Append(t.Context(), eventlog.Batch{Records: records, Fences: map[fact.Family]fact.Seq{records[0].Fact.Family(): fence}})
}

func wantAt(t *testing.T, log eventlog.Log, seq fact.Seq, want fact.Record) {
	t.Helper()
	m, found, err := log.At(t.Context(), seq)
	if err != nil || !found || m.Seq != seq {
		t.Fatalf("at %d: got %+v, %v, %v", seq, m, found, err)
	}
	wantRecords(t, []eventlog.Message{m}, []fact.Record{want})
}

// follow reads a log of n facts, and returns once the reader is the log's shared reader.
func follow(t *testing.T, log eventlog.Log, n int) {
	t.Helper()
	r := reader(t, log, 1)
	readN(t, r, 1, n)
	until(t, "the reader is shared", func() bool { return eventlog.Share(r) })
}

// TestFenceInsideMessage checks that only the last fact of a family's last message is a valid fence.
func TestFenceInsideMessage(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	warm := create(t, nc, games, eventlog.Packed)
	mustAppend(t, warm, slices.Concat(times(1, 3), goals(1, 2), times(4, 4), goals(3, 2))...)
	following := openLog(t, nc, games)
	follow(t, following, 11)
	for fence := range fact.Seq(14) {
		if fence == 9 {
			continue
		}
		for _, log := range []*eventlog.JetStream{warm, following, openLog(t, nc, games)} {
			if seq, err := appendFenced(t, log, fence, times(8, 1)); !errors.Is(err, eventlog.ErrConflict) {
				t.Fatalf("fence %d: got %d, %v, want ErrConflict", fence, seq, err)
			}
		}
	}
	if seq, err := appendFenced(t, openLog(t, nc, games), 9, times(8, 2)); err != nil || seq != 13 {
		t.Errorf("fence 9: got %d, %v, want 13", seq, err)
	}
}

// TestBadHints ends a log with a message whose headers would misnumber the facts if a reader believed them.
func TestBadHints(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	hint := func(text string) nats.Header { return nats.Header{"Pinfold-Hint": {text}} }
	type message = jetstream.RawStreamMsg
	for games, header := range map[string]func(before message) nats.Header{
		"other-time":     func(m message) nats.Header { m.Time = m.Time.Add(1); return hint(hintFor(&m, 11)) },
		"other-payload":  func(m message) nats.Header { m.Data = m.Data[1:]; return hint(hintFor(&m, 11)) },
		"other-message":  func(m message) nats.Header { m.Sequence--; return hint(hintFor(&m, 11)) },
		"later-message":  func(m message) nats.Header { m.Sequence += 5; return hint(hintFor(&m, 11)) },
		"too-few-facts":  func(m message) nats.Header { return hint(hintFor(&m, 4)) }, // the message alone has 5
		"too-many-facts": func(m message) nats.Header { return hint(hintFor(&m, 2*eventlog.MaxBatch+1)) },
		"overflow":       func(m message) nats.Header { return hint(hintFor(&m, math.MaxUint64)) },
		"extra-field":    func(m message) nats.Header { return hint(hintFor(&m, 11) + " 1") },
		"text":           func(message) nats.Header { return hint("a b c d") },
		"empty":          func(message) nats.Header { return hint("") },
		"not-restored":   func(message) nats.Header { return nats.Header{"Pinfold-Last": {"16"}} },
	} {
		t.Run(games, func(t *testing.T) {
			log, all := create(t, nc, games, eventlog.Packed), times(1, 15)
			mustAppend(t, log, all[:5]...)
			mustAppend(t, log, all[5:10]...)
			publish(t, nc, "pinfold."+games+".time", header(*rawMessage(t, log, 2)), packOf(t, all[10:]))
			wantHead(t, openLog(t, nc, games), 15)
			for _, seq := range []fact.Seq{1, 6, 10, 11, 15} {
				wantAt(t, openLog(t, nc, games), seq, all[seq-1])
			}
			if seq, err := appendFenced(t, openLog(t, nc, games), 15, times(16, 1)); err != nil || seq != 16 {
				t.Errorf("append: got %d, %v, want 16", seq, err)
			}
		})
	}
}

// TestForgedHint adds a hint that identifies its message correctly, but has a false count. Only counting can refute it.
func TestForgedHint(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	log, all := create(t, nc, games, eventlog.Packed), times(1, 200)
	mustAppend(t, log, all[:5]...)
	for msg := uint64(1); msg < 40; msg++ {
		forged := nats.Header{"Pinfold-Hint": {hintFor(rawMessage(t, log, msg), fact.Seq(5*msg+3))}}
		publish(t, nc, timeFamily, forged, packOf(t, all[5*msg:5*msg+5]))
	}
	audited, following := openLog(t, nc, games), openLog(t, nc, games)
	for _, log := range []*eventlog.JetStream{audited, following} {
		wantHead(t, log, 203) // the forgery is good enough to test the rest
	}

	follow(t, following, len(all))
	audited, err := audited.Recount(patience(t))
	if err != nil {
		t.Fatal(err)
	}
	eventlog.LimitIndex(audited, 8) // so that it has to count between marks
	all = append(all, goals(1, 1)...)
	mustAppend(t, audited, all[200])
	for _, log := range []*eventlog.JetStream{audited, following} {
		wantHead(t, log, 201)
		for i, want := range all {
			wantAt(t, log, fact.Seq(i+1), want)
		}
	}
}

// TestMisnumberedSharedReader starts the shared reader from a forged hint. A reader that counts from the start must not join it.
func TestMisnumberedSharedReader(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	writer, all := create(t, nc, games, eventlog.Packed), times(1, 30)
	mustAppend(t, writer, all[:5]...)
	publish(t, nc, timeFamily, nats.Header{"Pinfold-Hint": {hintFor(rawMessage(t, writer, 1), 8)}}, packOf(t, all[5:10]))
	log := openLog(t, nc, games)
	wantHead(t, log, 13)
	misled := reader(t, log, 14)
	until(t, "the reader is shared", func() bool { return eventlog.Share(misled) })
	mustAppend(t, writer, all[10:]...)
	readN(t, misled, 14, 20)

	counting := reader(t, log, 1)
	for i := range all {
		wantRecords(t, readN(t, counting, fact.Seq(i+1), 1), all[i:i+1])
	}
}

// TestAppendCost checks that a writer which follows the log needs no lookup, either for its fence or for its result.
func TestAppendCost(t *testing.T) {
	t.Parallel()
	log := create(t, logtest.Start(t).Connect(), games, eventlog.Packed)
	follow(t, log, 0)
	fewest, fence := math.MaxInt, mustAppend(t, log, times(1, 3)...)
	for range 20 { // on a busy machine, some appends give up waiting for the reader
		fewest = min(fewest, requests(log, func() {
			var err error
			if fence, err = appendFenced(t, log, fence, times(1, 3)); err != nil {
				t.Fatal(err)
			}
		}))
	}
	if fewest != 1 {
		t.Errorf("an append took at least %d requests, want 1", fewest)
	}
}

// TestLaggingSharedReader checks that writers wait for a lagging reader only once, and use it again when it has caught up.
func TestLaggingSharedReader(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	log, other := create(t, nc, games, eventlog.Packed), openLog(t, nc, games)
	r := reader(t, log, 1)
	until(t, "the reader is shared", func() bool { return eventlog.Share(r) })
	ctx := patience(t)
	if eventlog.Await(ctx, log, 1, time.Millisecond) || eventlog.Await(ctx, log, 2, time.Hour) || ctx.Err() != nil {
		t.Fatalf("want two calls that give up before the context ends (%v)", ctx.Err())
	}
	mustAppend(t, other, times(1, 1)...)
	readN(t, r, 1, 1)
	numbered := make(chan bool)
	go func() { numbered <- eventlog.Await(ctx, log, 2, time.Hour) }()
	mustAppend(t, other, times(2, 1)...)
	if !<-numbered {
		t.Error("the writer did not wait for a reader that had caught up")
	}
}

// requests returns how many requests f sends on the log's connection.
func requests(log eventlog.Log, f func()) int {
	before := sentBy(log)
	f()
	return int(sentBy(log) - before)
}

// TestSeekCost bounds the requests of a lookup in a log of 3,000 messages, and the size of the index.
func TestSeekCost(t *testing.T) {
	t.Parallel()
	const messages = 3000
	for name, tt := range map[string]struct {
		size func(msg int) int
		cold int // requests
	}{
		"even": {func(msg int) int { return 1 + msg*7%10 }, 16},
		// Interpolation is useless here. Every fourth probe bisects, and a probe takes two requests.
		"skewed": {func(msg int) int { return 1 + (eventlog.MaxBatch-1)*(msg/(messages-50)) }, 2 * 4 * 12},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := logtest.Start(t)
			writer, n := create(t, s.Connect(), games, eventlog.Packed), 0
			follow(t, writer, 0)
			for msg := range messages {
				n = int(mustAppend(t, writer, times(n+1, tt.size(msg))...))
			}
			nc := s.Connect()
			warm, thinned := openLog(t, nc, games), openLog(t, nc, games)
			const limit = 256
			eventlog.LimitIndex(thinned, limit)
			for _, log := range []*eventlog.JetStream{warm, thinned} {
				r, err := log.Read(t.Context(), eventlog.Position{})
				if err != nil {
					t.Fatal(err)
				}
				readN(t, r, 1, n)
				r.Close()
			}
			for seq := 1; seq <= n; seq += 1 + seq/3 {
				for log, most := range map[*eventlog.JetStream]int{warm: 1, thinned: tt.cold, openLog(t, nc, games): tt.cold} {
					if got := requests(log, func() { wantAt(t, log, fact.Seq(seq), times(seq, 1)[0]) }); got > most {
						t.Errorf("sequence %d took %d requests, want at most %d", seq, got, most)
					}
				}
				if got := eventlog.Marks(thinned); got > limit {
					t.Fatalf("the index has %d marks, want at most %d", got, limit)
				}
			}
			for log, most := range map[*eventlog.JetStream]int{warm: 1, openLog(t, nc, games): 3} {
				if got := requests(log, func() { wantHead(t, log, fact.Seq(n)) }); got > most {
					t.Errorf("Head took %d requests, want at most %d", got, most)
				}
			}
		})
	}
}

// FuzzParseHint checks that an accepted hint is possible, and has the numbers that its text shows.
func FuzzParseHint(f *testing.F) {
	for _, text := range []string{
		"", "1 1 0 0", "2 2000 1626998400123456789 ffffffffffffffff", "2 2001 1 1", "2 1 1 1", "0 0 0 0", "1 1 -1 0", "1 1 1", "1 1 1 1 1",
		"9223372036854775807 9223372036854775807 1 1", "1 18446744073709551615 1 1", "01 01 01 A",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		msg, last, canonical, ok := eventlog.ParseHint(text)
		if !ok {
			return
		}
		most := new(big.Int).Mul(new(big.Int).SetUint64(msg), big.NewInt(eventlog.MaxBatch))
		if msg == 0 || uint64(last) < msg || last > math.MaxInt64 || most.Cmp(big.NewInt(int64(last))) < 0 {
			t.Fatalf("%q says that %d messages hold %d facts", text, msg, last)
		}
		same := func(a, b string) bool { return strings.EqualFold(strings.TrimLeft(a, "0"), strings.TrimLeft(b, "0")) }
		if !slices.EqualFunc(strings.Split(text, " "), strings.Split(canonical, " "), same) || !strings.HasPrefix(canonical, fmt.Sprintf("%d %d ", msg, last)) {
			t.Fatalf("%q is read as %q", text, canonical)
		}
		if _, _, again, ok := eventlog.ParseHint(canonical); !ok || again != canonical {
			t.Fatalf("%q is read as %q, %v", canonical, again, ok)
		}
	})
}
