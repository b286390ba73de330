package cli_test

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/storage/natsd"
)

// leaves returns the names of all commands below the node.
func leaves(node *kong.Node, before string) (names []string) {
	for _, child := range node.Children {
		name := strings.TrimSpace(before + " " + child.Name)
		if len(child.Children) == 0 {
			names = append(names, name)
		}
		names = append(names, leaves(child, name)...)
	}
	return names
}

// TestOneObject walks all commands: each answers with one JSON object, whether it does what it is to, fails, or is not
// understood.
func TestOneObject(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	w.Play(t, crowd.Synthetic(10, 1, 1))
	at, dir := w.At, t.TempDir()
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()
	archive, key, nowhere := filepath.Join(dir, "log.pinfold"), filepath.Join(w.Data, "keys", "checkpoint.pub"), filepath.Join(dir, "nowhere")
	service := "--nats " + embedded.URL() + " --admin 127.0.0.1:0 --listen 127.0.0.1:0 --data " + dir + "/"
	up := "--http= --listen 127.0.0.1:0 --tap-listen 127.0.0.1:0 --rewards-listen 127.0.0.1:0 --steps-listen 127.0.0.1:0 --admin 127.0.0.1:0"
	made, factory := filepath.Join(dir, "made.csv"), harness.NewPerson(900).Pin.Key()
	if err := os.WriteFile(made, fmt.Appendf(nil, "%v,%x\n", factory.PinID(), factory[:]), 0o600); err != nil {
		t.Fatal(err)
	}
	var wearer string
	known, desk := w.Someone.Wearer().String(), filepath.Join(dir, "desk.token")
	if err := os.WriteFile(desk, []byte(w.OperatorToken(t, "support", "audit", "direct")), 0o600); err != nil {
		t.Fatal(err)
	}
	desk = " --token " + desk + " --gateway " + at.Gateway
	nobody := strings.Repeat("a", len(known))
	walks := []struct {
		name, args string
		code       int
		key        string // of the object
	}{
		{"init", dir + "/event --name Fair", cmdutil.ExitOK, "games"},
		{"up", up + " --data " + dir + "/up", cmdutil.ExitOK, "gateway"},
		{"gateway", "--begin --http= " + service + "gateway", cmdutil.ExitOK, "gateway"},
		{"tap", service + "tap", cmdutil.ExitOK, "tap"},
		{"rewards", service + "rewards", cmdutil.ExitOK, "rewards"},
		{"steps", service + "steps", cmdutil.ExitOK, "steps"},
		{"try", "--token " + at.Token + " --gateway " + at.Gateway, cmdutil.ExitOK, "faces"},
		{"status", "--admin " + at.Admin, cmdutil.ExitOK, "processes"},
		{"status", "--ready tap --admin " + at.Admin, cmdutil.ExitOK, "ready"},
		{"status", "--admin " + harness.FreeAddress(t), cmdutil.ExitFailed, "error"},
		{"crowd", "--people 4 --days 1 --token " + at.Token + " --gateway " + at.Gateway, cmdutil.ExitOK, "people"},
		{"demo", "--exit --people 4 --days 1 --listen 127.0.0.1:0 --http=", cmdutil.ExitOK, "people"},
		{"pin run", "--firmware " + nowhere + " " + nowhere, cmdutil.ExitFailed, "error"},
		{"pin tap", nowhere + " " + nowhere, cmdutil.ExitFailed, "error"},
		{"pin walk", nowhere + " " + key, cmdutil.ExitFailed, "error"},
		{"pin press", nowhere, cmdutil.ExitFailed, "error"},
		{"pin screenshot", nowhere + " " + nowhere, cmdutil.ExitFailed, "error"},
		{"bridge", "--pin unix:" + nowhere + " --memory " + dir, cmdutil.ExitOK, ""},
		{"audit checkpoint", "--checkpoint-key " + key + " --gateway " + at.Gateway, cmdutil.ExitOK, "checkpoint"},
		{"certs", "--out " + dir + "/certs --host gw.example", cmdutil.ExitOK, ""},
		{"compose-setup", dir + "/cluster --host gw.example", cmdutil.ExitOK, "folder"},
		{"admin secrets", dir + "/secrets", cmdutil.ExitOK, "secrets"},
		{"admin token", "--role audit,support --name desk-1 --key " + dir + "/secrets/operator.key", cmdutil.ExitOK, "token"},
		{"admin desk-link", "--data " + w.Data + " --public-url https://pins.example.org", cmdutil.ExitOK, "link"},
		{"admin staff-link", "--data " + w.Data + " --public-url https://pins.example.org", cmdutil.ExitOK, "link"},
		{"admin deny", "0123456789abcdef0123456789abcdef --secrets " + dir + "/secrets", cmdutil.ExitOK, "denied"},
		{"admin register", made + " --token " + at.Token + " --gateway " + at.Gateway, cmdutil.ExitOK, "registered"},
		{"admin code", "--token " + at.Token + " --gateway " + at.Gateway, cmdutil.ExitOK, "code"},
		{"admin retire", factory.PinID().String() + " --reason lost --yes" + desk, cmdutil.ExitOK, "already"},
		{"admin replace", harness.NewPerson(901).Pin.ID().String() + " --yes" + desk, cmdutil.ExitFailed, "error"},
		{"admin end-sessions", known + desk, cmdutil.ExitOK, "ended"},
		{"admin hide", known + desk, cmdutil.ExitOK, "restriction"},
		{"admin suspend", known + desk, cmdutil.ExitOK, "restriction"},
		{"admin restrictions", desk, cmdutil.ExitOK, "accounts"},
		{"admin lift", known + desk, cmdutil.ExitOK, "restriction"},
		{"admin complaints", desk, cmdutil.ExitOK, "complaints"},
		{"admin erase", nobody + " --yes" + desk, cmdutil.ExitFailed, "error"},
		{"admin revoke friendship", "1 --reason fraud --yes" + desk, cmdutil.ExitFailed, "error"},
		{"admin invite", "--count 1 --dry-run" + desk, cmdutil.ExitOK, "attendees"},
		{"admin send", dir + "/invitations --preview" + desk, cmdutil.ExitFailed, "error"},
		{"admin badges", "--out " + dir + "/badges" + desk, cmdutil.ExitFailed, "error"},
		{"admin lists", "--data " + w.Data, cmdutil.ExitOK, "lists"},
		{"admin teams", "--data " + w.Data, cmdutil.ExitOK, "teams"},
		{"admin revoke badge", "nothing --yes" + desk, cmdutil.ExitUsage, "error"},
		{"admin reissue", "nobody" + desk, cmdutil.ExitFailed, "error"},
		{"admin revoke invitation", "nobody --yes" + desk, cmdutil.ExitFailed, "error"},
		{"admin revoke award", known + " gold --reason fraud --yes" + desk, cmdutil.ExitFailed, "error"},
		{"admin rules", desk, cmdutil.ExitOK, "rules"},
		{"admin correct-time", "now --yes" + desk, cmdutil.ExitOK, "before"},
		{"admin wind-down", "--finish" + desk, cmdutil.ExitFailed, "error"},
		{"admin wind-down", "--yes" + desk, cmdutil.ExitOK, "seq"},
		{"admin outcomes", desk, cmdutil.ExitOK, "halves"},
		{"admin leaderboard", desk, cmdutil.ExitOK, "places"},
		{"admin consents", "--out " + dir + "/consents.json" + desk, cmdutil.ExitOK, "people"},
		{"admin report", "--out " + dir + "/report" + desk, cmdutil.ExitOK, "joined"},
		{"vault turn", "--nats nats://127.0.0.1:1 --secrets " + dir + "/secrets", cmdutil.ExitFailed, "error"},
		{"vault key-copy", dir + "/key-copy --secrets " + dir + "/secrets", cmdutil.ExitOK, "key_copy"},
		{"moved", "--secrets " + dir + "/secrets", cmdutil.ExitOK, "key_copy"},
		{"admin find", "ceirceirceirceirceirceirce --token " + at.Token + " --gateway " + at.Gateway, cmdutil.ExitFailed, "error"},
		{"admin timeline", "ceirceirceirceirceirceirce --token " + at.Token + " --gateway " + at.Gateway, cmdutil.ExitFailed, "error"},
		{"stop", "", cmdutil.ExitOK, ""},
		{"audit export", "--data " + w.Data + " --out " + archive, cmdutil.ExitOK, "file"},
		{"audit export", "--data " + w.Data + " --out " + archive, cmdutil.ExitFailed, "error"},
		{"audit verify", archive, cmdutil.ExitOK, "verdict"},
		{"audit whatif", "--set medals.silver=75 " + archive, cmdutil.ExitOK, "wearers"},
		{"audit leaderboard", archive, cmdutil.ExitOK, "places"},
		{"audit wearer", "WEARER " + archive, cmdutil.ExitOK, "wearer"},
		{"audit explain", archive + " --medal gold --wearer WEARER", cmdutil.ExitFailed, "error"},
		{"audit compare", archive + " " + archive, cmdutil.ExitOK, "verdict"},
		{"audit certificate", "--archive " + archive + " --medal gold --wearer WEARER --checkpoint-key " + key + " --checkpoint " + key + " --out " + nowhere, cmdutil.ExitFailed, "error"},
		{"audit check", key + " --checkpoint-key " + key, -1, ""},
		{"wall film", archive + " --consents " + dir + "/consents.json --out " + dir + "/film.html", cmdutil.ExitOK, "file"},
		{"backup", "--data " + w.Data + " --out " + dir + "/backup", cmdutil.ExitOK, "folder"},
		{"restore", dir + "/backup --data " + dir + "/restored --without-withdrawals", cmdutil.ExitOK, "epoch"},
		{"checkpoint-keys list", "--data " + w.Data, cmdutil.ExitOK, "keys"},
		{"checkpoint-keys witness", "--data " + w.Data, cmdutil.ExitOK, "origin"},
		{"checkpoint-keys remove", "--data " + w.Data + " 00000000", cmdutil.ExitFailed, "error"},
		{"rules show", "", cmdutil.ExitOK, "medals"},
		{"rules check", "../../../internal/domain/rules/tokyo2020.json", cmdutil.ExitOK, "good"},
		{"rules check", key, cmdutil.ExitFailed, "problems"},
		{"version", "", cmdutil.ExitOK, "go"},
		{"completion", "bash", cmdutil.ExitOK, "script"},
		{"manual", "", cmdutil.ExitOK, "manual"},
		{"complete", "-- sta", cmdutil.ExitOK, "candidates"},
	}
	walked := map[string]bool{}
	for _, walk := range walks {
		if walk.name == "stop" { // the log of a folder is read at rest
			w.Stop()
			continue
		}
		walked[walk.name] = true
		t.Run(walk.name+" "+walk.key, func(t *testing.T) {
			line := append([]string{"--output", "json"}, strings.Fields(walk.name+" "+strings.ReplaceAll(walk.args, "WEARER", wearer))...)
			code, stdout, stderr := untilAnswered(t, line)
			object := harness.OneObject(t, stdout)
			if _, ok := object[walk.key]; walk.key != "" && !ok || walk.code >= 0 && code != walk.code {
				t.Errorf("%q: exit code %d and %q, want %d and %q: %s", line, code, stdout, walk.code, walk.key, stderr)
			}
			if walk.name == "audit leaderboard" {
				wearer = object["places"].([]any)[0].(map[string]any)["wearer"].(string)
			}
			if walk.name == "complete" { // it takes whatever is on a line
				return
			}
			code, stdout, _ = harness.Run(t, append(strings.Fields(walk.name), "--no-such-flag", "--output=json")...)
			if object := harness.OneObject(t, stdout); code != cmdutil.ExitUsage || object["exit_code"] != float64(cmdutil.ExitUsage) {
				t.Errorf("an unknown flag: exit code %d and %v", code, object)
			}
		})
	}
	parser, err := cli.NewParser(&cli.CLI{}, io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range leaves(parser.Model.Node, "") {
		if !walked[name] {
			t.Errorf("%s was not walked", name)
		}
	}
}

// untilAnswered runs a command until it has answered, or ends by itself.
func untilAnswered(t *testing.T, line []string) (code int, stdout, stderr string) {
	t.Helper()
	c := harness.StartCommand(t, line...)
	for {
		select {
		case code := <-c.Ended:
			return code, c.Stdout.String(), c.Stderr.String()
		case <-time.After(harness.PollInterval):
		}
		if c.Stdout.String() != "" || strings.Contains(c.Stderr.String(), "retrying") && line[2] == "bridge" {
			code := c.Stop()
			return code, c.Stdout.String(), c.Stderr.String()
		}
	}
}
