package bootstrap

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/gatewaytest"
)

// storedIndex is an evidence index that is complete, or unavailable if it has no store.
type storedIndex struct{ store view.Store }

func (i storedIndex) Wait(context.Context, fact.Seq) error {
	if i.store == nil {
		return &notary.PausedError{Reason: "no index"}
	}
	return nil
}

func (i storedIndex) View(f func(kv.Reader) error) error {
	return i.store.View(func(r view.Reader) error { return f(r) })
}

func startsWith(t *testing.T, given *fact.Rules, runner *fold.Runner, last fact.UnixMilli) error {
	return CheckRules(t.Context(), Options{Logger: gatewaytest.Logger, Rules: given}, runner, storedIndex{}, last)
}

// adopt writes the rules to the runner's log and waits until they are folded.
func adopt(t *testing.T, runner *fold.Runner, r fact.Rules) {
	t.Helper()
	seq, err := runner.Log.Append(t.Context(), gatewaytest.Batch([]fact.Fact{fact.RulesAdopted{Rules: r}}))
	if err == nil {
		err = runner.Wait(t.Context(), seq)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestCheckRules: the error says which rules differ.
func TestCheckRules(t *testing.T) {
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	runner := gatewaytest.StartFold(t, log, gateway.Core{})
	if err := runner.Wait(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	tokyo := rules.Tokyo2020()
	if err := startsWith(t, &tokyo, runner, gatewaytest.Now()); err != nil {
		t.Errorf("the rules in force: got %v", err)
	}
	renamed := rules.Tokyo2020()
	renamed.Sports[32].French += " "
	// A newer database knows of a change of the clocks to come: no difference until a fact is behind it.
	newer := rules.Tokyo2020()
	change := fact.Slot(4_000_000)
	newer.Zone = append(newer.Zone, fact.ZoneOffset{From: change, Quarters: 40})
	if err := startsWith(t, &newer, runner, change.Start()-1); err != nil {
		t.Errorf("a zone that will change: got %v", err)
	}
	if err := startsWith(t, &newer, runner, change.Start()); err == nil {
		t.Error("a zone that has changed: got no error")
	}
	for field, given := range map[string]*fact.Rules{"step_goal: 8000, 10000": gatewaytest.OtherRules(), "sports[32]: ": &renamed, "friends_per_background: 0, 5": {}} {
		err := startsWith(t, given, runner, gatewaytest.Now())
		if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("--rules %q differ", given.Name)) || !strings.Contains(err.Error(), field) {
			t.Errorf("got %v, want an error that names the rules and %s", err, field)
		}
	}
	// An operator adopts others: the old ones still start.
	adopt(t, runner, *gatewaytest.OtherRules())
	if err := startsWith(t, gatewaytest.OtherRules(), runner, gatewaytest.Now()); err != nil {
		t.Errorf("the rules adopted since: got %v", err)
	}
	if err := startsWith(t, &tokyo, runner, gatewaytest.Now()); err != nil {
		t.Errorf("the rules of the beginning: got %v", err)
	}
	// Before the fold has come to any rules, none can be said to be in force.
	empty := gatewaytest.StartFold(t, eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{}), gateway.Core{})
	if err := startsWith(t, &tokyo, empty, gatewaytest.Now()); err == nil {
		t.Error("no rules in force: got no error")
	}
}

// scanCounter counts the readers that are opened on a log.
type scanCounter struct {
	eventlog.Log
	scans int
}

func (l *scanCounter) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	l.scans++
	return l.Log.Read(ctx, after)
}

// adoptInTurn returns the fold of a log that began with the default rules and then adopted the given ones, and the log's index.
func adoptInTurn(t *testing.T, later ...fact.Rules) (*fold.Runner, storedIndex) {
	t.Helper()
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	runner, index := gatewaytest.StartFold(t, log, gateway.Core{}), storedIndex{view.NewMemory()}
	for _, r := range later {
		adopt(t, runner, r)
	}
	last := fact.Seq(2 + len(later))
	if err := runner.Wait(t.Context(), last); err != nil {
		t.Fatal(err)
	}
	for seq := range last {
		m, _, err := log.At(t.Context(), seq+1)
		if err == nil {
			err = index.store.Update(func(tx kv.Tx) error { return evidence.Enter(tx, m) })
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return runner, index
}

func TestStartWithReplacedRules(t *testing.T) {
	with := func(goal uint32, qrTaps bool) fact.Rules {
		r := rules.Tokyo2020()
		r.StepGoal, r.QRTaps = goal, qrTaps
		return r
	}
	newerZone := with(2000, true)
	newerZone.Zone = append(newerZone.Zone, fact.ZoneOffset{From: 4_000_000, Quarters: 40})
	runner, complete := adoptInTurn(t, with(2000, true), with(3000, true))
	for name, tt := range map[string]struct {
		given         fact.Rules
		anyQRTaps     bool
		logs, refuses string
	}{
		"current":                  {given: with(3000, true)},
		"current, lenient":         {given: with(3000, false), anyQRTaps: true},
		"first":                    {given: rules.Tokyo2020(), logs: "adopted_seq=1 current_seq=4"},
		"second":                   {given: with(2000, true), logs: `adopted_seq=3 current_seq=4 differences="step_goal: 2000, 3000"`},
		"second, lenient":          {given: with(2000, false), anyQRTaps: true, logs: "adopted_seq=3"},
		"second, zone has changed": {given: newerZone, logs: "adopted_seq=3"},
		"second, without QR taps":  {given: with(2000, false), refuses: "qr_taps: false, true"},
		"never adopted":            {given: with(4000, true), anyQRTaps: true, refuses: `"pinfold admin rules FILE"`},
	} {
		for _, index := range []storedIndex{complete, {}} {
			var logged strings.Builder
			c := Options{Logger: slog.New(slog.NewTextHandler(&logged, nil)), Rules: &tt.given, AnyQRTaps: tt.anyQRTaps}
			err := CheckRules(t.Context(), c, runner, index, fact.Slot(4_000_000).Start())
			if (err != nil) != (tt.refuses != "") || err != nil && !strings.Contains(err.Error(), tt.refuses) {
				t.Errorf("%s, index %t: got error %v, want %q", name, index.store != nil, err, tt.refuses)
			}
			if got := logged.String(); (got != "") != (tt.logs != "") || !strings.Contains(got, tt.logs) {
				t.Errorf("%s, index %t: logged %q, want %q", name, index.store != nil, got, tt.logs)
			}
		}
	}
}

// TestFindAdoptionWithoutScan: the cost of a start does not grow with the log.
func TestFindAdoptionWithoutScan(t *testing.T) {
	runner, complete := adoptInTurn(t, *gatewaytest.OtherRules(), *gatewaytest.OtherRules())
	for _, tt := range []struct {
		index storedIndex
		want  fact.Seq
	}{{storedIndex{}, 1}, {complete, 3}, {complete, 0}} {
		log := &scanCounter{Log: runner.Log}
		got, err := findAdoption(t.Context(), log, tt.index, 4, func(m eventlog.Message) bool { return m.Seq == tt.want })
		if got != tt.want || err != nil || log.scans != 0 {
			t.Errorf("got sequence %d and error %v after %d scans, want %d after none", got, err, log.scans, tt.want)
		}
	}
}
