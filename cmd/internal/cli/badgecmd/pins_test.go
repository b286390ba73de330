package badgecmd_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// deskImage returns the image that the help desk prints of a badge.
func (e *event) deskImage(web, name, organisation string, id client.BadgeID) string {
	e.t.Helper()
	body := fmt.Sprintf(`{"name":%q,"organisation":%q,"link":%q}`, name, organisation, id.Link(publicURL))
	request := must(http.NewRequestWithContext(e.t.Context(), http.MethodPost, "http://"+web+"/invitations/badge", strings.NewReader(body)))(e.t)
	request.Header.Set("Authorization", "Bearer "+e.OperatorToken(e.t, "support"))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		e.t.Fatal(err)
	}
	defer response.Body.Close()
	var result struct{ SVG string }
	if err := json.NewDecoder(response.Body).Decode(&result); err != nil || result.SVG == "" {
		e.t.Fatalf("%s: %v", response.Status, err)
	}
	return result.SVG
}

// pinsOn counts the pins on the badge that has a name.
func pinsOn(t *testing.T, document, name string) int {
	t.Helper()
	for item := range strings.SplitSeq(document, `<g class="item"`) {
		if strings.Contains(item, ">"+name+"<") {
			return strings.Count(item, `href="#_`)
		}
	}
	t.Fatalf("no badge has the name %s", name)
	return 0
}

// TestPins compares the command, the board and the help desk while Ana changes her mind, her card and her design.
func TestPins(t *testing.T) {
	t.Parallel()
	ctx, branding, web := t.Context(), t.TempDir(), harness.FreeAddress(t)
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 64))); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(branding, "teams"), 0o700); err != nil {
		t.Fatal(err)
	}
	harness.WriteFile(t, filepath.Join(branding, "teams.csv"), "name,aliases\nAtlantis,ATL\n")
	harness.WriteFile(t, filepath.Join(branding, "teams", "atlantis.png"), picture.String())
	e := start(t, func(c *servecmd.UpCommand) { c.Branding, c.HTTP = branding, web })
	var people gatewayv1.CreateInvitationsRequest_builder
	organisations, codes := map[string]string{"Ana": "Freelance", "Ben": "ATL"}, map[string]string{}
	for name, organisation := range organisations {
		codes[name] = client.NewCode()
		attendee := gatewayv1.Attendee_builder{Name: name, Organisation: organisation}.Build()
		people.Invitations = append(people.Invitations, gatewayv1.NewInvitation_builder{Identity: name, Code: codes[name], Attendee: attendee}.Build())
	}
	organiser := e.Organiser(t)
	must(gatewayv1.NewInvitationServiceClient(organiser).CreateInvitations(ctx, people.Build()))(t)
	ana := e.redeem(codes["Ana"])

	// expect checks that Ana's badge has exactly this design, and that Ben, who has not joined, has only his team's pin.
	expect := func(when string, design *cardv1.Design) {
		t.Helper()
		harness.MustRun(t, e.args()...)
		command := harness.ReadText(t, filepath.Join(e.out, "badges-a4.html"))
		var board strings.Builder
		must(organiser.PrintGuests(ctx, gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_BADGES}.Build(),
			func(_ string, data []byte) error { _, err := board.Write(data); return err }))(t)
		if board.String() != command || !strings.Contains(command, "data:image/jpeg") {
			t.Errorf("%s: want the same document from the board and the command, with the team's picture", when)
		}
		want := map[string]int{"Ben": 1}
		if design != nil {
			want["Ana"] = 1
		}
		_, ids := e.table(e.out)
		for name, organisation := range organisations {
			if got, atDesk := pinsOn(t, command, name), pinsOn(t, e.deskImage(web, name, organisation, ids[name]), name); got != want[name] || atDesk != got {
				t.Errorf("%s: %s has %d pins, and %d at the desk, want %d", when, name, got, atDesk, want[name])
			}
		}
		for _, h := range must(gatewayv1.NewBadgeServiceClient(e.desk).ListBadgeHolders(ctx, &gatewayv1.ListBadgeHoldersRequest{}))(t).GetHolders() {
			if h.GetName() == "Ana" && !proto.Equal(h.GetDesign(), design) {
				t.Errorf("%s: got the design %v, want %v", when, h.GetDesign(), design)
			}
		}
	}
	choose := func(wanted bool) *gatewayv1.MyDesign {
		t.Helper()
		return must(gatewayv1.NewCollectionServiceClient(ana).SetDesign(ctx, gatewayv1.SetDesignRequest_builder{PrintOnBadge: &wanted}.Build()))(t)
	}
	expect("after joining", nil)
	initial := must(ana.Design(ctx))(t).GetDesign()
	if got := choose(true); got.GetChosen() || !got.GetPrintOnBadge() {
		t.Errorf("got %v, want only the choice to change", got)
	}
	expect("with the default design", initial)
	edited := must(ana.SetDesign(ctx, cardv1.Design_builder{Shape: "drop", Motif: "fox"}.Build()))(t).GetDesign()
	expect("after an edit", edited)
	var export struct{ Design struct{ PrintOnBadge bool } }
	if err := json.Unmarshal(must(ana.ExportMe(ctx))(t), &export); err != nil || !export.Design.PrintOnBadge {
		t.Errorf("the export lacks the choice: %v", err)
	}

	ghost := must(ana.SetCard(ctx, cardv1.Card_builder{Ghost: true}.Build(), 0))(t)
	expect("in ghost mode", nil)
	must(ana.SetCard(ctx, &cardv1.Card{}, ghost.GetVersion()))(t)
	for _, restriction := range []gatewayv1.Restriction{gatewayv1.Restriction_RESTRICTION_HIDDEN, gatewayv1.Restriction_RESTRICTION_SUSPENDED} {
		must(e.desk.Restrict(ctx, ana.Wearer(), restriction))(t)
		expect(restriction.String(), nil)
	}
	must(e.desk.Restrict(ctx, ana.Wearer(), gatewayv1.Restriction_RESTRICTION_NONE))(t)
	expect("without restrictions", edited)

	if got := choose(false); !proto.Equal(got.GetDesign(), edited) {
		t.Errorf("got %v, want the design to stay", got)
	}
	must(ana.SetDesign(ctx, edited))(t)
	expect("after withdrawing", nil)
}
