package admincmd_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestStatus lets a crowd meet, and compares what status says with the crowd's own count.
func TestStatus(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	if code, body := harness.AdminGet(t, w.At.Admin, "/readyz"); code != http.StatusOK {
		t.Errorf("readyz: got %d %q, want 200", code, body)
	}
	summary := w.Play(t, crowd.Synthetic(20, 1, 1))
	nobody := harness.FreeAddress(t)

	code, stdout, stderr := harness.Run(t, "status", "--admin", w.At.Admin+","+nobody, "--output", "json")
	var report admincmd.StatusReport
	if err := json.Unmarshal([]byte(stdout), &report); code != cmdutil.ExitOK || err != nil {
		t.Fatalf("exit code %d, %v: %s%s", code, err, stdout, stderr)
	}
	if len(report.Processes) != 1 || !slices.Equal(report.Silent, []string{nobody}) {
		t.Fatalf("got %+v, want one process, and no answer at %s", report, nobody)
	}
	if got, want := report.Processes[0].LogFormat, cmp.Or(harness.LogFormat(t).Format(), eventlog.Packed); got != want {
		t.Errorf("got log format %d, want %d", got, want)
	}
	var names []string
	for _, at := range report.Processes[0].Services {
		names = append(names, at.Name)
		if !at.Serving || at.Epoch != 1 || at.Seq == 0 || at.Settled > at.Seq || at.Seq+at.Lag != at.Head {
			t.Errorf("got %+v, want a service that serves, with a lag that is what is missing to the head", at)
		}
		if at.Name != "tap" {
			continue
		}
		n := at.Numbers
		sum := n["matched"] + n["already_friends"] + n["duplicate"] + n["expired"] + n["pending"] + n["refused"]
		if n["halves"] != summary.Halves || sum != summary.Halves || n["friendships"] != summary.Friendships {
			t.Errorf("got %v, want the outcomes of %d halves and %d friendships", n, summary.Halves, summary.Friendships)
		}
	}
	if !slices.Equal(names, harness.ServiceNames) {
		t.Errorf("got %q, want %q", names, harness.ServiceNames)
	}

	code, stdout, stderr = harness.Run(t, "status", "--admin", w.At.Admin+","+nobody)
	for _, want := range []string{"service", "rewards", "gateway: notary seq ", " statements waiting 0 watchers 0", "No response from " + nobody} {
		if code != cmdutil.ExitOK || !strings.Contains(stdout+stderr, want) {
			t.Errorf("exit code %d and %q, want %q", code, stdout+stderr, want)
		}
	}
	for _, name := range harness.ServiceNames {
		if code, stdout, stderr := harness.Run(t, "status", "--admin", w.At.Admin, "--ready", name); code != cmdutil.ExitOK || stdout+stderr != "" {
			t.Errorf("ready %s: exit code %d and %q, want 0 and no word", name, code, stdout+stderr)
		}
	}
	code, _, stderr = harness.Run(t, "status", "--admin", nobody)
	if want := "no admin listener responds at " + nobody; code != cmdutil.ExitFailed || !strings.Contains(stderr, want) {
		t.Errorf("exit code %d and %q, want %d and %q", code, stderr, cmdutil.ExitFailed, want)
	}
}

// TestStatusNotServing asks services that wait for a log that nobody makes.
func TestStatusNotServing(t *testing.T) {
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()
	admin := harness.FreeAddress(t)
	c := harness.StartCommand(t, "rewards", "--nats", embedded.URL(), "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--admin", admin)
	for args, want := range map[string]string{
		"": "no service is serving", "--ready=rewards": "rewards is not serving", "--ready=tap": "tap is not serving",
	} {
		line := []string{"status", "--admin", admin, "--timeout", "30s"}
		if args != "" {
			line = append(line, args)
		}
		c.AwaitListening(t, admin)
		if code, _, stderr := harness.Run(t, line...); code != cmdutil.ExitFailed || !strings.Contains(stderr, want) {
			t.Errorf("status %s: exit code %d and %q, want 1 and %q", args, code, stderr, want)
		}
	}
	if code := c.Stop(); code != cmdutil.ExitOK {
		t.Errorf("exit code %d: %s", code, c.Stderr.String())
	}
}

