//go:build browser

package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// invitedEvent is an event that has no --guest-pins, with a browser.
type invitedEvent struct {
	*harness.Fixture
	t       *testing.T
	browser context.Context //nolint:containedctx // it is the browser
	url     string
}

func startInvitedEvent(t *testing.T, change ...func(*servecmd.UpCommand)) invitedEvent {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	t.Cleanup(cancel)
	at, rules := harness.FreeAddress(t), cmdutil.RulesFile(qrRules(t, ""))
	w := harness.StartUp(t, t.TempDir(), append(change, func(c *servecmd.UpCommand) { c.HTTP, c.Rules = at, rules })...)
	return invitedEvent{w, t, startBrowser(ctx, t), "http://" + at}
}

// invite returns an invitation link for each person.
func (e invitedEvent) invite(people ...gatewayv1.Attendee_builder) (links []string) {
	e.t.Helper()
	var request gatewayv1.CreateInvitationsRequest_builder
	for _, p := range people {
		code := client.NewCode()
		request.Invitations = append(request.Invitations, gatewayv1.NewInvitation_builder{Identity: code, Code: code, Attendee: p.Build()}.Build())
		links = append(links, e.url+"/#pin="+code)
	}
	if _, err := gatewayv1.NewInvitationServiceClient(e.OperatorWith(e.t, "register")).CreateInvitations(e.t.Context(), request.Build()); err != nil {
		e.t.Fatal(err)
	}
	return links
}

func (e invitedEvent) desk(width int64, roles ...string) officer {
	e.t.Helper()
	return signInDesk(e.browser, e.t, e.url+"/board#token="+e.OperatorToken(e.t, roles...), width)
}

// wantTexts waits until the visible elements that match the selector have these texts or values.
func (v visitor) wantTexts(selector string, want ...string) {
	v.Helper()
	texts, err := json.Marshal(append([]string{}, want...))
	if err != nil {
		v.Fatal(err)
	}
	v.until(fmt.Sprintf(`JSON.stringify([...document.querySelectorAll(%q)].filter(e => e.checkVisibility())
		.map(e => e.matches("input, select") ? e.value : e.innerText)) === JSON.stringify(%s)`, selector, texts))
}

