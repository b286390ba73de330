package text

import (
	"errors"
	"fmt"
)

// A Cause is an error with a name for its kind, by which a page words it in the reader's language.
type Cause struct {
	error
	// Kind is in snake_case.
	Kind string
}

func (c Cause) Unwrap() error { return c.error }

// Because names the kind of an error, and keeps its text.
func Because(kind string, err error) error { return Cause{err, kind} }

type lineError struct {
	error
	line int
}

func (e lineError) Error() string { return fmt.Sprintf("line %d: %v", e.line, e.error) }
func (e lineError) Unwrap() error { return e.error }

// AtLine adds a line number to an error.
func AtLine(line int, err error) error { return lineError{err, line} }

// LineOf returns the line that AtLine has added to an error, or 0.
func LineOf(err error) int {
	e, _ := errors.AsType[lineError](err)
	return e.line
}
