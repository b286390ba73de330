package typed

import (
	_ "embed" // for cities
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// cities has a line for each time zone: its name, and the keys of its large cities. gencities generates it from the data of GeoNames,
// which LICENSE-data credits.
//
//go:embed cities.txt
var cities string

// AmbiguousCityError reports that cities of a similar size in several time zones have a name.
type AmbiguousCityError struct {
	Name  string
	Zones []string
}

func (e AmbiguousCityError) Error() string {
	return fmt.Sprintf("%.80q: several cities have this name: use %s", e.Name, strings.Join(e.Zones, " or "))
}

// CityKey returns the same key for names that differ only in case, accents, spaces, punctuation or the abbreviation of Saint.
func CityKey(name string) string {
	words := strings.FieldsFunc(idLetters.Replace(Fold(name)), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if len(words) > 1 && words[0] == "st" {
		words[0] = "saint"
	}
	return strings.Join(words, "")
}

func cityZones(name string) (zones []string) {
	key := CityKey(name)
	for line := range strings.Lines(cities) {
		if words := strings.Fields(line); slices.Contains(words[1:], key) {
			zones = append(zones, words[0])
		}
	}
	return zones
}
