package eventlog_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

var modelSeeds = flag.Uint64("seeds", 4, "number of random histories for each format in TestModel")

// TestModel applies random operations to a stream and to a Memory, and compares the results. The stream's handles have cold, warm,
// thinned and stale indexes.
func TestModel(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, func(t *testing.T, format eventlog.Format) {
		for seed := range *modelSeeds {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
				t.Parallel()
				h := newHistory(t, format, seed)
				for range 400 {
					h.step()
				}
				h.follow()
			})
		}
	})
}

// history is a stream and its model.
type history struct {
	*rand.Rand
	t       *testing.T
	nc      *nats.Conn
	model   *eventlog.Memory
	handles []*eventlog.JetStream

	follower eventlog.Reader // of handles[0]; may be nil
	followed fact.Seq

	rollBack func() // nil if there is no snapshot
	kept     fact.Seq
	batches  []eventlog.Batch // stored earlier, but perhaps lost
	ends     []fact.Seq       // returned by Append, but perhaps lost
}

var modelFamilies = []func(first, n int) []fact.Record{times, goals, medals}

func newHistory(t *testing.T, format eventlog.Format, seed uint64) *history {
	nc := logtest.Start(t, func(o *server.Options) { o.MaxPayload = 4096 }).Connect()
	h := &history{Rand: rand.New(rand.NewPCG(seed, 0)), t: t, nc: nc, model: eventlog.NewMemory(now, eventlog.Faults{}), ends: []fact.Seq{0}}
	create(t, nc, notTheLast)
	for range 4 {
		h.handles = append(h.handles, create(t, nc, games, format))
	}
	eventlog.LimitIndex(h.handles[1], 8)
	if seed%2 == 1 {
		eventlog.LimitIndex(h.handles[0], 8)
	}
	return h
}

func (h *history) step() {
	log := h.handles[h.IntN(len(h.handles))]
	if h.IntN(5) == 0 {
		log = openLog(h.t, h.nc, games)
	}
	ctx := h.t.Context()
	switch n := h.IntN(100); {
	case n < 50:
		h.append(log)
	case n < 68:
		seq := fact.Seq(h.IntN(int(h.end()) + 3))
		h.same(fmt.Sprint("At ", seq), log, func(l eventlog.Log) (eventlog.Message, bool, error) { return l.At(ctx, seq) })
	case n < 76:
		family := h.records(1)[0].Fact.Family()
		h.same(fmt.Sprint("LastOf ", family), log, func(l eventlog.Log) (eventlog.Message, bool, error) { return l.LastOf(ctx, family) })
	case n < 82:
		wantHead(h.t, log, h.end())
	case n < 89:
		h.read(log)
	case n < 95:
		h.follow()
	case h.rollBack == nil:
		h.rollBack, h.kept = snapshot(h.t, h.nc), h.end()
	default:
		h.loseTail()
	}
}

func (h *history) end() fact.Seq {
	head, _ := h.model.Head(h.t.Context())
	return head.Last
}

func (h *history) records(n int) []fact.Record {
	return modelFamilies[h.IntN(len(modelFamilies))](1+h.IntN(50_000), n)
}

func (h *history) batch() (b eventlog.Batch) {
	if len(h.batches) > 0 && h.IntN(4) == 0 { // a fold derives lost facts again
		return h.batches[len(h.batches)-1-h.IntN(min(8, len(h.batches)))]
	}
	for range 1 + h.IntN(2)*h.IntN(4) {
		b.Records = append(b.Records, h.records(1+h.IntN(4))...)
	}
	if h.IntN(40) == 0 { // with traces, this needs several messages
		b.Records = append(b.Records, h.records(150)...)
	}
	if h.IntN(2) == 0 {
		for range b.Records {
			b.Traces = append(b.Traces, []string{"", fmt.Sprintf("00-%032x-%016x-01", h.Uint64(), h.Uint64())}[h.IntN(2)])
		}
	}
	return b
}

func (h *history) append(log eventlog.Log) {
	b := h.batch()
	b.Fences = map[fact.Family]fact.Seq{}
	for range h.IntN(3) {
		family := b.Records[h.IntN(len(b.Records))].Fact.Family()
		last, _, _ := h.model.LastOf(h.t.Context(), family)
		switch b.Fences[family] = last.Seq; h.IntN(8) {
		case 0:
			b.Fences[family] = max(last.Seq, 1) - 1
		case 1, 2:
			b.Fences[family] = h.ends[len(h.ends)-1-h.IntN(min(8, len(h.ends)))]
		}
	}
	want, wantErr := h.model.Append(h.t.Context(), b)
	got, err := log.Append(h.t.Context(), b)
	if got != want || !errors.Is(err, wantErr) {
		h.t.Fatalf("Append with fences %v: got %d, %v, want %d, %v", b.Fences, got, err, want, wantErr)
	}
	if err == nil {
		h.batches, h.ends = append(h.batches, b), append(h.ends, got)
	}
}

// same makes a call on the log and on the model, and compares the results except for their stored times.
func (h *history) same(name string, log eventlog.Log, call func(eventlog.Log) (eventlog.Message, bool, error)) {
	want, wantFound, _ := call(h.model)
	got, found, err := call(log)
	if err != nil || found != wantFound || !sameFact(got, want) {
		h.t.Fatalf("%s: got %+v, %v, %v, want %+v, %v", name, got, found, err, want, wantFound)
	}
}

func sameFact(a, b eventlog.Message) bool {
	return a.Seq == b.Seq && a.Family == b.Family && a.Trace == b.Trace && bytes.Equal(a.Payload, b.Payload)
}

// wantNext compares a reader's next facts with those of the model after a sequence, and up to another.
func (h *history) wantNext(r eventlog.Reader, after, to fact.Seq) {
	for _, got := range readN(h.t, r, after+1, int(to-after)) {
		if want, _, _ := h.model.At(h.t.Context(), got.Seq); !sameFact(got, want) {
			h.t.Fatalf("Next: got %+v, want %+v", got, want)
		}
	}
}

// read reads from a position, which is usually inside a message. Another handle finds it, and leaves this one's index as it is.
func (h *history) read(log eventlog.Log) {
	after := fact.Seq(h.IntN(int(h.end()) + 1))
	r, err := log.Read(h.t.Context(), positionBefore(h.t, openLog(h.t, h.nc, games), after+1))
	if err != nil {
		h.t.Fatalf("Read after %d: %v", after, err)
	}
	defer r.Close()
	h.wantNext(r, after, min(after+20, h.end()))
}

// follow reads to the end with the first handle, whose writers then use the shared reader.
func (h *history) follow() {
	if h.follower == nil {
		if h.IntN(2) == 0 { // the marks before this position stay stale
			h.followed = h.end()
		}
		h.follower = reader(h.t, h.handles[0], h.followed+1)
	}
	h.wantNext(h.follower, h.followed, h.end())
	h.followed = h.end()
	until(h.t, "the reader is shared", func() bool { return eventlog.Share(h.follower) })
}

func (h *history) loseTail() {
	h.rollBack()
	h.model.Truncate(h.kept)
	if h.follower != nil {
		until(h.t, "the reader has lost its position", func() bool { return h.follower.Err() != nil })
	}
	h.follower, h.followed, h.rollBack = nil, min(h.followed, h.kept), nil
}
