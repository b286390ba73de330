//go:build browser

package browser

import (
	"context"
	"encoding/csv"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/doctest"
	"pinfold/internal/testkit/porttest"
	"pinfold/internal/testkit/qrtest"
)

// organiser follows the page "An event by command" with an installed binary, outside the checkout.
type organiser struct {
	t     *testing.T
	shell *doctest.Shell
	steps []doctest.Step // that are still to run
	host  string
}

const guideHost = "localhost:8080"

func newOrganiser(t *testing.T, page string) *organiser {
	t.Helper()
	o := &organiser{t: t, host: "localhost:" + porttest.Free(t)}
	o.steps = doctest.Steps(t, harness.ReadText(t, "../../../docs/"+page))
	bin := t.TempDir()
	install := exec.CommandContext(t.Context(), "go", "install", "pinfold/cmd/pinfold")
	install.Env = append(os.Environ(), "GOBIN="+bin)
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("go install: %v: %s", err, out)
	}
	o.shell = doctest.NewShell(t, strings.NewReplacer(o.host, guideHost), "PATH="+bin+":"+os.Getenv("PATH"))
	return o
}

// follow runs the commands of the guide's next section, and returns their output.
func (o *organiser) follow(heading string) (output string) {
	o.t.Helper()
	if len(o.steps) == 0 || o.steps[0].Block.Heading != heading {
		o.t.Fatalf("the guide's next commands are not under %q", heading)
	}
	for len(o.steps) > 0 && o.steps[0].Block.Heading == heading {
		output += o.run(o.steps[0])
		o.steps = o.steps[1:]
	}
	return output
}

func (o *organiser) run(step doctest.Step) string {
	o.t.Helper()
	step.Command = strings.ReplaceAll(step.Command, guideHost, o.host)
	output, err := o.shell.Run(step)
	if err != nil {
		o.t.Fatalf("line %d: %s\n%v", step.Line, step.Command, err)
	}
	return output
}

func (o *organiser) path(name string) string { return filepath.Join(o.shell.Dir, name) }

// printSlips prints the slips to PDF, and returns the links in the QR codes on the first page.
func (o *organiser) printSlips() []string {
	o.t.Helper()
	pdf := browsertest.Start(o.t, browsertest.Chromium).PrintFile(o.path("harbour/invites/slips-a4.html"))
	links, err := qrtest.DecodeAll(browsertest.Rasterise(o.t, pdf, 1)[0])
	if err != nil || len(links) < 3 {
		o.t.Fatalf("the first page has the links %q: %v", links, err)
	}
	return links
}

// mailMerge returns the name for each link in invitations.csv.
func (o *organiser) mailMerge() map[string]string {
	o.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(harness.ReadText(o.t, o.path("harbour/invites/invitations.csv")))).ReadAll()
	if err != nil || len(rows) != 601 || strings.Join(rows[0][:3], ",") != "\ufeffname,email,link" {
		o.t.Fatalf("invitations.csv has %d rows: %v", len(rows), err)
	}
	names := map[string]string{}
	for _, row := range rows[1:] {
		names[row[2]] = row[0]
	}
	return names
}

func (o *organiser) find(output, pattern string) string {
	o.t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if found == nil {
		o.t.Fatalf("want %s in:\n%s", pattern, output)
	}
	return found[len(found)-1]
}

func TestOwnEvent(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	t.Cleanup(cancel)
	o := newOrganiser(t, "reference/event-commands.md")
	o.follow("1. Create the event")
	o.follow("2. Start the server")
	o.follow("3. Invite the attendees")
	slips, names := o.printSlips(), o.mailMerge()

	t.Log("Two attendees join from their slips and meet")
	browser := startBrowser(ctx, t)
	ana, other := joinInvited(browser, t, slips[0], "Ana Silva"), joinInvited(browser, t, slips[1], names[slips[1]])
	ana.visitor.sees("Harbour Days")
	other.connectTo(ana.scan())
	ana.hasFriends(1)
	other.hasFriends(1)

	t.Log("Ana loses her phone, and the desk finds her by name")
	const deskLink = `http://\S+/board#token=\S+`
	desk := signInDesk(browser, t, o.find(o.follow("5. Open a help desk"), deskLink), 820)
	desk.findPerson("ana silva", "ana@example.org")
	newPhone := recoverOnNewPhone(browser, t, desk.recoverAccount())
	newPhone.hasFriends(1)

	t.Log("After the restore, an unused slip, the recovered phone and the desk's search all work")
	o.follow("6. Back up and restore")
	late := joinInvited(browser, t, slips[2], names[slips[2]])
	newPhone.press("views.tap")
	late.connectTo(newPhone.scan())
	newPhone.hasFriends(2)
	o.find(o.run(doctest.Step{Command: "pinfold admin find ana@example.org"}), `yes .* Ana Silva`)

	closing := o.follow("7. Close and report")
	for _, total := range []string{"joined +3", "made first friend +3", "friendships formed +2", "friendships +2"} { // the last is the audit's
		o.find(closing, "(?m)^"+total+"$")
	}
	if formed, audited := o.find(closing, `backgrounds unlocked +(\d+)`), o.find(closing, `backgrounds +(\d+)`); formed != audited {
		t.Errorf("the report has %s collectibles, and the audit %s", formed, audited)
	}
	page := harness.ReadText(t, o.path("restored/report/report.html"))
	if !strings.Contains(page, "Harbour Days") || strings.Contains(page, "Ana Silva") || strings.Contains(strings.ToLower(closing+page), "tokyo") {
		t.Error("want a report with the event's name, without Tokyo, and without attendees who did not consent")
	}
	if len(o.steps) > 0 {
		t.Errorf("the test does not follow the guide from line %d", o.steps[0].Line)
	}
}
