package e2e

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestTeamPreview(t *testing.T) {
	t.Parallel()
	branding, dir := t.TempDir(), t.TempDir()
	current := harness.WriteFile(t, filepath.Join(branding, "teams.csv"), "A1,Acme\nA2,Northwind\n")
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.Branding, c.PublicURL = branding, "https://pins.example.org" })
	write := func(name, content string) string { return harness.WriteFile(t, filepath.Join(dir, name), content) }
	organiser := write("organiser.token", w.OrganiserToken(t))
	admin := func(args ...string) []string {
		return slices.Concat([]string{"admin"}, args, []string{"--gateway", w.At.Gateway, "--token", organiser})
	}
	wantFailure := func(want string, args ...string) {
		t.Helper()
		if code, _, stderr := harness.Run(t, args...); code == cmdutil.ExitOK || !strings.Contains(stderr, want) {
			t.Errorf("%q exits with code %d and %q, want %q", args, code, stderr, want)
		}
	}

	state, err := gatewayv1.NewOperatorServiceClient(w.OperatorWith(t, "support")).GetState(t.Context(), &gatewayv1.GetStateRequest{})
	eventtest.NoError(t, err)
	if !slices.ContainsFunc(state.GetProblems(), func(p string) bool {
		return strings.HasPrefix(p, "teams.csv: ") && strings.Contains(p, "booth numbers")
	}) {
		t.Errorf("the board has the problems %q, want the doubt about the booth numbers", state.GetProblems())
	}
	if got := harness.MustRun(t, admin("teams")...); !strings.Contains(got, "use --column name=2.") {
		t.Errorf("got %s, want a question about column 2", got)
	}

	guests := "Name,Email,Company\nAna,ana@example.org,Acme\nBen,ben@example.org,Acme UK\nCho,cho@example.org,Müller GmbH & Co. KG\n"
	invite := []string{"--out", filepath.Join(dir, "invitations")}
	harness.MustRun(t, append(admin("invite", write("guests.csv", guests+"Dev,dev@example.org,Northwind\n")), invite...)...)
	harness.MustRun(t, append(admin("invite", write("guests.csv", guests), "--sync", "--yes"), invite...)...) // cancels Dev

	list := write("teams.csv", "Booth,Exhibitor,Paid,Alias\nA1,Acme,yes,\nA2,Northwind,yes,NW\nA3,Müller,yes,\nA4,Contoso,no,\n")
	const want = `Columns:
  name     column 2 Exhibitor
  aliases  column 4 Alias
Unused columns:
  column 1 Booth  "A1" (1), "A2" (1), "A3" (1), "A4" (1)
  column 3 Paid   "no" (1), "yes" (3)
Skipped rows: 1
  line 5: column 3 ("Paid") is "no"
Teams: 3
  Acme       members: 1
  Northwind  members: 0  aliases: NW
  Müller     members: 1
Teams without members: 1
  Northwind
Near misses: 1
  Acme UK  invitations: 1  resembles: Acme
`
	got := harness.MustRun(t, admin("teams", list, "--skip", "Paid=no")...)
	if !strings.HasPrefix(got, want) || !strings.Contains(got, "delete the skipped rows") || !strings.Contains(got, "Nobody can collect the pin") {
		t.Errorf("got:\n%s\nwant notices after:\n%s", got, want)
	}

	type team struct {
		ID      string
		Members int
	}
	wantTeams := func(want ...team) {
		t.Helper()
		var preview struct{ Teams []team }
		if harness.RunJSON(t, &preview, admin("teams")...); !slices.Equal(preview.Teams, want) {
			t.Errorf("the event has the teams %v, want %v", preview.Teams, want)
		}
	}
	wantTeams(team{"a1", 1}, team{"a2", 0}) // the preview stored nothing
	harness.WriteFile(t, current, "Exhibitor,Booth,Aliases\nAcme,A1,Acme UK\nNorthwind,A2\n")
	wantTeams(team{"acme", 2}, team{"northwind", 0})

	large := strings.Repeat("#\n", 100_000)
	wantFailure("save the list in the branding directory", admin("teams", write("large.csv", large))...)
	_, err = w.Operator(func() (string, error) { return harness.ReadText(t, organiser), nil }).
		PreviewTeams(t.Context(), gatewayv1.PreviewTeamsRequest_builder{File: []byte(large)}.Build())
	if status.Code(err) != codes.ResourceExhausted {
		t.Errorf("a large request: got %v", err)
	}
	wantFailure("empty.csv is empty", admin("teams", write("empty.csv", ""))...)
	wantFailure("twice.csv: line 2: ", admin("teams", write("twice.csv", "Acme\nacme\n"))...)
	wantFailure(`no column "Stall"`, admin("teams", list, "--column", "name=Stall")...)
	everyRole := write("desk.token", w.OperatorToken(t, "register", "support", "audit", "direct"))
	wantFailure("organiser", "admin", "teams", "--gateway", w.At.Gateway, "--token", everyRole)
}
