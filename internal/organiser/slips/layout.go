package slips

import (
	"html/template"
	"iter"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// layout is the data of slips.html.
type layout struct {
	QREncoder

	Event, Accent string
	Logo          template.URL
	Language      string
	Words         words
	Sheet         sheet
	Pages         iter.Seq[[]Slip]
}

// Size returns the CSS class that shrinks a long text. No script runs in the document, so the width is an estimate.
func (*layout) Size(text string) string {
	switch n := columns(text); {
	case n > 72:
		return "tiny"
	case n > 30:
		return "small"
	}
	return "large"
}

// columns estimates the width of a text in lower-case Latin letters.
func columns(text string) int {
	quarters := 0
	for _, r := range text {
		switch kind := width.LookupRune(r).Kind(); {
		case unicode.In(r, unicode.Mn, unicode.Cf):
		case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
			quarters += 7
		case unicode.IsUpper(r):
			quarters += 5
		default:
			quarters += 4
		}
	}
	return quarters / 4
}

// Direction returns the value of the HTML attribute dir for a language.
func Direction(language string) string {
	if language == "ar" {
		return "rtl"
	}
	return "ltr"
}

// Address returns the part of a link that a person types. It omits https:// unless a port makes browsers try plain HTTP.
func Address(link string) string {
	address, _, _ := strings.Cut(link, "#")
	address = strings.TrimSuffix(address, "/")
	if host, ok := strings.CutPrefix(address, "https://"); ok && !strings.Contains(host, ":") {
		return host
	}
	return address
}

// Grouped formats a code as ABCD-EFGH-IJKL-MNOP.
func Grouped(code string) string {
	var b strings.Builder
	for i, r := range code {
		if i > 0 && i%4 == 0 {
			b.WriteByte('-')
		}
		b.WriteRune(unicode.ToUpper(r))
	}
	return b.String()
}
