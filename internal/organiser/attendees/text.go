package attendees

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"pinfold/internal/social/card"
)

// clean returns a cell as one line in normal form C, without control characters or the debris of pasted text.
func clean(text string) string { return card.TidyName(text) }

// pageLink matches the address after a value in Notion's "Acme (https://…)" and "Acme (Acme%20id.md)", and Markdown's "[Acme](https://…)".
var pageLink = regexp.MustCompile(`\[([^\[\]]+)\]\(https?://[^\s()]+\)|(\S) \((?:https?://[^\s()]+|[^\s()]*%20[^\s()]*\.(?:md|csv|html))\)`)

// withoutLinks returns a value without the addresses of the pages that it links to.
func withoutLinks(value string) string {
	if !strings.Contains(value, ")") {
		return value
	}
	return pageLink.ReplaceAllString(value, "$1$2")
}

// shorten cuts text to MaxDetail bytes, between characters.
func shorten(text string) string {
	if len(text) <= MaxDetail {
		return text
	}
	end := MaxDetail
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return strings.Clone(strings.TrimSpace(text[:end])) // without the copy, the whole text would stay in memory
}

// Turkish and English disagree about the case of i, and typing and exporting about apostrophes.
var lookalikes = strings.NewReplacer("ı", "i", "i\u0307", "i", "’", "'", " ", "")

// Fold removes the differences that saving a value again can introduce: case, spacing, width and Unicode normalisation.
// Identities depend on it, so a change here makes running events invite people twice.
func Fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ReplaceAll(strings.ToLower(text), " ", "")
	}
	return lookalikes.Replace(norm.NFKD.String(cases.Fold().String(norm.NFKD.String(text))))
}

// headerKey reduces a header or a status to its letters and digits, without case or accents. "#" stays, because "Ticket #" is not "Ticket".
func headerKey(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '#' {
			return r
		}
		return -1
	}, Fold(text))
}

var emailAddress = regexp.MustCompile(`[^\s<>@:,;"]+@[^\s<>@:,;"]+`)

func isEmail(text string) bool { return emailIn(text) != "" }

// emailIn returns the first address in a cell such as "Ana <ana@example.org>" or "mailto:ana@example.org", or "" if it has none.
func emailIn(text string) string {
	if text = norm.NFKC.String(text); !strings.Contains(text, "@") {
		return ""
	}
	return emailAddress.FindString(text)
}

func isEastAsian(r rune) bool {
	return r >= utf8.RuneSelf && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul)
}

// joinName puts the family name first for Chinese, Japanese and Korean names.
func joinName(first, last string) string {
	eastAsian := func(name string) bool {
		r, _ := utf8.DecodeRuneInString(name)
		return isEastAsian(r)
	}
	if eastAsian(first) && eastAsian(last) {
		first, last = last, first
	}
	return strings.TrimSpace(first + " " + last)
}
