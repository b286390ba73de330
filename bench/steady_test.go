package main

import (
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	gatelimits "pinfold/internal/security/limits"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestSteadyFitsCallerLimits checks that the gateway admits all of one wearer's reads even if none of them has finished. The steady
// load saturates a small machine, and its backlog would otherwise end the measurement with RATE_LIMITED.
func TestSteadyFitsCallerLimits(t *testing.T) {
	for name, s := range map[string]scale{"whole": whole, "short": short} {
		calls := gatelimits.NewCallsWithClock(func() time.Duration { return time.Hour })
		for i := 0; i < int(readsLoad*s.steady.Seconds()); i += s.watching {
			if _, err := calls.Enter(t.Context(), gatelimits.Session(fact.SessionID{}), gatewayv1.GatewayService_GetFace_FullMethodName); err != nil {
				t.Fatalf("%s scale, read %d of one wearer: %v", name, i/s.watching+1, err)
			}
		}
	}
}
