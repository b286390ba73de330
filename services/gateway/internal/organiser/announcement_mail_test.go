package organiser_test

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

type announcementMail = gatewayv1.MailAnnouncementRequest_builder

// postForMail posts an announcement, for now if due is 0, and returns its id.
func (e *event) postForMail(text string, due int64) string {
	e.T.Helper()
	var raw [16]byte
	rand.Read(raw[:])
	id := fmt.Sprintf("%x", raw)
	_, err := gatewayv1.NewOrganiserServiceClient(e.Host).PostAnnouncement(e.T.Context(), gatewayv1.PostAnnouncementRequest_builder{Id: id, Text: text, DueMs: due}.Build())
	e.Must(err)
	return id
}

func (e *event) mailAnnouncement(b announcementMail) (*gatewayv1.MailingPlan, error) {
	return gatewayv1.NewOrganiserServiceClient(e.Host).MailAnnouncement(e.T.Context(), b.Build())
}

// wantAnnounced mails an announcement, and checks the local parts of the recipients' addresses, in order.
func (e *event) wantAnnounced(b announcementMail, want string) (*gatewayv1.MailingPlan, []smtptest.Message) {
	e.T.Helper()
	plan, err := e.mailAnnouncement(b)
	e.Must(err)
	m, received := e.Settled(), e.SMTP.Take(e.T)
	var got []string
	for _, one := range received {
		got = append(got, strings.Split(one.Recipient, "@")[0])
	}
	if strings.Join(got, " ") != want || int(m.GetSent()) != len(got) || m.GetAnnouncement() != b.Announcement || m.GetRemaining() != 0 {
		e.T.Fatalf("mailed %q, want %q: %v", got, want, m)
	}
	return plan, received
}

// openUnsubscribe requests a link from a message, and returns the status and the page.
func (e *event) openUnsubscribe(method, link string) (int, string) {
	e.T.Helper()
	request, err := http.NewRequestWithContext(e.T.Context(), method, strings.Replace(link, apitest.PublicURL, "http://"+e.At.HTTP, 1), strings.NewReader("List-Unsubscribe=One-Click"))
	e.Must(err)
	response, err := http.DefaultClient.Do(request)
	e.Must(err)
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	e.Must(err)
	return response.StatusCode, string(page)
}

func unsubscribeLinkOf(m smtptest.Message) string {
	return strings.Trim(m.Header.Get("List-Unsubscribe"), "<>")
}

