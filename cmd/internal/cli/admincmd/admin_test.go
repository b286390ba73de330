package admincmd_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// TestRetirePin: a pin that an operator retires has no session any more, opens none, and signs for nothing.
func TestRetirePin(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	half, _ := harness.TapPins(t, alice, bob)
	support := w.OperatorWith(t, "support")
	for i := range 2 {
		done, err := support.Retire(t.Context(), alice.Pin.ID(), logv1.Retirement_RETIREMENT_FAULTY)
		if err != nil || done.GetAlready() != (i == 1) || done.GetSeq() == 0 {
			t.Errorf("time %d: got %v, %v", i+1, done, err)
		}
	}
	_, err := alice.Session.Face(t.Context(), 0)
	harness.WantRefused(t, "its session", err, codes.Unauthenticated, "SESSION_ENDED")
	_, err = w.Begin(t.Context(), client.NewApp(), alice.Pin.ID())
	harness.WantRefused(t, "another session", err, codes.FailedPrecondition, "RETIRED_PIN")
	r, err := bob.Session.Deliver(t.Context(), half)
	if err != nil || r.GetAnswers()[0].GetReason() != gatewayv1.Reason_REASON_RETIRED_PIN {
		t.Errorf("what it signed: got %v, %v", r, err)
	}
	if list, err := os.ReadFile(filepath.Join(w.Data, "withdrawals")); err != nil || !strings.Contains(string(list), alice.Pin.ID().String()) {
		t.Errorf("the list of withdrawals: %s, %v", list, err)
	}
	_, err = support.Retire(t.Context(), harness.NewPerson(3).Pin.ID(), logv1.Retirement_RETIREMENT_LOST)
	harness.WantRefused(t, "a pin that is none", err, codes.FailedPrecondition, "UNKNOWN_PIN")
	for _, reason := range []logv1.Retirement{0, 5, -1} {
		_, err = support.Retire(t.Context(), bob.Pin.ID(), reason)
		harness.WantRefused(t, fmt.Sprint("the reason ", int(reason)), err, codes.InvalidArgument, "MALFORMED")
	}
}

// TestReplacePin: who brings a broken pin to the desk leaves with another one, and keeps their friends.
func TestReplacePin(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice, next := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice)
	w.Register(t, next)
	desk := w.OperatorWith(t, "support")
	if _, _, err := admincmd.ReplacePin(t.Context(), desk, next.Pin.ID(), logv1.Retirement_RETIREMENT_FAULTY); err == nil || !strings.Contains(err.Error(), "is not paired") {
		t.Errorf("a pin that nobody wears: %v", err)
	}
	wearer, code, err := admincmd.ReplacePin(t.Context(), desk, alice.Pin.ID(), logv1.Retirement_RETIREMENT_FAULTY)
	if err != nil || wearer != alice.Wearer {
		t.Fatalf("got %v, %v, want %v", wearer, err, alice.Wearer)
	}
	_, err = w.Begin(t.Context(), client.NewApp(), alice.Pin.ID())
	harness.WantRefused(t, "the old one", err, codes.FailedPrecondition, "RETIRED_PIN")
	app := client.NewApp()
	pairing, err := w.BeginWithCode(t.Context(), app, next.Pin.ID(), code)
	if err != nil {
		t.Fatal(err)
	}
	if s, err := w.Open(t.Context(), app, pairing, next.Pin.Prove(pairing.Challenge, client.Now())); err != nil || s.Wearer() != alice.Wearer {
		t.Errorf("got %v, %v, want a session of %v", s, err, alice.Wearer)
	}
}

