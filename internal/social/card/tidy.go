package card

import (
	"slices"
	"strings"
	"unicode"

	"github.com/rivo/uniseg"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"
	"google.golang.org/protobuf/proto"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// rightToLeftOverride displays letters in reverse order. Removing it would change how the text reads, so it is left for Clean to refuse.
const rightToLeftOverride = '\u202e'

var spacing = strings.NewReplacer(
	"\r\n", "\n", "\r", "\n", "\v", "\n", "\f", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n",
	"\t", " ", string(brailleBlank), " ",
	"\ufffc", "", // the placeholder for an image in copied rich text
)

// Tidy returns a copy of the card without the debris of pasted text: direction marks, invisible characters that no script needs,
// tabs, and line breaks in single-line fields. It validates nothing: pass the result to [Clean].
func Tidy(c *cardv1.Card) *cardv1.Card {
	if checkSize(c) != nil {
		return c // Clean refuses it
	}
	c = proto.CloneOf(c)
	for _, f := range []*cardv1.Field{c.GetName(), c.GetOrganisation()} {
		if f != nil {
			f.SetText(tidyLine(f.GetText()))
		}
	}
	if f := c.GetNote(); f != nil {
		f.SetText(TidyText(f.GetText()))
	}
	for _, h := range c.GetHandles() {
		if h != nil {
			h.SetLabel(tidyLine(h.GetLabel()))
			h.SetText(tidyLine(h.GetText()))
		}
	}
	return c
}

func tidyLine(text string) string {
	return strings.ReplaceAll(TidyText(text), "\n", " ")
}

// TidyText does what [Tidy] does, for one text that may have several lines.
func TidyText(text string) string {
	text = spacing.Replace(text)
	for range 3 { // removing a character can leave its neighbour without a purpose
		text = norm.NFC.String(dropInvisible(text))
	}
	return text
}

func dropInvisible(text string) string {
	var kept strings.Builder
	for character, state := "", -1; text != ""; {
		before := character
		character, text, _, state = uniseg.FirstGraphemeClusterInString(text, state)
		if len(character) == 1 || slices.Contains(tagged, character) || separatesVowel(before, character, text) {
			kept.WriteString(character)
			continue
		}
		points := []rune(character)
		for i, c := range points {
			if !isInvisible(c) || unwanted(points, i) == "" {
				kept.WriteRune(c)
			}
		}
	}
	return kept.String()
}

// isInvisible reports whether c has no glyph of its own, and can be removed if it modifies nothing.
func isInvisible(c rune) bool {
	return c > unicode.MaxASCII && c != rightToLeftOverride &&
		unicode.In(c, unicode.Cf, unicode.Co, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// keycap turns the digit before it into an emoji.
const keycap = "\ufe0f\u20e3"

// withoutStrayMarks removes invisible characters that follow the letters, digits and punctuation of an address or number.
// Emoji and other scripts keep their joiners and variation selectors.
func withoutStrayMarks(text string) string {
	if !strings.ContainsFunc(text, isInvisible) {
		return text
	}
	var kept strings.Builder
	plain := true
	for i, c := range text {
		if !isInvisible(c) {
			plain = plainDigit(c) <= unicode.MaxASCII || unicode.Is(unicode.Latin, c) || width.LookupRune(c).Kind() == width.EastAsianFullwidth
		} else if plain && !strings.HasPrefix(text[i:], keycap) {
			continue
		}
		kept.WriteRune(c)
	}
	return strings.TrimSpace(norm.NFC.String(kept.String()))
}
