package access

import (
	"regexp"
	"unicode"

	"pinfold/internal/domain/fact"
)

// tokenInText matches the header and payload of a JWT.
var tokenInText = regexp.MustCompile(`eyJ[\w-]+\.(eyJ[\w-]+)`)

// FindOperator returns the id, name and times of the first operator token in a text, such as a sign-in link that a mail program has
// wrapped or rewritten. It does not verify the token, so the result is only good for revoking it.
func FindOperator(text string) (o Operator, found bool) {
	text = without(tidy(text), func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) || r == '>' })
	for _, match := range tokenInText.FindAllStringSubmatch(text, -1) {
		raw, err := decode(match[1])
		if err != nil {
			continue
		}
		c := readClaims("operator token", "payload", raw)
		id := parsed(c, "jti", "32 lower-case hex digits", ParseTokenID)
		if c.err != nil || id == (TokenID{}) {
			continue
		}
		o = Operator{ID: id, Name: c.text("name"), Issued: c.time("iat"), Ends: c.time("exp")}
		if c.err != nil || fact.CheckOperator(o.Name) != nil || o.Ends.Year() > 9999 || o.Issued.After(o.Ends) {
			o = Operator{ID: id}
		}
		return o, true
	}
	return Operator{}, false
}
