//go:build long || docker

package harness

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Load is a group of people who tap continuously and deliver each tap at once.
type Load struct {
	World    *Fixture
	receipts *Receipts
	stop     func()

	written, seen rests
	last          atomic.Uint64 // the highest sequence that was accepted
}

// rests notes the longest time between two events.
type rests struct {
	mu      sync.Mutex
	begun   time.Time // when it began to measure
	at      time.Time // of the last event
	rested  time.Time // when the last rest that people notice was over
	longest time.Duration
}

// noticed is how long a rest is that people notice.
const noticed = 500 * time.Millisecond

func (r *rests) event() {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	rest := now.Sub(r.at)
	if rest > noticed {
		r.rested = now
	}
	r.longest, r.at = max(r.longest, rest), now
}

func (r *rests) begin() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.begun = time.Now()
	r.longest, r.at, r.rested = 0, r.begun, r.begun
}

// calm reports whether there was no rest for that long that people notice.
func (r *rests) calm(d time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.rested) > d && time.Since(r.at) < noticed
}

func (r *rests) since(then time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.at.After(then)
}

func (r *rests) most() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.longest
}

// Stall is for how long there was none of them at most.
type Stall struct{ Writes, Reads time.Duration }

// Row formats the stall times for a table.
func (r Stall) Row() []string { return []string{Seconds(r.Writes), Seconds(r.Reads)} }

// Seconds formats a duration for a table.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// Table formats rows with aligned columns.
func Table(rows [][]string) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	_ = w.Flush()
	return text.String()
}

const (
	loadPhones = 16
	loadPause  = 50 * time.Millisecond // from one tap of a person to the next, and from one try to the next
	LoadCall   = 5 * time.Second       // what a phone gives a call
)

// StartLoad starts tapping through the fixture's gateways.
func StartLoad(t *testing.T, w *Fixture) *Load {
	t.Helper()
	l := &Load{World: w, receipts: NewReceipts()}
	people := make([]*Person, 4*loadPhones)
	for i := range people {
		people[i] = NewPerson(i)
	}
	l.World.Enrol(t, people...)
	ctx, cancel := context.WithCancel(t.Context())
	var group sync.WaitGroup
	for phone := range loadPhones {
		group.Go(func() { l.phone(ctx, t, rand.New(rand.NewPCG(1, uint64(phone))), people[4*phone:4*phone+4]) })
	}
	group.Go(func() { l.look(ctx, people[0]) })
	l.stop = sync.OnceFunc(func() { cancel(); group.Wait() })
	t.Cleanup(l.stop)
	return l
}

// phone lets its people tap and delivers both halves, until they are accepted.
func (l *Load) phone(ctx context.Context, t *testing.T, rng *rand.Rand, people []*Person) {
	for pause(ctx) {
		i := rng.IntN(len(people))
		a, b := people[i], people[(i+1+rng.IntN(len(people)-1))%len(people)]
		halfA, halfB := TapPins(t, a, b)
		for accepted := false; !accepted && ctx.Err() == nil; {
			call, cancel := context.WithTimeout(ctx, LoadCall)
			r, err := l.World.Deliver(call, a.Pin, halfA, halfB)
			cancel()
			accepted = err == nil
			for i, answer := range r.GetAnswers() {
				accepted = accepted && answer.GetStatus() != gatewayv1.Status_STATUS_REFUSED
				l.receipts.Answered([][]byte{halfA.Statement, halfB.Statement}[i], answer)
			}
			if !accepted {
				pause(ctx)
				continue
			}
			l.written.event()
			l.last.Store(max(l.last.Load(), r.GetSeq()))
		}
	}
}

// look reads a face that reflects all that was written, over and over.
func (l *Load) look(ctx context.Context, p *Person) {
	for pause(ctx) {
		call, cancel := context.WithTimeout(ctx, LoadCall)
		_, err := l.World.API.GetFace(call, gatewayv1.GetFaceRequest_builder{Wearer: p.Wearer.String(), MinSeq: l.last.Load()}.Build())
		cancel()
		if err == nil {
			l.seen.event()
		}
	}
}

func pause(ctx context.Context) bool {
	select {
	case <-time.After(loadPause):
		return true
	case <-ctx.Done():
		return false
	}
}

// calm is how long writes and reads go on without a rest before something is over.
const calm = 5 * time.Second

// lull is how long that may take, on a machine that is slow by itself.
const lull = time.Minute

// Measure injects a fault, waits for recovery, and returns the longest stall of writes and of reads.
func (l *Load) Measure(t *testing.T, do func()) Stall {
	t.Helper()
	l.written.begin()
	l.seen.begin()
	do()
	for done := time.Now(); !l.written.calm(calm) || !l.seen.calm(calm); pause(t.Context()) {
		if time.Since(done) < lull {
			continue
		}
		if !l.written.since(done) || !l.seen.since(done) {
			if time.Since(done) > Timeout {
				t.Fatalf("nothing was written, or nothing of it read, in %v", Timeout)
			}
			continue
		}
		t.Logf("writes and reads go on, and not calmly, after %v", lull)
		break
	}
	return Stall{l.written.most(), l.seen.most()}
}

// Stop stops the load and returns its receipts.
func (l *Load) Stop() *Receipts {
	l.stop()
	return l.receipts
}