// TestEndSessions: an operator ends all sessions of a wearer, whose pin opens another one.
func TestEndSessions(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice := harness.NewPerson(1)
	w.Enrol(t, alice)
	enter := func() *client.Session {
		s, err := w.Enter(t.Context(), client.NewApp(), alice.Pin.ID(), func(c client.Challenge) client.Signed { return alice.Pin.Prove(c, client.Now()) }, nil)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	other, support := enter(), w.OperatorWith(t, "support")
	if n, err := support.EndSessions(t.Context(), alice.Wearer); err != nil || n != 2 {
		t.Errorf("got %d, %v, want 2 sessions ended", n, err)
	}
	if n, err := support.EndSessions(t.Context(), alice.Wearer); err != nil || n != 0 {
		t.Errorf("again: got %d, %v, want none", n, err)
	}
	_, err := other.BeginAnother(t.Context(), harness.NewPerson(2).Pin.ID())
	if err == nil {
		t.Error("a session that was ended can still do what asks the vault")
	}
	if _, err := enter().Face(t.Context(), 0); err != nil {
		t.Error(err)
	}
	_, err = support.EndSessions(t.Context(), client.WearerID{1})
	harness.WantRefused(t, "a wearer who is none", err, codes.FailedPrecondition, "UNPAIRED_PIN")
}

// TestRevoke: what an operator takes is gone when the answer comes, and does not come back.
func TestRevoke(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	people := []*harness.Person{harness.NewPerson(0)}
	for i := range 6 {
		people = append(people, harness.NewPerson(i+1))
	}
	w.Enrol(t, people...)
	hub, direct := people[0], w.OperatorWith(t, "direct")
	var friendship uint64
	for _, p := range people[1:6] {
		friendship = w.Befriend(t, hub, p)
	}
	const fraud = logv1.Revocation_REVOCATION_FRAUD

	// The award of five friends, before one of them is lost.
	awards, err := w.API.GetAwards(t.Context(), rewardsv1.GetAwardsRequest_builder{Wearer: hub.Wearer.String(), MinSeq: friendship}.Build())
	if err != nil || len(awards.GetBackgrounds()) != 1 {
		t.Fatalf("got %v, %v, want one background", awards, err)
	}
	sport := awards.GetBackgrounds()[0].GetBackground()
	for i := range 2 {
		done, err := direct.RevokeBackground(t.Context(), hub.Wearer, sport, fraud)
		if err != nil || done.GetAlready() != (i == 1) {
			t.Errorf("%s, time %d: got %v, %v", sport, i+1, done, err)
		}
	}
	_, err = direct.RevokeMedal(t.Context(), hub.Wearer, logv1.Medal_MEDAL_BRONZE, fraud)
	harness.WantRefused(t, "a medal that was not given", err, codes.NotFound, "NOT_AWARDED")
	_, err = direct.RevokeBackground(t.Context(), hub.Wearer, "judo", fraud)
	harness.WantRefused(t, "a background that was not given", err, codes.NotFound, "NOT_AWARDED")
	_, err = direct.RevokeBackground(t.Context(), client.WearerID{1}, sport, fraud)
	harness.WantRefused(t, "a wearer who is none", err, codes.FailedPrecondition, "UNPAIRED_PIN")
	_, err = direct.RevokeBackground(t.Context(), hub.Wearer, sport, 0)
	harness.WantRefused(t, "an award without a reason", err, codes.InvalidArgument, "MALFORMED")

	for i := range 2 {
		done, err := direct.RevokeFriendship(t.Context(), friendship, fraud)
		if err != nil || done.GetAlready() != (i == 1) {
			t.Errorf("a friendship, time %d: got %v, %v", i+1, done, err)
		}
	}
	again := w.Befriend(t, hub, people[5])
	friends, err := w.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: hub.Wearer.String(), MinSeq: again}.Build())
	if err != nil || friends.GetTotal() != 4 {
		t.Errorf("got %v, %v, want 4 friends, whoever taps again", friends, err)
	}
	_, err = direct.RevokeFriendship(t.Context(), 1, fraud)
	harness.WantRefused(t, "a friendship that is none", err, codes.NotFound, "NOT_FRIENDS")
	_, err = direct.RevokeFriendship(t.Context(), friendship, 9)
	harness.WantRefused(t, "a friendship without a reason", err, codes.InvalidArgument, "MALFORMED")
}

