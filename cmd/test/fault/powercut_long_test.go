//go:build long

package fault

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// halfBatch says what happens if only the start of a batch is stored, as a power cut could cause in earlier releases.
type halfBatch bool

const (
	retryRepairs      halfBatch = true
	retryCannotRepair halfBatch = false // lost pins stay active, or the audit finds that the log does not begin with the time
)

// TestPowerCuts cuts every kind of batch at every position, restarts `pinfold up` and repeats the request. Other requests, such as
// erasure, pairing and adopting rules, write one fact.
func TestPowerCuts(t *testing.T) {
	for _, tt := range []struct {
		name    string
		prepare func(*testing.T, *harness.Fixture) cutRequest
		facts   []string // that must occur in the batches
		half    halfBatch
	}{
		{"registration", cutRegistration, []string{"PinRegistered"}, retryRepairs},
		{"join code", cutJoinCode, []string{"PinRegistered", "PinPaired"}, retryRepairs},
		{"device code", cutDeviceCode, []string{"PinRegistered", "PinPaired"}, retryRepairs},
		{"recovery code", cutRecoveryCode, []string{"PinRegistered", "PinPaired"}, retryRepairs},
		{"desk recovery", cutDeskRecovery, []string{"PinRegistered", "PinPaired", "PinRetired"}, retryCannotRepair},
		{"lost pin", cutLostPin, []string{"PinRetired"}, retryCannotRepair},
		{"taps", cutTaps, []string{"HalfReported", "FriendshipFormed", "BackgroundUnlocked", "MedalAwarded"}, retryRepairs},
		{"refused tap", cutRefusedTap, []string{"HalfRefused"}, retryRepairs},
		{"steps", cutSteps, []string{"StepsReported", "StepGoalReached"}, retryRepairs},
	} {
		t.Run(tt.name, func(t *testing.T) {
			// A fold batches its output only if it reads several facts at once, which depends on scheduling.
			var r *cutRecording
			harness.Await(t, fmt.Sprintf("a recording with %v in batches", tt.facts), func() bool {
				r = recordRequest(t, harness.LogFormat(t), tt.prepare)
				batched := factNames(t, slices.Concat(r.batches...))
				return !slices.ContainsFunc(tt.facts, func(want string) bool { return !slices.Contains(batched, want) })
			})
			r.cutEverywhere(t, tt.half)
		})
	}
	t.Run("log start", func(t *testing.T) {
		r := &cutRecording{before: t.TempDir(), after: t.TempDir(), flags: powerCutFlags(t)}
		r.request = func(t *testing.T, w *harness.Fixture) {
			t.Helper()
			if games, err := w.Games(t.Context()); err != nil || !games.GetQrTaps() {
				t.Errorf("got %v, %v, want the rules of the file", games, err)
			}
		}
		harness.StartUp(t, r.after, r.flags).Stop()
		// The keys are created before the log, and sign nothing until it has begun.
		harness.CopyAll(t, filepath.Join(r.after, "keys"), filepath.Join(r.before, "keys"))
		if err := os.Remove(filepath.Join(r.before, "keys", "signed.db")); err != nil {
			t.Fatal(err)
		}
		r.batches = logtest.Batches(t, filepath.Join(r.after, "log"))[:1]
		r.cutEverywhere(t, retryCannotRepair)
	})
	t.Run("restore", cutRestore)
}

// cutEverywhere also tries each cut as an earlier release left it, with a dangling link instead of the staged batch. Half a batch then
// stays in the log, which must still open. Those releases never wrote a packed log.
func (r *cutRecording) cutEverywhere(t *testing.T, half halfBatch) {
	t.Helper()
	eachCut(t, r.batches, func(t *testing.T, batch logtest.Batch, cut logtest.Cut) {
		t.Helper()
		t.Run("staged", func(t *testing.T) { r.cutAndRetry(t, batch, cut) })
		if r.packed(t) {
			return
		}
		t.Run("released link", func(t *testing.T) {
			data := r.cut(t, batch, cut)
			logtest.LinkStaging(t, filepath.Join(data, "log"), filepath.Join(t.TempDir(), "gone"))
			w := harness.StartUp(t, data, r.flags)
			if half == retryRepairs || cut.Whole%len(batch) == 0 {
				r.request(t, w)
				w.Stop()
				wantCleanAudit(t, data)
			}
		})
	})
}

