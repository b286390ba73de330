package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MoveAccount prepares to move a new account to another phone pin, using the invitation with which the wearer joined. Generate newCode
// with [NewCode] and store it first, then pass it to [Gateway.Redeem]. The redemption retires the first pin and clears the card.
// MoveAccount is idempotent. It fails with CODE_SPENT if the account cannot move: see [SpentCodeOf].
func (g *Gateway) MoveAccount(ctx context.Context, invitation, newCode string) error {
	_, err := gatewayv1.NewMoveServiceClient(g.conn).MoveAccount(ctx, gatewayv1.MoveAccountRequest_builder{Code: invitation, NewCode: newCode}.Build())
	return callError(err)
}

// SpentCode describes a code that was refused with CODE_SPENT.
type SpentCode struct {
	// Joined is true if someone has joined with the code.
	Joined bool
	// Movable is true if [Gateway.MoveAccount] can move that account now.
	Movable bool
	// Own is true if the call was made in a session of that account.
	Own bool
}

// SpentCodeOf returns the details of a CODE_SPENT error. It returns the zero value for any other error.
func SpentCodeOf(err error) SpentCode {
	metadata := asError(err).telling
	return SpentCode{Joined: metadata["joined"] == "true", Movable: metadata["movable"] == "true", Own: metadata["own"] == "true"}
}

// MovedAway reports whether a pin could not open a session because its account has moved to another pin.
func MovedAway(err error) bool { return asError(err).telling["moved"] == "true" }
