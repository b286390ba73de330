package admincmd_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestLeaderboardNames(t *testing.T) {
	t.Parallel()
	e := &harness.CodeEvent{T: t}
	e.Start(t.TempDir())
	join := func(invitedAs, name string, audience cardv1.Audience, unlisted bool) *harness.Person {
		code := client.NewCode()
		invitation := gatewayv1.NewInvitation_builder{Identity: code, Code: code, Attendee: gatewayv1.Attendee_builder{Name: invitedAs}.Build()}
		_, err := gatewayv1.NewInvitationServiceClient(e.OperatorWith(t, "register")).CreateInvitations(t.Context(),
			gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{invitation.Build()}}.Build())
		e.Must(err)
		p := &e.RedeemOnNewPhone(code).Person
		e.AddSession(p, p.Session)
		e.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: name, Audience: audience}.Build(), Unlisted: unlisted})
		return p
	}
	const everyone, friends = cardv1.Audience_AUDIENCE_EVERYONE, cardv1.Audience_AUDIENCE_FRIENDS
	ana, ben := join("Ana Silva", "=Ana", everyone, false), join("Ben Okafor", "Only for friends", friends, false)
	cleo, dan := join("Cleo Park", "Cleo", everyone, true), join("Dan Roe", "Rude word", everyone, false)
	for _, friend := range []*harness.Person{ben, cleo, dan} {
		e.Befriend(t, ana, friend)
	}
	slot := harness.SlotOfToday()
	_, err := e.Deliver(t.Context(), cleo.Pin, cleo.Pin.Count(slot, []uint16{400}))
	e.Must(err)
	harness.MustRun(t, "admin", "hide", dan.Wearer.String(), "--data", e.Data)

	run := func(args ...string) string {
		return harness.MustRun(t, append([]string{"admin", "leaderboard", "--data", e.Data}, args...)...)
	}
	day := time.UnixMilli(int64(slot.Start())).In(time.FixedZone("Tokyo", 9*60*60)).Format(time.DateOnly)
	harness.Await(t, "the leaderboards", func() bool {
		return strings.Contains(run("--csv"), "1,3,") && strings.Contains(run("--steps", day), "400")
	})
	table, csv, json := run(), run("--csv"), run("--output", "json")
	t.Log(table)
	for text, want := range map[string][]string{
		table: {`wearer +name +organisation +invited as +note\n1 +3 +` + ana.Wearer.String() + ` +=Ana +Ana Silva`},
		csv: {
			`^rank,friends,wearer,name,organisation,invited as,note\n`, `,'=Ana,,Ana Silva,\n`, `,,,Ben Okafor,\n`,
			`,Cleo,,Cleo Park,do not announce: asked not to be listed\n`, `,,,Dan Roe,do not announce: hidden or suspended\n`,
		},
		json:                {`"name":"=Ana","invitation_name":"Ana Silva"}`, `"Cleo Park","unlisted":true}`, `"Dan Roe","restricted":true}`},
		run("--steps", day): {`1 +400 +\w+ +Cleo +Cleo Park +do not announce`},
	} {
		for _, pattern := range want {
			if !regexp.MustCompile(pattern).MatchString(text) || strings.Contains(text, "Only for") || strings.Contains(text, "Rude") {
				t.Errorf("want %q, and no private or hidden name, in:\n%s", pattern, text)
			}
		}
	}
	auditor := harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), e.OperatorToken(t, "audit"))
	if got := run("--csv", "--token", auditor); !regexp.MustCompile(`^rank,friends,wearer\n(\d,\d,\w+\n){4}$`).MatchString(got) {
		t.Errorf("an auditor sees:\n%s", got)
	}
}
