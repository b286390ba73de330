package client

import (
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// Updates yields the attendee's current state, and the new state after each change, until the caller stops or the context ends. Each
// state includes only the tap requests that were made with one of this attendee's QR links.
//
// Unlike [Session.Updates], it reconnects after a transient error without reporting it. Any error that it yields ends the sequence.
func (a *Attendee) Updates(ctx context.Context) iter.Seq2[State, error] { return a.updates(ctx) }

// UpdatesWithTrading is like [Attendee.Updates], but also fills State.Editions and State.Holdings. Both stay nil at a gateway from before
// trading.
func (a *Attendee) UpdatesWithTrading(ctx context.Context) iter.Seq2[State, error] {
	return a.updates(ctx, TopicFace, TopicAwards, TopicDays, TopicFriends, TopicRequests, TopicCard, TopicDesign, TopicAccount, TopicGames,
		TopicBrand, TopicEditions, TopicHoldings)
}

func (a *Attendee) updates(ctx context.Context, topics ...Topic) iter.Seq2[State, error] {
	return func(yield func(State, error) bool) {
		var received, shown State
		for failures := 0; ; {
			session := a.session.Load()
			var err error
			var firstUpdate time.Time
			before := received
			for received, err = range session.Updates(ctx, received, topics...) {
				if err != nil {
					break
				}
				if firstUpdate.IsZero() {
					firstUpdate = time.Now()
					if showsLoss(before, received) {
						a.resendAll(ctx)
					}
				}
				a.observeEpoch(received.Epoch)
				if shown = a.withOwnRequests(received, shown); !yield(shown, nil) {
					return
				}
			}
			if !firstUpdate.IsZero() && time.Since(firstUpdate) > callBackoff.Max {
				failures = 0
			}
			if ReasonOf(err) == gatewayv1.Reason_REASON_SESSION_ENDED {
				cause := err
				err = a.persist(ctx, func(ctx context.Context) error { return a.replaceSession(ctx, session, cause) })
			}
			if over(ctx) {
				return
			}
			if err != nil && !a.transient(err) && !noToken(err) {
				shown.Changed = Changes{}
				yield(shown, explain("watch updates", err))
				return
			}
			if !callBackoff.Wait(ctx, failures) {
				return
			}
			failures++
			logOutage(ctx, failures, err)
		}
	}
}

// showsLoss reports whether the first state after a reconnect suggests that the log was rolled back within its epoch. A friend is also
// missing if the friendship has ended meanwhile, but repeating a tap does not renew such a friendship.
func showsLoss(before, after State) bool {
	missing := func(wearer string) bool { return after.Friends[wearer] == nil }
	return before.Epoch == after.Epoch && (after.Seq < before.Seq || slices.ContainsFunc(after.Changed.Friends, missing))
}

// withOwnRequests removes the requests whose nonce this pin did not issue. Anyone who knows the pin's id can send such a request.
func (a *Attendee) withOwnRequests(state, previous State) State {
	state.Requests = maps.Clone(state.Requests)
	maps.DeleteFunc(state.Requests, func(_ string, request *gatewayv1.TapRequest) bool {
		_, issued := a.pin.Issued(request.GetPeerNonce())
		return !issued
	})
	state.Changed.Requests = slices.DeleteFunc(slices.Clone(state.Changed.Requests), func(wearer string) bool {
		return state.Requests[wearer] == nil && previous.Requests[wearer] == nil
	})
	return state
}

// ChangedFriends returns the friends who were added or changed since the previous state. For the first state, it returns all friends. It
// omits removed friends. To find those, look for ids in s.Changed.Friends that are missing from s.Friends.
func (s State) ChangedFriends() []*tapv1.Friend {
	var friends []*tapv1.Friend
	for _, wearer := range s.Changed.Friends {
		if friend, ok := s.Friends[wearer]; ok {
			friends = append(friends, friend)
		}
	}
	return friends
}
