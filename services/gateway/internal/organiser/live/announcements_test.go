package live

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func FuzzCleanText(f *testing.F) {
	for _, seed := range []string{"Lunch", " a\r\n\tb ", "\u200fمرحبا", "a\u202eb", "\xff", "\x00", "👩‍👩‍👧", strings.Repeat("e\u0301", 281)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		text, err := cleanText(typed)
		if err != nil {
			return
		}
		control := func(c rune) bool { return c != '\n' && unicode.In(c, unicode.Cc, unicode.Bidi_Control) }
		if n := utf8.RuneCountInString(text); n == 0 || n > maxLength || !utf8.ValidString(text) || strings.ContainsFunc(text, control) {
			t.Errorf("%+q became %+q", typed, text)
		}
	})
}
