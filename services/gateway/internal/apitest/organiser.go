package apitest

import (
	"path/filepath"

	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// SignedStaffLink returns a link that enrols an organiser, as "pinfold admin staff-link" does.
func (g *Gateway) SignedStaffLink() string {
	g.T.Helper()
	key, err := access.ReadOperatorKey(filepath.Join(g.Keys, access.OperatorKeyFile))
	g.Must(err)
	return PublicURL + access.StaffLinkPath + key.SignStaffLink(access.StaffGrant{Issued: g.Now()}, eventtest.Games).Text()
}

// Deny adds a denial to the deny list, and makes this gateway apply it at once, as "pinfold admin deny" does.
func (g *Gateway) Deny(d access.Denial) {
	g.T.Helper()
	g.Must(access.Deny(g.Keys, d))
	request := gatewayv1.ListRevokedCodesRequest_builder{Desk: d.Name}
	if d.Token != (access.TokenID{}) {
		request = gatewayv1.ListRevokedCodesRequest_builder{Token: d.Token.String()}
	}
	r, err := gatewayv1.NewDeskServiceClient(g.OperatorWith(g.T, "support")).ListRevokedCodes(g.T.Context(), request.Build())
	if g.Must(err); !r.GetRevoked() {
		g.T.Fatalf("the gateway has not applied the denial %+v", d)
	}
}
