package badgecmd_test

import (
	"encoding/csv"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestMain(m *testing.M) { harness.Main(m) }

const publicURL = "https://pins.example.org"

// event is a running server and an organiser's directories.
type event struct {
	*harness.Fixture
	t                       *testing.T
	out, invitations, token string
	desk                    *client.Operator
}

func start(t *testing.T, change ...func(*servecmd.UpCommand)) *event {
	t.Helper()
	e := &event{t: t, out: filepath.Join(t.TempDir(), "badges"), invitations: filepath.Join(t.TempDir(), "invitations")}
	e.serve(t.TempDir(), publicURL, change...)
	return e
}

func (e *event) serve(data, url string, change ...func(*servecmd.UpCommand)) {
	e.t.Helper()
	e.Fixture = harness.StartUp(e.t, data, append(change, func(c *servecmd.UpCommand) { c.PublicURL, c.GuestPins = serve.Origin(url), 1 })...)
	e.desk = e.OperatorWith(e.t, "support")
	e.useRoles("register", "support")
}

func (e *event) useRoles(roles ...string) {
	e.token = harness.WriteFile(e.t, filepath.Join(e.t.TempDir(), "token"), e.OperatorToken(e.t, roles...))
}

func (e *event) admin(args ...string) []string {
	return slices.Concat([]string{"admin"}, args, []string{"--gateway", e.At.Gateway, "--token", e.token})
}

// invite imports people, each of whom is a name with an optional email address after a comma.
func (e *event) invite(people ...string) {
	e.t.Helper()
	list := harness.WriteFile(e.t, filepath.Join(e.t.TempDir(), "attendees.csv"), "Name,Email\n"+strings.Join(people, "\n"))
	harness.MustRun(e.t, e.admin("invite", list, "--out", e.invitations)...)
}

func (e *event) args(flags ...string) []string {
	return e.admin(append([]string{"badges", "--out", e.out}, flags...)...)
}

type counts struct {
	New, Existing, Restored, Blank, Claimed, Unnamed, Disabled, Closed, Cancelled int
	MissingInvitation                                                             int `json:"missing_invitation"`
}

type report struct {
	counts
	WithoutBadge []struct{ Name string } `json:"without_badge"`
	Newcomers    string
}

// run runs the command and checks the report's numbers.
func (e *event) run(want counts, flags ...string) (r report) {
	e.t.Helper()
	if harness.RunJSON(e.t, &r, e.args(flags...)...); r.counts != want {
		e.t.Fatalf("got %+v, want %+v", r.counts, want)
	}
	return r
}

func (e *event) fails(args []string, message string) {
	e.t.Helper()
	if code, _, stderr := harness.Run(e.t, args...); code == cmdutil.ExitOK || !strings.Contains(stderr, message) {
		e.t.Errorf("%v: exit code %d, %s; want %q", args, code, stderr, message)
	}
}

// table returns the names of a directory's badges.csv in order, and the badges by name. A blank badge is named by its number.
func (e *event) table(dir string) (names []string, ids map[string]badge.ID) {
	e.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(harness.ReadText(e.t, filepath.Join(dir, "badges.csv")))).ReadAll()
	if err != nil || !slices.Equal(rows[0], []string{"\ufeffname", "link"}) {
		e.t.Fatalf("%q: %v", rows, err)
	}
	ids, blanks := map[string]badge.ID{}, 0
	for _, row := range rows[1:] {
		if row[0] == "" {
			blanks++
			row[0] = fmt.Sprint("blank ", blanks)
		}
		id, err := badge.ParseID(row[1])
		if err != nil || row[1] != id.Link(publicURL) {
			e.t.Fatalf("%q: %v", row, err)
		}
		names, ids[row[0]] = append(names, row[0]), id
	}
	return names, ids
}

// wantTable checks the names of a directory's table, and that the gateway knows each badge.
func (e *event) wantTable(dir string, want ...string) map[string]badge.ID {
	e.t.Helper()
	names, ids := e.table(dir)
	if !slices.Equal(names, want) {
		e.t.Fatalf("%s lists %q, want %q", dir, names, want)
	}
	for _, id := range ids {
		e.find(id)
	}
	return ids
}

// wantKept checks that these badges are still in the output directory's table.
func (e *event) wantKept(earlier map[string]badge.ID) {
	e.t.Helper()
	_, now := e.table(e.out)
	maps.DeleteFunc(now, func(name string, _ badge.ID) bool { return earlier[name] == badge.ID{} })
	if !maps.Equal(now, earlier) {
		e.t.Errorf("the links changed from %v to %v", earlier, now)
	}
}

func (e *event) find(id badge.ID) *gatewayv1.Badge {
	e.t.Helper()
	found, err := e.desk.FindBadge(e.t.Context(), id)
	if err != nil || found == nil {
		e.t.Fatalf("find badge %s: %v", id, err)
	}
	return found
}

// issue has the help desk issue another badge for an invitation.
func (e *event) issue(invitation string) badge.ID {
	e.t.Helper()
	id, err := e.desk.IssueBadge(e.t.Context(), client.BadgeOwner{Invitation: invitation})
	if err != nil {
		e.t.Fatal(err)
	}
	return id
}

func (e *event) join() *client.Session {
	e.t.Helper()
	return e.redeem(strings.TrimSpace(harness.MustRun(e.t, e.admin("code")...)))
}

func (e *event) redeem(code string) *client.Session {
	e.t.Helper()
	pin := client.NewPin()
	session, err := e.Redeem(e.t.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(),
		Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
	if err != nil {
		e.t.Fatal(err)
	}
	return session
}

// backUp returns a function that replaces the server with its present state.
func (e *event) backUp() (restore func()) {
	e.t.Helper()
	backup, restored, data := filepath.Join(e.t.TempDir(), "backup"), filepath.Join(e.t.TempDir(), "restored"), e.Data
	e.Stop()
	harness.MustRun(e.t, "backup", "--data", data, "--out", backup)
	e.serve(data, publicURL)
	return func() {
		e.t.Helper()
		e.Stop()
		harness.MustRun(e.t, "restore", backup, "--data", restored, "--withdrawals", filepath.Join(data, "withdrawals"), "--key-copy", filepath.Join(data, "keys"))
		harness.CopyKey(e.t, data, restored)
		e.serve(restored, publicURL)
	}
}
