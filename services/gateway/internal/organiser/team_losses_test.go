package organiser_test

import (
	"fmt"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestTeamLosses(t *testing.T) {
	t.Parallel()
	e := start(t)
	join := func(name, organisation string) eventtest.App {
		_, code := e.Invite(name, organisation)
		return e.RedeemInApp(code)
	}
	ana, ben, cho, dev := join("Ana", "Acme"), join("Ben", "Acme UK"), join("Cho", ""), join("Dev", "")
	e.Invite("Eva", "Lumen") // she has not joined
	cho.Meet(ana)
	cho.Meet(ben)
	dev.Meet(ben)
	const acme, lumen = `{"id": "acme", "name": "Acme", "aliases": ["Acme UK"]}`, `{"id": "lumen", "name": "Lumen"}`
	eventtest.MustSaveBranding(t, e.Host, eventtest.BrandingRequest{Item: "teams"}, []byte("["+acme+","+lumen+"]"))

	losses := func(o *client.Operator, change gatewayv1.BrandingChange, teams string) string {
		t.Helper()
		var all []string
		for _, l := range eventtest.MustSaveBranding(t, o, eventtest.BrandingRequest{Item: "teams", DryRun: true, Change: change}, []byte(teams)).GetLosses() {
			all = append(all, fmt.Sprint(l.GetName(), " removed=", l.GetRemoved(), " members=", l.GetMembers(), " attendees=", l.GetAttendees(), " counted=", l.GetCounted()))
		}
		return strings.Join(all, "; ")
	}
	const everyone = "Acme removed=true members=2 attendees=4 counted=true"
	full := e.FullOrganiser(t)
	eventtest.Await(t, "the friendships", func() bool { return losses(full, 0, "[]") == everyone })
	for teams, want := range map[string]string{
		acme:  "",
		lumen: everyone,
		`{"id": "acme", "name": "Apex", "aliases": ["Acme", "Acme UK"]}`: "",
		`{"id": "other", "name": "Acme", "aliases": ["Acme UK"]}`:        everyone,
		`{"id": "acme", "name": "Acme"}`:                                 "Acme removed=false members=1 attendees=2 counted=true", // Cho has also met Ana
	} {
		if got := losses(full, 0, "["+teams+"]"); got != want {
			t.Errorf("%s: got %q, want %q", teams, got, want)
		}
	}
	if got := losses(full, gatewayv1.BrandingChange_BRANDING_CHANGE_RESET, ""); got != everyone {
		t.Errorf("a reset without a file: got %q", got)
	}
	if got := losses(e.Organiser(t), 0, "[]"); got != "Acme removed=true members=2 attendees=0 counted=false" {
		t.Errorf("without a role that reads timelines: got %q", got)
	}
}
