package invitation

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// lookalikePairs lists lower-case letters, each followed by the Latin letter that it or its capital resembles. It omits full-width and
// mathematical letters, which NFKD replaces. web/lib/search.js has the same lists.
var lookalikePairs = []string{
	"аa вb гr еe иu кk мm нh оo пn рp сc тt уy хx ѕs іi јj ѵv үy һh ӏl ԁd ԛq ԝw",    // Cyrillic
	"αa βb εe ζz ηh ιi κk μm νn οo ρp τt υy χx ωw ϳj հh ոn սu ցg օo",                // Greek and Armenian
	"ᴀa ʙb ᴄc ᴅd ᴇe ꜰf ɢg ʜh ɪi ᴊj ᴋk ʟl ᴍm ɴn ᴏo ᴘp ʀr ꜱs ᴛt ᴜu ᴠv ᴡw ʏy ᴢz ɑa ɡg", // small capitals and phonetic letters
}

// secondPairs lists Greek letters that resemble another Latin letter than their case-folded form does. NFKD turns a lunate sigma into ς or Σ.
const secondPairs = "γy ηn μu νv υu ςc Σc"

// enclosedAlphabets are the first letters of the circled, squared and flag alphabets that NFKD leaves alone.
var enclosedAlphabets = []rune{0x1f150, 0x1f170, 0x1f1e6}

var lookalikes, secondLookalikes = pairTable(strings.Join(lookalikePairs, " ")), pairTable(secondPairs)

func pairTable(pairs string) map[rune]rune {
	table := map[rune]rune{}
	for pair := range strings.FieldsSeq(pairs) {
		letters := []rune(pair)
		table[letters[0]] = letters[1]
	}
	return table
}

// skeletons returns the [terms] of a text, with look-alikes replaced by Latin letters. Case still does not matter in any script.
func skeletons(text string) []string {
	words := terms(text)
	for i, word := range words {
		words[i] = strings.Map(latinLookalike, word)
	}
	return words
}

func latinLookalike(c rune) rune {
	if c <= unicode.MaxASCII {
		return c
	}
	for _, a := range enclosedAlphabets {
		if a <= c && c < a+26 {
			return 'a' + c - a
		}
	}
	if latin, ok := lookalikes[c]; ok {
		return latin
	}
	return c
}

// readings returns the text, and its second reading if it has letters of secondPairs.
func readings(text string) []string {
	plain := norm.NFKD.String(text)
	second := strings.Map(func(c rune) rune {
		if c > unicode.MaxASCII && secondLookalikes[c] != 0 {
			return secondLookalikes[c]
		}
		return c
	}, plain)
	if second == plain {
		return []string{plain}
	}
	return []string{plain, second}
}
