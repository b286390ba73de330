package access

import (
	"fmt"
	"strconv"
)

// Cause tells refusals apart that are answered in different ways.
type Cause uint8

// The causes.
const (
	Malformed  Cause = iota + 1 // it has not the form that such a thing has
	Forged                      // its signature or seal does not hold, or is by a key that is not known, or not any more
	Elsewhere                   // it is good for something else: other Games, epoch, purpose, pin or app
	Expired                     // its time is over, or has not come yet
	ClockWrong                  // it was signed by a clock that is far from the gateway's: sign again
	Denied                      // the operators took it back
)

func (c Cause) String() string {
	names := [...]string{Malformed: "malformed", Forged: "forged", Elsewhere: "elsewhere", Expired: "expired", ClockWrong: "clock wrong", Denied: "denied"}
	if c == 0 || int(c) >= len(names) {
		return fmt.Sprintf("Cause(%d)", uint8(c))
	}
	return names[c]
}

// Error says why something is refused. It holds nothing secret, and at most 80 bytes of what it was given.
type Error struct {
	Cause Cause
	Of    string // what is refused, such as "token"
	Field string // a claim, a member of a header, or another part of it
	Found string
	Want  string
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s: %s is %s, want %s", e.Of, e.Field, e.Found, e.Want)
}

// maxEcho bounds what is echoed of an input, in bytes.
const maxEcho = 80

// quoted returns the input as it is echoed.
func quoted[T string | []byte](input T) string {
	if len(input) > maxEcho {
		return strconv.QuoteToASCII(string(input[:maxEcho])) + "..."
	}
	return strconv.QuoteToASCII(string(input))
}

// bytesFound tells of bytes that are not echoed.
func bytesFound(n int) string { return strconv.Itoa(n) + " bytes" }
