//go:build servers

package e2e

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/proof/evidence"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// easyBronze returns a rules file that gives bronze for one friend.
func easyBronze(t *testing.T) string {
	rules := harness.MustRun(t, "rules", "show", "--output", "json")
	return harness.WriteFile(t, filepath.Join(t.TempDir(), "rules.json"), bronzeRule.ReplaceAllString(rules, `"bronze": 1`))
}

var bronzeRule = regexp.MustCompile(`"bronze": *\d+`)

func withRules(path string) func(*servecmd.UpCommand) {
	return func(c *servecmd.UpCommand) { c.Rules = cmdutil.RulesFile(path) }
}

// earnMedal lets two new people tap, and returns the file of the certificate that the first one requests right afterwards.
func earnMedal(t *testing.T, w *harness.Fixture, first int) string {
	t.Helper()
	people := harness.People(first, first+1)
	w.Enrol(t, people...)
	request := gatewayv1.GetCertificateRequest_builder{Medal: logv1.Medal_MEDAL_BRONZE.Enum(), MinSeq: w.Befriend(t, people[0], people[1])}
	response, err := gatewayv1.NewAuditServiceClient(people[0].Session).GetCertificate(t.Context(), request.Build())
	if err != nil {
		t.Fatal(err)
	}
	return harness.WriteFile(t, filepath.Join(t.TempDir(), "bronze.json"), string(response.GetCertificate()))
}

func originOf(t *testing.T, certificate string) string {
	t.Helper()
	c, err := evidence.Parse([]byte(harness.ReadText(t, certificate)))
	if err != nil {
		t.Fatal(err)
	}
	origin, _, _ := strings.Cut(c.Checkpoint, "\n")
	return origin
}

// wantCheck runs "pinfold audit check" with the checkpoint key of a data directory.
func wantCheck(t *testing.T, code int, text, certificate, data string, flags ...string) {
	t.Helper()
	_, key := harness.PublicKey(t, data)
	got, stdout, stderr := harness.Run(t, append([]string{"audit", "check", certificate, "--checkpoint-key", key}, flags...)...)
	if got != code || !strings.Contains(stdout+stderr, text) {
		t.Errorf("audit check %v: exit code %d: %s%s: want %d and %q", flags, got, stdout, stderr, code, text)
	}
}

// wantWarning requests a certificate again by command, and checks whether the command warns that it has no cosignatures.
func wantWarning(t *testing.T, w *harness.Fixture, certificate string, want bool) {
	t.Helper()
	c, err := evidence.Parse([]byte(harness.ReadText(t, certificate)))
	if err != nil {
		t.Fatal(err)
	}
	code, _, stderr := harness.Run(t, "audit", "certificate", "--data", w.Data, "--wearer", c.Wearer.String(), "--medal", "bronze",
		"--out", filepath.Join(t.TempDir(), "again.json"))
	if code != cmdutil.ExitOK || strings.Contains(stderr, "has no cosignatures") != want {
		t.Errorf("audit certificate: exit code %d: %q: want a warning: %t", code, stderr, want)
	}
}

// saveCheckpoint appends the gateway's checkpoints to a file.
func saveCheckpoint(t *testing.T, w *harness.Fixture, kept string, keys ...string) {
	t.Helper()
	harness.MustRun(t, append([]string{"audit", "checkpoint", "--gateway", w.At.Gateway, "--keep", kept, "--all"}, keys...)...)
}

func checkpointKeys(t *testing.T, dirs ...string) (flags []string) {
	for _, data := range dirs {
		_, path := harness.PublicKey(t, data)
		flags = append(flags, "--checkpoint-key", path)
	}
	return flags
}

// awaitFailing waits until the metrics report that the witness fails for this reason.
func awaitFailing(t *testing.T, w *harness.Fixture, witness *litewitness, reason string) {
	t.Helper()
	want := fmt.Sprintf("pinfold_witness_failing{reason=%q,", reason)
	harness.Await(t, want, func() bool {
		_, metrics := harness.AdminGet(t, w.At.Admin, "/metrics")
		for line := range strings.Lines(metrics) {
			if strings.HasPrefix(line, want) && strings.HasSuffix(line, fmt.Sprintf("witness=%q} 1\n", witness.name)) {
				return true
			}
		}
		return false
	})
}

