package social

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/recent"
)

const (
	// meetingsTimeout limits how long one page of friends waits for the log. Times read until then are cached for the next call.
	meetingsTimeout = 2 * time.Second
	// meetingsCached sizes the cache, which holds up to twice as many times in about 20 MB.
	meetingsCached = 1 << 18
	// meetingLookups limits the concurrent lookups of all callers together.
	meetingLookups = 16
)

// meetings finds the meeting times that a friends list lacks. It searches the log only if the tap service has not stored a time, which
// happens for friendships in a view from an earlier release. A time never changes, so it is cached.
type meetings struct {
	log   eventlog.Log
	times *recent.Cache[uint64, fact.UnixMilli] // by friendship
	slots chan struct{}                         // holds one token per running lookup

	messages eventlog.LookupCache // the halves of many wearers' friends can be in one message
}

func newMeetings(log eventlog.Log) *meetings {
	return &meetings{log: log, times: recent.New[uint64, fact.UnixMilli](meetingsCached), slots: make(chan struct{}, meetingLookups)}
}

// AddMeetingTimes sets met_ms for each friend who has none. The time stays 0 if the log or the tap service is unavailable.
func (h *Handler) AddMeetingTimes(ctx context.Context, friends []*tapv1.Friend) {
	friends = slices.DeleteFunc(slices.Clone(friends), func(f *tapv1.Friend) bool { return f.GetMetMs() != 0 })
	if len(friends) == 0 {
		return
	}
	if err := h.meetings.fill(ctx, h.Services.Tap, friends); err != nil {
		h.Logger.Debug("some meeting times could not be read", "error", err)
	}
}

// fill sets met_ms for each friend. After the first failed lookup it only uses the cache.
func (m *meetings) fill(ctx context.Context, taps tapv1.TapServiceClient, friends []*tapv1.Friend) error {
	ctx, cancel := context.WithTimeout(m.messages.Context(ctx), meetingsTimeout)
	defer cancel()
	group, ctx := serve.NewGroup(ctx)
	for _, f := range friends {
		if met, cached := m.times.Get(f.GetFriendship()); cached {
			f.SetMetMs(int64(met))
			continue
		}
		if ctx.Err() != nil {
			continue
		}
		select {
		case m.slots <- struct{}{}:
		case <-ctx.Done():
			continue
		}
		group.Go(func() error {
			defer func() { <-m.slots }()
			met, err := m.lookUp(ctx, taps, f.GetFriendship())
			if err == nil {
				m.times.Put(f.GetFriendship(), met)
				f.SetMetMs(int64(met))
			}
			return err
		})
	}
	return group.Wait()
}

// lookUp returns the tap service's time, or else computes it in the same way from the halves.
func (m *meetings) lookUp(ctx context.Context, taps tapv1.TapServiceClient, friendship uint64) (fact.UnixMilli, error) {
	f, err := taps.GetFriendship(ctx, tapv1.GetFriendshipRequest_builder{Friendship: friendship, MinSeq: friendship}.Build())
	if err != nil || f.GetMetMs() != 0 {
		return fact.UnixMilli(f.GetMetMs()), err
	}
	signed, stored, err := m.half(ctx, f.GetFirstHalf())
	if err == nil && !statement.PlausibleMeeting(signed, stored) {
		signed, _, err = m.half(ctx, f.GetSecondHalf())
	}
	if !statement.PlausibleMeeting(signed, stored) {
		return stored, err
	}
	return signed, err
}

// half returns when the half at seq was signed, by its author's clock, and when the log stored it.
func (m *meetings) half(ctx context.Context, seq uint64) (signed, stored fact.UnixMilli, err error) {
	message, found, err := m.log.At(ctx, fact.Seq(seq))
	if err != nil {
		return 0, 0, err
	}
	if found {
		entry, err := message.Decode()
		if err != nil {
			return 0, 0, err
		}
		if reported, ok := entry.Fact.(fact.HalfReported); ok {
			return reported.Half.Time, entry.Stored, nil
		}
	}
	return 0, 0, fmt.Errorf("the log has no half at sequence %d", seq)
}
