// Package badge defines the public ids and links that printed badges and NFC tags carry.
package badge

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
)

// ID identifies a badge. It is random and public, and never opens an account.
type ID [12]byte

// NewID returns a random ID.
func NewID() ID {
	var id ID
	_, _ = rand.Read(id[:]) // never fails
	return id
}

// String returns the id as 24 lower-case hex digits.
func (id ID) String() string { return hex.EncodeToString(id[:]) }

// Link returns the URL that opens the badge in the companion at publicURL, such as "https://pins.example.org".
func (id ID) Link(publicURL string) string {
	return strings.TrimRight(publicURL, "/") + "/#badge=" + id.String()
}

// inLink also matches a link that a mail app has percent-encoded.
var inLink = regexp.MustCompile(`(?i)(?:#|%23)badge(?:=|%3d)([0-9a-z]*)`)

// ParseID reads a bare id, or the first badge link in the text. It ignores case and does not check the link's host.
func ParseID(text string) (ID, error) {
	digits := strings.Trim(strings.TrimSpace(text), `"'`)
	if match := inLink.FindStringSubmatch(text); match != nil {
		digits = match[1]
	}
	b, err := hex.DecodeString(digits)
	if err != nil || len(b) != len(ID{}) {
		// The text is not quoted, because it may be a private invitation link.
		return ID{}, fmt.Errorf("not a badge id: enter its %d hex digits, or the badge's whole link", 2*len(ID{}))
	}
	return ID(b), nil
}
