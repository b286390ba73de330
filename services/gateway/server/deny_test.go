package server

import (
	"testing"
	"time"

	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestDenyCodesOfEarlierReleases uses the fixture's operator, whose token has no id, so its codes record only a name. These gateways do
// not run RevokeDenied, so the deny list alone must stop the codes.
func TestDenyCodesOfEarlierReleases(t *testing.T) {
	f := startAccounts(t, 5)
	ana, ben := newInvitation("Ana Silva"), newInvitation("Ben Okafor")
	f.wantOutcomes("CREATED CREATED", false, ana, ben)
	reissued, err := f.reissue(f.findOne("Ben").GetId())
	f.must(err)
	owner := f.redeem(f.joinCode())
	unused, begun, thief := f.deskCode(owner), f.deskCode(f.redeem(f.joinCode())), newDevice()
	f.interrupt(thief, begun)

	f.advance(2 * time.Second)
	f.must(access.Deny(f.gateways[0].config.Sessions.Secrets, access.Denial{Name: "desk-1", Until: time.UnixMilli(f.clock.Load()).Truncate(time.Second)}))
	for _, g := range f.gateways {
		g.Auth.ReloadDenials()
	}
	f.refuses(unused, gatewayv1.Reason_REASON_CODE_SPENT)
	f.refuses(reissued.GetCode(), gatewayv1.Reason_REASON_CODE_SPENT)
	f.fails(thief.redeem(t.Context(), f.direct, begun), gatewayv1.Reason_REASON_CODE_SPENT)
	f.redeem(ana.GetCode())
	f.redeem(f.deskCode(owner)) // issued after the denial
}
