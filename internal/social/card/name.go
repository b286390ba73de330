package card

import (
	"strings"
	"unicode"
)

// TidyName returns a name that is not on a card, such as a guest's or a place's, on one line. It does what [Tidy] does, and also removes
// control characters. The identities of imported guests depend on the result, so a change here can invite people twice.
func TidyName(text string) string {
	if strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c > '~' }) {
		text = TidyText(WithoutControls(text))
	}
	return strings.Join(strings.Fields(text), " ")
}

// IsUnsafe reports whether c is one of the controls that [Tidy] leaves for [Clean] to refuse, such as NUL, ESC and U+202E.
func IsUnsafe(c rune) bool {
	return unicode.IsControl(c) && !unicode.IsSpace(c) || c == rightToLeftOverride
}

// WithoutUnsafe removes the characters of [IsUnsafe]. Direction marks stay, because a paragraph in two scripts may need them.
func WithoutUnsafe(text string) string { return without(text, IsUnsafe) }

// WithoutControls is like [WithoutUnsafe], but also removes direction marks.
func WithoutControls(text string) string {
	return without(text, func(c rune) bool { return IsUnsafe(c) || c > unicode.MaxLatin1 && unicode.Is(unicode.Bidi_Control, c) })
}

func without(text string, drop func(rune) bool) string {
	return strings.Map(func(c rune) rune {
		if drop(c) {
			return -1
		}
		return c
	}, text)
}