// TestBoardInvitations follows two namesakes from their invitations to a recovery by name, with a desk on a phone.
func TestBoardInvitations(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	links := e.invite(
		gatewayv1.Attendee_builder{Name: "Zoë Martin", Organisation: "Acme <Labs>", Email: "zoe@acme.example", Ticket: "T-100"},
		gatewayv1.Attendee_builder{Name: "Zoë Martin", Organisation: "Globex", Email: "zm@globex.example", Ticket: "T-200"})
	desk := e.desk(390, "support", "register")

	t.Log("A new invitation replaces a lost slip")
	desk.findPerson("martin zoe", "Globex")
	desk.keys("\t")
	desk.wantTexts(":focus", "Show a new invitation")
	desk.checkView("not joined")
	desk.picture("desk-invited")
	desk.clicks("Show a new invitation")
	desk.reads("old slip or link stops working")
	reissued := desk.confirmCode()
	other := openLink(e.browser, t, links[1])
	other.sees("problems.CODE_SPENT")
	other.picture("invitation-replaced")

	t.Log("The details fill the forms, also after a reload, and nothing is saved without confirmation")
	other.follow(reissued)
	other.press("goodToKnow")
	other.sees("notYou")
	other.picture("invitation-join")
	other.press("redeem.CODE_KIND_JOIN.action")
	other.sees("friendsGet")
	other.reload()
	other.sees("friendsGet")
	other.wantTexts(".introduction input[name]", "Zoë Martin", "Globex", "zm@globex.example")
	other.picture("invitation-introduce")
	other.press("skip")
	other.openMe("data")
	other.sees("deskFinds")
	other.openMe("card")
	other.sees("prefilled")
	other.wantTexts(".card input:not([type=checkbox])", "Zoë Martin", "Globex", "zm@globex.example")
	other.wantTexts(".handles select", "", "AUDIENCE_UNSPECIFIED")
	other.picture("invitation-me")

	t.Log("A desk that still shows her as not joined gets no recovery code without the identity check")
	desk.findPerson("T-100", "Acme")
	desk.clicks("Show a new invitation")
	zoe := joinInvited(e.browser, t, links[0], "Zoë Martin")
	desk.click(usable("dialog .act", "true"))
	desk.reads("This person has just joined", "Recover account")

	t.Log("A friend sees only the details that the person chose to share")
	zoe.press("views.tap")
	other.press("views.tap")
	zoe.connectTo(other.scan())
	other.hasFriends(1)
	other.showLayout("list")
	other.click(usable(".friends summary", `e.innerText.includes("Zoë Martin") && e.innerText.includes("Acme <Labs>")`))
	other.sees("saveContact")
	other.wantTexts(".friends dd", "zoe@acme.example")
	zoe.showLayout("list")
	zoe.sees("unnamed")
	ivo := openLink(e.browser, t, e.invite(gatewayv1.Attendee_builder{Name: "Ivo Reis", Organisation: "Initech", Email: "ivo@initech.example"})[0])
	ivo.press("redeem.CODE_KIND_JOIN.action")
	ivo.press("shareNameOnly")
	other.connectTo(ivo.scan())
	other.showLayout("list")
	other.until(usable(".friends summary", `e.innerText.includes("Ivo Reis")`))
	for private, friend := range map[string]guest{"globex": zoe, "initech": other} {
		if text := evaluate[string](friend.window, `document.querySelector(".friends").textContent`); strings.Contains(strings.ToLower(text), private) {
			t.Errorf("a friend sees an organisation or email address that was not shared: %s", text)
		}
	}

	t.Log("Switching to another invitation first shows whose it is")
	other.follow(e.invite(gatewayv1.Attendee_builder{Name: "Ben Okafor"})[0])
	other.confirm("switchAccount")
	other.visitor.sees("Welcome, Ben Okafor")
	other.sees("deskFinds")

	t.Log("The desk finds her by support id and by name, and recovers her account")
	desk.fills("#who", zoe.supportID())
	desk.reads("Friends: 1", "zoe@acme.example", "T-100")
	desk.clicks("Lost phone")
	desk.keys("zoe\r")
	desk.until(`document.activeElement.matches("#matches button")`)
	desk.reads("Matches: 2", "Acme <Labs>", "zm@globex.example", "T-200")
	desk.checkView("matches")
	desk.picture("desk-matches")
	desk.findPerson("Zoe Martin", "zoe@acme.example")
	desk.picture("desk-joined")
	desk.clicks("Recover account")
	desk.reads("Compare the person’s ID or ticket")
	desk.wantTexts("dialog dd", "Zoë Martin", "Acme <Labs>", "zoe@acme.example", "T-100")
	desk.picture("desk-recover")
	desk.clicks("Cancel")
	recoverOnNewPhone(e.browser, t, desk.recoverAccount()).hasFriends(1)

	t.Log("Removing the details leaves the account")
	desk.press("Sessions")
	desk.clicks("Remove invitation details")
	desk.click(usable("dialog .act", "true"))
	desk.reads("Remove invitation details: done.", "Friends: 1")
	desk.wantTexts("#desk > :not(#restriction) dd")

	t.Log("After the event has closed, a reopened page offers no QR code, and an unused invitation says why it does not work")
	unused := e.invite(gatewayv1.Attendee_builder{Name: "Lena Late"})[0]
	other.open("")
	other.atHome()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"token": e.OperatorToken(t, "direct")})
	harness.MustRun(t, "admin", "wind-down", "--yes", "--gateway", e.At.Gateway, "--token", filepath.Join(dir, "token"))
	other.reload()
	other.sees("closed")
	other.wantTexts(".offer")
	late := openLink(e.browser, t, unused)
	late.sees("problems.CLOSED")
	late.picture("invitation-closed")
}

