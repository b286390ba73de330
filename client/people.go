package client

import (
	"context"
	"iter"
	"strconv"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// What a session does about other people, and about younger sessions of its own wearer.

// Pair returns the relationship between the session's wearer and another wearer: friends, blocked or neither. It is unrelated to pairing a
// pin. The result never reveals whether the other wearer has blocked the caller. A non-zero minSeq makes the call wait until the result
// reflects the log up to that sequence.
func (s *Session) Pair(ctx context.Context, other WearerID, minSeq uint64) (*gatewayv1.Pair, error) {
	p, err := s.calls.GetPair(ctx, gatewayv1.GetPairRequest_builder{Wearer: other.String(), MinSeq: minSeq}.Build())
	return p, callError(err)
}

// Unfriend ends the friendship with the given id, which comes from [Session.Friends]. It returns a log sequence. Pass that sequence as
// minSeq to any read that must reflect the change. Unfriend is idempotent, but fails with reason STALE if the two wearers have become
// friends again since that friendship ended.
//
// An earlier tap between the two wearers may reach the gateway after this call. To stop such a tap from restoring the friendship, set
// counter to the latest known counter of the session's pin (see [Pin.Counter]). The pin's halves up to and including that counter then
// cannot restore the friendship. Pass 0 if the counter is unknown.
func (s *Session) Unfriend(ctx context.Context, friendship uint64, counter Counter) (seq uint64, err error) {
	r, err := s.calls.Unfriend(ctx, gatewayv1.UnfriendRequest_builder{Friendship: friendship, Counter: uint32(counter)}.Build())
	return r.GetSeq(), callError(err)
}

// Block ends any friendship with another wearer and prevents a new one. The other wearer is not notified.
//
// The "after" argument stops Block from overriding a newer decision made in another app. Call [Session.Pair] before the wearer decides, and
// pass the last_block field of the result. Block fails with reason STALE if another app has blocked or unblocked the same person since the
// call to Pair.
//
// An earlier tap between the two wearers may reach the gateway after this call. To stop such a tap from restoring the friendship, set
// counter to the latest known counter of the session's pin (see [Pin.Counter]). The pin's halves up to and including that counter then
// cannot restore the friendship. Pass 0 if the counter is unknown.
func (s *Session) Block(ctx context.Context, other WearerID, after uint64, counter Counter) (*gatewayv1.Pair, error) {
	p, err := s.calls.Block(ctx, gatewayv1.BlockRequest_builder{Wearer: other.String(), After: after, Counter: uint32(counter)}.Build())
	return p, callError(err)
}

// Unblock removes the block on another wearer. The two become friends again only after a new tap.
//
// The "after" argument stops Unblock from overriding a newer decision made in another app. Call [Session.Pair] first, and pass the
// last_block field of the result. Unblock fails with reason STALE if another app has blocked or unblocked the same person since the call to
// Pair.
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

// Wait holds the id and due time of a delayed account action. The gateway delays sensitive actions that a young session requests. Until the
// due time, an older session of the same wearer can cancel the action with [Session.RefuseAct].
type Wait struct {
	Act string    // id of the act, as listed by [Session.Acts]
	Due UnixMilli // end of the delay, by the gateway's clock
}

// WaitOf reports whether err means that the gateway has delayed an account action. If so, it also returns the action's id and due time. The
// gateway delays the sensitive actions of a young session, and fails the call with reason YOUNG_SESSION.
//
// What happens at the due time depends on the action:
//
//   - Ending another session, reporting a pin lost and erasing the account run automatically.
//   - Pairing another pin, creating a one-time code and exporting the wearer's data require the app to repeat the call.
func WaitOf(err error) (w Wait, waits bool) {
	e := asError(err)
	if e.Reason != gatewayv1.Reason_REASON_YOUNG_SESSION {
		return Wait{}, false
	}
	due, err := strconv.ParseInt(e.telling["due_ms"], 10, 64)
	return Wait{Act: e.telling["act"], Due: UnixMilli(due)}, err == nil
}

// Acts lists the account actions that the wearer's young sessions have requested, so that the wearer can review them.
//
// The list includes sensitive actions, which the gateway delays and which [Session.RefuseAct] can cancel. It also includes actions from the
// last seven days that needed no delay, such as changing the card. The list is sorted by the time at which each action is due or was
// performed, earliest first.
func (s *Session) Acts(ctx context.Context) ([]*gatewayv1.Act, error) {
	r, err := s.calls.ListActs(ctx, &gatewayv1.ListActsRequest{})
	return r.GetActs(), callError(err)
}

// RefuseAct permanently cancels a delayed account action that a younger session requested. The act argument is an id from [Session.Acts].
// RefuseAct is idempotent. It fails with reason STALE if the action has already started. The younger session stays open: use
// [Session.EndOther] to end that session.
func (s *Session) RefuseAct(ctx context.Context, act string) error {
	_, err := s.calls.RefuseAct(ctx, gatewayv1.RefuseActRequest_builder{Id: act}.Build())
	return callError(err)
}