// TestStatusOfOneService runs a gateway by itself.
func TestStatusOfOneService(t *testing.T) {
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()
	listen, admin := harness.FreeAddress(t), harness.FreeAddress(t)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan int, 1)
	var stderr bytes.Buffer
	waiting, early := context.WithCancelCause(t.Context())
	go func() {
		code := cli.Run(ctx, []string{
			"gateway", "--nats", embedded.URL(), "--data", t.TempDir(), "--listen", listen, "--http", "", "--admin", admin, "--begin",
		}, io.Discard, &stderr)
		early(fmt.Errorf("it ended with %d: %s", code, stderr.String()))
		ended <- code
	}()
	if err := cmdutil.AwaitServing(waiting, listen); err != nil {
		t.Fatal(err, context.Cause(waiting))
	}
	if code, body := harness.AdminGet(t, admin, "/readyz"); code != http.StatusOK {
		t.Errorf("readyz: got %d %q, want 200", code, body)
	}
	code, stdout, _ := harness.Run(t, "status", "--admin", admin)
	stdout, found := strings.CutSuffix(stdout, fmt.Sprintf("log: format %s\n", cmp.Or(harness.LogFormat(t), "2")))
	if !found {
		t.Errorf("got %q, want a cluster's default log format in the last line", stdout)
	}
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	if code != cmdutil.ExitOK || len(lines) < 3 || !strings.HasPrefix(lines[1], "gateway ") || !strings.Contains(lines[2], "watchers 0") {
		t.Errorf("exit code %d and %q, want a head, the gateway and its numbers", code, stdout)
	}
	for _, line := range lines[3:] { // the other services are not there
		if !strings.HasPrefix(line, "gateway: ") || !strings.Contains(line, " at 127.0.0.1:740") {
			t.Errorf("got %q, want nothing but that the replicas are not there", line)
		}
	}
	cancel()
	if code := <-ended; code != cmdutil.ExitOK {
		t.Errorf("exit code %d: %s", code, &stderr)
	}
}

// TestMetricsAreDocumented compares the metrics of processes that have done something with those that the pages name, and with
// those by which a cluster is watched.
func TestMetricsAreDocumented(t *testing.T) {
	witness := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(witness.Close)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) {
		if err := c.Witness.UnmarshalText([]byte(witness.URL + "=one.example+881e1012+BFM/RZdNXGsKeSCNzLrkpVKhE7zmwU86mXq20U7oZ8FL")); err != nil {
			t.Fatal(err)
		}
	})
	w.Play(t, crowd.Synthetic(10, 1, 1))
	_, text := harness.AdminGet(t, w.At.Admin, "/metrics")
	if want := fmt.Sprintf(`pinfold_admission_total{outcome="accepted"} %d`, acceptedBy(t, w)); !strings.Contains(text, want) {
		t.Errorf("no %s in the scrape", want)
	}
	text += scrapeOfCluster(t)
	text += "# TYPE pinfold_stopped gauge\npinfold_stopped{service=\"\",why=\"\"} 1\n" // serve.TestStopped shows it
	var scraped, named []string
	for _, m := range regexp.MustCompile(`(?m)^# TYPE (pinfold_\w+) `).FindAllStringSubmatch(text, -1) {
		scraped = append(scraped, m[1])
	}
	for _, page := range []string{"../../../../README.md", "../../../../docs/getting-started.md", "../../../../docs/reference/metrics.md"} {
		named = append(named, regexp.MustCompile(`pinfold_\w+`).FindAllString(harness.ReadText(t, page), -1)...)
	}
	slices.Sort(scraped)
	slices.Sort(named)
	if scraped, named = slices.Compact(scraped), slices.Compact(named); !slices.Equal(scraped, named) {
		t.Errorf("the scrape has %q, the pages name %q", scraped, named)
	}
	for _, path := range []string{"../../../../deploy/prometheus/alerts.yml", "../../../../deploy/grafana/dashboards/pinfold.json"} {
		checkAsked(t, path, text)
	}
}