func (r *cutRecording) packed(t *testing.T) bool {
	t.Helper()
	return logtest.Format(t, filepath.Join(r.after, "log")) == eventlog.Packed
}

func eachCut(t *testing.T, batches []logtest.Batch, try func(*testing.T, logtest.Batch, logtest.Cut)) {
	t.Helper()
	for _, batch := range batches {
		for _, cut := range batch.Cuts() {
			t.Run(fmt.Sprintf("%s/%v", strings.Join(slices.Compact(factNames(t, batch)), "+"), cut), func(t *testing.T) { try(t, batch, cut) })
		}
	}
}

func factNames(t *testing.T, batch logtest.Batch) (names []string) {
	t.Helper()
	for _, r := range batch {
		for _, payload := range r.Facts {
			record, err := eventlog.Decode(fact.Family(strings.Split(r.Msg.Subject, ".")[2]), payload)
			if err != nil {
				t.Fatal(err)
			}
			names = append(names, strings.TrimPrefix(fmt.Sprintf("%T", record.Fact), "fact."))
		}
	}
	return names
}

// cutRestore cuts the batches of a restore, which are the copied facts and the repeated withdrawals, and runs the restore again.
func cutRestore(t *testing.T) {
	from, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	w := harness.StartUp(t, from)
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	w.Stop()
	harness.MustRun(t, "backup", "--data", from, "--out", backups)
	w = harness.StartUp(t, from)
	if _, err := w.OperatorWith(t, "direct").Erase(t.Context(), bob.Wearer); err != nil {
		t.Fatal(err)
	}
	w.Stop()
	if err := os.RemoveAll(filepath.Join(from, "log")); err != nil {
		t.Fatal(err)
	}
	r := &cutRecording{before: from, after: t.TempDir()}
	harness.CopyAll(t, from, r.after)
	harness.MustRun(t, "restore", backups, "--data", r.after)
	if r.batches = logtest.Batches(t, filepath.Join(r.after, "log")); len(r.batches) != 2 {
		t.Fatalf("the restore wrote %d batches, want 2", len(r.batches))
	}
	eachCut(t, r.batches, func(t *testing.T, batch logtest.Batch, cut logtest.Cut) {
		t.Helper()
		dirs := []string{r.cut(t, batch, cut)}
		batch.Stage(t, filepath.Join(dirs[0], "log"))
		if !r.packed(t) {
			dirs = append(dirs, r.cut(t, batch, cut))
			logtest.LinkStaging(t, filepath.Join(dirs[1], "log"), filepath.Join(t.TempDir(), "gone"))
		}
		for _, data := range dirs {
			var again harness.RestoreResult
			harness.RunJSON(t, &again, "restore", backups, "--data", data)
			if again.Withdrawn != 1 || again.Vault.Sessions != 1 {
				t.Errorf("got %+v, want Bob erased and Alice's session restored", again)
			}
			harness.StartUp(t, data).Stop()
			wantCleanAudit(t, data)
		}
	})
}

func cutRegistration(*testing.T, *harness.Fixture) cutRequest {
	return func(t *testing.T, w *harness.Fixture) {
		t.Helper()
		w.Enrol(t, harness.People(1, 3)...)
	}
}

func cutJoinCode(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	code, err := w.Desk.PinCode(t.Context(), 0)
	return redeemAgain(t, code, err, 1)
}

func cutDeviceCode(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	code, _, err := joinByPhone(t, w).DeviceCode(t.Context())
	return redeemAgain(t, code, err, 2)
}

func cutRecoveryCode(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	code, err := joinByPhone(t, w).RecoveryCode(t.Context())
	return redeemAgain(t, code, err, 2)
}

// redeemAgain returns a request that redeems a new code with the same keys each time, after which the wearer must have that many pins.
func redeemAgain(t *testing.T, code string, codeErr error, pins int) cutRequest {
	t.Helper()
	if codeErr != nil {
		t.Fatal(codeErr)
	}
	app, pin := client.NewApp(), client.NewPin()
	return func(t *testing.T, w *harness.Fixture) {
		t.Helper()
		wantActivePins(t, redeemWith(t, w, app, pin, code), pins, pins)
	}
}

