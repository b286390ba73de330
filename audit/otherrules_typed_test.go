package audit_test

import (
	"testing"
	"time"

	"pinfold/audit"
	"pinfold/internal/domain/rules"
)

func TestChangeRulesAcceptsTypedValues(t *testing.T) {
	r, err := audit.ChangeRules(rules.Tokyo2020(), []string{"step_goal=0600", "pending_for=2d", "closes=2026-12-27"})
	closes := time.Date(2026, 12, 27, 15, 0, 0, 0, time.UTC) // the end of that day in Tokyo
	if err != nil || r.StepGoal != 600 || r.PendingFor != 48*time.Hour || int64(r.Closes) != closes.UnixMilli() {
		t.Errorf("got goal %d, pending for %v, closes %v, %v", r.StepGoal, r.PendingFor, r.Closes, err)
	}
}
