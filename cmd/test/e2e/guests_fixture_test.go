package e2e

import (
	"encoding/csv"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
)

// guestEvent is a server with an SMTP server that requires STARTTLS and a login, and an organiser with a client and the commands.
type guestEvent struct {
	harness.CodeEvent
	eventtest.GuestList
	mailFlags servecmd.MailFlags
	token     string // the file that the commands use
}

func startGuestEvent(t *testing.T) *guestEvent {
	t.Helper()
	e := &guestEvent{
		CodeEvent: harness.CodeEvent{T: t},
		GuestList: eventtest.GuestList{SMTP: smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, User: "team", Password: "correct horse"})},
		mailFlags: servecmd.MailFlags{MailFrom: "team@example.org", MailRate: 1_000_000},
	}
	f := &e.mailFlags
	f.SMTP, f.SMTPCA, f.SMTPUser = e.SMTP.Address, e.SMTP.CAFile, "team"
	f.SMTPPasswordFile = harness.WriteFile(t, filepath.Join(harness.PrivateDir(t), "password"), "correct horse\n")
	e.serve(t.TempDir())
	return e
}

func (e *guestEvent) serve(data string) {
	e.T.Helper()
	e.Start(data, withHTTP, func(c *servecmd.UpCommand) { c.PublicURL, c.MailFlags = eventtest.PublicURL, e.mailFlags })
	e.GuestList = eventtest.NewGuestList(e.T, e.Apps, e.SMTP)
	e.useToken(e.OrganiserToken(e.T))
}

func (e *guestEvent) useToken(token string) {
	e.token = harness.WriteFile(e.T, filepath.Join(e.T.TempDir(), "token"), token)
}

func (e *guestEvent) admin(args ...string) []string {
	return slices.Concat([]string{"admin"}, args, []string{"--gateway", e.At.Gateway, "--token", e.token})
}

type inviteReport struct {
	List              string
	New, Existing     int
	Attendees         int
	Kept, Deactivated []struct{ Name string }
	Notices           []struct{ Code string }
	OtherCode         []struct{ Name string } `json:"other_code"`
}

// invite imports with the command. If the list is empty, the command gets no file.
func (e *guestEvent) invite(dir, list string, flags ...string) (r inviteReport) {
	e.T.Helper()
	if list != "" {
		flags = append(flags, harness.WriteFile(e.T, filepath.Join(e.T.TempDir(), "list.csv"), list))
	}
	harness.RunJSON(e.T, &r, e.admin(append([]string{"invite", "--yes", "--out", dir}, flags...)...)...)
	return r
}

func (e *guestEvent) sendArgs(dir string, flags ...string) []string {
	f := e.mailFlags
	return e.admin(append([]string{
		"send", dir, "--from", f.MailFrom, "--rate", "1000000", "--smtp", f.SMTP, "--smtp-ca", f.SMTPCA, "--smtp-user", f.SMTPUser,
		"--smtp-password-file", f.SMTPPasswordFile,
	}, flags...)...)
}

// send mails with the command, and returns the messages.
func (e *guestEvent) send(dir string, flags ...string) []smtptest.Message {
	e.T.Helper()
	harness.MustRun(e.T, e.sendArgs(dir, flags...)...)
	return e.SMTP.Take(e.T)
}

// linksIn returns the links of a directory by first name.
func (e *guestEvent) linksIn(dir string) map[string]string {
	e.T.Helper()
	rows, err := csv.NewReader(strings.NewReader(harness.ReadText(e.T, filepath.Join(dir, "invitations.csv")))).ReadAll()
	e.Must(err)
	links := map[string]string{}
	for _, row := range rows[1:] {
		links[eventtest.FirstName(row[0])] = row[2]
	}
	return links
}
