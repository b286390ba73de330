package card

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rivo/uniseg"
	"golang.org/x/text/unicode/norm"
)

// bounds are how long a text may be.
type bounds struct {
	characters int // as people count them: grapheme clusters
	lines      int
}

// What one character may be made of, in code points. A family of four, each with a colour of skin, has 11; a letter of the
// Hebrew Bible, with its points, accents and a meteg, has 6 marks. More of them climb over the lines above and below.
const (
	maxPoints = 12
	maxMarks  = 6
)

const (
	nonJoiner    = '\u200c'
	joiner       = '\u200d'
	brailleBlank = '\u2800' // looks like a space, and is none
)

// joined are the scripts whose letters change their shape by an invisible joiner or non-joiner between them, in everyday words.
var joined = []*unicode.RangeTable{
	unicode.Adlam, unicode.Arabic, unicode.Bengali, unicode.Devanagari, unicode.Gujarati, unicode.Gurmukhi, unicode.Kannada,
	unicode.Khmer, unicode.Malayalam, unicode.Mongolian, unicode.Myanmar, unicode.Nko, unicode.Oriya, unicode.Sinhala,
	unicode.Syriac, unicode.Tamil, unicode.Telugu,
}

// tagged are the flags of England, Scotland and Wales: the only characters that are made of invisible letters.
var tagged = []string{
	"\U0001f3f4\U000e0067\U000e0062\U000e0065\U000e006e\U000e0067\U000e007f",
	"\U0001f3f4\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f",
	"\U0001f3f4\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f",
}

// cleanText returns the text in normal form C without white space at its ends, or why it may not stand in the field.
func cleanText(path, text string, most bounds) (string, error) {
	clean := strings.TrimSpace(norm.NFC.String(strings.ReplaceAll(text, "\r\n", "\n")))
	if rule := brokenRule(clean, most); rule != nil {
		return "", refused(path, text, rule)
	}
	return clean, nil
}

// refused is the error of a text that breaks the rule.
func refused(path, text string, rule *Error) error {
	end := min(len(text), 80)
	for end > 0 && end < len(text) && !utf8.RuneStart(text[end]) {
		end--
	}
	return &Error{path, rule.Problem, rule.Limit, fmt.Sprintf("%s %+q: %s", path, text[:end], rule.message)}
}

// brokenRule returns the first rule that the text breaks, as an error without a field, or nil.
func brokenRule(text string, most bounds) *Error {
	characters := strings.Count(text, "\n")
	if characters >= most.lines {
		return &Error{"", tooManyLines, most.lines, fmt.Sprintf("has %d lines: must have at most %d", characters+1, most.lines)}
	}
	for line := range strings.SplitSeq(text, "\n") {
		if first, _ := utf8.DecodeRuneInString(line); unicode.IsMark(first) {
			return &Error{"", badCharacter, 0, fmt.Sprintf("must not start a line with the combining mark %U", first)}
		}
		for character, state := "", -1; line != ""; characters++ {
			before := character
			character, line, _, state = uniseg.FirstGraphemeClusterInString(line, state)
			if rule := brokenByCharacter(character); rule != "" && !separatesVowel(before, character, line) {
				return &Error{"", badCharacter, 0, rule}
			}
		}
	}
	if characters > most.characters {
		return &Error{"", tooLong, most.characters, fmt.Sprintf("has %d characters: must have at most %d", characters, most.characters)}
	}
	return nil
}

// separatesVowel reports whether character is the Mongolian vowel separator between two Mongolian letters, where it is part of the spelling.
func separatesVowel(before, character, after string) bool {
	letter := func(text string) bool {
		c, _ := utf8.DecodeRuneInString(text)
		return unicode.IsLetter(c) && unicode.Is(unicode.Mongolian, c)
	}
	return character == "\u180e" && letter(before) && letter(after)
}

func brokenByCharacter(character string) string {
	if slices.Contains(tagged, character) {
		return ""
	}
	points, marks := []rune(character), 0
	for _, c := range points {
		if unicode.In(c, unicode.Mn, unicode.Me) {
			marks++
		}
	}
	if marks > maxMarks || len(points) > maxPoints {
		return fmt.Sprintf("must not have more than %d combining marks or %d code points in one character", maxMarks, maxPoints)
	}
	for i, c := range points {
		if what := unwanted(points, i); what != "" {
			return fmt.Sprintf("must not contain %U, %s", c, what)
		}
	}
	return ""
}

// unwanted returns what the code point at i of a character is if no text may hold it there, else "".
func unwanted(character []rune, i int) string {
	c := character[i]
	switch {
	case c == utf8.RuneError:
		return "the replacement character for invalid UTF-8"
	case unicode.IsControl(c) || unicode.In(c, unicode.Zl, unicode.Zp):
		return "a control character"
	case unicode.Is(unicode.Bidi_Control, c):
		return "a text direction control"
	case c == joiner || c == nonJoiner:
		if !joins(character, i) {
			return "an invisible joiner with nothing to join"
		}
	case unicode.Is(unicode.Variation_Selector, c):
		if i == 0 || unicode.Is(unicode.Variation_Selector, character[i-1]) {
			return "a variation selector with nothing to modify"
		}
	case c == brailleBlank || unicode.In(c, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point):
		return "an invisible character"
	case unicode.In(c, unicode.Cn, unicode.Co, unicode.Cs) && !isPicture(c):
		return "an unassigned or private-use code point"
	}
	return ""
}

// joins says whether the joiner or non-joiner at i of a character has something to do: between pictures, or behind a letter of a
// script that needs it.
func joins(character []rune, i int) bool {
	if i == 0 || character[i-1] == joiner || character[i-1] == nonJoiner {
		return false
	}
	pictures := character[i] == joiner && i+1 < len(character) && isPicture(character[i+1])
	return pictures || unicode.In(character[0], joined...)
}

// isPicture says whether c is a symbol such as an emoji, or stands where Unicode adds new ones each year: phones have them long
// before the tables of a program do.
func isPicture(c rune) bool {
	return unicode.IsSymbol(c) || c >= 0x1f000 && c <= 0x1faff
}
