package social

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// adjacentHalves is a tap service for a log in which the two halves of each friendship are adjacent.
type adjacentHalves struct{ tapv1.TapServiceClient }

func (adjacentHalves) GetFriendship(_ context.Context, req *tapv1.GetFriendshipRequest, _ ...grpc.CallOption) (*tapv1.GetFriendshipResponse, error) {
	return tapv1.GetFriendshipResponse_builder{FirstHalf: req.GetFriendship() - 1, SecondHalf: req.GetFriendship()}.Build(), nil
}

// meetingLog is a log with a settable clock. It counts reads, and can fail or stall them.
type meetingLog struct {
	eventlog.Log
	now            fact.UnixMilli
	reads          atomic.Int64
	fails, stalled bool
}

func newMeetingLog() *meetingLog {
	l := &meetingLog{}
	l.Log = eventlog.NewMemory(func() fact.UnixMilli { return l.now }, eventlog.Faults{})
	return l
}

func (l *meetingLog) At(ctx context.Context, seq fact.Seq) (eventlog.Message, bool, error) {
	l.reads.Add(1)
	if l.stalled {
		<-ctx.Done()
	}
	if l.fails || l.stalled {
		return eventlog.Message{}, false, eventlog.ErrUnreachable
	}
	return l.Log.At(ctx, seq)
}

// firstStored is when meetingLog stores each first half. The second half follows a day later.
const firstStored = fact.UnixMilli(1_800_000_000_000)

// befriend appends two halves with these signed times.
func (l *meetingLog) befriend(t *testing.T, first, second fact.UnixMilli) *tapv1.Friend {
	t.Helper()
	var seq fact.Seq
	for i, signed := range []fact.UnixMilli{first, second} {
		l.now = firstStored.Add(time.Duration(i) * 24 * time.Hour)
		half := fact.HalfReported{Half: fact.Half{Pin: fact.PinID{1}, Peer: fact.PinID{2}, Counter: 1, Link: fact.LinkWire, Time: signed}}
		var err error
		if seq, err = l.Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: half}}}); err != nil {
			t.Fatal(err)
		}
	}
	return tapv1.Friend_builder{Friendship: uint64(seq)}.Build()
}

func TestMeetingTime(t *testing.T) {
	at := firstStored.Add
	for name, c := range map[string]struct{ first, second, want fact.UnixMilli }{
		"both phones were offline":        {at(-5 * time.Hour), at(-5*time.Hour + time.Second), at(-5 * time.Hour)},
		"the request was accepted later":  {at(-time.Second), at(23 * time.Hour), at(-time.Second)},
		"the first clock was never set":   {0, at(-time.Hour), at(-time.Hour)},
		"the first clock is a year slow":  {at(-365 * 24 * time.Hour), at(-time.Hour), at(-time.Hour)},
		"the first clock is fast":         {at(5 * time.Minute), at(23 * time.Hour), firstStored},
		"neither clock was set":           {0, 0, firstStored},
		"both clocks are far in the past": {1, 1, firstStored},
	} {
		log := newMeetingLog()
		friend := log.befriend(t, c.first, c.second)
		err := newMeetings(log).fill(t.Context(), adjacentHalves{}, []*tapv1.Friend{friend})
		if err != nil || friend.GetMetMs() != int64(c.want) {
			t.Errorf("%s: got %d, %v, want %d", name, friend.GetMetMs(), err, c.want)
		}
	}
}

// TestMeetingTimesCache checks what a full page costs, and that an outage loses only the times that are not cached.
func TestMeetingTimesCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := newMeetingLog()
		m := newMeetings(log)
		friends := make([]*tapv1.Friend, 500)
		for i := range friends {
			friends[i] = log.befriend(t, firstStored-fact.UnixMilli(i), 0)
		}
		// check fills the page from index first on, and expects times from index known on.
		check := func(what string, first, known int, maxReads int64) {
			t.Helper()
			log.reads.Store(0)
			for _, f := range friends {
				f.SetMetMs(0)
			}
			began := time.Now()
			err := m.fill(t.Context(), adjacentHalves{}, friends[first:])
			if (err != nil) != (known > first) || log.reads.Load() > maxReads || time.Since(began) > meetingsTimeout {
				t.Errorf("%s: got %v after %v and %d reads, want at most %d", what, err, time.Since(began), log.reads.Load(), maxReads)
			}
			for i, f := range friends {
				want := int64(firstStored) - int64(i)
				if i < known {
					want = 0
				}
				if f.GetMetMs() != want {
					t.Fatalf("%s: friend %d met at %d, want %d", what, i, f.GetMetMs(), want)
				}
			}
		}
		check("the older friends", 400, 400, 100)
		log.fails = true
		check("an unavailable log", 0, 400, 400)
		log.fails, log.stalled = false, true
		check("a stalled log", 0, 400, 2*meetingLookups)
		log.stalled = false
		check("after the outage", 0, 0, 400)
		check("a cached page", 0, 0, 0)
	})
}
