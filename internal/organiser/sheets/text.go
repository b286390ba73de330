package sheets

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rivo/uniseg"
	"golang.org/x/text/unicode/bidi"
)

// leading is the distance between baselines, in ems.
const leading = 1.22

// box is the space for a text, and the range of its font size.
type box struct{ width, height, smallest, largest float64 }

// block is a text that has been broken into centred lines.
type block struct {
	Size        float64
	RightToLeft bool
	Lines       []line
}

type line struct {
	Text string
	X, Y float64 // the middle of the baseline
}

func (b block) height() float64 { return float64(len(b.Lines)) * b.Size * leading }

// at positions the block by the middle of its top edge.
func (b block) at(x, top float64) block {
	const baseline = 0.96 // in ems below the top of a line
	for i := range b.Lines {
		b.Lines[i].X, b.Lines[i].Y = round(x), round(top+b.Size*(baseline+float64(i)*leading))
	}
	return b
}

// centredAt positions the block by its centre.
func (b block) centredAt(x, y float64) block { return b.at(x, y-b.height()/2) }

// fit sets a text at the largest size that fits. It shrinks the text to half its size before it splits a word. A text that does not fit at
// the smallest size ends in an ellipsis.
func (b box) fit(text string) block {
	glyphs := measure(text)
	size := b.largest
	lines, split := wrap(glyphs, b.width/size)
	for size > b.smallest && (float64(len(lines))*size*leading > b.height || split && size > b.largest/2) {
		size = max(b.smallest, round(size*0.95))
		lines, split = wrap(glyphs, b.width/size)
	}
	if most := int(b.height / (size * leading)); len(lines) > most {
		lines = lines[:most]
		last := lines[most-1]
		lines[most-1] = append(last[:max(0, len(last)-2)], glyph{text: "…"})
	} else if len(lines) > 1 {
		lines = balance(glyphs, b.width/size, lines, split)
	}
	fitted := block{Size: size, RightToLeft: isRightToLeft(text)}
	for _, glyphs := range lines {
		var text strings.Builder
		for _, g := range glyphs {
			text.WriteString(g.text)
		}
		fitted.Lines = append(fitted.Lines, line{Text: strings.TrimSpace(text.String())})
	}
	return fitted
}

// balance evens out wrapped lines, so that the last one is not a stub.
func balance(glyphs []glyph, width float64, lines [][]glyph, split bool) [][]glyph {
	for percent := 95.0; percent >= 50; percent -= 5 {
		narrower, splitNow := wrap(glyphs, width*percent/100)
		if len(narrower) > len(lines) || splitNow && !split {
			break
		}
		lines = narrower
	}
	return lines
}

// wrap breaks a text after spaces and hyphens into lines of a width in ems. It reports whether it had to split a word.
func wrap(glyphs []glyph, width float64) (lines [][]glyph, split bool) {
	for len(glyphs) > 0 {
		end, lastBreak := 0, 0
		for used := 0.0; end < len(glyphs); end++ {
			g := glyphs[end]
			if used += g.width; used > width && end > 0 && g.text != " " {
				break
			}
			if g.text == " " || g.text == "-" || g.text == "・" {
				lastBreak = end + 1
			}
		}
		if end < len(glyphs) && lastBreak > 0 {
			end = lastBreak
		} else if end < len(glyphs) {
			split = true
		}
		lines, glyphs = append(lines, glyphs[:end]), glyphs[end:]
	}
	return lines, split
}

// glyph is a grapheme cluster and its width in ems.
type glyph struct {
	text  string
	width float64
}

// measure splits a text into glyphs, without control characters or repeated spaces.
func measure(text string) (glyphs []glyph) {
	isGap := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) || r == 0xfffe || r == 0xffff }
	text = strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "\ufffd"), isGap), " ")
	for state := -1; text != ""; {
		var cluster string
		var columns int
		cluster, text, columns, state = uniseg.FirstGraphemeClusterInString(text, state)
		glyphs = append(glyphs, glyph{cluster, estimate(cluster, columns)})
	}
	return glyphs
}

// estimate returns a generous width for a cluster in a bold sans-serif font, in ems. The printing computer chooses the font, and no script
// runs in the document, so the real width is unknown. columns is the cluster's width in a terminal.
func estimate(cluster string, columns int) float64 {
	r, _ := utf8.DecodeRuneInString(cluster)
	switch {
	case columns == 0:
		return 0
	case unicode.Is(unicode.So, r):
		return 1.3
	case unicode.In(r, unicode.Tamil, unicode.Malayalam, unicode.Myanmar, unicode.Khmer, unicode.Sinhala):
		return 1.15 * float64(columns)
	case strings.ContainsRune(" iIjlíìîï.,'’", r):
		return 0.34
	case strings.ContainsRune("frt-()", r):
		return 0.46
	case strings.ContainsRune("mwMWæœÆŒ@%—…жмфшщыюЖМФШЩЫЮ", r):
		return 1.03
	case columns > 1 && !unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Common):
		return 0.65 * float64(columns)
	case columns > 1:
		return 1.02
	case unicode.IsUpper(r):
		return 0.78
	case r <= unicode.MaxLatin1 || unicode.In(r, unicode.Latin, unicode.Arabic, unicode.Hebrew):
		return 0.64
	}
	return 0.74
}

// isRightToLeft reports the direction of the first letter.
func isRightToLeft(text string) bool {
	for _, r := range text {
		properties, _ := bidi.LookupRune(r)
		if class := properties.Class(); class == bidi.L || class == bidi.R || class == bidi.AL {
			return class != bidi.L
		}
	}
	return false
}
