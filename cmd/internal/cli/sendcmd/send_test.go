package sendcmd_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/qrtest"
)

const (
	ok     = cmdutil.ExitOK
	failed = cmdutil.ExitFailed
)

// TestMailing follows an organiser from the preview to the second reminder.
func TestMailing(t *testing.T) {
	t.Parallel()
	e := start(t)
	const ana, list = `Silva, Ana "Nina" <b>`, header + `A1,1,"Silva, Ana ""Nina"" <b>",ana@example.org,Attending
B2,2,山田 太郎,family@example.org,Attending
B2,3,"山田
花子",Family@example.org,Attending
C3,4,Carl Offline,,Attending
D4,5,Dora Díaz,dora@example.org,Attending
`
	e.invite(list, "--count", "2")

	r, received := e.send(ok, "--preview")
	if len(received) != 0 || len(r.Preview.Recipients) != 4 || r.Anonymous != 2 || len(r.NoAddress) != 1 || r.NoAddress[0].Name != "Carl Offline" {
		t.Errorf("the preview sent %d messages, and reports %+v", len(received), r)
	}
	message := filepath.Join(e.dir, "message.txt")
	harness.WriteFile(t, message, harness.ReadText(t, message)+"\nSee you, {nane}\n")
	if r, received = e.send(failed); len(received) != 0 || !strings.Contains(r.Error, "message.txt: line 13: unknown placeholder {nane}") {
		t.Errorf("a mistyped placeholder: %d messages, and %q", len(received), r.Error)
	}
	asNotepad, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("Subject: Café pins\r\n\r\nOlá {name}!\r\n\r\n{link}\r\n")
	harness.WriteFile(t, message, asNotepad)

	_, received = e.send(ok, "--test", "me@example.org", "--reply-to", "Desk <desk@example.org>")
	if len(received) != 1 || received[0].Recipient != "me@example.org" || received[0].Subject != "[Test] Café pins" || received[0].Header.Get("Reply-To") != `"Desk" <desk@example.org>` {
		t.Fatalf("the test message: %+v", received)
	}
	if _, err := e.join(linkIn(received[0])); err == nil || linkIn(received[0]) == "" {
		t.Errorf("the test message has the link %q: %v", linkIn(received[0]), err)
	}

	r, received = e.send(ok)
	e.wantNames(received, ana, "山田 太郎", "山田 花子", "Dora Díaz")
	if m := received[0]; r.Sent != 4 || !m.Encrypted || m.Recipient != "ana@example.org" || m.From.Name == "" || !strings.HasPrefix(m.Text, "Olá "+ana+"!\n") ||
		!strings.Contains(m.HTML, "&#34;Nina&#34; &lt;b&gt;") || m.Subject != "Café pins" || received[2].Subject != "Café pins (山田 花子)" {
		t.Errorf("got %+v, %q and %+v", r, received[2].Subject, m)
	}
	e.mustJoin(linkIn(received[0]))
	e.mustJoin(qrLink(t, received[1]))
	hanako := received[2]
	if r, received = e.send(ok); len(received) != 0 || r.Joined != 2 || r.AlreadySent != 2 {
		t.Errorf("the second run sent %d messages, and reports %+v", len(received), r)
	}

	e.invite(strings.Replace(list, "Offline,,", "Offline,carl@example.org,", 1)+"E5,6,Eve New,eve@example.org,Attending\n", "--language", "ja")
	r, received = e.send(ok, "--remind", "--limit", "1")
	e.wantNames(received, "山田 花子")
	if m := received[0]; r.NotInvited != 2 || r.Remaining != 1 || !strings.Contains(m.Subject, "再送") || linkIn(m) != linkIn(hanako) || m.Header.Get("Message-Id") == hanako.Header.Get("Message-Id") {
		t.Errorf("got %+v, and %v with\n%s", r, m.Header, m.Text)
	}
	_, received = e.send(ok, "--remind")
	e.wantNames(received, "Dora Díaz")
	if stdout := harness.MustRun(t, e.args("--remind")...); len(e.smtp.Take(t)) != 0 || !strings.Contains(stdout, "Already reminded: 2. To remind them again, pass --round 2.") {
		t.Errorf("the same reminder again: %s", stdout)
	}
	_, received = e.send(ok)
	e.wantNames(received, "Carl Offline", "Eve New")
	if !strings.HasPrefix(received[1].Text, "Olá Eve New!") {
		t.Errorf("the import has replaced the message: %s", received[1].Text)
	}
	e.mustJoin(regexp.MustCompile(`href="([^"]+)"`).FindStringSubmatch(received[0].HTML)[1])
	_, received = e.send(ok, "--remind", "--round", "2")
	e.wantNames(received, "山田 花子", "Dora Díaz", "Eve New")

	for _, name := range []string{"sent.jsonl", "preview.html"} {
		path := filepath.Join(e.dir, name)
		info, err := os.Stat(path)
		if personal := regexp.MustCompile(`Dora|dora@|山田|` + linkIn(hanako)[len(publicURL+"/#pin="):]); err != nil || info.Mode().Perm() != 0o600 || personal.MatchString(harness.ReadText(t, path)) {
			t.Errorf("%s is not private, or has personal data: %v", name, err)
		}
	}
}

