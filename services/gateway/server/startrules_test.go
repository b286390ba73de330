package server

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"pinfold/internal/eventlog"
	"pinfold/internal/evidence"
	"pinfold/internal/fact"
	"pinfold/internal/fold"
	"pinfold/internal/kv"
	"pinfold/internal/notary"
	"pinfold/internal/rules"
	"pinfold/internal/serve"
	"pinfold/internal/view"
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
	return checkRules(t.Context(), Config{Config: serve.Config{Logger: quiet}, Rules: given}, runner, storedIndex{}, last)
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

// adoptInTurn returns a gateway whose log began with the default rules and then adopted the given ones, and the log's index.
func adoptInTurn(t *testing.T, later ...fact.Rules) (*api, storedIndex) {
	t.Helper()
	log := begun(t, eventlog.Faults{})
	a, index := startGateway(t, log), storedIndex{view.NewMemory()}
	for _, r := range later {
		if _, _, err := a.roster.write(t.Context(), func(kv.Reader) ([]fact.Fact, error) {
			return []fact.Fact{fact.RulesAdopted{Rules: r}}, nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	last := fact.Seq(2 + len(later))
	if err := a.runner.Wait(t.Context(), last); err != nil {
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
	return a, index
}

func TestStartWithReplacedRules(t *testing.T) {
	with := func(goal uint32, qrTaps bool) fact.Rules {
		r := rules.Tokyo2020()
		r.StepGoal, r.QRTaps = goal, qrTaps
		return r
	}
	newerZone := with(2000, true)
	newerZone.Zone = append(newerZone.Zone, fact.ZoneOffset{From: 4_000_000, Quarters: 40})
	a, complete := adoptInTurn(t, with(2000, true), with(3000, true))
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
			c := Config{Config: serve.Config{Logger: slog.New(slog.NewTextHandler(&logged, nil))}, Rules: &tt.given, AnyQRTaps: tt.anyQRTaps}
			err := checkRules(t.Context(), c, a.runner, index, fact.Slot(4_000_000).Start())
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
	a, complete := adoptInTurn(t, *otherRules(), *otherRules())
	for _, tt := range []struct {
		index storedIndex
		want  fact.Seq
	}{{storedIndex{}, 1}, {complete, 3}, {complete, 0}} {
		log := &scanCounter{Log: a.runner.Log}
		got, err := findAdoption(t.Context(), log, tt.index, 4, func(m eventlog.Message) bool { return m.Seq == tt.want })
		if got != tt.want || err != nil || log.scans != 0 {
			t.Errorf("got sequence %d and error %v after %d scans, want %d after none", got, err, log.scans, tt.want)
		}
	}
}
