//go:build servers

package e2e

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// witnessPrograms builds litewitness and witnessctl, and returns their paths by name.
var witnessPrograms = sync.OnceValues(func() (map[string]string, error) {
	paths := map[string]string{}
	for _, name := range []string{"litewitness", "witnessctl"} {
		build := exec.CommandContext(context.Background(), "go", "tool", "-modfile=tools/witness.mod", "-n", name)
		build.Dir = "../../.."
		out, err := build.Output()
		if failed, ok := errors.AsType[*exec.ExitError](err); ok {
			err = fmt.Errorf("build %s: %w: %s", name, err, failed.Stderr)
		}
		if err != nil {
			return nil, err
		}
		paths[name] = strings.TrimSpace(string(out))
	}
	return paths, nil
})

// litewitness is a real witness on loopback, with its own ssh-agent.
type litewitness struct {
	*harness.Process
	name, address, key string
	db, ctl            string
}

func startWitness(t *testing.T, name string) *litewitness {
	t.Helper()
	programs, err := witnessPrograms()
	if err != nil {
		t.Fatal(err)
	}
	socket, fingerprint := startAgent(t)
	w := &litewitness{name: name, address: harness.FreeAddress(t), db: filepath.Join(t.TempDir(), "witness.db"), ctl: programs["witnessctl"]}
	w.Process = harness.NewProcess(t, programs["litewitness"], "-name", name, "-db", w.db, "-listen", w.address, "-ssh-agent", socket, "-key", fingerprint)
	w.start(t)
	t.Cleanup(w.Kill)
	printed := regexp.MustCompile(`vkey=(\S+)`).FindStringSubmatch(harness.ReadText(t, w.Log.Name()))
	if printed == nil {
		t.Fatal("litewitness did not log its verifier key")
	}
	w.key = printed[1]
	return w
}

func (w *litewitness) start(t *testing.T) {
	t.Helper()
	starts := func() int { return strings.Count(harness.ReadText(t, w.Log.Name()), "msg=listening") }
	before := starts()
	w.Start(t)
	harness.Await(t, "litewitness to start", func() bool { return starts() > before })
	_ = awaitDial(t, "tcp", w.address).Close()
}

// startAgent starts an ssh-agent that holds one new key.
func startAgent(t *testing.T) (socket, fingerprint string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "agent") //nolint:usetesting // t.TempDir can exceed the length limit of a socket's path
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket = filepath.Join(dir, "socket")
	process := harness.NewProcess(t, "ssh-agent", "-D", "-a", socket)
	process.Start(t)
	t.Cleanup(process.Kill)
	conn := awaitDial(t, "unix", socket)
	defer conn.Close()
	public, private, _ := ed25519.GenerateKey(nil)
	sshKey, err := ssh.NewPublicKey(public)
	if err := errors.Join(err, agent.NewClient(conn).Add(agent.AddedKey{PrivateKey: private})); err != nil {
		t.Fatal(err)
	}
	return socket, ssh.FingerprintSHA256(sshKey)
}

func awaitDial(t *testing.T, network, address string) (conn net.Conn) {
	t.Helper()
	harness.Await(t, "a listener at "+address, func() bool {
		var err error
		conn, err = new(net.Dialer).DialContext(t.Context(), network, address)
		return err == nil
	})
	return conn
}

// flag returns the value of --witness.
func (w *litewitness) flag() string { return "http://" + w.address + "=" + w.key }

// use adds the witness to the flags of "pinfold up".
func (w *litewitness) use(t *testing.T) func(*servecmd.UpCommand) {
	return func(c *servecmd.UpCommand) {
		if err := c.Witness.UnmarshalText([]byte(w.flag())); err != nil {
			t.Fatal(err)
		}
	}
}

// registration is the output of "pinfold checkpoint-keys witness".
type registration struct {
	Origin string   `json:"origin"`
	Keys   []string `json:"keys"`
}

// registrationOf waits until the log lists this many gateways' keys, and returns what the witness's operator is given.
func registrationOf(t *testing.T, gateways int, from ...string) (r registration) {
	t.Helper()
	args := append([]string{"checkpoint-keys", "witness"}, from...)
	harness.Await(t, "the gateways' keys", func() bool {
		_, stdout, _ := harness.Run(t, args...)
		return strings.Count(stdout, "\nkey ") == gateways
	})
	harness.RunJSON(t, &r, args...)
	return r
}

// register does what the witness's operator does.
func (w *litewitness) register(t *testing.T, r registration) {
	t.Helper()
	commands := [][]string{{"add-log"}}
	for _, key := range r.Keys {
		commands = append(commands, []string{"add-key", "-key", key})
	}
	for _, args := range commands {
		out, err := exec.CommandContext(t.Context(), w.ctl, append(args, "-db", w.db, "-origin", r.Origin)...).CombinedOutput()
		if err != nil || strings.Contains(string(out), "Warning") {
			t.Fatalf("witnessctl %v: %v: %s", args, err, out)
		}
	}
}