// scrapeOfCluster returns the metrics of a gateway of a cluster, with a certificate and a log that has a bound.
func scrapeOfCluster(t *testing.T) (text string) {
	t.Helper()
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()
	certs, metrics := t.TempDir(), harness.FreeAddress(t)
	if code, _, stderr := harness.Run(t, "certs", "--out", certs, "--host", "localhost", "--node", "nats"); code != cmdutil.ExitOK {
		t.Fatal(stderr)
	}
	c := harness.StartCommand(t, "gateway", "--nats", embedded.URL(), "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--http", "", "--admin", "", "--metrics", metrics,
		"--begin", "--log-bytes", "1000000", "--tls-cert", filepath.Join(certs, "gateway", "tls.crt"), "--tls-key", filepath.Join(certs, "gateway", "tls.key"))
	c.AwaitListening(t, metrics)
	harness.Await(t, "the gateway to serve", func() bool {
		_, text = harness.AdminGet(t, metrics, "/metrics")
		return strings.Contains(text, `pinfold_serving{service="gateway"} 1`)
	})
	if code := c.Stop(); code != cmdutil.ExitOK {
		t.Errorf("exit code %d: %s", code, c.Stderr.String())
	}
	return text
}

// checkAsked checks that the scrape has all metrics of ours that the file asks for, with the labels by which it does.
func checkAsked(t *testing.T, path, scrape string) {
	t.Helper()
	asked := regexp.MustCompile(`(pinfold_\w+)(?:{([^}]*)})?`).FindAllStringSubmatch(strings.ReplaceAll(harness.ReadText(t, path), `\"`, `"`), -1)
	for _, one := range asked {
		if !regexp.MustCompile(`(?m)^` + one[1] + `[{ ]`).MatchString(scrape) {
			t.Errorf("%s asks for %s, which no process has", path, one[1])
		}
		for _, label := range regexp.MustCompile(`(\w+)[!=]~?"`).FindAllStringSubmatch(one[2], -1) {
			if label[1] != "job" && label[1] != "instance" && !regexp.MustCompile(`(?m)^`+one[1]+`{[^}]*\b`+label[1]+`="`).MatchString(scrape) {
				t.Errorf("%s asks for %s by %s, which it does not have", path, one[1], label[1])
			}
		}
	}
	if len(asked) < 10 {
		t.Errorf("%s: only %d metrics are read in it", path, len(asked))
	}
}

// acceptedBy returns how many statements the log of a crowd of perfect phones holds.
func acceptedBy(t *testing.T, w *harness.Fixture) (n int) {
	t.Helper()
	w.Stop()
	log, closeLog := harness.OpenLog(t, w.Data)
	defer closeLog()
	for e := range harness.Entries(t, log) {
		switch e.Fact.(type) {
		case fact.HalfReported, fact.StepsReported:
			n++
		}
	}
	return n
}

// TestLogsWithoutIDs lets a crowd with real phones and some that break every rule meet, with everything logged: no id of
// a wearer or a pin is in it, nor in the metrics.
func TestLogsWithoutIDs(t *testing.T) {
	var logged bytes.Buffer
	w := harness.StartUpLogging(t, t.TempDir(), slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug})))
	if _, err := crowd.New(crowd.Config{Gateway: w.GRPC, Operator: client.TokenFile(w.At.Token), Contacts: crowd.Synthetic(20, 1, 1), Phones: crowd.RealPhones, Seed: 1}).Play(t.Context()); err != nil {
		t.Fatal(err)
	}
	misbehave(t, w)
	_, metrics := harness.AdminGet(t, w.At.Admin, "/metrics")
	_, status := harness.AdminGet(t, w.At.Admin, "/status")
	w.Stop()
	if logged.Len() == 0 {
		t.Error("nothing was logged")
	}
	ids := harness.IDsOf(t, w.Data)
	for name, text := range map[string]string{"logs": logged.String(), "metrics": metrics, "status": status} {
		if id := harness.LeakedID(text, ids); id != "" {
			t.Errorf("the %s hold the id %s", name, id)
		}
	}
	for i, text := range []string{fmt.Sprintf("%d", ids[0]), hex.EncodeToString(ids[1]), fact.PinID(ids[0]).String()} {
		if harness.LeakedID("x"+text+"x", ids) == "" {
			t.Errorf("text %d: %q holds an id, and was not found", i, text)
		}
	}
}

