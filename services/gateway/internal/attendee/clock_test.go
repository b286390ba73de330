package attendee_test

import (
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

const year = 365 * 24 * time.Hour

func TestClockAYearAhead(t *testing.T) {
	t.Parallel()
	e := startMail(t, smtptest.Options{})
	ana, ben, cleo := e.JoinWithMail("ana", eventtest.EveryUse), e.JoinWithMail("ben", nil), e.JoinWithMail("cleo", nil)
	e.App(ana).Meet(e.App(ben))
	e.SetClosing(t, client.Now().Add(time.Hour), time.Hour)
	wantOnlyLink := func() {
		t.Helper()
		if e.AskForLink("ana@example.org") == "" {
			t.Fatal("got other mail than the sign-in link")
		}
	}

	e.at.Advance(year)
	for range 2 {
		e.WantOverview(t, "CLOSED invited=0 mailed=0 joined=3 met=2: clock_jumped", "no_backup")
		wantOnlyLink()
		e.at.Restart()
	}
	wantOnlyLink()

	e.at.Advance(-year)
	e.WantOverview(t, "OPEN invited=0 mailed=0 joined=3 met=2:", "no_backup")
	wantOnlyLink()
	e.App(ana).Meet(e.App(cleo))
	e.SetClosing(t, client.Now(), 0)
	eventtest.WantContacts(t, e.MailTo(ana, "Your 2 contacts"), "cleo", "ben")
}

func TestClockAheadIssuesNoFutureSeries(t *testing.T) {
	t.Parallel()
	g, people := apitest.Start(t), eventtest.People(1, 1)
	g.Enrol(t, people...)
	eventtest.NewTradingBoard(t, g.Organiser(t)).Save(func(*gatewayv1.Editions) {})
	g.Advance(year)
	eventtest.AppOf(t, people[0]).Trader().Pack(1)
	wantCleanAudit(g) // it reports a pack of another day
}