// qrLink decodes the last image that the HTML shows.
func qrLink(t *testing.T, m smtptest.Message) string {
	t.Helper()
	sources := regexp.MustCompile(`cid:[^"]+`).FindAllString(m.HTML, -1)
	link, err := qrtest.Decode(m.Images[sources[len(sources)-1]])
	if err != nil {
		t.Fatal(err)
	}
	return link
}

func TestOnlyUsableLinksAreMailed(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite(guests(7))
	e.mustJoin(e.linkOf(address(0)))
	e.atDesk("revoke", "invitation", address(1), "--yes")
	e.atDesk("reissue", address(2))
	e.atDesk("erase", e.mustJoin(e.linkOf(address(3))).Wearer().String(), "--yes")
	r, received := e.send(ok)
	e.wantNames(received, "Guest 4", "Guest 5", "Guest 6")
	if r.Joined != 1 || r.Withdrawn != 3 {
		t.Errorf("got %+v", r)
	}

	// The copy of the directory still lists a ticket that is then cancelled, and a link that is then replaced.
	before := filepath.Join(t.TempDir(), "before")
	harness.CopyAll(t, e.dir, before)
	e.invite(strings.NewReplacer(address(4)+",Attending", address(4)+",Not Attending", address(5), "new@example.org").Replace(guests(7)), "--sync", "--yes")
	_, corrected := e.send(ok)
	e.wantNames(corrected, "Guest 5")
	if corrected[0].Recipient != "new@example.org" || linkIn(corrected[0]) == linkIn(received[1]) {
		t.Errorf("got %+v", corrected[0])
	}
	latest := e.dir
	e.dir = before
	_, received = e.send(ok, "--remind")
	e.wantNames(received, "Guest 6")

	// The gateway then has an address that the copy does not know.
	e.dir = latest
	e.invite(strings.Replace(guests(7), address(6), "six@example.org", 1))
	e.dir = before
	if r, received = e.send(ok, "--remind", "--round", "2"); slices.ContainsFunc(received, func(m smtptest.Message) bool { return m.To.Name == "Guest 6" }) || len(r.Outdated) != 1 {
		t.Errorf("got %d messages and %+v", len(received), r)
	}
}

func TestJoiningDuringTheRun(t *testing.T) {
	t.Parallel()
	e := start(t)
	const n = 51 // one more than a batch
	e.invite(guests(n))
	last := e.linkOf(address(n - 1))
	e.smtp.Follow(func(step smtptest.Step, to string) (err error) {
		if step == smtptest.Data && to == address(0) {
			_, err = e.join(last)
		}
		return err
	})
	if r, received := e.send(ok); len(received) != n-1 || r.Joined != 1 || r.Remaining != 0 {
		t.Errorf("%d messages, and %+v", len(received), r)
	}
}

func TestPasswordFromTheEnvironment(t *testing.T) {
	e := start(t)
	e.smtp = smtptest.Start(t, smtptest.Options{Security: smtptest.ImplicitTLS, User: "team", Password: password})
	e.invite(guests(1))
	args := []string{"admin", "send", e.dir, "--gateway", e.At.Gateway, "--token", e.register}
	for name, value := range map[string]string{"SMTP": e.smtp.Address, "SMTP_CA": e.smtp.CAFile, "SMTP_USER": "team", "MAIL_FROM": "team@example.org"} {
		t.Setenv("PINFOLD_"+name, value)
	}
	if code, _, stderr := harness.Run(t, args...); code != failed || !strings.Contains(stderr, "set PINFOLD_SMTP_PASSWORD") {
		t.Errorf("without a password: exit code %d: %s", code, stderr)
	}
	t.Setenv("PINFOLD_SMTP_PASSWORD", password)
	for _, args := range [][]string{append(args, "--print-config"), args} {
		if code, stdout, stderr := harness.Run(t, args...); code != ok || strings.Contains(stdout+stderr, password) || strings.Contains(stderr, "warning") {
			t.Errorf("exit code %d: %s%s", code, stdout, stderr)
		}
	}
	e.wantNames(e.smtp.Take(t), "Guest 0")
}

func TestUsage(t *testing.T) {
	t.Parallel()
	const server = "--smtp 127.0.0.1:1 "
	for flags, want := range map[string]string{
		"--from team@example.org":               "give --smtp",
		server:                                  "give --from",
		server + "--from team":                  `--from "team": not a valid email address`,
		"--preview --smtp team:secret@[::1]:1":  "must not contain a user or password",
		"--preview --round 2":                   "together with --remind",
		"--dry-run --test me@example.org":       "can't be used together",
		"--preview --smtp-password-file secret": "needs --smtp-user",
	} {
		code, _, stderr := harness.Run(t, append([]string{"admin", "send", t.TempDir()}, strings.Fields(flags)...)...)
		if code != cmdutil.ExitUsage || !strings.Contains(stderr, want) || strings.Contains(stderr, "secret") {
			t.Errorf("%s: exit code %d: %s", flags, code, stderr)
		}
	}
}
