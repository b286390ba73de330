package letter

import (
	"regexp"
	"strings"
)

// The parts of a web address. web/lib/ui/linked.js has the same pattern, and the same test cases.
const (
	// addressLetter excludes the scripts in which a sentence continues after an address without a space.
	addressLetter = `(?:[^\PL\p{Han}\p{Hiragana}\p{Katakana}\p{Hangul}\p{Thai}]|[\pM\d])`
	addressHost   = addressLetter + `(?:(?:[.:@_]|-*)` + addressLetter + `)*`
	pathCharacter = `(?:` + addressLetter + `|[/=_#.,:;!?'*+~%&@$|-])`
	pathBrackets  = `[(\[]` + pathCharacter + `*[)\]]`
	addressPath   = `[/?#](?:` + pathCharacter + `|` + pathBrackets + `)*(?:` + addressLetter + `|[/=_#-]|` + pathBrackets + `)`
)

// webAddress matches an address in a sentence, without the punctuation after it.
var webAddress = regexp.MustCompile(`\b(?:(?:[Hh]ttps?|HTTPS?)://|[Ww]{3}\.)` + addressHost + `(?:` + addressPath + `|/)?`)

// Href returns the target of a span that is a web address.
func (s span) Href() string {
	if strings.HasPrefix(strings.ToLower(s.Text), "www.") {
		return "https://" + s.Text
	}
	return s.Text
}
