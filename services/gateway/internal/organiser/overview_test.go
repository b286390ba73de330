package organiser_test

import (
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	"pinfold/services/gateway/internal/apitest"
)

func TestOverviewOfALocalServer(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeTeams(t, dir, "team\nAcme\nNorthwind\nLumen\n")
	e := apitest.Start(t, guestPins(1), branding(dir))
	e.WantOverview(t, "OPEN invited=0 mailed=0 joined=0 met=0: local_links no_backup")
	code, err := gatewayv1.NewOperatorServiceClient(e.Organiser(t)).MakePinCode(t.Context(), &gatewayv1.MakePinCodeRequest{})
	e.Must(err)
	e.RedeemOnNewPhone(code.GetCode())
	invitation := gatewayv1.NewInvitation_builder{Identity: "ana", Code: client.NewCode(), Attendee: gatewayv1.Attendee_builder{Name: "Ana", Organisation: "ACME"}.Build()}
	_, err = gatewayv1.NewInvitationServiceClient(e.Organiser(t)).CreateInvitations(t.Context(),
		gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{invitation.Build()}}.Build())
	e.Must(err)
	e.WantOverview(t, "OPEN invited=1 mailed=0 joined=1 met=0: local_links walk_ins_full links_missing=1 teams_empty=2 no_backup")
}

// adjustRules changes the rules in force. The change gets the gateway's time.
func adjustRules(t *testing.T, w *apitest.Gateway, change func(r *logv1.RulesAdopted, nowMs int64)) {
	t.Helper()
	director := w.OperatorWith(t, "direct")
	current, err := director.Rules(t.Context())
	if err == nil {
		change(current.GetRules(), current.GetTimeMs())
		_, err = director.AdoptRules(t.Context(), current.GetRules(), current.GetSeq())
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestOverviewFollowsTheEvent(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.WantOverview(t, "OPEN invited=0 mailed=0 joined=0 met=0: no_backup")
	_, err := gatewayv1.NewOverviewServiceClient(e.OperatorWith(t, "register", "support", "audit", "direct")).GetOverview(t.Context(), &gatewayv1.GetOverviewRequest{})
	eventtest.WantRefused(t, "without the organiser permission", err, codes.PermissionDenied, "NOT_ALLOWED")

	t.Log("Before the opening, guests and a walk-in join")
	adjustRules(t, e.Gateway, func(r *logv1.RulesAdopted, now int64) { r.SetOpensMs(now + time.Hour.Milliseconds()) })
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow+"103,4,Dai Sato,,Attending\n104,5,Eva Novak,eva@example.org,Attending\n", eventtest.Into("Attendees", false))
	e.ImportHashes(eventtest.GuestHeader + "105,6,Finn Berg,finn@example.org,Attending\n")
	e.divert("eva")
	if o := e.WantOverview(t, "NOT_OPEN invited=6 mailed=0 joined=0 met=0: links_held=1 links_missing=1 no_backup"); o.GetUnsent() != 3 || !o.GetMailConfigured() {
		t.Errorf("got %v", o)
	}
	e.SMTP.Follow(func(step smtptest.Step, to string) error {
		if step == smtptest.Rcpt && to == "cleo@example.org" {
			return smtptest.Reply(550, "5.1.1 No such user")
		}
		return nil
	})
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ana Ben")
	ana, walkIn := e.RedeemOnNewPhone(e.Guest("ana").GetLink()), e.RedeemOnNewPhone(e.JoinCode())
	e.RedeemOnNewPhone(e.DeviceCode(ana))
	o := e.WantOverview(t, "NOT_OPEN invited=6 mailed=2 joined=2 met=0: mail_refused=1 links_held=1 links_missing=1 no_backup")
	if o.GetUnsent() != 0 || o.GetRemindable() != 1 || o.GetNotJoined() != 5 || o.GetWalkInPlaces() != 29 || o.GetLastMailedMs() == 0 {
		t.Errorf("got %v", o)
	}

	t.Log("The event runs")
	adjustRules(t, e.Gateway, func(r *logv1.RulesAdopted, _ int64) { r.SetOpensMs(0); r.SetQrTaps(false) })
	e.AddSession(&ana.Person, ana.Session)
	e.Befriend(t, &ana.Person, &walkIn.Person)
	e.WantOverview(t, "OPEN invited=6 mailed=2 joined=2 met=2: qr_taps_off mail_refused=1 links_held=1 links_missing=1 no_backup")

	t.Log("It closes and is finished")
	adjustRules(t, e.Gateway, func(r *logv1.RulesAdopted, now int64) { r.SetClosesMs(now) })
	life := e.WantOverview(t, "UPLOADING invited=6 mailed=2 joined=2 met=2: no_backup").GetLifecycle()
	if life.GetMayFinish() || life.GetReportMs() != 0 || life.GetFinishAdvisedMs()-life.GetClosesMs() != (30*24*time.Hour).Milliseconds() {
		t.Errorf("got %v", life)
	}
	e.SetClosing(t, client.Now().Add(-31*24*time.Hour), time.Hour)
	e.WantOverview(t, "CLOSED invited=6 mailed=2 joined=2 met=2: finish_due no_backup")
	_, _, err = e.OperatorWith(t, "direct").Finish(t.Context())
	e.Must(err)
	for _, err := range e.OperatorWith(t, "audit").Report(t.Context(), &gatewayv1.BuildReportRequest{}) {
		e.Must(err)
	}
	e.Restart()
	life = e.WantOverview(t, "FINISHED invited=6 mailed=0 joined=2 met=2:").GetLifecycle()
	if life.GetFinishedBy() == "" || life.GetFinishedMs() == 0 || life.GetReportMs() < life.GetFinishedMs() {
		t.Errorf("got %v", life)
	}
}
