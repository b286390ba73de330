//go:build browser

package browser

import (
	"strings"
	"testing"

	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestBoardWinners(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	phones := &harness.CodeEvent{Fixture: e.Fixture, T: t}
	join := func(invitedAs, name string, audience cardv1.Audience, unlisted bool) *harness.Person {
		_, code, _ := strings.Cut(e.invite(gatewayv1.Attendee_builder{Name: invitedAs})[0], "#pin=")
		p := &phones.RedeemOnNewPhone(code).Person
		e.AddSession(p, p.Session)
		e.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: name, Audience: audience}.Build(), Unlisted: unlisted})
		return p
	}
	const everyone, friends = cardv1.Audience_AUDIENCE_EVERYONE, cardv1.Audience_AUDIENCE_FRIENDS
	ana, ben := join("Ana Silva", "Ana <b>", everyone, false), join("Ben Okafor", "Only for friends", friends, false)
	cleo, dan := join("Cleo Park", "Cleo", everyone, true), join("Dan Roe", "Rude word", everyone, false)
	desk := e.desk(1280, "support", "register", "audit")
	desk.opens("Results")
	desk.reads("Nobody yet.", "All is well")
	desk.wantTexts("#winners h2", "Most friends")
	desk.wantBrief("#winners", 20)
	desk.wantBrief("#report", 20)
	desk.checkPage("winners-empty")
	desk.opens("Help desk")

	eva := join("", "", friends, false)
	e.SetCard(t, eva, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Eva Wall", Audience: friends}.Build(), OnWall: true, PinOnWall: true})
	for _, friend := range []*harness.Person{ben, cleo, dan, eva} {
		e.Befriend(t, ana, friend)
	}
	_, err := e.Deliver(t.Context(), ben.Pin, ben.Pin.Count(harness.SlotOfToday(), []uint16{1400}))
	phones.Must(err)
	harness.MustRun(t, "admin", "hide", dan.Wearer.String(), "--data", e.Data)

	desk.opens("Results")
	desk.reads("Ana <b>", "Invited as Ana Silva", "Ben Okafor", "1,400", "Dan Roe", "Eva Wall", "asked not to be listed", "hidden or suspended")
	desk.lacks("Only for friends")
	desk.lacks("Rude word")
	guest{visitor: desk.visitor}.capture("winners")
	desk.fills("#steps-day", "2021-07-23")
	desk.reads("Nobody yet.")
	desk.click(usable("#most-friends button", `e.innerText.includes("Cleo")`))
	desk.until(usable("#desk", `e.innerText.includes("Cleo Park") && e.querySelector("[value=EVENT_KIND_STEPS]")`))
	desk.wantTexts(".timeline .other", "Ana Silva")
	desk.clicks("Ana Silva")
	desk.reads("Friends: 4")
	desk.checkPage("desk-named")
	desk.clicks("Hide")
	desk.until(usable("dialog .subject", `e.innerText.trim() === "Ana Silva"`))
	desk.savePage("desk-hide")

	more := harness.People(1, 7)
	e.Enrol(t, more...)
	for _, friend := range more {
		e.Befriend(t, ana, friend)
	}
	auditor := e.desk(360, "audit")
	auditor.opens("Results")
	auditor.reads("Name not shown", "only the names that are on the wall")
	auditor.clicks("Show more by friends")
	auditor.until(`document.querySelectorAll("#most-friends li").length === 12`)
	auditor.reads("Eva Wall")
	auditor.lacks("Ana")
	auditor.wantNoIDs()
	guest{visitor: auditor.visitor}.capture("winners-audit")
}
