package e2e

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

const (
	hidden    = gatewayv1.Restriction_RESTRICTION_HIDDEN
	suspended = gatewayv1.Restriction_RESTRICTION_SUSPENDED
)

// deskCommand returns a function that runs "pinfold admin" at the first gateway with a help desk's token.
func (e *pinEvent) deskCommand() func(args ...string) string {
	token := filepath.Join(e.t.TempDir(), "desk.token")
	eventtest.NoError(e.t, os.WriteFile(token, []byte(e.at[0].OperatorToken(e.t, "support")), 0o600))
	return func(args ...string) string {
		e.t.Helper()
		return harness.MustRun(e.t, append(append([]string{"admin"}, args...), "--gateway", e.at[0].At.Gateway, "--token", token)...)
	}
}

// refusedTo returns a function that delivers a half that must be refused.
func refusedTo(a eventtest.App) func(client.Signed, error) *gatewayv1.Answer {
	return func(half client.Signed, err error) *gatewayv1.Answer {
		a.T.Helper()
		eventtest.NoError(a.T, err)
		r, err := a.Deliver(a.T.Context(), half)
		if err != nil || r.GetAnswers()[0].GetStatus() != gatewayv1.Status_STATUS_REFUSED {
			a.T.Fatalf("got %v, %v, want a refusal", r, err)
		}
		return r.GetAnswers()[0]
	}
}

func awaitScreen(t *testing.T, seen <-chan string, want string) {
	t.Helper()
	for got, end := "nothing", time.After(harness.Timeout); got != want; {
		select {
		case got = <-seen:
		case <-end:
			t.Fatalf("the wall shows %q, want %q", got, want)
		}
	}
}

func wantText(t *testing.T, what, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("%s: got %q, want %q in it", what, got, part)
		}
	}
}

// publicPlaces returns, by place, what a stranger and an auditor get about the owner of a badge who has sent the stranger a request.
func publicPlaces(stranger, owner eventtest.App, auditor *client.Operator, badge client.BadgeID) map[string]string {
	t, places := stranger.T, map[string]string{}
	t.Helper()
	eventtest.NoError(t, client.Persist(t.Context(), func(ctx context.Context) (err error) {
		add := func(place string) func(proto.Message, error) {
			return func(m proto.Message, callErr error) {
				if places[place] = fmt.Sprint(m); callErr != nil {
					err = callErr
				}
			}
		}
		add("badge")(stranger.ResolveBadge(ctx, badge)) // first, because it brings the gateway's vault up to date
		add("preview")(stranger.PreviewTap(ctx, owner.Device.Offer(client.Now()), 0))
		add("requests")(gatewayv1.NewQRServiceClient(stranger).ListTapRequests(ctx, &gatewayv1.ListTapRequestsRequest{}))
		add("leaderboard")(gatewayv1.NewGatewayServiceClient(stranger).ListLeaderboard(ctx, &rewardsv1.ListLeaderboardRequest{}))
		add("consents")(gatewayv1.NewWallServiceClient(auditor).ListConsents(ctx, &gatewayv1.ListConsentsRequest{}))
		places["report"] = ""
		for m, err := range auditor.Report(ctx, &gatewayv1.BuildReportRequest{}) {
			if err != nil {
				return err
			}
			places["report"] += string(m.GetChunk().GetContent())
		}
		return err
	}, nil))
	return places
}