// TestWitnessTwoGateways races two gateways at two witnesses while the log grows. A third gateway has no witnesses.
func TestWitnessTwoGateways(t *testing.T) {
	t.Parallel()
	one, two := startWitness(t, "one.example"), startWitness(t, "two.example/w")
	server := harness.StartNATS(t, t.TempDir())
	t.Cleanup(server.Stop)
	nats := server.URL()
	flags := append(harness.StartServices(t, nats), "--rules", easyBronze(t), "--join")
	a := harness.StartGateway(t, nats, t.TempDir(), slices.Concat(flags, []string{"--begin", "--witness", one.flag(), "--witness", two.flag()})...)
	b := harness.StartGateway(t, nats, t.TempDir(), slices.Concat(flags, []string{"--witness", two.flag() + "," + one.flag()})...)
	plain := harness.StartGateway(t, nats, t.TempDir(), flags...)
	r := registrationOf(t, 3, "--nats", nats)
	one.register(t, r)
	two.register(t, r)
	both := []string{"--witness-key", one.key, "--witness-key", two.key}

	// Auditors keep both gateways submitting, and registrations keep the log growing.
	busy, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	for _, g := range []*harness.LocalGateway{a, b} {
		load.Go(func() {
			for busy.Err() == nil {
				_, _ = gatewayv1.NewAuditServiceClient(g.GRPC).GetCheckpoint(busy, &gatewayv1.GetCheckpointRequest{})
			}
		})
	}
	load.Go(func() {
		pace := time.Tick(15 * time.Millisecond) // below the gateway's rate limit
		for i := 1000; busy.Err() == nil; i++ {
			<-pace
			plain.Register(t, harness.NewPerson(i))
		}
	})
	for i := range 6 {
		g := []*harness.LocalGateway{a, b}[i%2]
		wantCheck(t, cmdutil.ExitOK, "2 of the 2 given witnesses", earnMedal(t, g.Fixture, 1+2*i), g.Data, both...)
	}
	stop()
	load.Wait()

	// In a quiet log, the second gateway submits the size that the witnesses already have.
	keys, kept := checkpointKeys(t, a.Data, b.Data, plain.Data), filepath.Join(t.TempDir(), "kept.txt")
	for _, g := range []*harness.LocalGateway{a, b} {
		printed := harness.MustRun(t, append([]string{"audit", "checkpoint", "--gateway", g.At.Gateway}, keys...)...)
		if !strings.HasPrefix(printed, r.Origin+"\n") || !strings.Contains(printed, "— one.example ") || !strings.Contains(printed, "— two.example/w ") {
			t.Errorf("got %s, want both cosignatures under %s", printed, r.Origin)
		}
	}
	unwitnessed := earnMedal(t, plain.Fixture, 101)
	if got := originOf(t, unwitnessed); got != "pinfold/tokyo2020" {
		t.Errorf("a gateway without witnesses signs as %s", got)
	}
	wantCheck(t, cmdutil.ExitOK, "holds", unwitnessed, plain.Data)
	wantCheck(t, cmdutil.ExitBroken, "from 0 of the 2", unwitnessed, plain.Data, both...)
	for _, g := range []*harness.LocalGateway{plain, a, b} {
		saveCheckpoint(t, g.Fixture, kept, keys...)
	}
	report := harness.VerifyJSON(t, cmdutil.ExitOK, slices.Concat([]string{"--nats", nats, "--checkpoint", kept}, keys, both)...)
	if w := report.Witnessed; w == nil || w.Origin != r.Origin || w.Size < 20 {
		t.Errorf("witnessed: %+v, want the log %s", w, r.Origin)
	}
}

// TestWitnessDown stops one of two witnesses, first so that it hangs and then so that it refuses connections.
func TestWitnessDown(t *testing.T) {
	t.Parallel()
	one, two := startWitness(t, "one.example"), startWitness(t, "two.example")
	data := t.TempDir()
	w := harness.StartUp(t, data, withRules(easyBronze(t)), one.use(t), two.use(t))
	r := registrationOf(t, 1, "--data", data)
	one.register(t, r)
	two.register(t, r)
	both := []string{"--witness-key", one.key, "--witness-key", two.key}
	wantCheck(t, cmdutil.ExitOK, "2 of the 2", earnMedal(t, w, 1), data, both...)

	two.Signal(t, syscall.SIGSTOP)
	certificate := earnMedal(t, w, 3)
	wantCheck(t, cmdutil.ExitBroken, "from 1 of the 2 given witnesses: want 2", certificate, data, both...)
	wantCheck(t, cmdutil.ExitOK, "1 of the 2", certificate, data, append(both, "--witness-quorum", "1")...)
	wantCheck(t, cmdutil.ExitFailed, "want 1 to 1", certificate, data, "--witness-key", one.key, "--witness-key", one.key, "--witness-quorum", "2")

	one.Kill()
	two.Kill()
	wantCheck(t, cmdutil.ExitOK, "holds", earnMedal(t, w, 5), data)
	awaitFailing(t, w, one, "unavailable")
	awaitFailing(t, w, two, "unavailable")

	// Cosignatures survive a restart while no witness is available.
	w.Stop()
	w = harness.StartUp(t, data, one.use(t), two.use(t))
	first, err := evidence.Parse([]byte(harness.ReadText(t, certificate)))
	if err != nil {
		t.Fatal(err)
	}
	again := filepath.Join(t.TempDir(), "again.json")
	token := harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), w.OperatorToken(t, "audit"))
	harness.MustRun(t, "audit", "certificate", "--data", data, "--gateway", w.At.Gateway, "--token", token,
		"--wearer", first.Wearer.String(), "--medal", "bronze", "--out", again)
	wantCheck(t, cmdutil.ExitOK, "1 of the 1", again, data, "--witness-key", one.key)

	one.start(t)
	two.start(t)
	wantCheck(t, cmdutil.ExitOK, "2 of the 2", earnMedal(t, w, 7), data, both...)
}