func TestAnnouncementMailRecipients(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	list := eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow
	for n, row := range []string{"Dai Sato,ANA@example.org", "Eve New,eve@example.org", "Fay Lin,fay@example.org", "Gus Orr,gus@example.org", "Hal Roy,", "Ida Ek,ida@example.org", "Jo Wu,jo@example.org"} {
		list += fmt.Sprintf("%d,%[1]d,%s,Attending\n", 200+n, row)
	}
	e.ImportList("*", list, eventtest.Into("Attendees", false))
	e.ImportList("*", strings.Replace(list, "jo@example.org,Attending", "jo@example.org,Refunded", 1), eventtest.Into("Attendees", false))
	ben := e.RedeemOnNewPhone(e.Guest("ben").GetLink())
	e.Mail(e.SMTP).SetEmail(ben, "private@example.net", eventtest.EveryUse)
	e.ChangeGuests("cleo", eventtest.CancelGuest)
	e.Must(e.RedeemOnNewPhone(e.Guest("eve").GetLink()).Session.EraseMe(t.Context()))
	fay := e.Guest("fay").GetLink()
	e.divert("fay")
	e.RedeemOnNewPhone(fay)
	e.divert("gus")
	e.RedeemOnNewPhone(e.JoinCode()) // no invitation has her address
	before := fmt.Sprint(e.Guests(gatewayv1.GuestSelection_builder{}))

	id := e.postForMail("Lunch is in <b>hall</b> {2}.\nSee https://example.org/map", 0)
	joined := gatewayv1.GuestSelection_builder{States: []gatewayv1.GuestState{gatewayv1.GuestState_GUEST_STATE_JOINED}}.Build()
	_, received := e.wantAnnounced(announcementMail{Announcement: id, Selection: joined}, "ben")
	if m := received[0]; !strings.HasSuffix(m.Subject, ": Lunch is in <b>hall</b> {2}.") || strings.Contains(m.Text+m.HTML, "#pin=") ||
		!strings.Contains(m.Text, unsubscribeLinkOf(m)) || m.Header.Get("List-Unsubscribe-Post") == "" || !strings.Contains(m.HTML, "&lt;b&gt;hall") {
		t.Errorf("got %v", m)
	}
	plan, received := e.wantAnnounced(announcementMail{Announcement: id, Language: "fr"}, "ana ida")
	if got := eventtest.NoticeCodes(plan.GetNotices()); !slices.Equal(got, []string{"announcement_no_address", "announcement_held"}) ||
		plan.GetNotices()[0].GetCount() != 2 || plan.GetMailing().GetRemaining() != 2 ||
		!strings.Contains(received[0].Text, "Ne plus recevoir") || strings.Contains(received[0].Text, "#pin=") {
		t.Errorf("got %v and %v", plan, received[0].Text)
	}
	e.wantAnnounced(announcementMail{Announcement: id}, "")
	if after := fmt.Sprint(e.Guests(gatewayv1.GuestSelection_builder{})); after != before {
		t.Errorf("the guests changed from %s to %s", before, after)
	}

	link := unsubscribeLinkOf(received[0])
	if code, page := e.openUnsubscribe(http.MethodGet, unsubscribeLinkOf(received[1])); code != http.StatusOK || !strings.Contains(page, "Arrêter les e-mails contenant les annonces") {
		t.Errorf("got %d, %s", code, page)
	}
	query := strings.Index(link, "?")
	if code, _ := e.openUnsubscribe(http.MethodPost, link[:query-8]+"00000000"); code != http.StatusNotFound {
		t.Errorf("a wrong token got %d", code)
	}
	for range 2 {
		if code, page := e.openUnsubscribe(http.MethodPost, link); code != http.StatusOK || !strings.Contains(page, "ne recevra plus") {
			t.Errorf("got %d, %s", code, page)
		}
	}
	e.ImportList("*", "Name,Email\nZoe Díaz,Ana@Example.org\n", eventtest.Into("Speakers", false))
	e.SMTP.Follow(func(_ smtptest.Step, to string) error {
		return map[string]error{"ida@example.org": smtptest.Reply(550, "5.1.1 No such user")}[to]
	})
	second := e.postForMail("Second", 0)
	e.wantAnnounced(announcementMail{Announcement: second}, "ben")
	e.SMTP.Follow(nil)
	if plan, _ := e.wantAnnounced(announcementMail{Announcement: second}, ""); !slices.Contains(eventtest.NoticeCodes(plan.GetNotices()), "announcement_rejected") {
		t.Errorf("got %v", plan)
	}
	e.wantAnnounced(announcementMail{Announcement: second, RetryRejected: true}, "ida")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Ana Dai Ida Zoe")

	e.SetClosing(t, client.Now().Add(-time.Second), 0)
	_, err := e.Host.StartMailing(t.Context(), nil)
	eventtest.WantReason(t, "invitations after closing", err, "CLOSED")
	e.wantAnnounced(announcementMail{Announcement: e.postForMail("Save your contacts", 0)}, "ben ida")
}

