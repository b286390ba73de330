package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MoveAccount prepares to move a newly created account to another phone pin. The invitation argument is the join code that created the
// account. Generate newCode with [NewCode] and store it before the call. Afterwards, pass newCode to [Gateway.Redeem], which completes the
// move, retires the first pin and clears the card.
//
// MoveAccount is idempotent. It fails with reason CODE_SPENT if the account cannot be moved: see [SpentCodeOf].
func (g *Gateway) MoveAccount(ctx context.Context, invitation, newCode string) error {
	_, err := gatewayv1.NewMoveServiceClient(g.conn).MoveAccount(ctx, gatewayv1.MoveAccountRequest_builder{Code: invitation, NewCode: newCode}.Build())
	return callError(err)
}

// SpentCode holds the details of a CODE_SPENT error, with which a gateway rejects a one-time code. See [SpentCodeOf].
type SpentCode struct {
	// Joined is true if someone has created an account with the code.
	Joined bool
	// Movable is true if [Gateway.MoveAccount] can currently move the account that was created with the code.
	Movable bool
	// Own is true if the failed call came from a session of the account that was created with the code.
	Own bool
}

// SpentCodeOf returns the details of a CODE_SPENT error. It returns the zero value for any other error.
func SpentCodeOf(err error) SpentCode {
	metadata := asError(err).telling
	return SpentCode{Joined: metadata["joined"] == "true", Movable: metadata["movable"] == "true", Own: metadata["own"] == "true"}
}

// MovedAway reports whether err means that a pin could not open a session because its account has moved to another pin.
func MovedAway(err error) bool { return asError(err).telling["moved"] == "true" }
