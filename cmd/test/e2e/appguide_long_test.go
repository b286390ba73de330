//go:build long && unix

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/doctest"
	"pinfold/internal/testkit/porttest"
)

// pythonCardCheck sets a card with privacy settings on its first run. After a restore, it checks what share_name leaves of them.
const pythonCardCheck = `
import sys
from friend import Attendee, Path, Store, card_pb2, gateway_pb2
me = Attendee(Store(Path("eve")), sys.argv[1])
me.retry(lambda: me.share_name("Eve"))
own = me.call(me.gateway.GetMyCard, gateway_pb2.GetMyCardRequest())
card = own.card
if sys.argv[1]:
    card.ghost = card.unlisted = card.on_wall = True
    card.organisation.text, card.organisation.audience = "Old job", card_pb2.AUDIENCE_EVERYONE
    me.call(me.gateway.SetCard, gateway_pb2.SetCardRequest(card=card, replaces=own.version))
else:
    assert card.ghost and card.unlisted and not card.on_wall and card.organisation.text and not card.organisation.audience, card
`

// pythonRetryCheck checks that a proxy's error is retried with the same token.
const pythonRetryCheck = `
import friend, grpc
class ProxyError(grpc.RpcError):
    code, details = lambda _: grpc.StatusCode.INTERNAL, lambda _: "Received RST_STREAM"
me, tokens = friend.Attendee(friend.Store(friend.Path("dan")), ""), []
friend.time.sleep = lambda _: None
def step():
    tokens.append(me.token)
    if len(tokens) == 1:
        me.sign_in = None
        raise ProxyError()
me.retry(step)
assert len(tokens) == 2
`

// TestAppGuide runs the commands of the app guide in an empty directory. Before the guide's last command stops everything, it also
// swaps the roles of the two programs, runs the Python program again, gives it bad input, and restores the server from a backup.
func TestAppGuide(t *testing.T) {
	python := pythonWithGRPC(t)
	checkout, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	address := "localhost:" + porttest.Free(t)
	page := strings.NewReplacer("/path/to/pinfold", "'"+checkout+"'", "localhost:8080", address, "/usr/bin/python3", python).
		Replace(harness.ReadText(t, filepath.Join(checkout, appsPage)))
	programs := filepath.Dir(harness.AsProgram(t, t.TempDir(), "pinfold"))
	g := guideShell{t, doctest.NewShell(t, strings.NewReplacer(),
		"PATH="+programs+":"+os.Getenv("PATH"), "GOPROXY=off", "GOSUMDB=off", "GOWORK=off", "no_proxy=localhost", "python="+python,
		"card_check="+pythonCardCheck, "retry_check="+pythonRetryCheck)}

	steps := doctest.Steps(t, page)
	for _, step := range steps[:len(steps)-1] {
		g.step(step)
		switch { // what the guide says in prose
		case strings.Contains(step.Command, "Ana | tee ana.log"):
			g.await("ana.log", "My link: ")
		case strings.Contains(step.Command, "tee ben.log"):
			g.await("ana.log", "Friend: Ben\n")
		case strings.Contains(step.Command, "Ana Silva"):
			g.await("ben.log", "Friend: Ana Silva\n")
		}
	}
	g.run(`pinfold admin invite --count 2 --out spare --data trial && spare=$(grep -o 'http[^,]*' spare/invitations.csv | head -1)`)
	g.run(`"$python" -c "$card_check" "$(grep -o 'http[^,]*' spare/invitations.csv | tail -1)"`)
	g.run("pinfold backup --data trial --out backups")

	t.Log("Go scans the link that Python printed in its first run, while Python runs a second time")
	g.run(`kill %?friend.py; wait %?friend.py; "$python" friend.py ben "$ben" 'Ben Okafor' >ben2.log 2>ben2.err &`)
	g.await("ben2.log", "Friend: Ana Silva\n")
	g.await("ana.log", "Friend: Ben Okafor\n")
	g.run(`cleo=$(grep ^Cleo invitations/invitations.csv | cut -d, -f3)`)
	g.run(`./friend cleo "$cleo" Cleo "$(grep -o 'http.*' ben.log)" >cleo.log &`)
	g.await("cleo.log", "Friend: Ben Okafor\n")
	g.await("ben2.log", "Friend: Cleo\n")

	t.Log("Python explains bad input")
	for _, c := range []struct{ args, want string }{
		{`ben "$ben" Ben`, "is in use"},
		{`dan "$ben" Dan`, "CODE_SPENT"},
		{`dan "$(grep -o 'http.*' ben.log)" Dan`, "no invitation link"},
		{`dan "$spare" Dan "#tap=AQ"`, "no QR link"},
		{`dan "$spare" Dan "#tap=AQ` + strings.Repeat("A", 32) + `"`, "from another event"},
	} {
		if out := g.run(`! "$python" friend.py ` + c.args); !strings.Contains(out, c.want) {
			t.Errorf("friend.py %s: got %q, want an error with %q", c.args, out, c.want)
		}
	}

	t.Log("The running programs resend the tap that a restore has lost")
	g.run("kill %1; wait %1; rm -r trial/log trial/views && pinfold restore backups --data trial")
	g.run("pinfold up --data trial >up.log 2>&1 &")
	g.await("up.log", "token ")
	g.run(`./friend cleo "" 'Cleo Park' >cleo2.log &`)
	g.await("ben2.log", "Friend: Cleo Park\n")

	t.Log("Python keeps the settings of a restored card, and replaces the session that Dan opened after the backup")
	g.run(`"$python" -c "$card_check" ""`)
	g.run(`"$python" -c "$retry_check"`)

	g.step(steps[len(steps)-1])
	g.run("wait")
	if report := harness.VerifyJSON(t, 0, "--data", filepath.Join(g.Dir, "trial")); len(report.Findings) > 0 {
		t.Errorf("audit: %v", report.Findings)
	}
}

// pythonWithGRPC returns an interpreter that has the modules of the guide. The first one on PATH may not see Debian's packages.
func pythonWithGRPC(t *testing.T) string {
	t.Helper()
	for _, python := range []string{"/usr/bin/python3", "python3"} {
		if exec.CommandContext(t.Context(), python, "-c", "import grpc, grpc_tools, google.protobuf, cryptography").Run() == nil {
			return python
		}
	}
	t.Fatal("no python3 has the gRPC modules: install the packages that docs/development.md lists for app-guide-test")
	return ""
}

type guideShell struct {
	t *testing.T
	*doctest.Shell
}

func (g guideShell) step(step doctest.Step) string {
	g.t.Helper()
	out, err := g.Run(step)
	if err != nil {
		g.t.Fatalf("%s\n%v", step.Command, err)
	}
	return out
}

func (g guideShell) run(command string) string {
	g.t.Helper()
	return g.step(doctest.Step{Command: command})
}

// await waits until a program has written the text to a file.
func (g guideShell) await(file, text string) {
	g.t.Helper()
	harness.Await(g.t, file+" to contain "+text, func() bool {
		content, err := os.ReadFile(filepath.Join(g.Dir, file))
		return err == nil && strings.Contains(string(content), text)
	})
}
