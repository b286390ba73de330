package server

import (
	"context"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/gatewaytest"
	"pinfold/services/gateway/internal/organiser/event"
)

// TestStaffOnFullDisk does not run the vault, so it is stale, as it is when it cannot write.
func TestStaffOnFullDisk(t *testing.T) {
	var refusal error
	c := Config{Config: serve.Config{Games: gatewaytest.Games, Logger: gatewaytest.Logger}, Now: gatewaytest.Now, StorageRefusal: func() error { return refusal }}
	withVault(t)(&c)
	a, err := auth.Open(t.Context(), c.authOptions(1))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // ends the wait for the vault
	staff := event.New(event.Options{App: &core.App{Games: c.Games, Now: c.Now, Logger: c.Logger, Vault: a.Vault(), Auth: a}})
	for want, fault := range map[string]error{"LOG_UNAVAILABLE": nil, "LOG_FULL": serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_LOG_FULL, "full")} {
		refusal = fault
		if _, err := staff.InspectStaffLink(ctx, &gatewayv1.InspectStaffLinkRequest{}); serve.Reason(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
