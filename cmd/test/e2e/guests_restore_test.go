package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// announce posts the announcement with a number, unless it exists or was withdrawn, and returns its id.
func (e *guestEvent) announce(n int, text string) string {
	e.T.Helper()
	id := fmt.Sprintf("%032x", n)
	_, err := gatewayv1.NewOrganiserServiceClient(e.Host).PostAnnouncement(e.T.Context(), gatewayv1.PostAnnouncementRequest_builder{Id: id, Text: text}.Build())
	e.Must(err)
	return id
}

// mailAnnouncement checks the local parts of the recipients' addresses, in order.
func (e *guestEvent) mailAnnouncement(id, want string) []smtptest.Message {
	e.T.Helper()
	_, err := gatewayv1.NewOrganiserServiceClient(e.Host).MailAnnouncement(e.T.Context(), gatewayv1.MailAnnouncementRequest_builder{Announcement: id}.Build())
	e.Must(err)
	e.Settled()
	received := e.SMTP.Take(e.T)
	var got []string
	for _, m := range received {
		got = append(got, strings.Split(m.Recipient, "@")[0])
	}
	if strings.Join(got, " ") != want {
		e.T.Fatalf("mailed %q, want %q", got, want)
	}
	return received
}

func (e *guestEvent) wantAnnouncements(want string) {
	e.T.Helper()
	r, err := gatewayv1.NewOrganiserServiceClient(e.Host).ListAnnouncements(e.T.Context(), &gatewayv1.ListAnnouncementsRequest{})
	e.Must(err)
	var got []string
	for _, a := range r.GetAnnouncements() {
		got = append(got, a.GetText())
	}
	if strings.Join(got, ", ") != want {
		e.T.Errorf("got the announcements %q, want %q", got, want)
	}
}

func (e *guestEvent) latestImport() *gatewayv1.LatestImport {
	e.T.Helper()
	latest, err := e.Host.LatestImport(e.T.Context())
	e.Must(err)
	return latest
}

func (e *guestEvent) undoImport() {
	e.T.Helper()
	_, err := e.Host.UndoImport(e.T.Context(), gatewayv1.UndoImportRequest_builder{StartedMs: e.latestImport().GetStartedMs()}.Build())
	e.Must(err)
}

// storedKeys backs up an event, and returns the keys of its vault records that have a value.
func (e *guestEvent) storedKeys(backups string) (keys []string) {
	e.T.Helper()
	var saved struct{ Folder string }
	harness.RunJSON(e.T, &saved, "backup", "--data", e.Data, "--out", backups)
	files, err := filepath.Glob(filepath.Join(saved.Folder, "vault-*.jsonl"))
	if e.Must(err); len(files) != 1 {
		e.T.Fatalf("got the vault files %v in %q, want one", files, saved.Folder)
	}
	for line := range strings.Lines(harness.ReadText(e.T, files[0])) {
		var r vault.Record
		if e.Must(json.Unmarshal([]byte(line), &r)); len(r.Value) > 0 {
			keys = append(keys, r.Key)
		}
	}
	return keys
}

// TestDeletionsAndAnnouncementsAfterRestore restores backups from before and after the deletions, and then finishes the event.
func TestDeletionsAndAnnouncementsAfterRestore(t *testing.T) {
	t.Parallel()
	const (
		right = eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow
		dai   = "103,4,Dai Sato,dai@example.org,Attending\n"
	)
	e, backups, attendees := startGuestEvent(t), filepath.Join(t.TempDir(), "backups"), eventtest.Into("Attendees", true)
	backUpWithout := func(out string, parts ...string) {
		t.Helper()
		for _, key := range e.storedKeys(out) {
			if slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(key, part) }) {
				t.Errorf("the backup has %s", key)
			}
		}
	}
	restore := func(flags ...string) {
		e.Stop()
		restored, _ := e.Restore(backups, e.Data, flags...)
		e.serve(restored)
	}
	withList := func() string { return "--withdrawals=" + filepath.Join(e.Data, "withdrawals") }

	e.ImportList("*", right, attendees)
	e.ImportList("*", strings.Replace(right, eventtest.CleoRow, eventtest.Refunded(eventtest.CleoRow), 1)+dai, attendees)
	deleted := []*gatewayv1.Guest{e.Guest("ben"), e.Guest("dai")}
	wrong, lunch := e.announce(1, "Wrong hall"), e.announce(2, "Lunch at noon")
	toAna := e.mailAnnouncement(lunch, "ana ben dai")[0]
	backUpWithout(backups)
	e.undoImport()
	_, err := e.Host.DeleteGuests(t.Context(), gatewayv1.DeleteGuestsRequest_builder{Selection: gatewayv1.GuestSelection_builder{Query: "ben"}.Build()}.Build())
	e.Must(err)
	_, err = gatewayv1.NewOrganiserServiceClient(e.Host).WithdrawAnnouncement(t.Context(), gatewayv1.WithdrawAnnouncementRequest_builder{Id: wrong}.Build())
	e.Must(err)
	e.mailbox().FollowLink(http.MethodPost, e.mailbox().UnsubscribeLink(toAna), http.StatusOK, "no more")
	wantGone := func(announcements string) {
		t.Helper()
		e.announce(1, "Wrong hall") // a late retry
		if e.wantAnnouncements(announcements); e.Works(deleted[0].GetLink()) || e.Works(deleted[1].GetLink()) {
			t.Error("a deleted guest's link works")
		}
	}

	t.Log("The backup is older than the deletions. The rest of the undo is lost, and is offered again")
	restore(withList())
	e.WantStates("Ana ready, Cleo cancelled")
	e.undoImport()
	e.WantStates("Ana ready, Cleo ready")
	e.ImportList("added Ben", right, attendees)
	wantGone("Lunch at noon")
	e.mailAnnouncement(lunch, "cleo")

	t.Log("A newer backup needs no list")
	backUpWithout(backups, wrong, deleted[0].GetId(), deleted[1].GetId())
	restore("--without-withdrawals")
	e.WantStates("Ana ready, Ben ready, Cleo ready")
	e.ImportList("added Dai", right+dai, attendees)
	wantGone("Lunch at noon")
	e.RedeemOnNewPhone(e.Guest("ben").GetLink())
	e.WantStates("Ana ready, Ben joined, Cleo ready, Dai ready")
	e.mailAnnouncement(e.announce(3, "Doors close"), "ben cleo dai")

	t.Log("After the finish, neither the server nor an earlier backup has announcements or an import to undo")
	backUpWithout(backups)
	e.SetClosing(t, client.Now(), 0)
	_, _, err = e.OperatorWith(t, "direct").CorrectTime(t.Context(), client.Now())
	e.Must(err)
	e.useToken(e.OperatorToken(t, "direct"))
	harness.MustRun(t, e.admin("wind-down", "--finish", "--yes")...)
	for _, text := range []string{"Wrong hall", "Lunch at noon", "Dai Sato", "ana@example.org"} {
		wantNoText(t, text, e.Data, backups)
	}
	wantNothing := func() {
		t.Helper()
		if e.wantAnnouncements(""); e.latestImport() != nil {
			t.Errorf("got %v, want no import", e.latestImport())
		}
	}
	wantNothing()
	backUpWithout(filepath.Join(t.TempDir(), "finished"), "announcement", "recipient", "guest", "mailing")
	restore(withList())
	wantNothing()
	e.WantStates("")
}