func TestAnnouncementMailStops(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(4), eventtest.Into("Attendees", false))
	wantRefusal := func(id, text string) {
		t.Helper()
		if _, err := e.mailAnnouncement(announcementMail{Announcement: id}); !strings.Contains(status.Convert(err).Message(), text) {
			t.Errorf("got %v, want %q", err, text)
		}
	}
	scheduled := e.postForMail("Later", time.Now().Add(time.Hour).UnixMilli())
	wantRefusal(scheduled, "is scheduled")
	if plan, err := e.mailAnnouncement(announcementMail{Announcement: scheduled, DryRun: true}); !slices.Contains(eventtest.NoticeCodes(plan.GetNotices()), "announcement_pending") {
		t.Errorf("got %v, %v", plan, err)
	}
	wantRefusal("1", "want an id")

	id := e.postForMail("Wrong hall", 0)
	arrived, proceed := e.HoldMessages()
	for range 2 { // the second organiser starts the same mailing
		_, err := e.mailAnnouncement(announcementMail{Announcement: id})
		e.Must(err)
	}
	_, err := e.Host.StartMailing(t.Context(), nil)
	eventtest.WantReason(t, "invitations meanwhile", err, "STALE")
	<-arrived
	_, err = e.Host.PauseMailing(t.Context())
	e.Must(err)
	proceed <- true
	eventtest.Await(t, "the result of the message in flight", func() bool { return e.Settled().GetSent() == 1 })

	e.Restart()
	_, err = e.Host.ResumeMailing(t.Context(), false)
	e.Must(err)
	if to := <-arrived; to != "guest1@host1.example.org" {
		t.Fatalf("resumed with %s", to)
	}
	_, err = gatewayv1.NewOrganiserServiceClient(e.Host).WithdrawAnnouncement(t.Context(), gatewayv1.WithdrawAnnouncementRequest_builder{Id: id}.Build())
	e.Must(err)
	close(proceed)
	eventtest.Await(t, "the result of the message in flight", func() bool { return e.Settled().GetSent() == 2 })
	if m := e.Settled(); m.GetState() != gatewayv1.MailingState_MAILING_STATE_DONE || m.GetProblem().GetCode() != "announcement_withdrawn" {
		t.Errorf("got %v", m)
	}
	wantRefusal(id, "was withdrawn")
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{})[2:], "Guest000 Guest001 Guest002 Guest003")
}

func TestOverviewShowsPausedAnnouncement(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.GuestRows(3), eventtest.Into("Attendees", false))
	id := e.postForMail("Wrong hall", 0)
	arrived, proceed := e.HoldMessages()
	_, err := e.mailAnnouncement(announcementMail{Announcement: id})
	e.Must(err)
	<-arrived
	if e.WantOverview(t, "OPEN invited=3 mailed=0 joined=0 met=0: no_backup").GetMailing() {
		t.Error("the checklist would say that the invitations are being sent")
	}
	_, err = e.Host.PauseMailing(t.Context())
	e.Must(err)
	close(proceed)
	e.WantOverview(t, "OPEN invited=3 mailed=0 joined=0 met=0: mail_paused no_backup")
	e.SetClosing(t, client.Now().Add(-time.Second), time.Hour)
	e.WantOverview(t, "UPLOADING invited=3 mailed=0 joined=0 met=0: mail_paused no_backup")
	_, err = gatewayv1.NewOrganiserServiceClient(e.Host).WithdrawAnnouncement(t.Context(), gatewayv1.WithdrawAnnouncementRequest_builder{Id: id}.Build())
	e.Must(err)
	e.WantOverview(t, "UPLOADING invited=3 mailed=0 joined=0 met=0: no_backup")
}

func TestInvitationNamesDates(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow, eventtest.Into("Attendees", false))
	if text := e.SendMailing(gatewayv1.MailingOptions_builder{})[0].Text; strings.Contains(text, "When") {
		t.Errorf("without dates, got %s", text)
	}
	e.SetClosing(t, client.UnixMilli(time.Date(2090, 6, 3, 20, 0, 0, 0, time.UTC).UnixMilli()), 0) // a day later in Tokyo
	received := e.SendMailing(gatewayv1.MailingOptions_builder{Resend: true})
	if len(received) != 1 || !strings.Contains(received[0].Text, "When: until 4 June 2090") {
		t.Errorf("got %v", received)
	}
	if stored := e.Settled().GetOptions().GetMessage().GetText(); strings.Contains(stored, "{dates}") {
		t.Errorf("an earlier release could not continue with %q", stored)
	}
}