// misbehave makes calls that are refused, with ids in what they are told.
func misbehave(t *testing.T, w *harness.Fixture) {
	t.Helper()
	alice, stranger := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice)
	half, _ := harness.TapPins(t, alice, stranger)
	half.Signature[0] ^= 1
	if _, err := w.Deliver(t.Context(), alice.Pin, half); err != nil {
		t.Error(err)
	}
	if err := w.Pair(t.Context(), stranger); err == nil {
		t.Error("a pin that is not registered was let in")
	}
	if _, err := alice.Session.BeginAnother(t.Context(), stranger.Pin.ID()); err == nil {
		t.Error("a pin that is not registered was to be paired")
	}
	if _, err := w.API.ChooseBackground(t.Context(), gatewayv1.ChooseBackgroundRequest_builder{
		Wearer: alice.Wearer.String(), Background: "judo",
	}.Build(), grpc.WaitForReady(true)); err == nil {
		t.Error("a background was chosen that is not held")
	}
}

// TestPasswordIsNotPrinted gives a URL that cannot be parsed.
func TestPasswordIsNotPrinted(t *testing.T) {
	code, stdout, stderr := harness.Run(t, "rewards", "--data", t.TempDir(), "--nats", "nats://me:secret@h:port", "--listen", "127.0.0.1:0", "--admin", "")
	if code != cmdutil.ExitFailed || !strings.Contains(stderr, "nats://xxxxx@h:port") || strings.Contains(stdout+stderr, "secret") {
		t.Errorf("exit code %d and %q, want the URL without its password", code, stdout+stderr)
	}
}

func TestPrintConfig(t *testing.T) {
	t.Setenv("PINFOLD_GAMES", "paris2024")
	t.Setenv("PINFOLD_NATS", "nats://me:secret@127.0.0.1:4222,nats://127.0.0.1:4223")
	code, stdout, stderr := harness.Run(t, "rewards", "--print-config", "--admin", "", "--output", "json")
	var report cmdutil.ConfigReport
	if err := json.Unmarshal([]byte(stdout), &report); code != cmdutil.ExitOK || err != nil {
		t.Fatalf("exit code %d, %v: %s%s", code, err, stdout, stderr)
	}
	if report.Command != "rewards" {
		t.Errorf("got the command %q, want rewards", report.Command)
	}
	for _, want := range []cmdutil.ConfigValue{
		{Flag: "--games", Value: "paris2024", Origin: "environment PINFOLD_GAMES"},
		{Flag: "--nats", Value: "nats://xxxxx@127.0.0.1:4222,nats://127.0.0.1:4223", Origin: "environment PINFOLD_NATS"},
		{Flag: "--admin", Value: "", Origin: "flag"},
		{Flag: "--output", Value: "json", Origin: "flag"},
		{Flag: "--listen", Value: "127.0.0.1:7402", Origin: "default"},
		{Flag: "--log-level", Value: "info", Origin: "default"},
	} {
		if !slices.Contains(report.Flags, want) {
			t.Errorf("got %+v, want %+v among them", report.Flags, want)
		}
	}
	code, stdout, _ = harness.Run(t, "up", "--print-config")
	if code != cmdutil.ExitOK || !regexp.MustCompile(`(?m)^--games +paris2024 +environment PINFOLD_GAMES$`).MatchString(stdout) {
		t.Errorf("exit code %d and %q, want the games in a table", code, stdout)
	}
}
