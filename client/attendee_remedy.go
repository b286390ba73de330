package client

import (
	"fmt"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// remedies tell an attendee what to do about a refusal. The server's messages about codes include their own remedy.
var remedies = map[gatewayv1.Reason]string{
	gatewayv1.Reason_REASON_TOO_MANY_PINS: "ask the organiser for an invitation, or to raise --guest-pins",
	gatewayv1.Reason_REASON_RETIRED_PIN:   "get a new link from the help desk, and join with a new directory",
	gatewayv1.Reason_REASON_SESSION_ENDED: "join again with the same directory to sign in",
	gatewayv1.Reason_REASON_QR_TAPS_OFF:   "ask the organiser to enable QR taps in the rules",
	gatewayv1.Reason_REASON_UNKNOWN_PEER:  "the QR code is from another event or is no longer in use, so ask for a new one",
	gatewayv1.Reason_REASON_CLOSED:        "taps count only while the event is open, so check its dates",
	gatewayv1.Reason_REASON_SUSPENDED:     "ask the help desk",
}

// explain adds the failed operation and any remedy to an error. It returns nil for nil.
func explain(operation string, err error) error {
	if err == nil {
		return nil
	}
	remedy := remedies[ReasonOf(err)]
	if SpentCodeOf(err).Joined {
		remedy = "if this app joined, use the same directory again"
	}
	if remedy == "" || pinReportedLost(err) {
		return fmt.Errorf("%s: %w", operation, err)
	}
	return fmt.Errorf("%s: %w; %s", operation, err, remedy)
}
