package invitecmd_test

import (
	"encoding/csv"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }

const publicURL = "https://pins.example.org"

// event is a running server and an organiser's output directory.
type event struct {
	*harness.Fixture
	t          *testing.T
	out, token string
}

func start(t *testing.T) *event {
	t.Helper()
	e := &event{t: t, out: filepath.Join(t.TempDir(), "invitations")}
	e.serve(t.TempDir())
	return e
}

func (e *event) serve(data string) {
	e.t.Helper()
	e.Fixture = harness.StartUp(e.t, data, func(c *servecmd.UpCommand) { c.PublicURL = publicURL })
	e.useRoles("register", "support")
}

func (e *event) useRoles(roles ...string) {
	e.token = harness.WriteFile(e.t, filepath.Join(e.t.TempDir(), "token"), e.OperatorToken(e.t, roles...))
}

func (e *event) admin(args ...string) []string {
	return slices.Concat([]string{"admin"}, args, []string{"--gateway", e.At.Gateway, "--token", e.token})
}

// inviteArgs saves the list, and returns the command line that imports it.
func (e *event) inviteArgs(list string, flags ...string) []string {
	path := harness.WriteFile(e.t, filepath.Join(e.t.TempDir(), "attendees.csv"), list)
	return e.admin(append([]string{"invite", path, "--out", e.out}, flags...)...)
}

type person struct {
	Line             int
	ID, Name, Reason string
	Was              struct{ Name string }
}

type report struct {
	Attendees, New, Existing, Restored                int
	Compared                                          bool
	OtherCode                                         []person `json:"other_code"`
	Changed, Cancelled, Unlisted                      []person
	Added, Reinstated, Deactivated, Joined, Ambiguous []person
	NewLink                                           []person `json:"new_link"`
	NewAddress                                        []person `json:"new_address"`
	Warnings                                          []string
	Removed                                           []int
	Newcomers                                         string
}

func (e *event) invite(list string, flags ...string) (r report) {
	e.t.Helper()
	harness.RunJSON(e.t, &r, e.inviteArgs(list, flags...)...)
	return r
}

// fails runs a command line that must fail with a message.
func (e *event) fails(args []string, message string) {
	e.t.Helper()
	if code, _, stderr := harness.Run(e.t, args...); code == cmdutil.ExitOK || !strings.Contains(stderr, message) {
		e.t.Errorf("%v: exit code %d, %s; want %q", args, code, stderr, message)
	}
}

// links returns the links of the invitations.csv in a directory, by name or else by id.
func (e *event) links(dir string) map[string]string {
	e.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(harness.ReadText(e.t, filepath.Join(dir, "invitations.csv")))).ReadAll()
	if err != nil {
		e.t.Fatal(err)
	}
	links := map[string]string{}
	for _, row := range rows[1:] {
		key := row[0]
		if key == "" {
			key = row[len(row)-1]
		}
		links[key] = row[slices.Index(rows[0], "link")]
	}
	if len(links) != len(rows)-1 {
		e.t.Fatalf("%d rows for %d people", len(rows)-1, len(links))
	}
	return links
}

func (e *event) works(link string) bool {
	_, err := e.InspectCode(e.t.Context(), link)
	return err == nil
}

// wantWorking checks that the directory has so many links, and that each can be used.
func (e *event) wantWorking(n int) map[string]string {
	e.t.Helper()
	links := e.links(e.out)
	if len(links) != n {
		e.t.Errorf("%d links, want %d", len(links), n)
	}
	for name, link := range links {
		if !strings.HasPrefix(link, publicURL+"/#pin=") || !e.works(link) {
			e.t.Fatalf("the link of %s does not work: %s", name, link)
		}
	}
	return links
}

func (e *event) join(link string) (*client.Pin, *client.Session) {
	e.t.Helper()
	pin := client.NewPin()
	session, err := e.Redeem(e.t.Context(), client.NewApp(), client.Redemption{
		Code: link, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
	if err != nil {
		e.t.Fatal(err)
	}
	return pin, session
}

// everything returns the content of all files in the output directory, and checks that they are private.
func (e *event) everything() string {
	e.t.Helper()
	var all strings.Builder
	if err := filepath.WalkDir(e.out, func(path string, d fs.DirEntry, err error) error {
		info, statErr := os.Stat(path)
		if err != nil || statErr != nil || info.Mode().Perm()&0o077 != 0 {
			return fmt.Errorf("%s is not private: %v", path, []any{info, err, statErr})
		}
		if !d.IsDir() {
			all.WriteString(harness.ReadText(e.t, path))
		}
		return nil
	}); err != nil {
		e.t.Fatal(err)
	}
	return all.String()
}

const header = "Order #,Attendee #,Name,Email,Attendee Status\n"

func guests(n int) string {
	var list strings.Builder
	list.WriteString(header)
	for i := range n {
		fmt.Fprintf(&list, "%d,%d,Guest %d,guest%d@example.org,Attending\n", 1000+i/3, i, i, i/3)
	}
	return list.String()
}
