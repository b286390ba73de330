package card

import (
	"errors"
	"strconv"
)

// The values of Error.Problem. They are part of the API: see docs/reference/contacts.md.
const (
	tooLong      = "too_long"
	tooManyLines = "too_many_lines"
	tooMany      = "too_many"
	tooLarge     = "too_large"
	badCharacter = "character"
	badLink      = "link"
	badAudience  = "audience"
)

// Error says which field of a card was refused, and why.
type Error struct {
	Field   string // such as "card.handles[2].text"
	Problem string
	Limit   int // the limit that was exceeded, or 0
	message string
}

func (e *Error) Error() string { return e.message }

// Metadata returns the field, problem and limit of an [*Error] for google.rpc.ErrorInfo, and nil for other errors.
func Metadata(err error) map[string]string {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return nil
	}
	metadata := map[string]string{"field": e.Field, "problem": e.Problem}
	if e.Limit > 0 {
		metadata["limit"] = strconv.Itoa(e.Limit)
	}
	return metadata
}
