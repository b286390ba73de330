// Package surname orders people by surname. An invitation has the name as one text, so the surname is a guess. The rules are few, so that
// the person who hands out badges can predict them.
package surname

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"
	"golang.org/x/text/unicode/norm"
)

var (
	// particles come before a surname, and do not count for its order.
	particles = strings.Fields("af al bin binti da das de del dela della den der des di do dos du el la las le los op t te ten ter van vom von zu zum zur")
	// suffixes follow a name. Degrees that are also surnames, such as MA, are not listed.
	suffixes = strings.Fields("jr jnr sr snr ii iii iv phd dphil md mba msc bsc cpa cfa esq obe mbe cbe filho júnior")
	// remark matches a nickname or pronouns.
	remark = regexp.MustCompile(`\([^)]*\)|\[[^\]]*\]|"[^"]*"|“[^”]*”`)
)

// Of returns the part of a name under which it is filed. The first rule that applies decides:
//
//   - A Chinese, Japanese or Korean name begins with the surname, and is returned whole.
//   - "Silva, Ana" has the surname before the comma.
//   - "YAMADA Taro" has the surname in capitals.
//   - Otherwise the surname is the last word.
//
// Particles, suffixes and remarks do not count, so "Jan van der Berg Jr. (he/him)" is filed under Berg.
func Of(name string) string {
	name = norm.NFKC.String(name)
	if plain := remark.ReplaceAllString(name, " "); letters(plain) != "" {
		name = plain
	}
	before, after, _ := strings.Cut(name, ",")
	words := wordsOf(before)
	switch {
	case len(words) == 0:
		return letters(name)
	case isEastAsian(words[0]):
		if i := strings.LastIndexAny(before, "・·"); i >= 0 && letters(before[i:]) != "" { // a transcribed foreign name ends with the surname
			before = before[i:]
		}
		return letters(before)
	}
	words = slices.DeleteFunc(words, isEastAsian) // the same name in a second script
	if slices.ContainsFunc(strings.Fields(after), func(word string) bool { return letters(word) != "" && !isIn(suffixes, word) }) {
		return firstMain(words)
	}
	if i := slices.IndexFunc(words, isCapitals); i >= 0 && strings.ContainsFunc(before, unicode.IsLower) {
		return firstMain(words[i:])
	}
	return words[len(words)-1]
}

// wordsOf returns the words of a name without their punctuation, and without trailing suffixes.
func wordsOf(name string) (words []string) {
	for word := range strings.FieldsSeq(name) {
		if word = letters(word); word != "" {
			words = append(words, word)
		}
	}
	for len(words) > 1 && isIn(suffixes, words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	return words
}

// firstMain returns the first word that is not a particle, or else the last word.
func firstMain(words []string) string {
	for len(words) > 1 && isIn(particles, words[0]) {
		words = words[1:]
	}
	return words[0]
}

func isIn(list []string, word string) bool {
	return slices.Contains(list, strings.ToLower(letters(word)))
}

func letters(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.L, unicode.M, unicode.N) {
			return r
		}
		return -1
	}, text)
}

func isEastAsian(word string) bool {
	first, _ := utf8.DecodeRuneInString(word)
	return unicode.In(first, unicode.Han, unicode.Hangul, unicode.Hiragana, unicode.Katakana)
}

// isCapitals reports whether a word is in capitals. It tells "LI" from initials such as "JP" and "JRR" by a vowel after the first letter.
func isCapitals(word string) bool {
	_, size := utf8.DecodeRuneInString(word)
	return !strings.ContainsFunc(word, unicode.IsLower) && strings.ContainsAny(norm.NFD.String(word[size:]), "AEIOUY")
}

// Sort orders items by surname and then by the whole name, in the alphabet of a language such as "fr". Items without a name come last.
// Equal items keep their order.
func Sort[T any](items []T, lang string, nameOf func(T) string) {
	type keyed struct {
		item          T
		unnamed       int
		surname, name []byte
	}
	collator, buffer := collate.New(language.Make(lang), collate.Loose, collate.Numeric), &collate.Buffer{}
	all := make([]keyed, len(items))
	for i, item := range items {
		name := nameOf(item)
		all[i] = keyed{item: item, surname: collator.KeyFromString(buffer, Of(name)), name: collator.KeyFromString(buffer, name)}
		if name == "" {
			all[i].unnamed = 1
		}
	}
	slices.SortStableFunc(all, func(a, b keyed) int {
		return cmp.Or(a.unnamed-b.unnamed, bytes.Compare(a.surname, b.surname), bytes.Compare(a.name, b.name))
	})
	for i, one := range all {
		items[i] = one.item
	}
}
