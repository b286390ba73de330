package main

import (
	"fmt"

	"pinfold/audit"
)

// brokenError says that a log was verified and does not hold.
type brokenError struct {
	findings uint64
}

func (e *brokenError) Error() string {
	if e.findings == 1 {
		return "BROKEN: 1 finding: the log failed verification"
	}
	return fmt.Sprintf("BROKEN: %d findings: the log failed verification", e.findings)
}

// Is gives the error its exit code.
func (*brokenError) Is(target error) bool { return target == errBroken }

// unsoundError says that a log, or an archive, cannot be read for what stands in it.
type unsoundError struct{ err error }

func (e *unsoundError) Error() string { return "BROKEN: " + e.err.Error() }

func (e *unsoundError) Unwrap() error { return e.err }

// Is gives the error its exit code.
func (*unsoundError) Is(target error) bool { return target == errBroken }

// audited tells what is wrong with what was read from what went wrong while it was read.
func audited(err error) error {
	if audit.InLog(err) {
		return &unsoundError{err}
	}
	return interrupted(err)
}
