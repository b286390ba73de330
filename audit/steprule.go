package audit

import (
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/steps"
)

// ErrLegacySteps means that the log says a wearer reached the daily step goal, but the replay counted too few steps. Either the log was
// written by the first version of Pinfold, or the recorded goal is forged.
//
// The first version counted steps at any time, whereas a replay by default counts only steps taken while the Games were open. Set
// [Replay.LegacySteps] to replay a log from that version.
var ErrLegacySteps = errors.New("the log records a step goal that the steps between the opening and closing times do not explain")

// Replay holds the options for [Replay.WhatIf] and [Replay.WearerAt]. The package-level functions [WhatIf] and [WearerAt] use the zero
// value.
type Replay struct {
	// LegacySteps makes the replay count steps taken before the Games open or after they close. See [Options.LegacySteps].
	LegacySteps bool
}

// opensOrCloses reports whether f adopts rules with an opening or a closing time. The two step rules differ only in a log that
// begins with such a fact.
func opensOrCloses(f fact.Fact) bool {
	adopted, ok := f.(fact.RulesAdopted)
	return ok && (adopted.Rules.Opens != 0 || adopted.Rules.Closes != 0)
}

// stepRule selects the step rule of a replay, and notices when the log was written under the other one.
type stepRule struct {
	legacy bool // requested by the caller
	dated  bool // the log's first rules open or close
}

// core returns the steps fold. It is valid once observe has seen the first message.
func (s *stepRule) core() steps.Core { return steps.Core{Legacy: s.legacy && s.dated} }

// observe is called before each message is folded into state, which is the view of steps.
func (s *stepRule) observe(state kv.Reader, m eventlog.Message) error {
	if m.Seq != 1 && (m.Family != fact.Goal || !s.dated || s.legacy) {
		return nil
	}
	e, _ := m.Decode() // Verify reports facts that cannot be decoded.
	if m.Seq == 1 {
		s.dated = opensOrCloses(e.Fact)
	} else if goal, ok := e.Fact.(fact.StepGoalReached); ok && steps.DayOf(state, goal.Wearer, goal.Day).Steps < goal.Steps {
		return fmt.Errorf("sequence %d: %w", m.Seq, ErrLegacySteps)
	}
	return nil
}
