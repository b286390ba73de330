package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MoveAccount prepares to move a new account to another phone pin, for an attendee who joined in the wrong browser. An account can move
// only once, within an hour of joining.
//
// The invitation argument is the join code that created the account. The newCode argument becomes the move code. Generate it with [NewCode]
// and store it before the call. To complete the move, pass newCode to [Gateway.Redeem]. Redeem then retires the account's first pin and
// clears the wearer's card.
//
// MoveAccount is idempotent. It fails with reason CODE_SPENT if the account cannot be moved: see [SpentCodeOf].
func (g *Gateway) MoveAccount(ctx context.Context, invitation, newCode string) error {
	_, err := gatewayv1.NewMoveServiceClient(g.conn).MoveAccount(ctx, gatewayv1.MoveAccountRequest_builder{Code: invitation, NewCode: newCode}.Build())
	return callError(err)
}

// SpentCode describes a one-time code that a gateway rejected with reason CODE_SPENT. It tells whether the code has already created an
// account, and whether that account can be moved. [SpentCodeOf] extracts it from the error.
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

// MovedAway reports whether a sign-in failed because the wearer's account has moved to another pin. See [Gateway.MoveAccount].
func MovedAway(err error) bool { return asError(err).telling["moved"] == "true" }
