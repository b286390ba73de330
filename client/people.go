package client

import (
	"context"
	"iter"
	"strconv"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// What a session does about other people, and about younger sessions of its own wearer.

// Pair returns the wearer's relationship with another wearer: friends, blocked or neither. The result never reveals whether the other
// wearer has blocked the caller. A non-zero minSeq makes the call wait until the result reflects the log up to that sequence.
func (s *Session) Pair(ctx context.Context, other WearerID, minSeq uint64) (*gatewayv1.Pair, error) {
	p, err := s.calls.GetPair(ctx, gatewayv1.GetPairRequest_builder{Wearer: other.String(), MinSeq: minSeq}.Build())
	return p, callError(err)
}

// Unfriend ends a friendship, identified by its id from [Session.Friends], and returns a log sequence that reflects the change. It is
// idempotent, but fails with reason STALE if that friendship has ended and the two wearers have since become friends again.
//
// The counter argument is the latest counter that the phone has seen from the session's pin, or 0 if unknown. Halves with that counter or a
// lower one cannot form the friendship again, even if they are delivered later.
func (s *Session) Unfriend(ctx context.Context, friendship uint64, counter Counter) (seq uint64, err error) {
	r, err := s.calls.Unfriend(ctx, gatewayv1.UnfriendRequest_builder{Friendship: friendship, Counter: uint32(counter)}.Build())
	return r.GetSeq(), callError(err)
}

// Block ends any friendship with another wearer and prevents a new one. The other wearer is not notified.
//
// The after argument is the last_block field from the [Session.Pair] result that the user saw. Block fails with reason STALE if another app
// has blocked or unblocked that wearer since then. The counter argument is the latest known counter of the session's pin, as for
// [Session.Unfriend].
func (s *Session) Block(ctx context.Context, other WearerID, after uint64, counter Counter) (*gatewayv1.Pair, error) {
	p, err := s.calls.Block(ctx, gatewayv1.BlockRequest_builder{Wearer: other.String(), After: after, Counter: uint32(counter)}.Build())
	return p, callError(err)
}

// Unblock removes the block on another wearer. The two become friends again only after a new tap. The after argument is the last_block
// field from [Session.Pair], and the call fails with reason STALE if that value is out of date.
func (s *Session) Unblock(ctx context.Context, other WearerID, after uint64) (*gatewayv1.Pair, error) {
	p, err := s.calls.Unblock(ctx, gatewayv1.UnblockRequest_builder{Wearer: other.String(), After: after}.Build())
	return p, callError(err)
}

// Blocked yields the people whom the wearer has blocked. An error ends the iteration. A non-zero minSeq makes the call wait until the list
// reflects the log up to that sequence.
func (s *Session) Blocked(ctx context.Context, minSeq uint64) iter.Seq2[*gatewayv1.Pair, error] {
	return func(yield func(*gatewayv1.Pair, error) bool) {
		b := gatewayv1.ListBlockedRequest_builder{MinSeq: minSeq, PageSize: 500}
		for {
			r, err := s.calls.ListBlocked(ctx, b.Build())
			if err != nil {
				yield(nil, callError(err))
				return
			}
			for _, p := range r.GetBlocked() {
				if !yield(p, nil) {
					return
				}
			}
			b.MinSeq = max(b.MinSeq, r.GetSeq()) // as in Friends
			if b.PageToken = r.GetNextPageToken(); b.PageToken == "" {
				return
			}
		}
	}
}

// Wait describes an act that is delayed because a young session requested it. Until the act is due, an older session of the same wearer can
// cancel it with [Session.RefuseAct].
type Wait struct {
	Act string    // id of the act, as listed by [Session.Acts]
	Due UnixMilli // end of the delay, by the gateway's clock
}

// WaitOf extracts the delayed act from an error with reason YOUNG_SESSION. For any other error, waits is false.
//
// Ending another session, reporting a pin lost and erasing the account run automatically when they are due. To pair another pin, create a
// one-time code or export the wearer's data, repeat the call after the due time.
func WaitOf(err error) (w Wait, waits bool) {
	e := asError(err)
	if e.Reason != gatewayv1.Reason_REASON_YOUNG_SESSION {
		return Wait{}, false
	}
	due, err := strconv.ParseInt(e.telling["due_ms"], 10, 64)
	return Wait{Act: e.telling["act"], Due: UnixMilli(due)}, err == nil
}

// Acts returns the acts that the wearer's young sessions have requested, ordered by due time. The list contains the delayed acts, and the
// acts of the last seven days that took effect immediately. Show the list to the wearer, who can cancel a delayed act with
// [Session.RefuseAct].
func (s *Session) Acts(ctx context.Context) ([]*gatewayv1.Act, error) {
	r, err := s.calls.ListActs(ctx, &gatewayv1.ListActsRequest{})
	return r.GetActs(), callError(err)
}

// RefuseAct permanently cancels a delayed act that a younger session requested. It is idempotent. It fails with reason STALE if the act has
// already started. The younger session stays open: use [Session.EndOther] to end it.
func (s *Session) RefuseAct(ctx context.Context, act string) error {
	_, err := s.calls.RefuseAct(ctx, gatewayv1.RefuseActRequest_builder{Id: act}.Build())
	return callError(err)
}
