package rpcerr

import (
	"testing"

	"google.golang.org/grpc/codes"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestRefusalCodes: what a whole call is refused with. Only what can pass is no fault of the caller.
func TestRefusalCodes(t *testing.T) {
	for reason, want := range map[gateway.Reason]codes.Code{
		gateway.Malformed:        codes.InvalidArgument,
		gateway.BadSignature:     codes.InvalidArgument,
		gateway.KeyMismatch:      codes.InvalidArgument,
		gateway.UnknownPin:       codes.FailedPrecondition,
		gateway.RetiredPin:       codes.FailedPrecondition,
		gateway.ChallengeExpired: codes.FailedPrecondition,
		gateway.PairedElsewhere:  codes.AlreadyExists,
	} {
		gatewaytest.WantError(t, FromRefusal(&gateway.Refusal{Reason: reason, Detail: "x"}), want, gatewayv1.Reason(reason))
	}
}
