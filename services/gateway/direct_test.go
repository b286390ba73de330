package gateway_test

import (
	"reflect"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/services/gateway"
)

// TestRetire: a pin is retired once, whoever wears it.
func TestRetire(t *testing.T) {
	paul, rita, nobody := newPin("paul"), newPin("rita"), newPin("nobody")
	store := fold(t, registered(paul), registered(rita), paired(rita), registered(newPin("old")), retired(newPin("old")))
	read(t, store, func(r kv.Reader) {
		for _, p := range []pin{paul, rita} {
			f := fact.PinRetired{Pin: p.id, Reason: fact.RetiredFaulty, Order: fact.Order{Operator: "desk-1"}}
			if got, err := gateway.Retire(r, f); err != nil || !reflect.DeepEqual(got, []fact.Fact{f}) {
				t.Errorf("%s: got %v, %v", p.name, got, err)
			}
		}
		if got, err := gateway.Retire(r, fact.PinRetired{Pin: newPin("old").id}); err != nil || got != nil {
			t.Errorf("again: got %v, %v, want nothing", got, err)
		}
		_, err := gateway.Retire(r, fact.PinRetired{Pin: nobody.id})
		if refusal := refusalOf(t, err); refusal.Reason != gateway.UnknownPin {
			t.Errorf("a pin that is none: %v", refusal)
		}
	})
}

// TestAdoption: rules follow those that the operator saw, and leave the local time up to the last steps as it is.
func TestAdoption(t *testing.T) {
	const noon = fact.UnixMilli(1_627_041_600_000)
	first, second := rules.Tokyo2020(), rules.Tokyo2020()
	second.StepGoal = 8000
	third := second
	third.Name = "other"
	moved, later := second, second
	moved.Zone = []fact.ZoneOffset{{Quarters: 4}}
	later.Zone = append(later.Zone[:len(later.Zone):len(later.Zone)], fact.ZoneOffset{From: fact.Slot(noon/900_000) + 1, Quarters: 4})
	store := fold(t, fact.RulesAdopted{Rules: first}, fact.TimePassed{Time: noon}, fact.RulesAdopted{Rules: second})
	for name, tt := range map[string]struct {
		rules  fact.Rules
		after  fact.Seq
		steps  fact.UnixMilli
		writes bool
		reason gateway.Reason
	}{
		"others":                         {third, 3, noon, true, 0},
		"the same":                       {second, 3, noon, false, 0},
		"the same, behind others":        {second, 1, noon, false, 0},
		"others, behind others":          {third, 1, noon, false, gateway.Stale},
		"those before":                   {first, 3, noon, true, 0},
		"another zone, before any steps": {moved, 3, 0, true, 0},
		"another zone, behind steps":     {moved, 3, noon, false, gateway.Malformed},
		"another zone from then on":      {later, 3, noon, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			read(t, store, func(r kv.Reader) {
				a := gateway.Adoption{RulesAdopted: fact.RulesAdopted{Rules: tt.rules}, After: tt.after, Steps: tt.steps}
				facts, err := a.Facts(r)
				if tt.reason != 0 {
					if refusal := refusalOf(t, err); refusal.Reason != tt.reason {
						t.Errorf("got %v, want reason %d", refusal, tt.reason)
					}
				} else if err != nil || len(facts) > 0 != tt.writes {
					t.Errorf("got %v, %v, want that it writes: %t", facts, err, tt.writes)
				}
			})
		})
	}
}
