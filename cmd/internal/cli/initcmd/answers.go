package initcmd

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"pinfold/internal/input/typed"
	"pinfold/internal/social/card"
)

// fold lowers the case of an answer, narrows full-width characters, and removes accents, invisible characters and surrounding quotes.
func fold(s string) string { return unquote(typed.Fold(s)) }

// unquote collapses white space, and removes the quotes that people type around an answer out of habit.
func unquote(s string) string {
	s = strings.Join(strings.Fields(s), " ")
	for _, quotes := range [][2]string{{`"`, `"`}, {"'", "'"}, {"“", "”"}} {
		inner, opened := strings.CutPrefix(s, quotes[0])
		inner, closed := strings.CutSuffix(inner, quotes[1])
		if opened && closed && !strings.Contains(inner, quotes[1]) {
			return strings.TrimSpace(inner)
		}
	}
	return s
}

// maxName is the limit of the rules, in bytes.
const maxName = 64

func parseName(s string) (string, error) {
	name := norm.NFC.String(unquote(s))
	switch {
	case !utf8.ValidString(name) || strings.ContainsFunc(name, card.IsUnsafe):
		return "", fmt.Errorf("%.80q: want text in UTF-8, without control characters", name)
	case name == "" || len(name) > maxName:
		return "", fmt.Errorf("%.80q has %d bytes: want a name of 1 to %d (a Japanese character takes 3)", name, len(name), maxName)
	}
	return name, nil
}

// deriveID returns a valid id of Games. If the name has no Latin letters, it uses the directory's name.
func deriveID(name, dir string) string {
	const longest = 32
	for _, source := range []string{name, dir, "event " + name} {
		if id := typed.Slug(source, longest); strings.ContainsFunc(id, unicode.IsLetter) {
			return id
		}
	}
	return "event"
}

// sizeAnswer matches a number or a range, with words around it. Its groups are the (upper) number and a "k" for thousands.
var sizeAnswer = regexp.MustCompile(`^(?:[a-z. ]+|[~≈<]|約)? ?(?:\d[\d,.' ]*k? ?(?:-|–|to) ?)?(\d[\d,.' ]*?) ?(k)?\+?` +
	` ?(?:ish|people|persons|personnes|attendees|guests|participants|visitors|pax|人|名)?$`)

const maxSize = 1_000_000

func parseSize(s string) (int, error) {
	if m := sizeAnswer.FindStringSubmatch(fold(s)); m != nil {
		size, err := strconv.Atoi(typed.Integer(strings.ReplaceAll(m[1], ".", ",")))
		if m[2] != "" {
			var thousands float64
			thousands, err = strconv.ParseFloat(strings.ReplaceAll(m[1], ",", "."), 64)
			size = int(math.Round(min(thousands, maxSize) * 1000))
		}
		if err == nil && size >= 2 && size <= maxSize {
			return size, nil
		}
	}
	return 0, fmt.Errorf("%.80q: want a number of attendees from 2 to 1,000,000, such as 600", s)
}

func parseZone(s string) (*time.Location, error) { return typed.Place(unquote(s)) }

// localZone returns the name of this machine's time zone, or UTC if it is unknown.
func localZone() string {
	link, _ := os.Readlink("/etc/localtime") // absent on Windows and in many containers
	for _, name := range []string{strings.TrimPrefix(os.Getenv("TZ"), ":"), link} {
		if _, inDatabase, found := strings.Cut(name, "zoneinfo/"); found {
			name = inDatabase
		}
		if zone, err := typed.Zone(name); err == nil {
			return zone.String()
		}
	}
	return "UTC"
}

func parseYesNo(s string) (bool, error) {
	switch fold(s) {
	case "y", "yes", "oui", "はい":
		return true, nil
	case "n", "no", "non", "いいえ":
		return false, nil
	}
	return false, fmt.Errorf("%.80q: want yes or no", s)
}