// TestWitnessRestore adds a witness to an existing installation, loses cosigned facts in a restore, and removes the witness again.
func TestWitnessRestore(t *testing.T) {
	t.Parallel()
	witness, dir := startWitness(t, "one.example"), t.TempDir()
	data, backups, kept := filepath.Join(dir, "event"), filepath.Join(dir, "backups"), filepath.Join(dir, "kept.txt")
	required := []string{"--witness-key", witness.key}
	w := harness.StartUp(t, data, withRules(easyBronze(t)))
	keys := checkpointKeys(t, data)
	verify := slices.Concat([]string{"--data", data, "--checkpoint", kept}, keys, required)
	certificates := []string{earnMedal(t, w, 1)}
	saveCheckpoint(t, w, kept, keys...)
	if report := harness.VerifyJSON(t, cmdutil.ExitBroken, verify...); report.Findings[0].Kind != audit.Unwitnessed {
		t.Errorf("before any cosignature: %v", report.Findings)
	}
	before := registrationOf(t, 1, "--data", data)
	witness.register(t, before)
	w.Stop()

	w = harness.StartUp(t, data, witness.use(t))
	saveCheckpoint(t, w, kept, keys...)
	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	certificates = append(certificates, earnMedal(t, w, 3))
	wantCheck(t, cmdutil.ExitOK, before.Origin, certificates[1], data, required...)
	saveCheckpoint(t, w, kept, keys...)
	w.Stop()

	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "restore", backups, "--data", data)
	var logged harness.Buffer
	w = harness.StartUpLogging(t, data, slog.New(slog.NewTextHandler(&logged, nil)), witness.use(t))
	after := registrationOf(t, 1, "--data", data)
	if !strings.HasPrefix(before.Origin, "pinfold/tokyo2020/1/") || !strings.HasPrefix(after.Origin, "pinfold/tokyo2020/2/") {
		t.Fatalf("origins %s and %s: want epochs 1 and 2", before.Origin, after.Origin)
	}
	wantCheck(t, cmdutil.ExitBroken, "from 0 of the 1", earnMedal(t, w, 5), data, required...)
	awaitFailing(t, w, witness, "unregistered")
	if text := logged.String(); !strings.Contains(text, "checkpoint-keys witness") || !strings.Contains(text, after.Keys[0]) {
		t.Errorf("the log lacks the remedy or the key: %s", text)
	}
	saveCheckpoint(t, w, kept, keys...)
	witness.register(t, after)
	saveCheckpoint(t, w, kept, keys...) // the same checkpoint, now with a cosignature
	certificates = append(certificates, earnMedal(t, w, 7))
	wantCheck(t, cmdutil.ExitOK, after.Origin, certificates[2], data, required...)
	harness.WriteFile(t, kept, strings.TrimSpace(harness.ReadText(t, kept))) // as an editor may save it
	report := harness.VerifyJSON(t, cmdutil.ExitOK, verify...)
	if len(report.Findings) != 1 || report.Findings[0].Kind != audit.LostByRestore || report.Witnessed.Origin != after.Origin {
		t.Errorf("findings %v, witnessed %+v: want only the loss, and a cosignature in epoch 2", report.Findings, report.Witnessed)
	}
	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	harness.MustRun(t, "backup", "--verify", "--out", backups)
	w.Stop()

	// A certificate made from an archive takes its cosignatures from the saved checkpoints.
	archive, offline := filepath.Join(dir, "log.pinfold"), filepath.Join(dir, "offline.json")
	harness.ExportLog(t, archive, "--data", data)
	first, err := evidence.Parse([]byte(harness.ReadText(t, certificates[0])))
	if err != nil {
		t.Fatal(err)
	}
	issue := append([]string{"audit", "certificate", "--archive", archive, "--wearer", first.Wearer.String(), "--medal", "bronze"}, keys...)
	harness.MustRun(t, slices.Concat(issue, []string{"--checkpoint", kept, "--out", offline})...)
	wantCheck(t, cmdutil.ExitOK, "1 of the 1", offline, data, required...)

	// A cosigned checkpoint that the restore lost is skipped, even if it is the first in the file.
	second, err := evidence.Parse([]byte(harness.ReadText(t, certificates[1])))
	if err != nil {
		t.Fatal(err)
	}
	withLost := harness.WriteFile(t, filepath.Join(dir, "lost.txt"), second.Checkpoint+"\n"+harness.ReadText(t, kept)+"\n")
	harness.MustRun(t, slices.Concat(issue, []string{"--checkpoint", withLost, "--out", filepath.Join(dir, "despite.json")})...)

	// A second restore of the same backup is another log.
	rehearsal := filepath.Join(dir, "rehearsal")
	harness.MustRun(t, "restore", filepath.Join(backups, "epoch-1"), "--data", rehearsal, "--without-withdrawals")
	spare := harness.StartUp(t, rehearsal, witness.use(t), func(c *servecmd.UpCommand) { c.Join = true })
	if got := originOf(t, earnMedal(t, spare, 9)); got == after.Origin || !strings.HasPrefix(got, "pinfold/tokyo2020/2/") {
		t.Errorf("the second restore signs as %s, and the first as %s", got, after.Origin)
	}

	w = harness.StartUp(t, data)
	printed := harness.MustRun(t, append([]string{"audit", "checkpoint", "--gateway", w.At.Gateway, "--keep", kept}, keys...)...)
	if !regexp.MustCompile(`^pinfold/tokyo2020\n\d+\n\S+\nepoch 2\n\n— pinfold/tokyo2020 \S+\n$`).MatchString(printed) {
		t.Errorf("without the witness, got %q", printed)
	}
	for _, certificate := range certificates {
		wantCheck(t, cmdutil.ExitOK, "holds", certificate, data)
	}
}

