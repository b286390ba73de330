package auditcmd

import (
	"fmt"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
)

// BrokenError reports that a log failed verification.
type BrokenError struct {
	Findings uint64
}

func (e *BrokenError) Error() string {
	if e.Findings == 1 {
		return "BROKEN: 1 finding: the log failed verification"
	}
	return fmt.Sprintf("BROKEN: %d findings: the log failed verification", e.Findings)
}

// Is gives the error its exit code.
func (*BrokenError) Is(target error) bool { return target == cmdutil.ErrBroken }

// unsoundError says that a log, or an archive, cannot be read for what stands in it.
type unsoundError struct{ err error }

func (e *unsoundError) Error() string { return "BROKEN: " + e.err.Error() }

func (e *unsoundError) Unwrap() error { return e.err }

// Is gives the error its exit code.
func (*unsoundError) Is(target error) bool { return target == cmdutil.ErrBroken }

// ClassifyError marks an error as a verification failure if the log's content caused it, and not the reading of it.
func ClassifyError(err error) error {
	if audit.InLog(err) {
		return &unsoundError{err}
	}
	return cmdutil.Interrupted(err)
}
