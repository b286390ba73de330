//go:build docker

package docker

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pinfold/audit"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var (
	chaosFaults = flag.Int("faults", 40, "faults of TestChaos")
	chaosSeed   = flag.Uint64("chaos-seed", testseed.Default(), "draws the faults of TestChaos again")
	chaosOnly   = flag.String("fault", "", "skip the drawn faults whose service and description do not match this regular expression")
)

// held is how long a fault lasts.
const held = 6 * time.Second

// TestChaos hurts one container after another of a cluster, in every way that there is, while people tap through both gateways. It prints
// for how long writes, and reads of them, rested. In the end each statement that was accepted is in the log, once, every view is the
// fold of it, and the audit finds nothing.
func TestChaos(t *testing.T) {
	seed := *chaosSeed
	t.Logf("-chaos-seed %d", seed)
	rng := rand.New(rand.NewPCG(seed, 0))
	c := startContainers(t, "pinfold-chaos", "COMPOSE_FILE=docker-compose.yml:deploy/chaos.yml", "DISKS="+makeDisks(t))
	l := harness.StartLoad(t, c.world(t))

	table := [][]string{{"who", "what happens to it", "writes rested", "reads of them"}}
	for _, f := range draw(rng, *chaosFaults) {
		if !regexp.MustCompile(*chaosOnly).MatchString(f.on + " " + f.name) {
			continue
		}
		v := &target{service: f.on, id: c.container(t, f.on), rng: rng}
		rested := l.Measure(t, func() {
			mend := f.strike(t, v)
			if mend != nil {
				<-time.After(held)
				mend()
			}
			c.script(t, "wait")
		})
		row := append([]string{f.on, f.name}, rested.Row()...)
		t.Log(strings.Join(row, " | "))
		table = append(table, row)
	}
	r := l.Stop()
	t.Logf("%d statements accepted, %d faults\n%s", len(r.At), len(table)-1, harness.Table(table))
	c.verify(t, r)
}

// struck is a fault and to whom it happens.
type struck struct {
	fault
	on string
}

// draw returns so many faults, each kind as often as any other, and each service too, in random order.
func draw(rng *rand.Rand, n int) (all []struck) {
	for len(all) < n {
		for _, i := range rng.Perm(len(allFaults)) {
			f := allFaults[i]
			on := f.strikes[(len(all)+rng.IntN(2))%len(f.strikes)]
			if !strings.Contains(on, "-") {
				on = fmt.Sprintf("%s-%d", on, 1+rng.IntN(map[bool]int{true: 3, false: 2}[on == "nats"]))
			}
			all = append(all, struck{f, on})
		}
	}
	return all[:n]
}

// smallDisks are of those whose disk can be full.
var smallDisks = []string{"nats-3", "gateway-2", "tap-2", "rewards-2", "steps-2"}

// makeDisks makes them of files, and returns the folder by which deploy/chaos.yml finds them.
func makeDisks(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	for _, service := range smallDisks {
		path := filepath.Join(folder, service)
		program(t, "truncate", "--size", "400M", path+".img")
		program(t, "mkfs.ext4", "-q", "-m", "0", "-E", "root_owner=10001:10001", path+".img")
		device := program(t, "losetup", "--find", "--show", path+".img")
		t.Cleanup(func() { program(t, "losetup", "--detach", device) })
		if err := os.Symlink(device, path); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// world returns what both gateways serve.
func (c *containers) world(t *testing.T) *harness.Fixture {
	t.Helper()
	g, token := c.dial(t)
	w := &harness.Fixture{Apps: harness.NewApps(g.Conn(), token)}
	w.API = gatewayv1.NewGatewayServiceClient(w.Apps)
	return w
}

// verify stops all but the log, and verifies that, and what the others left.
func (c *containers) verify(t *testing.T, r *harness.Receipts) {
	t.Helper()
	var left harness.StoredState
	dir := t.TempDir()
	for _, service := range harness.ServiceNames {
		for _, name := range []string{service + "-1", service + "-2"} {
			id, data := c.container(t, name), filepath.Join(dir, name)
			docker(t, "stop", id)
			docker(t, "cp", id+":/data", data)
			left.Add(t, data, service)
		}
	}
	docker(t, "start", c.container(t, "gateway-1"))
	c.script(t, "wait", "gateway-1")
	path := filepath.Join(dir, "log.pinfold")
	c.script(t, "pinfold", "audit", "export", "--gateway", c.gateways, "--out", path)
	archive := harness.ReadText(t, path)
	messages := func(yield func(eventlog.Message, error) bool) {
		reader, err := audit.NewReader(strings.NewReader(archive))
		if err != nil {
			t.Fatal(err)
		}
		reader.Messages()(yield)
	}
	harness.VerifyMessages(t, messages, left)
	harness.CheckReceipts(t, func(yield func(fact.Entry) bool) {
		for m, err := range messages {
			if err != nil {
				t.Fatal(err)
			}
			e, err := m.Decode()
			if err != nil {
				t.Fatal(err)
			}
			if !yield(e) {
				return
			}
		}
	}, r)
}

// program runs a program of this machine, and returns what it printed.
func program(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v: %s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}
