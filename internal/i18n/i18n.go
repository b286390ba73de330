// Package i18n holds the text of the pages, mail and printed documents, as one JSON catalogue per language. English is the source, and the
// fallback for any missing text. docs/languages.md describes the format.
package i18n

import (
	"embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// English is the language that every other one falls back to.
const English = "en"

// Board is the part of a catalogue that only staff see. A language may omit it.
const Board = "board"

//go:embed *.json
var files embed.FS

// A catalogue is one language's text, completed with English. Nothing may modify it.
type catalogue struct {
	text     map[string]any
	hasBoard bool
}

// catalogues parses each file on first use.
var catalogues = func() map[string]func() catalogue {
	all := map[string]func() catalogue{}
	entries, _ := files.ReadDir(".") // embedded files do not fail
	for _, entry := range entries {
		language := strings.TrimSuffix(entry.Name(), ".json")
		all[language] = sync.OnceValue(func() catalogue {
			own := read(language)
			if language == English {
				return catalogue{own, true}
			}
			text, _ := complete(own, all[English]().text).(map[string]any)
			return catalogue{text, own[Board] != nil}
		})
	}
	return all
}()

func read(language string) (text map[string]any) {
	content, err := files.ReadFile(language + ".json")
	if err == nil {
		err = json.Unmarshal(content, &text)
	}
	if err != nil {
		panic(fmt.Sprintf("i18n: read %s.json: %v", language, err)) // a test parses every file
	}
	return text
}

// complete returns a translation with English in place of whatever it lacks. A plural in English stays a plural.
func complete(own, english any) any {
	if own == nil {
		return english
	}
	if text, ok := own.(string); ok && IsPlural(english) {
		return map[string]any{"other": text}
	}
	group, ok := english.(map[string]any)
	if !ok || IsPlural(english) {
		return own
	}
	ownGroup, _ := own.(map[string]any)
	merged := make(map[string]any, len(group))
	for key, value := range group {
		merged[key] = complete(ownGroup[key], value)
	}
	return merged
}

// Languages returns the tags of all languages, with English first.
func Languages() []string {
	var others []string
	for language := range catalogues {
		if language != English {
			others = append(others, language)
		}
	}
	slices.Sort(others)
	return append([]string{English}, others...)
}

// BoardLanguages returns the languages that also have the staff's text, with English first.
func BoardLanguages() []string {
	return slices.DeleteFunc(Languages(), func(language string) bool { return !catalogues[language]().hasBoard })
}

// Check returns an error unless the language is one of [Languages].
func Check(language string) error {
	if catalogues[language] == nil {
		return fmt.Errorf("unknown language %.40q: use one of %s", language, strings.Join(Languages(), ", "))
	}
	return nil
}

// Match returns the language for a tag such as "fr-CA", or English if there is none.
func Match(tag string) string {
	if language, _, _ := strings.Cut(strings.ToLower(tag), "-"); catalogues[language] != nil {
		return language
	}
	return English
}

// Direction returns "ltr" or "rtl", for the dir attribute of HTML.
func Direction(language string) string { return Format(language, "language/direction") }

// Lookup returns the JSON value at a path such as "mail/signIn", or nil. Callers must not modify it.
func Lookup(language, path string) any {
	var value any = catalogues[Match(language)]().text
	for key := range strings.SplitSeq(path, "/") {
		group, _ := value.(map[string]any)
		value = group[key]
	}
	return value
}

// Decode returns the text at a path as a T, with its placeholders unfilled. It panics if the text does not match T.
func Decode[T any](language, path string) (text T) {
	content, err := json.Marshal(Lookup(language, path))
	if err == nil {
		err = json.Unmarshal(content, &text)
	}
	if err != nil {
		panic(fmt.Sprintf("i18n: decode %s in %s: %v", path, language, err))
	}
	return text
}
