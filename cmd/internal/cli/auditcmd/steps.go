package auditcmd

import (
	"errors"
	"fmt"

	"pinfold/audit"
)

// stepRuleFlag selects the step rule for the commands that fold steps.
type stepRuleFlag struct {
	LegacySteps bool `help:"Also count steps taken before the Games opened or after they closed. The first version of Pinfold counted such steps. Use this flag only for an archive whose log was created by that version. See docs/operations/upgrade.md." env:"-"`
}

const legacyStepsRemedy = "if the first version of Pinfold created this log, run the command again with --legacy-steps"

// check refuses the flag unless the command reads an archive.
func (f stepRuleFlag) check(source sourceFlags) error {
	if f.LegacySteps && source.File == "" {
		return errors.New("--legacy-steps needs an archive FILE: omit it with --data or --nats, because a log records its own format")
	}
	return nil
}

// replay returns the step rule of the source.
func (f stepRuleFlag) replay(source logSource) audit.Replay {
	return audit.Replay{LegacySteps: f.LegacySteps || source.legacy}
}

// replayError is like audited, and adds the remedy if the source was folded with the wrong step rule.
func (l logSource) replayError(err error) error {
	switch {
	case !errors.Is(err, audit.ErrLegacySteps):
		return ClassifyError(err)
	case l.log != nil:
		return fmt.Errorf(`%w: run "pinfold audit verify"`, err)
	}
	return fmt.Errorf(`%w: %s; otherwise run "pinfold audit verify"`, err, legacyStepsRemedy)
}

// stepRuleHint returns the remedy for a report whose findings may come from the wrong step rule, or nil.
func (l logSource) stepRuleHint(r audit.Report) error {
	switch {
	case !r.StepRuleInDoubt || l.log != nil:
		return nil
	case r.LegacySteps:
		return errors.New("the step goals do not match: unless the first version of Pinfold created this log, omit --legacy-steps")
	}
	return errors.New("the step goals do not match: " + legacyStepsRemedy)
}
