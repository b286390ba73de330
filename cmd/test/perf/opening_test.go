//go:build long

package perf

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/security/access"
)

var openingPins = flag.Int("pins", 20_000, "how many pins are registered and paired")

// TestOpening is the opening morning: an operator registers the pins that were made, and all are paired, through TLS. It prints how
// long that takes, and what it costs a `pinfold up` in memory. The phones share the machine, and one connection.
func TestOpening(t *testing.T) {
	dir, data, listen := t.TempDir(), t.TempDir(), harness.FreeAddress(t)
	harness.MustRun(t, "certs", "--out", dir, "--host", "localhost,127.0.0.1")
	shown, ca, token := filepath.Join(dir, "gateway"), filepath.Join(dir, "gateway", "ca.crt"), filepath.Join(data, "keys", access.OperatorTokenFile)
	p := harness.NewProcess(t, harness.BuildBinary(t), "up", "--data", data, "--listen", listen, "--http", "", "--admin", "", "--log-level", "error",
		"--tls-cert", filepath.Join(shown, "tls.crt"), "--tls-key", filepath.Join(shown, "tls.key"))
	p.Start(t)
	t.Cleanup(p.Kill)
	trust, err := client.TrustCA(ca)
	if err != nil {
		t.Fatal(err)
	}
	g, err := client.Dial(listen, trust)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	if err := cmdutil.AwaitServingConn(t.Context(), g.Conn()); err != nil {
		t.Fatal(err)
	}
	before := harness.ProcessMemory(t, p, "VmRSS")

	people := crowd.New(crowd.Config{Gateway: g.Conn(), Operator: client.TokenFile(token), Contacts: crowd.Contacts{People: *openingPins}, Seed: 1})
	var made bytes.Buffer
	for _, key := range people.Pins() {
		fmt.Fprintf(&made, "%v,%x\n", key.PinID(), key[:])
	}
	list := filepath.Join(t.TempDir(), "pins.csv")
	if err := os.WriteFile(list, made.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	if got, want := harness.MustRun(t, "admin", "register", list, "--gateway", listen, "--ca", ca, "--token", token),
		fmt.Sprintf("%d pins, of which %d were not there before\n", *openingPins, *openingPins); got != want {
		t.Errorf("registering said %q, want %q", got, want)
	}
	registered := time.Since(began)
	began = time.Now()
	if err := people.LetIn(t.Context()); err != nil {
		t.Fatal(err)
	}
	paired := time.Since(began)
	t.Logf("%d pins: registered in %.1f s, paired in %.1f s (%.0f a second); memory %.0f MB more, %.1f kB for each",
		*openingPins, registered.Seconds(), paired.Seconds(), float64(*openingPins)/paired.Seconds(),
		(harness.ProcessMemory(t, p, "VmHWM")-before)/1e6, (harness.ProcessMemory(t, p, "VmHWM")-before)/1e3/float64(*openingPins))
}
