package slips

import (
	"html/template"
	"iter"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"pinfold/internal/organiser/glyphs"
)

// layout is the data of slips.html.
type layout struct {
	QREncoder

	Event, Accent string
	Logo          template.URL
	LogoOnly      bool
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

// nameWidth is the width of the space for a name, in points.
const nameWidth = 51 / 25.4 * 72

// nameSize is a CSS class for names, with its font size and the number of lines that it shows.
type nameSize struct {
	class  string
	points float64
	lines  int
}

var nameSizes = []nameSize{{"large", 13, 2}, {"medium", 11, 2}, {"small", 9, 3}, {"tiny", 7, 4}}

// fits reports whether the words fit without splitting any.
func (s nameSize) fits(words []glyphs.Glyph) bool {
	const space = 0.3 // ems
	width, lines, used := nameWidth/s.points, 1, 0.0
	for _, word := range words {
		if word.Width > width {
			return false
		}
		if used+word.Width > width {
			lines, used = lines+1, 0
		}
		used += word.Width + space
	}
	return lines <= s.lines
}

// name is a person's name, laid out for a slip.
type name struct {
	Class string
	Parts []namePart
}

// namePart is a part of a name. Whole keeps a browser from breaking it at a syllable.
type namePart struct {
	Text  string
	Whole bool
}

// breaksInWords reports whether browsers break lines inside the words of a letter's script.
func breaksInWords(r rune) bool {
	return unicode.In(r, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul)
}

// Name lays out a name. It shrinks the name if that keeps every word on one line.
func (l *layout) Name(text string) name {
	class, words := l.Size(text), glyphs.Words(text)
	sizes := nameSizes[slices.IndexFunc(nameSizes, func(s nameSize) bool { return s.class == class }):]
	i := slices.IndexFunc(sizes, func(s nameSize) bool { return s.fits(words) })
	if i < 0 {
		return name{class, []namePart{{Text: text}}}
	}
	n := name{Class: sizes[i].class}
	for _, word := range words {
		letters := strings.TrimSuffix(word.Text, " ")
		n.Parts = append(n.Parts, namePart{letters, strings.ContainsFunc(letters, breaksInWords)}, namePart{Text: word.Text[len(letters):]})
	}
	return n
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
