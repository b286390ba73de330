package access

import (
	"encoding/base64"
	"errors"
	"strconv"
	"time"

	"github.com/go-jose/go-jose/v4/json" // it refuses a member that stands twice, and tells upper case from lower
)

// claims are the members of a JSON object. Its methods read one each, and remember the first that is not as it must be: what
// they return counts only where err is nil in the end.
type claims struct {
	of      string // for errors
	members map[string]json.RawMessage
	err     error
}

// readClaims reads a JSON object, which errors call by the name of field.
func readClaims(of, field string, text []byte) *claims {
	c := &claims{of: of}
	if err := json.Unmarshal(text, &c.members); err != nil || c.members == nil {
		c.refuse(Malformed, field, "invalid", "one JSON object without duplicate members")
	}
	return c
}

func (c *claims) refuse(cause Cause, field, found, want string) {
	if c.err == nil {
		c.err = &Error{cause, c.of, field, found, want}
	}
}

// read reads a member into what has the type that want says.
func (c *claims) read(name, want string, into any) {
	raw, ok := c.members[name]
	switch {
	case c.err != nil:
	case !ok:
		c.refuse(Malformed, name, "missing", want)
	case string(raw) == "null" || json.Unmarshal(raw, into) != nil:
		c.refuse(Malformed, name, quoted([]byte(raw)), want)
	}
}

func (c *claims) text(name string) (s string) {
	c.read(name, "a string", &s)
	return s
}

// mustBe refuses another text than this.
func (c *claims) mustBe(name, want string) {
	if got := c.text(name); got != want {
		c.refuse(Elsewhere, name, quoted(got), strconv.Quote(want))
	}
}

// mustBeOf refuses another epoch of the log than this.
func (c *claims) mustBeOf(epoch uint32) {
	var e uint32
	if c.read("epoch", "the log's epoch as a number", &e); e != epoch {
		c.refuse(Elsewhere, "epoch", strconv.FormatUint(uint64(e), 10), strconv.FormatUint(uint64(epoch), 10))
	}
}

// parsed reads a text that has one form, which want describes.
func parsed[T any](c *claims, name, want string, parse func(string) (T, error)) (v T) {
	text := c.text(name)
	v, err := parse(text)
	if err != nil {
		c.refuse(Malformed, name, quoted(text), want)
	}
	return v
}

// bytes reads bytes in base64url, into all of b.
func (c *claims) bytes(name string, b []byte) {
	parsed(c, name, bytesFound(len(b))+" in base64url", func(text string) (int, error) {
		raw, err := decode(text)
		if err == nil && len(raw) != len(b) {
			err = errForm
		}
		return copy(b, raw), err
	})
}

var errForm = errors.New("not in canonical form")

// decode reads base64url without padding, and no other text for the same bytes.
func decode(text string) ([]byte, error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil && base64.RawURLEncoding.EncodeToString(b) != text {
		err = errForm
	}
	return b, err
}

// maxSeconds bounds a time, in seconds since the Unix epoch: it is far behind all Games, and far before time.Time ends.
const maxSeconds = 1 << 40

// time reads a time, in whole seconds since the Unix epoch.
func (c *claims) time(name string) time.Time {
	var s int64
	const want = "whole seconds since the Unix epoch"
	c.read(name, want, &s)
	if s < 0 || s > maxSeconds {
		c.refuse(Malformed, name, strconv.FormatInt(s, 10), want)
	}
	return time.Unix(s, 0).UTC()
}

// current returns the time until which a token is good, and refuses it where that is over, or has not begun yet.
func (c *claims) current(now time.Time) (ends time.Time) {
	if ends = c.time("exp"); !now.Before(ends) {
		c.refuse(Expired, "exp", clock(ends), "a time after the current time, "+clock(now))
	}
	if _, ok := c.members["nbf"]; !ok {
		return ends
	}
	if begins := c.time("nbf"); now.Before(begins) {
		c.refuse(Expired, "nbf", clock(begins), "a time no later than the current time, "+clock(now))
	}
	return ends
}

func clock(t time.Time) string { return t.UTC().Format(time.RFC3339) }