// TestAdoptRules: rules come into force where nobody was faster, and the local time stays what it was once steps are counted by it.
func TestAdoptRules(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice := harness.NewPerson(1)
	w.Enrol(t, alice)
	direct := w.OperatorWith(t, "direct")
	adopt := func(after uint64, change func(*fact.Rules)) (*gatewayv1.ActResponse, error) {
		now, err := direct.Rules(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		r, err := eventlog.RulesFromProto(now.GetRules())
		if err != nil {
			t.Fatal(err)
		}
		if change(&r); after == 0 {
			after = now.GetSeq()
		}
		return direct.AdoptRules(t.Context(), eventlog.RulesToProto(r), after)
	}
	goal := func(n uint32) func(*fact.Rules) { return func(r *fact.Rules) { r.StepGoal = n } }
	paris := func(r *fact.Rules) { r.Zone = []fact.ZoneOffset{{From: 0, Quarters: 4}} }
	tokyo := func(r *fact.Rules) { r.Zone = rules.Tokyo2020().Zone }

	if now, err := direct.Rules(t.Context()); err != nil || now.GetSeq() != 1 || now.GetLogTimeMs() == 0 || now.GetTimeMs() == 0 {
		t.Errorf("got %v, %v, want those that the log began with", now, err)
	}
	done, err := adopt(0, goal(9000))
	if err != nil || done.GetAlready() {
		t.Fatalf("got %v, %v", done, err)
	}
	if face, err := alice.Session.Face(t.Context(), done.GetSeq()); err != nil || face.GetStepGoal() != 9000 {
		t.Errorf("got %v, %v, want a goal of 9,000 steps", face, err)
	}
	if done, err := adopt(1, goal(9000)); err != nil || !done.GetAlready() {
		t.Errorf("again: got %v, %v", done, err)
	}
	_, err = adopt(1, goal(8000))
	harness.WantRefused(t, "behind rules that are in force no more", err, codes.FailedPrecondition, "STALE")
	_, err = adopt(0, goal(0))
	harness.WantRefused(t, "rules that are none", err, codes.InvalidArgument, "MALFORMED")
	_, err = direct.AdoptRules(t.Context(), nil, 1)
	harness.WantRefused(t, "no rules", err, codes.InvalidArgument, "MALFORMED")

	for _, change := range []func(*fact.Rules){paris, tokyo} {
		if _, err := adopt(0, change); err != nil {
			t.Errorf("another local time, before there are steps: %v", err)
		}
	}
	if _, err := alice.Session.Deliver(t.Context(), alice.Pin.Count(client.SlotAt(client.Now())-1, []uint16{100})); err != nil {
		t.Fatal(err)
	}
	_, err = adopt(0, paris)
	harness.WantRefused(t, "another local time, once there are steps", err, codes.InvalidArgument, "MALFORMED")
	if _, err := adopt(0, func(r *fact.Rules) {
		r.Zone = append(r.Zone, fact.ZoneOffset{From: client.SlotAt(client.Now().Add(24 * time.Hour)), Quarters: 40})
	}); err != nil {
		t.Errorf("another local time from tomorrow on: %v", err)
	}
}

// TestCorrectTime: an operator sets the log's time back and on, to no later than the log's own clock.
func TestCorrectTime(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	direct := w.OperatorWith(t, "direct")
	began, hour := client.Now(), time.Hour
	before, now, err := direct.CorrectTime(t.Context(), began.Add(-hour))
	if err != nil || now != began.Add(-hour) || before < began.Add(-time.Minute) {
		t.Errorf("back: %v, then %v, %v", before, now, err)
	}
	before, now, err = direct.CorrectTime(t.Context(), began.Add(hour))
	if err != nil || before != began.Add(-hour) || now < began || now > client.Now() {
		t.Errorf("on: %v, then %v, %v", before, now, err)
	}
	for _, bad := range []client.UnixMilli{0, -1} {
		_, _, err = direct.CorrectTime(t.Context(), bad)
		harness.WantRefused(t, fmt.Sprint("the time ", int64(bad)), err, codes.InvalidArgument, "MALFORMED")
	}
}

// TestStolenOperatorToken: whoever has a desk's token can do what its roles say, under the desk's name, until it is denied. Nothing
// of another role is done.
func TestStolenOperatorToken(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice := harness.NewPerson(1)
	w.Enrol(t, alice)
	stolen := w.OperatorToken(t, "support")
	thief := w.Operator(func() (string, error) { return stolen, nil })
	for name, act := range map[string]func() error{
		"rules": func() error {
			_, err := thief.AdoptRules(t.Context(), eventlog.RulesToProto(rules.Tokyo2020()), 1)
			return err
		},
		"a revocation": func() error {
			_, err := thief.RevokeMedal(t.Context(), alice.Wearer, logv1.Medal_MEDAL_GOLD, logv1.Revocation_REVOCATION_FRAUD)
			return err
		},
		"the time": func() error { _, _, err := thief.CorrectTime(t.Context(), client.Now()); return err },
		"an erasure": func() error {
			_, err := thief.Erase(t.Context(), alice.Wearer)
			return err
		},
		"the end": func() error { _, _, err := thief.Finish(t.Context()); return err },
		"the log": func() error {
			for _, err := range thief.Export(t.Context(), 0) {
				return err
			}
			return nil
		},
	} {
		harness.WantRefused(t, name, act(), codes.PermissionDenied, "NOT_ALLOWED")
	}
	done, err := thief.Retire(t.Context(), alice.Pin.ID(), logv1.Retirement_RETIREMENT_LOST)
	if err != nil {
		t.Fatal(err)
	}
	for piece, err := range w.OperatorWith(t, "audit").Export(t.Context(), done.GetSeq()) {
		if err != nil {
			t.Fatal(err)
		}
		one := piece.GetFacts()[0]
		r, err := eventlog.Decode(fact.Family(one.GetFamily()), one.GetPayload())
		if retired, ok := r.Fact.(fact.PinRetired); err != nil || !ok || retired.Operator != "desk-1" {
			t.Errorf("the log says %+v, %v, want that desk-1 has retired a pin", r, err)
		}
		break
	}
	harness.MustRun(t, "admin", "deny", stolen, "--secrets", filepath.Dir(w.At.Token))
	for end := time.Now().Add(harness.Timeout); err == nil && time.Now().Before(end); {
		<-time.After(20 * time.Millisecond)
		_, err = thief.EndSessions(t.Context(), alice.Wearer)
	}
	harness.WantRefused(t, "a token that was denied", err, codes.Unauthenticated, "NO_TOKEN")
}

// TestExportThroughGateway: the archive that comes through a gateway is that of the log itself, byte for byte, also where it was
// cut off and gone on with.
func TestExportThroughGateway(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	w.Befriend(t, alice, bob)
	dir := t.TempDir()
	token := filepath.Join(dir, "token")
	if err := os.WriteFile(token, []byte(w.OperatorToken(t, "audit")), 0o600); err != nil {
		t.Fatal(err)
	}
	through := filepath.Join(dir, "through")
	export := []string{"audit", "export", "--gateway", w.At.Gateway, "--token", token, "--out", through}
	if err := os.WriteFile(through+".part", []byte("my own notes"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := harness.Run(t, export...); code != cmdutil.ExitFailed || !strings.Contains(stderr, "delete the file to start again") {
		t.Errorf("over a file that is none: exit code %d: %s", code, stderr)
	}
	if err := os.Remove(through + ".part"); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, export...)
	if code, _, stderr := harness.Run(t, export...); code != cmdutil.ExitFailed || !strings.Contains(stderr, "--force") {
		t.Errorf("again: exit code %d: %s", code, stderr)
	}
	got, err := os.ReadFile(through)
	if err != nil {
		t.Fatal(err)
	}

	// What is there of it from before may end anywhere.
	for _, size := range []int{0, len(got) / 2, len(got)} {
		if err := os.WriteFile(through+".part", got[:size], 0o600); err != nil {
			t.Fatal(err)
		}
		harness.MustRun(t, append(export, "--force")...)
		if again, err := os.ReadFile(through); err != nil || string(again) != string(got) {
			t.Errorf("cut off after %d of %d bytes: it is another one, %v", size, len(got), err)
		}
	}
	if _, err := os.Stat(through + ".part"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a part is left: %v", err)
	}
	if code, _, stderr := harness.Run(t, "audit", "export", "--gateway", w.At.Gateway, "--token", w.At.Token, "--out", filepath.Join(dir, "other")); code != cmdutil.ExitFailed || !strings.Contains(stderr, "role audit") {
		t.Errorf("without the role: exit code %d: %s", code, stderr)
	}
	if left, err := filepath.Glob(filepath.Join(dir, "other*")); err != nil || left != nil {
		t.Errorf("it left %v, %v", left, err)
	}
	w.Stop()
	straight := filepath.Join(dir, "straight")
	harness.MustRun(t, "audit", "export", "--data", w.Data, "--out", straight)
	if want, err := os.ReadFile(straight); err != nil || string(want) != string(got) {
		t.Errorf("%d bytes came through the gateway, and %d of the log itself: not the same, %v", len(got), len(want), err)
	}
}

// TestAdminCommands: what operators do by hand. What cannot be taken back is not done unasked.
func TestAdminCommands(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	friendship := w.Befriend(t, alice, bob)
	if _, err := alice.Session.Face(t.Context(), friendship); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	token, file := filepath.Join(dir, "token"), filepath.Join(dir, "rules.json")
	changed := strings.Replace(string(rules.Default()), "10000", "7000", 1)
	if err := errors.Join(os.WriteFile(token, []byte(w.OperatorToken(t, "support", "direct")), 0o600), os.WriteFile(file, []byte(changed), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		args string
		want string // of what it prints
		asks bool
	}{
		{"outcomes", "matched          2", false},
		{"leaderboard", alice.Wearer.String(), false},
		{"leaderboard --csv", "rank,friends,wearer\n1,1,", false},
		{"leaderboard --steps today", "want a day such as", false},
		{"leaderboard --steps 2021-07-23", "rank  steps  wearer", false},
		{"rules", "step goal       10000 a day", false},
		{"rules " + file, "done", true},
		{"rules " + file + " --yes", "already done", false},
		{"rules", "step goal       7000 a day", false},
		{"correct-time now", "before", true},
		{fmt.Sprintf("revoke friendship %d --reason error", friendship), "done", true},
		{"revoke award " + alice.Wearer.String() + " gold --reason fraud --yes", "NOT_AWARDED", false},
		{"end-sessions " + alice.Wearer.String(), "1 sessions ended", false},
		{"retire " + alice.Pin.ID().String() + " --reason returned", "done", true},
		{"retire " + alice.Pin.ID().String() + " --reason returned --yes", "already done", false},
		{"wind-down", "done", true},
		{"wind-down --yes", "already closed at", false},
	} {
		args := append(strings.Fields("admin "+tt.args), "--gateway", w.At.Gateway, "--token", token)
		if tt.asks {
			if code, stdout, stderr := harness.Run(t, args...); code != cmdutil.ExitFailed || stdout != "" || !strings.Contains(stderr, "Nothing was done: pass --yes to confirm") {
				t.Errorf("%s, unasked: exit code %d: %s%s", tt.args, code, stdout, stderr)
			}
			args = append(args, "--yes")
		}
		if _, stdout, stderr := harness.Run(t, args...); !strings.Contains(stdout+stderr, tt.want) {
			t.Errorf("%s: got %s%s, want %q", tt.args, stdout, stderr, tt.want)
		}
	}
}
