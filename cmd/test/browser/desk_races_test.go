//go:build browser

package browser

import (
	"fmt"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// in returns the same page for a subtest.
func (o officer) in(t *testing.T) officer {
	t.Helper()
	return officer{visitor{&window{TB: t, ctx: o.ctx}}}
}

// showPerson opens a wearer's page by id.
func (o officer) showPerson(p *harness.Person, name string) {
	o.Helper()
	o.fills("#who", p.Wearer.String())
	o.wantTexts("#desk h2 bdi", name)
}

// TestBoardDeskRaces checks the Help desk and Moderation pages while responses are late and the data changes.
func TestBoardDeskRaces(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	links := e.invite(gatewayv1.Attendee_builder{Name: "Ana Silva"}, gatewayv1.Attendee_builder{Name: "Ben Okafor"})
	ana, ben := phoneWearer(t, e.Fixture, links[0]), phoneWearer(t, e.Fixture, links[1])
	eventtest.NoError(t, ana.Session.FileComplaint(t.Context(), gatewayv1.FileComplaintRequest_builder{
		Wearer: ben.Wearer.String(), Kind: gatewayv1.ComplaintKind_COMPLAINT_KIND_SPAM, Comment: "He sells coins.",
	}.Build()))

	// The complaints load during the other subtests. Their names are held, because the menu also calls ListComplaints.
	moderator := e.desk(1280, "support")
	firstLoad := moderator.holdNext("GetNames")
	moderator.opens("Moderation")
	firstLoad.Await()
	laterLoads := moderator.holdAll("GetNames")
	states := moderator.holdAll("GetState")
	desk := e.desk(1280, "support")

	t.Run("a late recovery code names its owner", func(t *testing.T) {
		o := desk.in(t)
		o.showPerson(ana, "Ana Silva")
		code := o.holdNext("MakePairingCode")
		o.clicks("Recover account")
		o.click(usable("dialog [type=checkbox]", "true"))
		o.click(usable("dialog .act", "true"))
		code.Await()
		o.showPerson(ben, "Ben Okafor")
		code.Release()
		if got := poll[string](o.visitor, `document.querySelector("dialog:has(.code) h2")?.innerText`); got != "Ana Silva" {
			t.Errorf("Ana's code has the title %q", got)
		}
		o.clicks("Close")
	})

	t.Run("two badges are disabled while the first response is late", func(t *testing.T) {
		o := desk.in(t)
		for range 2 {
			_, err := e.OperatorWith(t, "support").IssueBadge(t.Context(), client.BadgeOwner{Wearer: ana.Wearer})
			eventtest.NoError(t, err)
		}
		disable := func(n int) {
			o.click(usable(fmt.Sprintf("#badges li:nth-child(%d) button", n), `e.innerText === "Disable badge"`))
			o.click(usable("dialog .act", "true"))
		}
		o.showPerson(ana, "Ana Silva")
		first := o.holdNext("DisableBadge")
		disable(2)
		first.Await()
		disable(1)
		first.Release()
		o.reads("Disable badge: done.", "This person has no badge.")
	})

	t.Run("open sections and older events survive a reload", func(t *testing.T) {
		o := desk.in(t)
		const pageSize = 50
		others := harness.People(1, pageSize)
		e.Enrol(t, others...)
		for _, other := range others {
			e.Befriend(t, ben, other)
		}
		o.showPerson(ben, "Ben Okafor")
		o.click(usable(".history > button", "true"))
		o.wantTexts(".history > button")
		o.press("Sessions")
		e.Befriend(t, ben, ana)
		o.reads(fmt.Sprint("Friends: ", pageSize+1))
		o.until(fmt.Sprintf(`document.querySelectorAll(".timeline .formed").length === %d`, pageSize+1))
		if !evaluate[bool](o.window, `document.activeElement.matches("#desk details[open] > summary")`) {
			t.Error("the section has closed, or has lost the focus")
		}
	})

	t.Log("Complaints appear although a later poll has started")
	laterLoads.Await()
	firstLoad.Release()
	moderator.wantTexts("#complaints blockquote", "He sells coins.")

	t.Log("The banner reports a slow gateway until it responds")
	moderator.reads("The server has not answered since")
	states.Release()
	moderator.reads("All is well")
}
