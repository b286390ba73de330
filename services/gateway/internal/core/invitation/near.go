package invitation

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxNear is the number of near matches that a search offers. A search with that many ordinary matches offers none.
const MaxNear = 10

// The parts of a near match's distance.
const (
	partCost    = 1 // a word of the query is not a whole word of the name
	typoCost    = 2 // a letter is wrong, missing, extra or swapped with the next one
	extraCost   = 3 // the query is the whole name with further words, such as a middle name
	maxDistance = 3 * typoCost
)

// These limits bound the work for each name. A longer query has no near matches, and a longer word has no typos.
const maxNearWords, maxNearLetters = 8, 48

// NearMatcher returns a function that reports whether a query nearly matches the name in a [SearchText]. A smaller distance is a better
// match. Call it for the texts that [Matcher] rejects.
//
// A word of 3 to 5 letters may have one typo, and a longer word two. A word with a digit may have none. The other words must match as usual.
func NearMatcher(query string) func(searched string) (distance int, near bool) {
	return parseQuery(query).distance
}

func (q query) distance(searched string) (distance int, near bool) {
	name := searched[strings.LastIndexByte(searched, '\n')+1:]
	if name == "" || len(q.words) == 0 || len(q.words) > maxNearWords {
		return 0, false
	}
	distance = q.distanceByWord(searched, name)
	joined, rest, _ := strings.Cut(searched, "\n")
	reversed, _, _ := strings.Cut(rest, "\n")
	for _, whole := range [...]string{joined, reversed} { // the spaces may differ, as they often do in Chinese and Japanese names
		if n, ok := typos(q.joined, whole, min(1, allowedTypos(q.joined))); ok {
			distance = min(distance, n*typoCost)
		}
	}
	if q.hasWholeName(name) {
		distance = min(distance, extraCost)
	}
	return distance, distance <= maxDistance
}

// distanceByWord returns more than maxDistance if a word matches nothing.
func (q query) distanceByWord(searched, name string) (sum int) {
	for _, word := range q.words {
		best, allowed := maxDistance+1, allowedTypos(word)
		if strings.Contains(searched, word) {
			best = partCost
		}
		for part := range strings.SplitSeq(name, " ") {
			if n, ok := typos(word, part, allowed); ok {
				best = min(best, n*typoCost)
			}
		}
		if sum += best; sum > maxDistance {
			break
		}
	}
	return sum
}

// hasWholeName reports whether the name has several words, and the query has all of them.
func (q query) hasWholeName(name string) bool {
	for part := range strings.SplitSeq(name, " ") {
		if !slices.Contains(q.words, part) {
			return false
		}
	}
	return strings.Contains(name, " ")
}

func allowedTypos(word string) int {
	switch n := utf8.RuneCountInString(word); {
	case n < 3 || strings.ContainsFunc(word, unicode.IsDigit):
		return 0
	case n < 6:
		return 1
	}
	return 2
}

// typos returns the optimal string alignment distance of two words, if it is at most limit.
func typos(typed, word string, limit int) (n int, ok bool) {
	if typed == word {
		return 0, true
	}
	typedLen, wordLen := utf8.RuneCountInString(typed), utf8.RuneCountInString(word)
	if limit == 0 || max(typedLen, wordLen) > maxNearLetters || max(typedLen-wordLen, wordLen-typedLen) > limit {
		return 0, false
	}
	a, b := []rune(typed), []rune(word)
	var rows [3][maxNearLetters + 1]uint8
	before, previous, row := &rows[0], &rows[1], &rows[2]
	for j := range len(b) + 1 {
		previous[j] = uint8(j)
	}
	for i := range a {
		row[0] = uint8(i + 1)
		for j := range b {
			replaced := previous[j]
			if a[i] != b[j] {
				replaced++
			}
			row[j+1] = min(replaced, previous[j+1]+1, row[j]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
		if int(slices.Min(row[:len(b)+1])) > limit {
			return 0, false
		}
		before, previous, row = previous, row, before
	}
	n = int(previous[len(b)])
	return n, n <= limit
}
