package desk_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/apitest"
)

// showOnWallOnly gives the consent of the older box, which leaves the name out of rankings.
func showOnWallOnly(a eventtest.App, name string) {
	a.T.Helper()
	a.Rename(name)
	a.EditCard(func(c *cardv1.Card) { c.SetOnWall(true); c.SetPinOnWall(true) })
}

func getNames(e *apitest.Gateway, role string, wearers ...string) (*gatewayv1.GetNamesResponse, error) {
	return gatewayv1.NewNameServiceClient(e.OperatorWith(e.T, role)).GetNames(e.T.Context(), gatewayv1.GetNamesRequest_builder{Wearers: wearers}.Build())
}

// reportedNames returns the first column of report-people.csv, sorted.
func reportedNames(e *apitest.Gateway) string {
	e.T.Helper()
	var file []byte
	for m, err := range e.OperatorWith(e.T, "direct").Report(e.T.Context(), &gatewayv1.BuildReportRequest{}) {
		if e.Must(err); m.GetChunk().GetName() == "report-people.csv" {
			file = append(file, m.GetChunk().GetContent()...)
		}
	}
	var names []string
	for _, line := range slices.Collect(strings.Lines(string(file)))[1:] {
		name, _, _ := strings.Cut(line, ",")
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// TestNamesForStaff follows names through each kind of consent, a withdrawal, moderation, erasure and the finish.
func TestNamesForStaff(t *testing.T) {
	t.Parallel()
	e, ctx := apitest.Start(t), t.Context()
	other := e.Another()
	_, code := e.Invite("Benjamin", "")
	ana, ben, cleo, dan := e.RedeemInApp(e.JoinCode()), e.RedeemInApp(code), e.RedeemInApp(e.JoinCode()), e.RedeemInApp(e.JoinCode())
	showOnWallOnly(ana, "Ana")
	ben.Rename("Ben")
	cleo.EditCard(func(c *cardv1.Card) { c.SetName(eventtest.Field("Cleo", cardv1.Audience_AUDIENCE_EVERYONE)) })
	dan.Publish("Dan")
	want := func(support, audit, report string) {
		t.Helper()
		for role, want := range map[string]string{"support": support, "audit": audit} {
			r, err := getNames(other, role, ana.ID(), ben.ID(), cleo.ID(), dan.ID())
			e.Must(err)
			var got []string
			for _, n := range r.GetNames() {
				got = append(got, fmt.Sprintf("%s/%s", n.GetPublicName(), n.GetInvitationName()))
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%s: got %q, want %q", role, got, want)
			}
		}
		if got := reportedNames(e); got != report {
			t.Errorf("the report names %q, want %q", got, report)
		}
	}
	want("Ana/ /Benjamin Cleo/ Dan/", "Ana/ / / Dan/", "Ana Dan")

	t.Log("No ranking has a name that only the wall shows")
	eventtest.SetQRTaps(t, e.OperatorWith(t, "direct"), true, 0)
	request := rewardsv1.ListLeaderboardRequest_builder{WithNames: true, MinSeq: ana.Meet(ben)}
	for _, caller := range []gatewayv1.GatewayServiceClient{
		gatewayv1.NewGatewayServiceClient(e.OperatorWith(t, "support")), gatewayv1.NewGatewayServiceClient(ben.Session),
	} {
		list, err := caller.ListLeaderboard(ctx, request.Build())
		e.Must(err)
		if !slices.ContainsFunc(list.GetPlaces(), func(p *rewardsv1.Place) bool { return p.GetWearer() == ana.ID() && p.GetName() == "" }) {
			t.Errorf("got %v, want a place without a name", list)
		}
	}

	ana.EditCard(func(c *cardv1.Card) { c.SetOnWall(false) })
	_, err := e.OperatorWith(t, "support").Restrict(ctx, dan.Wearer(), gatewayv1.Restriction_RESTRICTION_HIDDEN)
	e.Must(err)
	want("/ /Benjamin Cleo/ Dan/", "/ / / /", "")

	showOnWallOnly(ana, "Ana")
	cleo.EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	_, err = e.OperatorWith(t, "direct").Erase(ctx, ben.Wearer())
	e.Must(err)
	want("Ana/ / / Dan/", "Ana/ / / /", "Ana")
	r, err := getNames(e, "audit", ben.ID())
	if e.Must(err); !r.GetNames()[0].GetErased() {
		t.Errorf("got %v, want an erased account", r)
	}

	_, err = getNames(e, "support", slices.Repeat([]string{ana.ID()}, 501)...)
	eventtest.WantRefused(t, "too many ids", err, codes.InvalidArgument, "MALFORMED")
	_, err = getNames(e, "support", "Ana")
	eventtest.WantRefused(t, "no id", err, codes.InvalidArgument, "MALFORMED")
	_, err = getNames(e, "direct", ana.ID())
	eventtest.WantRefused(t, "another role", err, codes.PermissionDenied, "NOT_ALLOWED")

	e.SetClosing(t, client.Now().Add(-30*24*time.Hour), time.Hour)
	_, _, err = e.OperatorWith(t, "direct").Finish(ctx)
	e.Must(err)
	want("/ / / /", "/ / / /", "")
}

func TestNearMatches(t *testing.T) {
	t.Parallel()
	e, ctx := apitest.Start(t), t.Context()
	desk := e.OperatorWith(t, "support")
	e.Invite("Ana Brandt", "")
	e.Invite("Ana Brantley", "")
	e.Invite("Ben Okafor", "")
	showOnWallOnly(e.RedeemInApp(e.JoinCode()), "Anna Brant")
	e.RedeemInApp(e.JoinCode()).Rename("Ana Brand") // only friends see it

	invited, err := gatewayv1.NewInvitationServiceClient(desk).FindInvitations(ctx, gatewayv1.FindInvitationsRequest_builder{Query: "Ana Brant"}.Build())
	e.Must(err)
	if near := invited.GetNear(); invited.GetTotal() != 1 || len(invited.GetInvitations()) != 1 || len(near) != 1 || near[0].GetAttendee().GetName() != "Ana Brandt" {
		t.Errorf("got %v, want one match and Ana Brandt as a near one", invited)
	}
	named, err := gatewayv1.NewModerationServiceClient(desk).FindAccounts(ctx, gatewayv1.FindAccountsRequest_builder{Query: "Ana Brant"}.Build())
	e.Must(err)
	if near := named.GetNear(); named.GetTotal() != 0 || len(near) != 1 || near[0].GetName() != "Anna Brant" {
		t.Errorf("got %v, want only Anna Brant, as a near match", named)
	}
}
