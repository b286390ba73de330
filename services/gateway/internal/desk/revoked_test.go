package desk_test

import (
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

// invite creates an invitation as the board does, and returns its code. A walk-in's identity begins with "walk-in ".
func invite(g *apitest.Gateway, desk *client.Operator, identity, name string) string {
	g.T.Helper()
	invitation := gatewayv1.NewInvitation_builder{Identity: identity, Code: client.NewCode(), Movable: true, Attendee: gatewayv1.Attendee_builder{Name: name}.Build()}
	_, err := gatewayv1.NewInvitationServiceClient(desk).CreateInvitations(g.T.Context(),
		gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{invitation.Build()}}.Build())
	g.Must(err)
	return invitation.Code
}

func TestCodesOfRevokedStaff(t *testing.T) {
	t.Parallel()
	e, ctx := apitest.Start(t), t.Context()
	owner := eventtest.EnrolStaff(t, e.GRPC, e.SignedStaffLink())
	link, err := e.TryStaffLink(owner, gatewayv1.CreateStaffLinkRequest_builder{Label: "Olga", Roles: []string{"register", "support", "audit", "direct"}, Organiser: true})
	e.Must(err)
	member := eventtest.EnrolStaff(t, e.GRPC, link)
	desk := e.Operator(member.Bearer)
	recovery := func(of *eventtest.CodeHolder) string {
		code, err := desk.PairingCode(ctx, of.Wearer, 0)
		e.Must(err)
		return code
	}
	revoke := func(voidImports bool) {
		request := gatewayv1.RevokeStaffRequest_builder{Id: member.GetId(), VoidImports: voidImports}
		_, err := gatewayv1.NewStaffServiceClient(e.Operator(owner.Bearer)).RevokeStaff(ctx, request.Build())
		e.Must(err)
	}
	ana := e.RedeemOnNewPhone(e.JoinCode())
	e.RedeemOnNewPhone(recovery(ana))
	imported := invite(e, desk, "ines", "Ines")
	void := map[string]string{"a recovery": recovery(ana)}
	e.Must(member.Renew(t, e.GRPC))
	void["a walk-in, with the next token"] = invite(e, desk, "walk-in 1", "Wanda")

	revoke(false)
	e.WantCodes(e.GRPC, false, void)
	e.WantCodes(e.GRPC, true, map[string]string{"an imported invitation": imported})
	listed, err := gatewayv1.NewDeskServiceClient(e.Operator(owner.Bearer)).ListRevokedCodes(ctx, gatewayv1.ListRevokedCodesRequest_builder{Token: member.GetId()}.Build())
	e.Must(err)
	if listed.GetUsedTotal() != 1 || listed.GetVoidedTotal() != 2 || listed.GetImportsKept() != 1 || listed.GetUsed()[0].GetDesk() != "organiser-"+member.GetId()[:4] {
		t.Errorf("got %v, want one used code under the generated name, two void ones and one import", listed)
	}
	revoke(true)
	e.WantCodes(e.GRPC, false, map[string]string{"a voided import": imported})
	revoke(false)
	e.WantCodes(e.GRPC, true, map[string]string{"an import that is kept again": imported})
}

func TestDeniedDeskCannotMoveAccounts(t *testing.T) {
	t.Parallel()
	e := apitest.Start(t)
	token := e.OperatorToken(t, "register", "support")
	slip := invite(e, e.Operator(func() (string, error) { return token, nil }), "ines", "Ines")
	e.RedeemOnNewPhone(slip)
	move := func() error {
		_, err := gatewayv1.NewMoveServiceClient(e.GRPC).MoveAccount(t.Context(), gatewayv1.MoveAccountRequest_builder{Code: slip, NewCode: client.NewCode()}.Build())
		return err
	}
	e.Must(move())
	desk, _ := access.FindOperator(token)
	e.Deny(desk.Denial())
	eventtest.WantRefused(t, "a move", move(), codes.FailedPrecondition, "CODE_SPENT")
}