// TestBoardSearch covers walk-ins, revocation, queries that resemble ids, and what each role gets.
func TestBoardSearch(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	people := []gatewayv1.Attendee_builder{{Name: "Maximilian Alexander Schmidt", Ticket: "1234567890123456"}} // a wearer id has 26 letters, a pin id 16 digits
	for i := range 60 {
		people = append(people, gatewayv1.Attendee_builder{Name: fmt.Sprintf("Guest %d", i)})
	}
	e.invite(people...)
	desk := e.desk(820, "support", "register")
	desk.reload()
	desk.findPerson("Maximilian Alexander Schmidt", "1234567890123456")
	desk.findPerson("1234567890123456", "Maximilian")
	desk.search("Schmitt, Maximillian")
	desk.reads("No exact match", "Maximilian Alexander Schmidt", "Similar name")
	desk.checkView("near matches")
	desk.picture("desk-near")
	desk.fills("#who", "guest") // without Enter
	desk.reads("Showing 50 of 60 matches")
	desk.click(usable("#matches button", "true"))
	desk.clicks("Back to the matches")
	desk.reads("Showing 50 of 60 matches")

	t.Log("A walk-in whose response is lost is invited once")
	evaluate[bool](desk.window, `(real => !!(window.fetch = async (url, options) => {
		const response = await real(url, options);
		if (!url.endsWith("/CreateInvitations")) return response;
		window.fetch = real;
		throw new TypeError("offline");
	}))(fetch)`)
	desk.clicks("Walk-in")
	desk.write("Name", " 山田 太郎 ")
	desk.write("Email", "taro@example.jp")
	desk.clicks("Show the invitation")
	desk.reads("The server cannot be reached")
	desk.picture("desk-walk-in")
	desk.clicks("Show the invitation")
	desk.reads("Copy link", "it can move the account")
	desk.picture("desk-code")
	link := desk.scansCode()
	desk.until(usable("#desk h2", `e.innerText === "山田 太郎 Not joined"`))
	desk.fills("#who", link)
	desk.reads("Matches: 1", "山田 太郎")
	desk.fills("#who", "")
	desk.fills("#who", "taro@example.jp")
	desk.reads("Matches: 1")

	t.Log("Revoking needs confirmation, and ends the link")
	desk.click(usable("#matches button", "true"))
	desk.clicks("Revoke invitation")
	desk.reads("This cannot be undone")
	desk.click(usable("dialog .act", "true"))
	desk.reads("This invitation was revoked.")
	desk.search("山田")
	desk.reads("No invitation or public name matches")
	_, err := e.Redeem(t.Context(), client.NewApp(), client.Redemption{Code: link, Key: client.NewPin().Key()})
	harness.WantRefused(t, "a revoked invitation", err, codes.FailedPrecondition, "CODE_SPENT")

	t.Log("Signing out removes the token, and an auditor sees no details and is not remembered")
	desk.clicks("Menu")
	desk.wantTexts("#tabs a", "Help desk", "Moderation", "Live status", "Results")
	desk.clicks("Sign out")
	desk.reads("Open the sign-in link")
	desk.reload()
	desk.fills("#token", e.url+"/board#token="+e.OperatorToken(t, "audit"))
	wearer := phoneWearer(t, e.Fixture, e.invite(gatewayv1.Attendee_builder{Name: "Ines Private"})[0])
	desk.search("Ines Private")
	desk.reads("Enter a support ID")
	desk.fills("#who", wearer.Wearer.String())
	desk.reads("Friends: 0")
	desk.wantTexts("#desk h2", "Person 1")
	desk.lacks("Ines")
	desk.clicks("Menu")
	desk.wantTexts("#tabs a", "Help desk", "Live status", "Results")
	desk.opens("Results")
	desk.until(usable("#report", "true") + ` && !document.querySelector("#help").checkVisibility()`)
	desk.reload()
	desk.reads("Open the sign-in link")
}
