package audit_test

import (
	"errors"
	"testing"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/services/steps"
)

// TestStepRule folds logs of either step rule, with and without LegacySteps. In each log, one wearer reaches the goal after the
// closing of the first rules, if they have one, and another after the closing of the second rules.
func TestStepRule(t *testing.T) {
	const closed = fact.UnixMilli(1_599_990_000_000)
	for name, tt := range map[string]struct {
		legacyLog, legacyOption bool
		firstCloses             fact.UnixMilli
		goals                   uint64
	}{
		"legacy log":                    {true, true, closed, 1},
		"legacy log without the option": {true, false, closed, 1},
		"current log":                   {false, false, closed, 0},
		"current log with the option":   {false, true, closed, 0},
		"first rules always open":       {false, true, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := emptyVerifyWorld(t)
			w.cores[2] = steps.Core{Legacy: tt.legacyLog}
			first, second := verifyRules(), verifyRules()
			first.Closes, second.Closes = tt.firstCloses, closed
			w.add(fact.RulesAdopted{Rules: first}, fact.TimePassed{Time: w.now})
			walker := w.wearer()
			w.walk(walker, 1500)
			w.add(fact.RulesAdopted{Rules: second})
			w.walk(w.wearer(), 1500)
			if got := uint64(len(w.derived(fact.Goal, func(fact.Entry) bool { return true }))); got != tt.goals {
				t.Fatalf("the log has %d goals, want %d", got, tt.goals)
			}
			messages, dated := each(w.messages(), nil), tt.firstCloses != 0
			wrong := dated && tt.legacyLog != tt.legacyOption

			report, err := audit.Verify(t.Context(), verifyGames, messages, audit.Options{LegacySteps: tt.legacyOption})
			if err != nil || (report.Verdict == audit.Broken) != wrong || report.StepRuleInDoubt != wrong || report.LegacySteps != (dated && tt.legacyOption) {
				t.Errorf("Verify: got %+v, %v; the step rule is wrong: %t", report, err, wrong)
			}

			var want error
			if wrong && tt.legacyLog {
				want = audit.ErrLegacySteps
			}
			replay := audit.Replay{LegacySteps: tt.legacyOption}
			if _, err := replay.WearerAt(t.Context(), messages, audit.Moment{}, wearerOf(walker)); !errors.Is(err, want) {
				t.Errorf("WearerAt: got %v, want %v", err, want)
			}
			result, err := replay.WhatIf(t.Context(), messages, func(r fact.Rules) (fact.Rules, error) { r.Closes = closed; return r, nil })
			if !errors.Is(err, want) {
				t.Fatalf("WhatIf: got %v, want %v", err, want)
			}
			wantAfter := uint64(0)
			if dated {
				wantAfter = tt.goals
			}
			if !wrong && (result.Before.StepGoals != tt.goals || result.After.StepGoals != wantAfter) {
				t.Errorf("WhatIf: got %d goals before and %d after, want %d and %d", result.Before.StepGoals, result.After.StepGoals, tt.goals, wantAfter)
			}
		})
	}
}
