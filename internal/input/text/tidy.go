package text

import (
	"bytes"
	"errors"
	"strings"
	"unicode"
)

// Tidy undoes what editors and mail programs do to a file of keys or signatures. It decodes the text, trims each line, and ends the last
// line. It returns data that it cannot decode without a byte order mark but otherwise unchanged, for the caller's parser to judge.
func Tidy(data []byte) []byte {
	s, err := Decode(data)
	if err != nil {
		return bytes.TrimPrefix(data, []byte(BOM))
	}
	tidy := make([]byte, 0, len(s)+1)
	for line := range strings.Lines(s) {
		tidy = append(append(tidy, strings.TrimFunc(line, blank)...), '\n')
	}
	return tidy
}

// Token returns the one token or key in a file. It may be wrapped over several lines, quoted, or preceded by "Bearer".
// The errors never contain the text.
func Token(data []byte) (string, error) {
	s, err := Decode(data)
	if err != nil {
		return "", err
	}
	parts := strings.FieldsFunc(s, blank)
	if len(parts) > 1 && strings.EqualFold(parts[0], "Bearer") {
		parts = parts[1:]
	}
	token := strings.Trim(strings.Join(parts, ""), `"'“”`)
	if token == "" {
		return "", errors.New("the file is empty")
	}
	if strings.ContainsFunc(token, func(r rune) bool { return r < '!' || r > '~' }) {
		return "", errors.New("the file has characters that cannot be part of a token: copy the token again, with nothing else")
	}
	return token, nil
}

// blank reports whether r is white space or invisible.
func blank(r rune) bool {
	return unicode.IsSpace(r) || r > unicode.MaxASCII && unicode.Is(unicode.Cf, r)
}
