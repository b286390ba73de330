package server

import (
	"context"
	"testing"

	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

// revokedAward is a rewards service whose wearers have one revoked background.
type revokedAward struct{ rewardsv1.RewardsServiceClient }

func (revokedAward) GetAwards(context.Context, *rewardsv1.GetAwardsRequest, ...grpc.CallOption) (*rewardsv1.GetAwardsResponse, error) {
	revoked := rewardsv1.Background_builder{Background: "judo", Revoked: true}.Build()
	return rewardsv1.GetAwardsResponse_builder{Backgrounds: []*rewardsv1.Background{revoked}}.Build(), nil
}

// settled is a tap service that has nothing left to derive.
type settled struct{ tapv1.TapServiceClient }

func (settled) Settle(context.Context, *tapv1.SettleRequest, ...grpc.CallOption) (*tapv1.SettleResponse, error) {
	return &tapv1.SettleResponse{}, nil
}

func TestRevokeAwardOutlastsAVaultOutage(t *testing.T) {
	f := startAccounts(t, 1)
	wearer, h := f.redeem(f.joinCode()).Wearer(), f.gateways[0].Handler
	h.Services.Rewards, h.Services.Tap = revokedAward{}, settled{}
	results := make(chan error, 2)
	results <- vault.ErrRetry
	results <- nil
	h.DropRevoked = func(context.Context, *vault.Vault, fact.WearerID, *rewardsv1.GetAwardsResponse) error {
		return <-results
	}
	_, err := h.RevokeAward(gatewaytest.AsOperator(t.Context()), gatewayv1.RevokeAwardRequest_builder{
		Wearer: wearer.String(), Background: new("judo"), Reason: logv1.Revocation_REVOCATION_FRAUD,
	}.Build())
	f.must(err)
	until(func() bool { return len(results) == 0 })
}