// TestHideAndSuspend follows an offensive name through every public place. The desk uses one gateway, and those who watch use the other.
func TestHideAndSuspend(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	admin, auditor := e.deskCommand(), e.at[0].OperatorWith(t, "audit")
	invitation, slip := e.invite("Zebediah Printed", "")
	badge := client.NewBadgeID()
	created, err := e.desk.CreateBadges(ctx, gatewayv1.NewBadge_builder{Id: badge.String(), Invitation: invitation}.Build())
	if err != nil || created[0] != gatewayv1.BadgeOutcome_BADGE_OUTCOME_CREATED {
		t.Fatalf("printing a badge: got %v, %v", created, err)
	}
	troll := e.redeem(slip)
	e.redeemed = 1
	ana := e.join("Ana")
	e.redeemed = 1
	ben := e.join("Ben")
	ana.Publish("Ana")
	troll.Publish("Zebediah Rüde")
	_, err = troll.SetDesign(ctx, &cardv1.Design{})
	eventtest.NoError(t, err)
	ana.Meet(troll)
	troll.Scan(ben.Device.Offer(client.Now()))
	own, friend, stranger, wall := troll.Follow(), ana.Follow(), ben.Follow(), eventtest.LookAt(t, e.at[1].GRPC)
	awaitScreen(t, wall, "Ana Ana-Zebediah Rüde Zebediah Rüde")
	stranger.Await("the request", func() bool { return stranger.Requests[troll.ID()].GetName() != "" })
	wantNamed := func(want bool) {
		t.Helper()
		for place, text := range publicPlaces(ben, troll, auditor, badge) {
			if strings.Contains(text, "Zebediah") != want {
				t.Errorf("%s: want named = %v, got %.300q", place, want, text)
			}
		}
	}
	wantNamed(true)

	wantText(t, "find", admin("find", "RUDE", "zeb"), troll.ID(), "none")
	began := time.Now()
	wantText(t, "hide", admin("hide", troll.Device.ID().String()), "Zebediah Rüde", "is hidden")
	awaitScreen(t, wall, "Ana")
	t.Logf("the other gateway's wall dropped the name %v after the command started", time.Since(began))
	wantText(t, "hide again", admin("hide", troll.ID()), "is hidden")
	own.Await("the notice", func() bool { return own.Account.GetRestriction() == hidden })
	stranger.Await("a request without a name", func() bool { r := stranger.Requests[troll.ID()]; return r != nil && r.GetName() == "" })
	troll.Publish("Zebediah Worse")
	friend.Await("the edit", func() bool { return friend.Friends[troll.ID()].GetCard().GetName() == "Zebediah Worse" })
	wantNamed(false)
	awaitScreen(t, eventtest.LookAt(t, e.at[1].GRPC), "Ana") // a new viewer
	if p := ben.WantPreview(troll.Device.Offer(client.Now()), 0, gatewayv1.Relation_RELATION_NONE, ""); !p.GetNameless() {
		t.Errorf("got %v, want the link's name to be suppressed", p)
	}
	if p := ana.WantPreview(troll.Device.Offer(client.Now()), 0, gatewayv1.Relation_RELATION_FRIEND, "Zebediah Worse"); p.GetNameless() {
		t.Errorf("got %v, want no sign of the restriction for a friend", p)
	}
	wantText(t, "the list", admin("restrictions"), troll.ID(), "hidden", "Zebediah Worse")

	// Suspension.
	request := ben.WantRequests(0, 1)[0]
	e.join("Carol").Scan(troll.Device.Offer(client.Now()))
	own.Await("Carol's request", func() bool { return len(own.Requests) == 1 })
	admin("suspend", troll.ID())
	own.Await("the notice", func() bool { return own.Account.GetRestriction() == suspended && len(own.Requests) == 0 })
	stranger.Await("the request to go", func() bool { return len(stranger.Requests) == 0 })
	friend.Await("the card to go", func() bool { f := friend.Friends[troll.ID()]; return f != nil && !f.HasCard() && !f.HasDesign() })
	ben.WantRequests(0, 0)
	var file bytes.Buffer
	eventtest.NoError(t, ana.ExportFriends(ctx, &file, gatewayv1.ExportFormat_EXPORT_FORMAT_CSV))
	if vcard, err := ana.VCard(ctx, troll.Wearer()); err != nil || strings.Contains(vcard+file.String(), "Zebediah") {
		t.Errorf("a friend exports %q and %q, %v", vcard, &file, err)
	}
	wantRefusals := func() {
		t.Helper()
		if got := refusedTo(troll)(troll.Device.Connect(ben.Device.Offer(client.Now()), client.Now())); got.GetReason() != gatewayv1.Reason_REASON_SUSPENDED || got.GetRetry() {
			t.Errorf("the suspended wearer got %v, want a final SUSPENDED", got)
		}
		nobody := client.NewPin()
		want := refusedTo(ben)(ben.Device.Connect(nobody.Offer(client.Now()), client.Now()))
		want.SetDetail(strings.ReplaceAll(want.GetDetail(), nobody.ID().String(), troll.Device.ID().String()))
		if got := refusedTo(ben)(ben.Device.Accept(request, client.Now())); !proto.Equal(got, want) {
			t.Errorf("the other person got %v, want %v as for an unknown pin", got, want)
		}
		_, err := ben.PreviewTap(ctx, troll.Device.Offer(client.Now()), 0)
		eventtest.WantReason(t, "preview", err, "UNKNOWN_PEER")
		ben.WantRequests(0, 0)
	}
	wantRefusals()
	_, err = ben.ResolveBadge(ctx, badge)
	eventtest.WantReason(t, "badge", err, "UNKNOWN_BADGE")

	// The last known state applies while the vault is unavailable.
	nc, err := nats.Connect(e.nats)
	eventtest.NoError(t, err)
	defer nc.Close()
	repair := eventtest.BreakVault(t, nc)
	for _, a := range []eventtest.App{troll, ben} {
		a.AwaitVaultOutage(badge)
	}
	wantRefusals()
	ben.Scan(ana.Device.Offer(client.Now()))
	repair()
	eventtest.NoError(t, client.Persist(ctx, func(ctx context.Context) error { _, err := e.desk.Moderation(ctx, troll.Wearer()); return err }, nil))

	// Lifting brings everything back.
	wantText(t, "lift", admin("lift", troll.ID()), "is not restricted")
	awaitScreen(t, wall, "Ana Ana-Zebediah Worse Zebediah Worse")
	own.Await("the notice to go", func() bool { return own.Account.GetRestriction() == 0 && len(own.Requests) == 1 })
	stranger.Await("the request", func() bool { return stranger.Requests[troll.ID()].GetName() == "Zebediah Worse" })
	friend.Await("the card", func() bool { return friend.Friends[troll.ID()].HasDesign() })
	wantNamed(true)
	ben.Accept(request)
	stranger.Await("the friendship", func() bool { return stranger.Friends[troll.ID()] != nil })
	wantText(t, "the history", admin("find", troll.ID()), "set to hidden by desk-1", "set to suspended by desk-1", "set to none by desk-1")
	if m, err := e.desk.Moderation(ctx, troll.Wearer()); err != nil || len(m.GetHistory()) != 3 {
		t.Errorf("got %v, %v, want three changes", m, err)
	}
	e.wantCleanAudit()
}

