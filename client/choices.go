package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// WearCopy shows one of the wearer's trading pins instead of their design, until it is traded away or [Session.SetDesign] is called. A nil
// copy takes the pin off. Friends see the copy's number, which identifies its owner in the log. [Session.Holdings] returns the choice.
func (s *Session) WearCopy(ctx context.Context, own *logv1.Copy) error {
	_, err := tradingCommand(gatewayv1.NewParticipantServiceClient(s).WearCopy(ctx, gatewayv1.WearCopyRequest_builder{Copy: own}.Build()))
	return err
}

// MarkForTrade sets whether a copy counts as a spare even if it is the wearer's only one. The mark ends when the copy is traded away.
func (s *Session) MarkForTrade(ctx context.Context, own *logv1.Copy, forTrade bool) error {
	req := gatewayv1.MarkForTradeRequest_builder{Copy: own, ForTrade: forTrade}
	_, err := tradingCommand(gatewayv1.NewParticipantServiceClient(s).MarkForTrade(ctx, req.Build()))
	return err
}

// WearCopy is like [Session.WearCopy], with retries.
func (a *Attendee) WearCopy(ctx context.Context, own *logv1.Copy) error {
	_, err := trade(ctx, a, "wear copy", func(ctx context.Context, s *Session) (any, error) { return nil, s.WearCopy(ctx, own) })
	return err
}

// MarkForTrade is like [Session.MarkForTrade], with retries.
func (a *Attendee) MarkForTrade(ctx context.Context, own *logv1.Copy, forTrade bool) error {
	_, err := trade(ctx, a, "mark for trade", func(ctx context.Context, s *Session) (any, error) { return nil, s.MarkForTrade(ctx, own, forTrade) })
	return err
}
