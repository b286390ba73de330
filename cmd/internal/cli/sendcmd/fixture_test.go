package sendcmd_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
)

func TestMain(m *testing.M) { harness.Main(m) }

const (
	publicURL = "https://pins.example.org"
	password  = "correct horse"
)

// event is a running server, an import directory and an SMTP server that requires STARTTLS and a login.
type event struct {
	*harness.Fixture
	t    *testing.T
	smtp *smtptest.Server

	dir, passwordFile string
	register, desk    string // token files
}

func start(t *testing.T) *event {
	t.Helper()
	private := harness.PrivateDir(t)
	e := &event{
		t: t, Fixture: harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.PublicURL = publicURL }),
		smtp: smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, User: "team", Password: password}),
		dir:  filepath.Join(private, "invitations"), passwordFile: harness.WriteFile(t, filepath.Join(private, "password"), "\ufeff"+password+"\r\n"),
	}
	e.register = harness.WriteFile(t, filepath.Join(private, "register"), e.OperatorToken(t, "register"))
	e.desk = harness.WriteFile(t, filepath.Join(private, "desk"), e.OperatorToken(t, "support", "direct"))
	return e
}

const header = "Order #,Attendee #,Name,Email,Attendee Status\n"

func address(i int) string { return fmt.Sprintf("guest%d@host%[1]d.example.org", i) }

func guests(n int) string {
	var list strings.Builder
	list.WriteString(header)
	for i := range n {
		fmt.Fprintf(&list, "%d,%d,Guest %d,%s,Attending\n", 1000+i, i, i, address(i))
	}
	return list.String()
}

func (e *event) invite(list string, flags ...string) {
	e.t.Helper()
	path := harness.WriteFile(e.t, filepath.Join(e.t.TempDir(), "attendees.csv"), list)
	harness.MustRun(e.t, append([]string{"admin", "invite", path, "--out", e.dir, "--gateway", e.At.Gateway, "--token", e.register}, flags...)...)
}

func (e *event) atDesk(args ...string) {
	e.t.Helper()
	harness.MustRun(e.t, slices.Concat([]string{"admin"}, args, []string{"--gateway", e.At.Gateway, "--token", e.desk})...)
}

// args returns the command line of a mailing. Later flags override earlier ones.
func (e *event) args(flags ...string) []string {
	return append([]string{
		"admin", "send", e.dir, "--gateway", e.At.Gateway, "--token", e.register, "--from", "team@example.org", "--rate", "1000000",
		"--smtp", e.smtp.Address, "--smtp-ca", e.smtp.CAFile, "--smtp-user", "team", "--smtp-password-file", e.passwordFile,
	}, flags...)
}

type person struct{ Name, Email, Reason string }

type report struct {
	Sent, Remaining, Joined, Withdrawn, Anonymous int
	AlreadySent                                   int `json:"already_sent"`
	NotInvited                                    int `json:"not_invited"`
	Rejected, Deferred, Outdated                  []person
	NoAddress                                     []person `json:"no_address"`
	RejectedEarlier                               []person `json:"rejected_earlier"`
	Preview                                       struct{ Recipients []person }
	Error                                         string
}

// send runs a mailing that must exit with the code, and returns its report and the messages that arrived.
func (e *event) send(wantCode int, flags ...string) (r report, received []smtptest.Message) {
	e.t.Helper()
	code, stdout, stderr := harness.Run(e.t, e.args(append(flags, "--output", "json")...)...)
	if err := json.Unmarshal([]byte(stdout), &r); err != nil || code != wantCode || strings.Contains(stdout+stderr, password) {
		e.t.Fatalf("%v: exit code %d, want %d: %v\n%s%s", flags, code, wantCode, err, stdout, stderr)
	}
	return r, e.smtp.Take(e.t)
}

// wantNames checks to whom the messages are addressed, in order.
func (e *event) wantNames(received []smtptest.Message, want ...string) {
	e.t.Helper()
	var got []string
	for _, m := range received {
		got = append(got, m.To.Name)
	}
	if !slices.Equal(got, want) {
		e.t.Fatalf("mailed %q, want %q", got, want)
	}
}

var linkPattern = regexp.MustCompile(`https://\S+#pin=\w+`)

func linkIn(m smtptest.Message) string { return linkPattern.FindString(m.Text) }

func (e *event) join(link string) (*client.Session, error) {
	pin := client.NewPin()
	return e.Redeem(e.t.Context(), client.NewApp(), client.Redemption{
		Code: link, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
}

func (e *event) mustJoin(link string) *client.Session {
	e.t.Helper()
	session, err := e.join(link)
	if err != nil {
		e.t.Fatalf("join with %q: %v", link, err)
	}
	return session
}

// linkOf returns the link that invitations.csv has for an address.
func (e *event) linkOf(address string) string {
	e.t.Helper()
	_, rest, _ := strings.Cut(harness.ReadText(e.t, filepath.Join(e.dir, "invitations.csv")), address)
	return linkPattern.FindString(rest)
}