// TestComplaintCommands checks what the desk's commands print about complaints and look-alike names.
func TestComplaintCommands(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	admin := e.deskCommand()
	ana, ben, troll := e.join("Ana"), e.join("Ben"), e.join("Troll")
	troll.EditCard(func(c *cardv1.Card) {
		c.SetName(eventtest.Field("Only For Friends", cardv1.Audience_AUDIENCE_FRIENDS))
		c.SetNote(eventtest.Field("An insult", cardv1.Audience_AUDIENCE_FRIENDS))
	})
	ana.Meet(troll)
	report := func(a eventtest.App, comment string, seen *cardv1.Shown) {
		t.Helper()
		eventtest.NoError(t, a.FileComplaint(ctx, gatewayv1.FileComplaintRequest_builder{
			Wearer: troll.ID(), Kind: gatewayv1.ComplaintKind_COMPLAINT_KIND_SPAM, Comment: comment, Card: seen,
		}.Build()))
	}
	report(ana, "again and again", nil)
	report(ben, "", cardv1.Shown_builder{Name: "As Ben Saw It", Handles: []*cardv1.ShownHandle{cardv1.ShownHandle_builder{Text: "forged\x1b[2J"}.Build()}}.Build())
	queue, err := e.desk.Complaints(ctx)
	if err != nil || len(queue.GetComplaints()) != 2 {
		t.Fatalf("got %v, %v, want two complaints", queue, err)
	}
	listed := admin("complaints")
	wantText(t, "the queue", listed, queue.GetComplaints()[0].GetId(), "again and again", "stored card", "Only For Friends", "An insult",
		"As Ben Saw It", "not verified", "Open complaints: 2.")
	if strings.Contains(listed, "\x1b") {
		t.Errorf("the list has a control character: %q", listed)
	}
	for range 2 {
		admin("complaints", "--close", queue.GetComplaints()[1].GetId())
	}
	cleo := e.join("Cleo")
	cleo.Meet(troll)
	report(cleo, "", cardv1.Shown_builder{Name: "Only For Friends", Note: "An insult"}.Build())
	wantText(t, "a verified card", admin("complaints"), "matched the stored card")
	eventtest.NoError(t, troll.EraseMe(ctx))
	wantText(t, "the queue", admin("complaints"), "again and again", "erased, together with its card", "Open complaints: 2.")

	ben.Publish("Rud\u0435 W\u043erd")
	e.invite("Rud\u0435 W\u043erdsmith", "")
	wantText(t, "look-alike letters", admin("find", "rude", "word"), ben.ID(), "W\u043erdsmith")
}