// pairAnother pairs a further pin with the session's wearer.
func pairAnother(t *testing.T, w *harness.Fixture, s *client.Session, p *harness.Person) {
	t.Helper()
	w.Register(t, p)
	begun, err := s.BeginAnother(t.Context(), p.Pin.ID())
	if err == nil {
		p.Session, err = s.Open(t.Context(), begun, p.Pin.Prove(begun.Challenge, client.Now()))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// cutLostPin reports a pin lost, which also retires the pin that its finder has paired.
func cutLostPin(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	lost, finders := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, lost)
	pairAnother(t, w, lost.Session, finders)
	return func(t *testing.T, w *harness.Fixture) {
		t.Helper()
		s := lost.Session.Over(w.Gateway)
		// The session is restricted once the report is stored.
		if err := s.ReportLost(t.Context(), lost.Pin.ID()); err != nil && client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
			t.Fatal(err)
		}
		found, err := w.OperatorWith(t, "support").Find(t.Context(), lost.Wearer.String())
		if err != nil || len(found.GetPins()) != 2 || slices.ContainsFunc(found.GetPins(), func(p *gatewayv1.FoundPin) bool { return p.GetRetired() == 0 }) {
			t.Errorf("got %v, %v, want two retired pins", found, err)
		}
	}
}

// uploadAgain returns a request that delivers the statements, and then passes the carrier's face to check.
func uploadAgain(carrier *harness.Person, check func(*gatewayv1.Face) bool, statements ...client.Signed) cutRequest {
	return func(t *testing.T, w *harness.Fixture) {
		t.Helper()
		s := carrier.Session.Over(w.Gateway)
		delivered, err := s.Deliver(t.Context(), statements...)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range delivered.GetAnswers() {
			if err := client.Refusal(a); err != nil {
				t.Error(err)
			}
		}
		if face, err := s.Face(t.Context(), delivered.GetSeq()); err != nil || !check(face) {
			t.Errorf("got the face %v, %v", face, err)
		}
	}
}

// cutTaps forms one friendship by a tap and one by a QR code.
func cutTaps(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	alice, bob, carol := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, alice, bob, carol)
	halfA, halfB := harness.TapPins(t, alice, bob)
	asked, err := carol.Pin.Connect(alice.Pin.Offer(client.Now()), client.Now())
	if err != nil {
		t.Fatal(err)
	}
	delivered, err := carol.Session.Deliver(t.Context(), asked)
	if err != nil {
		t.Fatal(err)
	}
	statements := []client.Signed{halfA, halfB}
	for r, err := range alice.Session.TapRequests(t.Context(), delivered.GetSeq()) {
		var accepted client.Signed
		if err == nil {
			accepted, err = alice.Pin.Accept(r, client.Now())
		}
		if err != nil {
			t.Fatal(err)
		}
		statements = append(statements, accepted)
	}
	return uploadAgain(alice, func(f *gatewayv1.Face) bool { return f.GetFriends() == 2 && f.GetBackgrounds() == 2 }, statements...)
}

// cutRefusedTap taps two pins of one wearer, which derives two facts from one cause.
func cutRefusedTap(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	first, second := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, first)
	pairAnother(t, w, first.Session, second)
	halfA, halfB := harness.TapPins(t, first, second)
	return uploadAgain(first, func(f *gatewayv1.Face) bool { return f.GetFriends() == 0 }, halfA, halfB)
}

// cutSteps reaches the step goal on two days.
func cutSteps(t *testing.T, w *harness.Fixture) cutRequest {
	t.Helper()
	alice := harness.NewPerson(1)
	w.Enrol(t, alice)
	const slotsPerDay = 96
	today := harness.SlotOfToday()
	midnight := today - (today+9*4)%slotsPerDay // in Tokyo
	steps := slices.Repeat([]uint16{1000}, 20)
	return uploadAgain(alice, func(f *gatewayv1.Face) bool { return f.GetToday().GetSteps() == 500 },
		alice.Pin.Count(midnight-2*slotsPerDay, steps), alice.Pin.Count(midnight-slotsPerDay, steps), alice.Pin.Count(today, []uint16{500}))
}
