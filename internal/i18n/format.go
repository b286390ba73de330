package i18n

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

// count is the placeholder whose value selects a plural form.
const count = "n"

var (
	placeholder = regexp.MustCompile(`\{(\w+)\}`)
	formNames   = []string{plural.Other: "other", plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few", plural.Many: "many"}
)

// IsPlural reports whether a catalogue's value is one message with plural forms, rather than a group of messages.
func IsPlural(value any) bool {
	forms, _ := value.(map[string]any)
	for name := range forms {
		if !slices.Contains(formNames, name) {
			return false
		}
	}
	return forms["other"] != nil
}

// Placeholders returns the sorted names of the values that a message needs. A plural always needs "n".
func Placeholders(value any) []string {
	names := map[string]bool{}
	forms, isPlural := value.(map[string]any)
	if isPlural {
		names[count] = true
	} else {
		forms = map[string]any{"other": value}
	}
	for _, form := range forms {
		for _, found := range placeholder.FindAllStringSubmatch(fmt.Sprint(form), -1) {
			names[found[1]] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func pluralForm(tag language.Tag, n int) string {
	return formNames[plural.Cardinal.MatchPlural(tag, n, 0, 0, 0, 0)]
}

// Format returns the message at a path, or "" if there is none. The arguments are pairs of a placeholder's name and its value, which is a
// string or an integer. Placeholders without a value stay. web/lib/message.js does the same in browsers.
func Format(lang, path string, pairs ...any) string {
	lang = Match(lang)
	value, n := Lookup(lang, path), 0
	var replacements []string
	for pair := range slices.Chunk(pairs, 2) {
		text, isText := pair[1].(string)
		if !isText {
			// Latin digits in every language, like the codes and addresses next to them.
			text = message.NewPrinter(language.Make(lang + "-u-nu-latn")).Sprint(pair[1])
		}
		if pair[0] == count {
			n, _ = strconv.Atoi(fmt.Sprint(pair[1]))
		}
		replacements = append(replacements, fmt.Sprintf("{%s}", pair[0]), text)
	}
	if forms, ok := value.(map[string]any); ok {
		if value = forms[pluralForm(language.Make(lang), n)]; value == nil {
			value = forms["other"]
		}
	}
	text, _ := value.(string)
	return strings.NewReplacer(replacements...).Replace(text)
}