// TestWitnessFork continues two copies of one data directory. The witness cosigns only the copy that it saw first.
func TestWitnessFork(t *testing.T) {
	t.Parallel()
	witness, data, fork := startWitness(t, "one.example"), t.TempDir(), filepath.Join(t.TempDir(), "fork")
	required := []string{"--witness-key", witness.key}
	w := harness.StartUp(t, data, withRules(easyBronze(t)), witness.use(t))
	witness.register(t, registrationOf(t, 1, "--data", data))
	earnMedal(t, w, 1)
	w.Stop()
	harness.CopyAll(t, data, fork)
	w = harness.StartUp(t, data, witness.use(t))
	earnMedal(t, w, 3)
	cosigned := earnMedal(t, w, 5)
	wantCheck(t, cmdutil.ExitOK, "1 of the 1", cosigned, data, required...)
	wantWarning(t, w, cosigned, false)
	w.Stop()

	var logged harness.Buffer
	forked := harness.StartUpLogging(t, fork, slog.New(slog.NewTextHandler(&logged, nil)), witness.use(t))
	wantCheck(t, cmdutil.ExitBroken, "from 0 of the 1", earnMedal(t, forked, 11), fork, required...)
	awaitFailing(t, forked, witness, "ahead")
	forked.Enrol(t, harness.People(20, 40)...) // now the fork is the longer log
	certificate := earnMedal(t, forked, 13)
	wantCheck(t, cmdutil.ExitOK, "holds", certificate, fork)
	wantCheck(t, cmdutil.ExitOK, "has no cosignatures", certificate, fork)
	wantWarning(t, forked, certificate, true)
	wantCheck(t, cmdutil.ExitBroken, "from 0 of the 1", certificate, fork, required...)
	awaitFailing(t, forked, witness, "inconsistent")
	if text := logged.String(); !strings.Contains(text, "HTTP 422") || !strings.Contains(text, "forked") {
		t.Errorf("the log lacks the status or the cause: %s", text)
	}
	keys, kept := checkpointKeys(t, fork), filepath.Join(t.TempDir(), "kept.txt")
	saveCheckpoint(t, forked, kept, keys...)
	report := harness.VerifyJSON(t, cmdutil.ExitBroken, slices.Concat([]string{"--data", fork, "--checkpoint", kept}, keys, required)...)
	if len(report.Findings) != 1 || report.Findings[0].Kind != audit.Unwitnessed {
		t.Errorf("the audit of the fork found %v", report.Findings)
	}

	w = harness.StartUp(t, data, witness.use(t))
	wantCheck(t, cmdutil.ExitOK, "1 of the 1", earnMedal(t, w, 7), data, required...)
}
