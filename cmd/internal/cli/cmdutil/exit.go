package cmdutil

import (
	"context"
	"errors"

	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
)

// Exit codes.
const (
	ExitOK       = 0
	ExitFailed   = 1
	ExitUsage    = 2
	ExitDiverged = 3 // stored data is corrupt or does not match the log; investigate before restarting
	ExitBroken   = 4 // a log, archive or certificate failed verification
)

// A command's error selects an exit code by matching one of these with errors.Is.
var (
	ErrBroken  = errors.New("verification failed")
	ErrCorrupt = errors.New("corrupt data")
)

// ExitCode returns the exit code for a command's error. If several apply, ExitBroken comes first, then ExitDiverged, then ExitFailed.
func ExitCode(err error) int {
	if errors.Is(err, ErrBroken) {
		return ExitBroken
	}
	var diverged *fold.DivergedError
	var misfit *fold.MisfitError
	var rewritten *eventlog.RewrittenError
	var damaged *view.DamagedError
	var other *view.FormatError
	var key *notary.KeyError
	if errors.As(err, &diverged) || errors.As(err, &misfit) || errors.As(err, &rewritten) || errors.As(err, &damaged) ||
		errors.As(err, &other) || errors.As(err, &key) {
		return ExitDiverged
	}
	if errors.Is(err, ErrCorrupt) {
		return ExitDiverged
	}
	if errors.Is(err, eventlog.ErrGap) { // of a log that is served; one that is audited is broken
		return ExitDiverged
	}
	return ExitFailed
}

// Interrupted replaces a context cancellation with a short message for the user.
func Interrupted(err error) error {
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted")
	}
	return err
}
