//go:build browser

package browser

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// linksIn returns the links of an invitations.csv by name.
func linksIn(t *testing.T, file string) map[string]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(file, "\ufeff"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	links := map[string]string{}
	for _, row := range rows[1:] {
		links[row[0]] = row[2]
	}
	return links
}

// finishWithLinks downloads the new links, and returns to the first step.
func (i inviter) finishWithLinks() map[string]string {
	i.Helper()
	links := linksIn(i.t, i.download("#get-csv", "invitations.csv"))
	if err := os.Remove(filepath.Join(i.downloads, "invitations.csv")); err != nil {
		i.Fatal(err)
	}
	i.press("Yes, I have the file")
	i.sees("The stored copy is erased")
	i.use("#finish")
	return links
}

// lists checks that one of the preview's tables has the texts.
func (i inviter) lists(table string, texts ...string) {
	i.Helper()
	got := poll[string](i.visitor, `document.querySelector("#list-`+table+`")?.innerText`)
	i.until(`(document.querySelector("#list-` + table + `").scrollIntoView(), true)`)
	for _, text := range texts {
		if !strings.Contains(got, text) {
			i.Errorf("the table %s lacks %q: %q", table, text, got)
		}
	}
}

// TestBoardUpdatesInvitations uploads the exports of an event week, in turn with the command.
func TestBoardUpdatesInvitations(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t, func(c *servecmd.UpCommand) { c.PublicURL = "https://pins.example.org" })
	first, second, pair := harness.ReadText(t, "testdata/export-1.csv"), harness.ReadText(t, "testdata/export-2.csv"), harness.ReadText(t, "testdata/eventbrite-new.csv")
	command := func(list string) map[string]string {
		t.Helper()
		out := filepath.Join(t.TempDir(), "out")
		harness.MustRun(t, "admin", "invite", attendeeFile(t, list), "--out", out, "--gateway", e.At.Gateway, "--token", e.At.Token)
		return linksIn(t, harness.ReadText(t, filepath.Join(out, "invitations.csv")))
	}
	local := func(link string) string { return e.url + "/#" + parseLink(t, link).Fragment }
	others := harness.CodeEvent{Fixture: e.Fixture, T: t}
	operator := e.OperatorWith(t, "register", "support")
	find := func(query string) []*gatewayv1.Invitation {
		t.Helper()
		found, err := gatewayv1.NewInvitationServiceClient(operator).FindInvitations(t.Context(), gatewayv1.FindInvitationsRequest_builder{Query: query}.Build())
		if err != nil {
			t.Fatal(err)
		}
		return found.GetInvitations()
	}
	cancel := func(link string) {
		t.Helper()
		change := gatewayv1.InvitationChange_builder{Id: find(link)[0].GetId(), Code: link, State: gatewayv1.InvitationState_INVITATION_STATE_CANCELLED}
		request := gatewayv1.UpdateInvitationsRequest_builder{Changes: []*gatewayv1.InvitationChange{change.Build()}}
		if _, err := gatewayv1.NewImportServiceClient(operator).UpdateInvitations(t.Context(), request.Build()); err != nil {
			t.Fatal(err)
		}
	}
	i, desk := newInviter(t.Context(), t), e.desk(1280, "support")
	if err := chromedp.Do(i.ctx, chromedp.Navigate(e.url+"/board?lang=en#token="+e.OperatorToken(t, "register"))); err != nil {
		t.Fatal(err)
	}
	i.use("#tab-invite")

	t.Log("The board corrects what the command imported, and the command does not invite the board's people again")
	links := command(pair)
	corrected := strings.Replace(pair, "Ana,", "Anna,", 1)
	i.upload(corrected)
	i.counts("0 1 1 1")
	i.use("#create")
	i.use("#finish")
	phone := openLink(e.browser, t, local(links["Ana Silva"]))
	phone.visitor.sees("Welcome, Anna Silva")
	if again := command(corrected); len(again) != 0 {
		t.Errorf("the command invited %v again", again)
	}
	if found := find("silva"); len(found) != 1 || found[0].GetAttendee().GetName() != "Anna Silva" {
		t.Errorf("the desk finds %v, want Anna Silva", found)
	}

	t.Log("The second export corrects the greeting and the desk, and invites nobody")
	i.upload(first)
	i.use("#create")
	links = i.finishWithLinks()
	i.upload(second)
	i.counts("0 2 1 0 1")
	i.lists("changed", "Jhon Smtih", "John Smith", "Carl Colleague", "Dora Deputy")
	i.lists("cancelled", "Rita Refund")
	i.picture("update-preview")
	i.press("Update invitations (2)")
	i.sees("Invitations updated: 2")
	i.use("#finish")
	desk.findPerson("john smith", "js@example.org")
	phone.follow(local(links["Carl Colleague"]))
	phone.visitor.sees("Welcome, Dora Deputy")
	others.RedeemOnNewPhone(links["Carl Colleague"])

	t.Log("A cancelled invitation says so, and a list that has the ticket reinstates it")
	cancel(links["Rita Refund"])
	phone.follow(local(links["Rita Refund"]))
	phone.sees("problems.INVITATION_CANCELLED")
	phone.picture("invitation-cancelled")
	i.upload(strings.NewReplacer("Not Attending", "Attending", "Dora,Deputy", "Eve,Evans", "js@example.org", "john@example.org").Replace(second))
	i.counts("0 1 1 1 0 0")
	i.lists("reinstated", "Rita Refund")
	i.lists("newAddress", "js@example.org", "john@example.org")
	i.lists("joined", "Dora Deputy", "Eve Evans")
	i.picture("update-joined")
	others.RedeemOnNewPhone(links["Jhon Smtih"]) // after the preview
	i.use("#create")
	i.sees("Invitations updated: 1")
	i.lists("refused", "John Smith")
	i.picture("update-result")
	i.use("#finish")
	phone.follow(local(links["Rita Refund"]))
	phone.visitor.sees("Welcome, Rita Refund")

	t.Log("A cancellation while the join screen is open is explained too, and the desk reinstates")
	cancel(links["Rita Refund"])
	phone.press("redeem.CODE_KIND_JOIN.action")
	phone.sees("problems.INVITATION_CANCELLED")
	desk.findPerson("rita", "Rita Refund")
	desk.wantTexts("#desk .tag", "Cancelled")
	desk.picture("desk-cancelled")
	desk.clicks("Reinstate with a new invitation")
	phone.follow(local(desk.confirmCode()))
	phone.visitor.sees("Welcome, Rita Refund")

	t.Log("The operator decides about doubtful rows")
	i.upload("Name,Email,Status\nBen Okafor,other@example.com,paid\nAnnah Silva,ana@example.org,paid\nZed Young,zed@example.com,frozen\n")
	i.sees("unclear status")
	i.until(`(input => input && Object.assign(input, { value: "Frozen, gone" }).dispatchEvent(new Event("change")))(` + usable("#skip-statuses:enabled", "true") + `)`)
	i.counts("0 2 0 1")
	i.lists("ambiguous", "ben@example.org", "other@example.com")
	i.wantTexts("#create")
	i.until(`[...document.querySelectorAll("#list-ambiguous select")].map((select, n) =>
		Object.assign(select, { value: ["added", "changed"][n] }).dispatchEvent(new Event("change", { bubbles: true }))).length`)
	i.picture("update-ambiguous")
	i.press("Create (1) and update (1) invitations")
	i.sees("Invitations created: 1")
	if found := find("example"); len(found) != 6 || len(find("annah")) != 1 {
		t.Errorf("got %d invitations, want 6 with Annah: %v", len(found), found)
	}
}
