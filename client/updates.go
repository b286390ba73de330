package client

import (
	"context"
	"iter"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Updates yields the wearer's current state, and then the new state after each change, until the caller stops or ctx is done. It subscribes
// to the given topics, or to all except [TopicEditions] and [TopicHoldings] if none are given.
//
// The "from" argument lets an app resume without downloading everything again. Pass an earlier state of this session, and the gateway sends
// only the topics that have changed since. Pass the zero State to receive everything.
//
// Updates yields each error together with the latest state. If the error is transient (see [Passes]) and the caller keeps iterating,
// Updates reconnects after a backoff of up to 1 s and catches up. Any other error, such as SESSION_ENDED, ends the iteration. An expired
// access token is renewed without an error.
func (s *Session) Updates(ctx context.Context, from State, topics ...Topic) iter.Seq2[State, error] {
	return s.updates(ctx, from, subscription{topics: topics})
}

// UpdatesWithBadges is like [Session.Updates], but also tells the gateway that the app handles badge requests. A badge request is a tap
// request from someone who scanned the wearer's badge. Use UpdatesWithBadges if the app accepts badge requests with [Pin.AcceptBadge].
//
// If the session uses a phone pin, the gateway directs future badge requests to that pin. It continues to do so while the app is closed.
func (s *Session) UpdatesWithBadges(ctx context.Context, from State, topics ...Topic) iter.Seq2[State, error] {
	return s.updates(ctx, from, subscription{topics: topics, badgeRequests: true})
}

type subscription struct {
	topics        []Topic
	badgeRequests bool
}

// withoutTrading returns the subscription for a gateway that rejects the trading topics, and whether it differs.
func (to subscription) withoutTrading() (subscription, bool) {
	others := slices.DeleteFunc(slices.Clone(to.topics), func(t Topic) bool { return t == TopicEditions || t == TopicHoldings })
	differs := len(others) < len(to.topics)
	if to.topics = others; len(others) == 0 {
		to.topics = []Topic{TopicBrand} // it has no data, whereas an empty list would select the default topics
	}
	return to, differs
}

func (s *Session) updates(ctx context.Context, from State, to subscription) iter.Seq2[State, error] {
	return func(yield func(State, error) bool) {
		state := from
		var renewed time.Time
		for failures, again := 0, false; ; again = true {
			began := time.Now()
			err := s.streamUpdates(ctx, &state, to, again, yield)
			if older, differs := to.withoutTrading(); differs && ReasonOf(err) == gatewayv1.Reason_REASON_MALFORMED {
				err = s.streamUpdates(ctx, &state, older, again, yield)
			}
			if noToken(err) && time.Since(renewed) > callTimeout { // a second refusal so soon is not an expiry
				renewed = time.Now()
				continue
			}
			if time.Since(began) > callBackoff.Max {
				failures = 0
			}
			state.Changed = Changes{}
			if err == nil || over(ctx) || !yield(state, err) || !Passes(err) || !callBackoff.Wait(ctx, failures) {
				return
			}
			failures++
		}
	}
}

// streamUpdates applies one stream's updates to the state. It returns nil if the caller stops.
func (s *Session) streamUpdates(ctx context.Context, state *State, to subscription, await bool, yield func(State, error) bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	request := gatewayv1.WatchUpdatesRequest_builder{
		Versions: state.Versions, MinSeq: state.Seq, Epoch: state.Epoch, BadgeRequests: to.badgeRequests, ResumeFriends: true,
	}
	for _, topic := range to.topics {
		request.Topics = append(request.Topics, string(topic))
	}
	stream, err := gatewayv1.NewUpdateServiceClient(s).WatchUpdates(ctx, request.Build(), grpc.WaitForReady(await))
	if err != nil {
		return callError(err)
	}
	for {
		update, err := receiveWhole(stream)
		if err != nil {
			return callError(err)
		}
		if *state = state.with(update); !yield(*state, nil) {
			return nil
		}
	}
}

// receiveWhole receives the next update, and merges any that continue its lists into it.
func receiveWhole(stream grpc.ServerStreamingClient[gatewayv1.Update]) (*gatewayv1.Update, error) {
	whole, err := stream.Recv()
	for last := whole; err == nil && (last.GetFriends().GetMore() || last.GetRequests().GetMore()); {
		if last, err = stream.Recv(); err == nil {
			proto.Merge(whole, last)
		}
	}
	return whole, err
}
