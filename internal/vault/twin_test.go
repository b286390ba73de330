package vault

import (
	"context"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// twin is the bucket in memory, with all that its servers do wrong at times: answers that are lost, writes that are stored late, and
// servers that were cut off and answer on. It keeps every version that was ever written.
type twin struct {
	random  *dice
	faults  atomic.Bool
	late    sync.WaitGroup // writes on their way
	mu      sync.Mutex
	written []version // the first has revision 1
}

// lateSpread is how much longer than a second a late write may take.
const lateSpread = 5 * time.Second

type version struct {
	subject string
	header  nats.Header
	data    []byte
	before  uint64 // revision of the record before; 0 = none
	at      time.Time
}

// dice is a source of randomness for many goroutines.
type dice struct {
	mu sync.Mutex
	r  *rand.Rand
}

func (d *dice) n(n int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.r.IntN(n)
}

func (d *dice) upTo(most time.Duration) time.Duration { return time.Duration(d.n(int(most))) }

// link is what one vault has of the twin.
type link struct {
	*twin
	dead atomic.Bool // nothing comes through
}

func (l *link) connect(v *Vault) {
	v.send = func(ctx context.Context, m *nats.Msg) (*jetstream.PubAck, error) {
		revision, err := l.publish(ctx, m)
		return &jetstream.PubAck{Sequence: revision}, err
	}
	v.sendAll = l.publishAll
	v.last, v.follow = l.lastOf, func(ctx context.Context) error { return l.bring(ctx, v) }
}

func (l *link) publishAll(ctx context.Context, all []*nats.Msg) (uint64, error) {
	return l.publish(ctx, all...)
}

func (l *link) publish(ctx context.Context, all ...*nats.Msg) (revision uint64, err error) {
	rest(l.random.upTo(20 * time.Millisecond))
	fate := 0
	if l.faults.Load() {
		fate = l.random.n(30)
	}
	switch {
	case l.dead.Load(), fate == 1: // it never arrives
	case fate == 2: // nobody hears of it
		_, _ = l.store(all)
	case fate == 3: // it is stored when nobody expects it any more
		l.late.Go(func() {
			rest(time.Second + l.random.upTo(lateSpread))
			_, _ = l.store(all)
		})
	default:
		return l.store(all)
	}
	<-ctx.Done()
	return 0, nats.ErrTimeout
}

// store writes all or nothing.
func (t *twin) store(all []*nats.Msg) (uint64, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, m := range all {
		want := m.Header.Get(jetstream.ExpectedLastSubjSeqHeader)
		if want != "" && want != strconv.FormatUint(t.newest(m.Subject, uint64(len(t.written))), 10) {
			return 0, &jetstream.APIError{ErrorCode: jetstream.JSErrCodeStreamWrongLastSequence}
		}
	}
	for _, m := range all {
		t.written = append(t.written, version{m.Subject, m.Header, m.Data, t.newest(m.Subject, uint64(len(t.written))), time.Now()})
	}
	return uint64(len(t.written)), nil
}

// newest returns the last revision of the subject up to that one.
func (t *twin) newest(subject string, upTo uint64) uint64 {
	for n := upTo; n > 0; n-- {
		if t.written[n-1].subject == subject {
			return n
		}
	}
	return 0
}

// lastOf is answered by the leader, or by one who was that until a moment ago.
func (l *link) lastOf(ctx context.Context, subject string) (*jetstream.RawStreamMsg, error) {
	rest(l.random.upTo(10 * time.Millisecond))
	if l.dead.Load() || l.faults.Load() && l.random.n(30) == 0 {
		<-ctx.Done()
		return nil, nats.ErrTimeout
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.newest(subject, uint64(len(l.written)))
	if n > 0 && l.faults.Load() && time.Since(l.written[n-1].at) < 10*time.Second && l.random.n(8) == 0 {
		n = l.written[n-1].before
	}
	if n == 0 {
		return nil, jetstream.ErrMsgNotFound
	}
	m := l.written[n-1]
	return &jetstream.RawStreamMsg{Subject: subject, Sequence: n, Header: m.header, Data: m.data}, nil
}

// bring is a watch. Its server may be cut off for a while: it stays where it is, and says that there is no more.
func (l *link) bring(ctx context.Context, v *Vault) error {
	mem, position := newMemory(v.kinds), uint64(0)
	var cutOff time.Time
	for ctx.Err() == nil {
		l.mu.Lock()
		end := uint64(len(l.written))
		if time.Now().Before(cutOff) {
			end = position
		}
		type one struct {
			revision uint64
			version
		}
		var some []one
		newest := map[string]bool{}
		for n := end; n > position; n-- { // what was overwritten is passed over
			if m := l.written[n-1]; !newest[m.subject] {
				newest[m.subject] = true
				some = append(some, one{n, m})
			}
		}
		l.mu.Unlock()
		for i := len(some) - 1; i >= 0; i-- {
			m := some[i]
			v.bring(mem, strings.TrimPrefix(m.subject, v.subjects), entryOf(m.revision, m.header, m.data))
		}
		if position = end; !l.dead.Load() {
			v.reach(mem)
		}
		if l.faults.Load() {
			switch l.random.n(400) {
			case 0:
				cutOff = time.Now().Add(l.random.upTo(10 * time.Second))
			case 1:
				return nats.ErrConnectionClosed
			}
		}
		rest(5*time.Millisecond + l.random.upTo(50*time.Millisecond))
	}
	return ctx.Err()
}

// rest lets time pass that is not the machine's.
func rest(d time.Duration) { <-time.After(d) }
