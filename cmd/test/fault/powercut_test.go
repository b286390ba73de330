package fault

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestPowerCutInRecovery cuts the power after a desk recovery has paired the new phone and before it has retired the lost ones. A retry
// cannot repair that state, because it only opens a session for a paired pin. The log has to complete the batch, or drop the
// torn packed message.
func TestPowerCutInRecovery(t *testing.T) {
	t.Parallel()
	t.Run("format 2", func(t *testing.T) {
		r := recordRequest(t, "2", cutDeskRecovery)
		r.cutAndRetry(t, r.batches[0], logtest.Cut{Whole: 2, Torn: 10})
	})
	t.Run("format 3", func(t *testing.T) {
		r := recordRequest(t, "3", cutDeskRecovery)
		cuts := r.batches[0].Cuts()
		r.cutAndRetry(t, r.batches[0], cuts[len(cuts)-3]) // after the message's first fact
	})
}

// cutRequest is a client's idempotent request, with the checks of its result.
type cutRequest func(t *testing.T, w *harness.Fixture)

// cutRecording holds the data directory before and after a request, and the batches that the request caused.
type cutRecording struct {
	before, after string
	batches       []logtest.Batch
	request       cutRequest
	flags         func(*servecmd.UpCommand)
}

// recordRequest runs prepare on a new server, and then the request that it returns.
func recordRequest(t *testing.T, format cmdutil.LogFormat, prepare func(*testing.T, *harness.Fixture) cutRequest) *cutRecording {
	t.Helper()
	r := &cutRecording{before: t.TempDir(), after: t.TempDir(), flags: powerCutFlags(t)}
	w := harness.StartUp(t, r.after, r.flags, harness.WithLogFormat(format))
	r.request = prepare(t, w)
	w.Stop()
	harness.CopyAll(t, r.after, r.before)
	w = harness.StartUp(t, r.after, r.flags)
	r.request(t, w)
	w.Stop()
	r.batches = logtest.Batches(t, filepath.Join(r.after, "log"))[len(logtest.Batches(t, filepath.Join(r.before, "log"))):]
	if len(r.batches) == 0 {
		t.Fatal("the request wrote no batch of several facts")
	}
	return r
}

// powerCutFlags allow phone pins and QR taps, and award a background and a medal for the first friend.
func powerCutFlags(t *testing.T) func(*servecmd.UpCommand) {
	t.Helper()
	var rules map[string]any
	harness.RunJSON(t, &rules, "rules", "show")
	rules["friends_per_background"], rules["qr_taps"] = 1, true
	rules["medals"] = map[string]int{"bronze": 1, "silver": 2, "gold": 3}
	text, err := json.Marshal(rules)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "rules.json")
	harness.WriteFile(t, file, string(text))
	return func(c *servecmd.UpCommand) { c.GuestPins, c.Rules = 1, cmdutil.RulesFile(file) }
}

// cut returns a data directory as a power cut leaves it, except for the staged batch. Views and checkpoints date from before the
// request. Withdrawals are listed before they reach the log, so they are current.
func (r *cutRecording) cut(t *testing.T, batch logtest.Batch, cut logtest.Cut) (data string) {
	t.Helper()
	data = t.TempDir()
	harness.CopyAll(t, r.before, data)
	if _, err := os.Stat(filepath.Join(r.after, "withdrawals")); err == nil {
		harness.WriteFile(t, filepath.Join(data, "withdrawals"), harness.ReadText(t, filepath.Join(r.after, "withdrawals")))
	}
	batch.CutPower(t, filepath.Join(r.after, "log"), filepath.Join(data, "log"), cut)
	return data
}

// cutAndRetry cuts the power, restarts and repeats the request. The log must hold the whole batch or none of it, and pass the audit.
func (r *cutRecording) cutAndRetry(t *testing.T, batch logtest.Batch, cut logtest.Cut) {
	t.Helper()
	data := r.cut(t, batch, cut)
	batch.Stage(t, filepath.Join(data, "log"))
	w := harness.StartUp(t, data, r.flags)
	r.request(t, w)
	w.Stop()
	if n := batch.StoredIn(t, filepath.Join(data, "log")); n != len(batch)*min(cut.Whole, 1) {
		t.Errorf("the log has %d of the batch's %d messages", n, len(batch))
	}
	wantCleanAudit(t, data)
}

func wantCleanAudit(t *testing.T, data string) {
	t.Helper()
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data); v.Verdict != audit.Clean {
		t.Errorf("audit: %v: %v", v.Verdict, v.Findings)
	}
}

// cutDeskRecovery replaces a wearer's two phones with a new one.
func cutDeskRecovery(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	first := joinByPhone(t, w)
	code, _, err := first.DeviceCode(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	redeemWith(t, w, client.NewApp(), client.NewPin(), code)
	if code, err = w.OperatorWith(t, "support").PairingCode(t.Context(), first.Wearer(), 0); err != nil {
		t.Fatal(err)
	}
	app, pin := client.NewApp(), client.NewPin()
	return func(t *testing.T, w *harness.Fixture) {
		t.Helper()
		wantActivePins(t, redeemWith(t, w, app, pin, code), 1, 3)
	}
}

func joinByPhone(t *testing.T, w *harness.Fixture) *client.Session {
	t.Helper()
	code, err := w.Desk.PinCode(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	return redeemWith(t, w, client.NewApp(), client.NewPin(), code)
}

func redeemWith(t *testing.T, w *harness.Fixture, app *client.App, pin *client.Pin, code string) *client.Session {
	t.Helper()
	s, err := w.Redeem(t.Context(), app, client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func wantActivePins(t *testing.T, s *client.Session, wantActive, wantAll int) {
	t.Helper()
	account, err := s.Account(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	active := 0
	for _, pin := range account.GetPins() {
		if !pin.GetRetired() {
			active++
		}
	}
	if active != wantActive || len(account.GetPins()) != wantAll {
		t.Errorf("%d of the wearer's %d pins are active, want %d of %d", active, len(account.GetPins()), wantActive, wantAll)
	}
}
