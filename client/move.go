package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MoveAccount starts moving a new account to another phone pin. Use it for an attendee who joined in the wrong browser. An account can move
// only once, within an hour of joining.
//
// The invitation argument is the join code that created the account. For newCode, generate a code with [NewCode] and store it before the
// call. MoveAccount registers newCode as the account's move code. To complete the move, pass newCode to [Gateway.Redeem], which retires the
// account's first pin and clears the wearer's card.
//
// MoveAccount is idempotent. It fails with reason CODE_SPENT if the account cannot be moved. [SpentCodeOf] returns the details of that
// error.
func (g *Gateway) MoveAccount(ctx context.Context, invitation, newCode string) error {
	_, err := gatewayv1.NewMoveServiceClient(g.conn).MoveAccount(ctx, gatewayv1.MoveAccountRequest_builder{Code: invitation, NewCode: newCode}.Build())
	return callError(err)
}

// SpentCode holds the details of a CODE_SPENT error, which a gateway returns for a one-time code that can no longer be used. The fields
// report whether the code has created an account, and whether that account can be moved. Use [SpentCodeOf] to get a SpentCode from an
// error.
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
