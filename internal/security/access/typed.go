package access

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"pinfold/internal/domain/fact"
)

var (
	codeInLink = regexp.MustCompile(`(?:#|%23)pin(?:=|%3d)([a-z0-9-]*)`)
	codeForm   = regexp.MustCompile(`^[a-z2-7]{16}$`)
	// No code contains these digits, and no pin id these letters.
	codeLookalikes = strings.NewReplacer("0", "o", "1", "i", "8", "b")
	pinLookalikes  = strings.NewReplacer("o", "0", "i", "1", "l", "1", ":", "")
)

// ErrNotACode is the error of ParseCode. It omits the input, which may be a mistyped secret.
var ErrNotACode = errors.New("want 16 characters (A-Z and 2-7), or a link that ends in #pin=CODE")

// ParseCode extracts a one-time code from typed text or a pasted link, and returns its 16 lower-case characters. It ignores case,
// spaces, hyphens and invisible characters. It mirrors parseCode in web/lib/code.js.
func ParseCode(text string) (string, error) {
	text = plain(text)
	if link := codeInLink.FindStringSubmatch(text); link != nil {
		text = link[1]
	}
	code := codeLookalikes.Replace(withoutSeparators(text))
	if !codeForm.MatchString(code) {
		return "", ErrNotACode
	}
	return code, nil
}

// ParseSupportID parses a pin id as people read and type it: in any case, and grouped by hyphens, spaces or colons.
func ParseSupportID(text string) (fact.PinID, error) {
	id, err := fact.ParsePinID(pinLookalikes.Replace(withoutSeparators(plain(text))))
	if err != nil {
		return id, fmt.Errorf("pin %.80q: want 16 hex digits, such as the support id 0123-4567-89AB-CDEF", text)
	}
	return id, nil
}

// plain converts full-width and upper-case characters to lower-case ASCII, and drops invisible characters.
func plain(text string) string {
	return without(strings.ToLower(norm.NFKC.String(text)), func(r rune) bool { return unicode.Is(unicode.Cf, r) })
}

// withoutSeparators drops spaces and dashes, including the minus sign and the long vowel mark that a Japanese keyboard types for "-".
func withoutSeparators(text string) string {
	return without(text, func(r rune) bool {
		return unicode.IsSpace(r) || unicode.Is(unicode.Pd, r) || r == '\u2212' || r == '\u30fc'
	})
}

func without(text string, drop func(rune) bool) string {
	return strings.Join(strings.FieldsFunc(text, drop), "")
}
