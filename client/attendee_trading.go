package client

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// Editions is like [Gateway.Editions], with retries.
func (a *Attendee) Editions(ctx context.Context) (*gatewayv1.Editions, error) {
	return trade(ctx, a, "list editions", func(ctx context.Context, _ *Session) (*gatewayv1.Editions, error) { return a.gateway.Editions(ctx) })
}

// Holdings is like [Session.Holdings], with retries. To follow changes, use [Attendee.UpdatesWithTrading].
func (a *Attendee) Holdings(ctx context.Context) (*rewardsv1.Holdings, error) {
	return trade(ctx, a, "read holdings", func(ctx context.Context, s *Session) (*rewardsv1.Holdings, error) { return s.Holdings(ctx, 0) })
}

// Spares is like [Session.Spares], with retries.
func (a *Attendee) Spares(ctx context.Context) ([]*rewardsv1.Spares, error) {
	return trade(ctx, a, "list spares", func(ctx context.Context, s *Session) ([]*rewardsv1.Spares, error) { return s.Spares(ctx, 0) })
}

// OpenPack is like [Session.OpenPack], with retries. A retry never opens a second pack.
func (a *Attendee) OpenPack(ctx context.Context, pack uint32) ([]*logv1.Copy, error) {
	return trade(ctx, a, "open pack", func(ctx context.Context, s *Session) ([]*logv1.Copy, error) { return s.OpenPack(ctx, pack) })
}

// VisitPlace is like [Session.VisitPlace], with retries. After a retry, a first visit can have "again" set.
func (a *Attendee) VisitPlace(ctx context.Context, sign string) (*gatewayv1.VisitPlaceResponse, error) {
	return trade(ctx, a, "visit place", func(ctx context.Context, s *Session) (*gatewayv1.VisitPlaceResponse, error) {
		return s.VisitPlace(ctx, sign)
	})
}

// VisitPlaceAt is like [Session.VisitPlaceAt], with retries.
func (a *Attendee) VisitPlaceAt(ctx context.Context, sign string, scanned time.Time) (*gatewayv1.VisitPlaceResponse, error) {
	return trade(ctx, a, "visit place", func(ctx context.Context, s *Session) (*gatewayv1.VisitPlaceResponse, error) {
		return s.VisitPlaceAt(ctx, sign, scanned)
	})
}

// MakeOffer is like [Session.MakeOffer], with retries. If the friend answers before a retry, it returns the answered offer.
func (a *Attendee) MakeOffer(ctx context.Context, friend WearerID, own *logv1.Copy, wanted uint32) (*rewardsv1.TradeOffer, error) {
	attempts, requestID := 0, rand.Text()
	return trade(ctx, a, "make offer", func(ctx context.Context, s *Session) (*rewardsv1.TradeOffer, error) {
		offer, refusal := s.MakeOfferOnce(ctx, requestID, friend, own, wanted)
		if attempts++; attempts == 1 || TradeRefusalOf(refusal) != logv1.TradeRefusal_TRADE_REFUSAL_NOT_OWNER {
			return offer, refusal
		}
		holdings, err := s.Holdings(ctx, 0) // an earlier gateway ignores the request id
		if err != nil {
			return nil, err
		}
		for _, t := range slices.Backward(holdings.GetTrades()) {
			if t.GetRecipient() == friend.String() && proto.Equal(t.GetCopy(), own) && t.GetWanted() == wanted {
				return t, nil
			}
		}
		return nil, refusal
	})
}

// AcceptOffer is like [Session.AcceptOffer], with retries.
func (a *Attendee) AcceptOffer(ctx context.Context, offer uint64) (*rewardsv1.TradeOffer, error) {
	return trade(ctx, a, "accept offer", func(ctx context.Context, s *Session) (*rewardsv1.TradeOffer, error) { return s.AcceptOffer(ctx, offer) })
}

// EndOffer declines or withdraws an offer like [Session.EndOffer], with retries.
func (a *Attendee) EndOffer(ctx context.Context, offer uint64) error {
	_, err := trade(ctx, a, "end offer", func(ctx context.Context, s *Session) (any, error) { return nil, s.EndOffer(ctx, offer) })
	return err
}

// DrawEdition is like [Session.DrawEdition], with retries.
func (a *Attendee) DrawEdition(ctx context.Context, edition uint32) (svg string, err error) {
	return trade(ctx, a, "draw edition", func(ctx context.Context, s *Session) (string, error) { return s.DrawEdition(ctx, edition) })
}

// trade makes a trading call with [Attendee.Do], and names the operation in its error.
func trade[T any](ctx context.Context, a *Attendee, operation string, call func(context.Context, *Session) (T, error)) (result T, err error) {
	err = a.Do(ctx, func(ctx context.Context, s *Session) (err error) {
		result, err = call(ctx, s)
		return err
	})
	if reason := ReasonOf(err); reason == gatewayv1.Reason_REASON_CLOSED || reason == gatewayv1.Reason_REASON_SUSPENDED {
		return result, fmt.Errorf("%s: %w", operation, err) // the remedies are for taps
	}
	return result, explain(operation, err)
}
