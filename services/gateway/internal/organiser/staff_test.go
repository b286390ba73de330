package organiser_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"

	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func (e *event) revoke(by *eventtest.StaffBrowser, id string) *gatewayv1.RevokeStaffResponse {
	e.T.Helper()
	r, err := e.AsStaff(by).RevokeStaff(e.T.Context(), gatewayv1.RevokeStaffRequest_builder{Id: id}.Build())
	e.Must(err)
	return r
}

func TestStaffOnTwoGateways(t *testing.T) {
	t.Parallel()
	a := start(t)
	b := a.another()
	ctx, first, anyone := t.Context(), a.SignedStaffLink(), gatewayv1.NewStaffServiceClient(b.GRPC)

	t.Log("Looking at a link does not spend it, and only the same key can repeat an enrolment")
	_, err := anyone.InspectStaffLink(ctx, gatewayv1.InspectStaffLinkRequest_builder{Link: first}.Build())
	a.Must(err)
	owner := a.EnrolStaff(first)
	a.Must(b.CallAs(owner))
	a.Must(owner.Enrol(ctx, b.GRPC, first))
	b.WantSpent("a used link", first)
	b.WantSpent("an unknown link", eventtest.NewStaffSecret())

	t.Log("A renewal works once, and only with the enrolled key")
	renewal := gatewayv1.RenewStaffTokenRequest_builder{Proof: owner.Proof(t, "")}.Build()
	_, err = gatewayv1.NewStaffServiceClient(a.GRPC).RenewStaffToken(ctx, renewal)
	a.Must(err)
	_, err = anyone.RenewStaffToken(ctx, renewal)
	eventtest.WantRefused(t, "a repeated renewal", err, codes.FailedPrecondition, "STALE")
	otherKey := eventtest.NewStaffBrowser()
	otherKey.StaffMember, otherKey.Token = owner.StaffMember, owner.Token
	eventtest.WantRefused(t, "another key", otherKey.Renew(t, b.GRPC), codes.Unauthenticated, "SESSION_ENDED")

	t.Log("A token without its key creates no link, and nobody grants or revokes more than they have")
	desk, clerk := b.EnrolStaff(a.StaffLink(owner, eventtest.DeskGrant)), b.EnrolStaff(a.StaffLink(owner, eventtest.StaffGrant{Label: "Clerk", Roles: []string{"support"}, Organiser: true}))
	_, err = a.TryStaffLink(&eventtest.StaffBrowser{Token: owner.Token}, eventtest.DeskGrant)
	eventtest.WantRefused(t, "a link without a proof", err, codes.InvalidArgument, "MALFORMED")
	for name, by := range map[string]*eventtest.StaffBrowser{"another key": otherKey, "a desk": desk, "an organiser without the role": clerk} {
		_, err = a.TryStaffLink(by, eventtest.DeskGrant)
		eventtest.WantRefused(t, "a link by "+name, err, codes.PermissionDenied, "NOT_ALLOWED")
		if err != nil && strings.Contains(err.Error(), "pinfold admin") {
			t.Errorf("%s is told to run a command: %v", name, err)
		}
	}
	_, err = a.AsStaff(clerk).RevokeStaff(ctx, gatewayv1.RevokeStaffRequest_builder{Id: owner.GetId()}.Build())
	eventtest.WantRefused(t, "revoking a member with more roles", err, codes.PermissionDenied, "NOT_ALLOWED")
	for name, grant := range map[string]eventtest.StaffGrant{
		"no label": {Label: " \n", Roles: []string{"support"}}, "no role": {Label: "A", Organiser: true}, "an unknown role": {Label: "A", Roles: []string{"root"}},
		"a past expiry": {Label: "A", Roles: []string{"support"}, ExpiresMs: 1},
	} {
		_, err = a.TryStaffLink(owner, grant)
		eventtest.WantRefused(t, name, err, codes.InvalidArgument, "MALFORMED")
	}

	t.Log("A revocation reaches the other gateway, ends streams and voids unused links")
	second := a.EnrolStaff(a.StaffLink(owner, eventtest.OrganiserGrant))
	child, unused := a.EnrolStaff(a.StaffLink(second, eventtest.OrganiserGrant)), b.StaffLink(second, eventtest.DeskGrant)
	grandchild := a.EnrolStaff(a.StaffLink(child, eventtest.DeskGrant))
	stream, err := grpc_health_v1.NewHealthClient(b.GRPC).Watch(eventtest.WithToken(ctx, second.Token), &grpc_health_v1.HealthCheckRequest{})
	a.Must(err)
	_, err = stream.Recv()
	a.Must(err)
	began := time.Now()
	result := a.revoke(owner, second.GetId())
	for err == nil {
		_, err = stream.Recv()
	}
	t.Logf("the stream on the other gateway ended %v after RevokeStaff was called", time.Since(began))
	eventtest.WantRefused(t, "the open stream", err, codes.Unauthenticated, "NO_TOKEN")
	b.WantOut("a revoked member", second)
	b.WantSpent("a revoked member's link", unused)
	b.WantIn("a member whom they enrolled", child)
	if got := result.GetEnrolled(); len(got) != 2 || got[0].GetId() != child.GetId() || got[1].GetId() != grandchild.GetId() || result.GetLinksVoided() != 1 {
		t.Errorf("got %v, want both descendants and one link", result)
	}

	t.Log("Signing out leaves the member's links valid")
	device := a.StaffLink(child, eventtest.OrganiserGrant)
	_, err = a.AsStaff(child).SignOutStaff(ctx, &gatewayv1.SignOutStaffRequest{})
	a.Must(err)
	b.WantOut("a member who signed out", child)
	b.EnrolStaff(device)

	t.Log("What an operator token enrols expires with the token, and is revoked with it")
	key, err := access.ReadOperatorKey(filepath.Join(a.Keys, access.OperatorKeyFile))
	a.Must(err)
	now := time.Now()
	issued := access.Operator{ID: access.NewTokenID(), Name: "temp", Roles: access.Roles(), Organiser: true, Issued: now, Ends: now.Add(time.Hour).Truncate(time.Second)}
	token, err := key.Sign(issued, eventtest.Games, now)
	a.Must(err)
	heir := a.EnrolStaff(a.StaffLink(&eventtest.StaffBrowser{Token: token}, eventtest.OrganiserGrant))
	heirsHeir := a.EnrolStaff(a.StaffLink(heir, eventtest.DeskGrant))
	if heirsHeir.GetExpiresMs() != issued.Ends.UnixMilli() {
		t.Errorf("the enrolment expires at %d, want %v", heirsHeir.GetExpiresMs(), issued.Ends)
	}
	a.Must(access.Deny(a.Keys, issued.Denial()))
	eventtest.Await(t, "the gateway to read the deny list", func() bool { return b.CallAs(heir) != nil })
	b.WantOut("a member whom a denied token enrolled", heir)
	b.WantOut("a member who descends from a denied token", heirsHeir)
}

func TestStaffOutliveTheEvent(t *testing.T) {
	t.Parallel()
	g := start(t, alreadyClosed)
	owner := g.EnrolStaff(g.SignedStaffLink())
	eventtest.Await(t, "the log's time to pass the closing", func() bool {
		_, _, err := g.Operator(owner.Bearer).Finish(t.Context())
		return err == nil
	})
	g.WantIn("the organiser", owner)
	g.EnrolStaff(g.StaffLink(owner, eventtest.DeskGrant))
}
