// Package rulesfile converts a hand-written rules file to the strict JSON that package rules parses. It accepts comments, trailing commas,
// local dates, durations in days, and time zone names in upper or lower case.
package rulesfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tailscale/hujson"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/input/text"
	"pinfold/internal/input/typed"
	"pinfold/internal/platform/file"
)

// File is a parsed rules file. Rules and JSON are valid only if there are no Problems.
type File struct {
	Rules    fact.Rules
	JSON     []byte // the strict form, which rules.Parse accepts
	Problems []error
}

// Read reads a rules file. It returns an error only if the file cannot be read.
func Read(path string) (File, error) {
	data, err := file.Read(path, rules.MaxFile)
	if err != nil {
		return File{}, err
	}
	return Parse(data), nil
}

// Parse parses the content of a rules file.
func Parse(data []byte) File {
	document, invalid, err := standardise(data)
	if err != nil {
		return File{Problems: []error{fmt.Errorf("rules: %w", err)}}
	}
	f := File{JSON: document}
	if f.Rules, err = rules.Parse(document); err == nil {
		return f
	}
	for _, problem := range rules.Problems(document) {
		// The strict parser's message for a value would leave out the forms that this package accepts.
		if key, _, _ := strings.Cut(problem.Error(), " "); invalid[key] != nil {
			problem = fmt.Errorf("%s %w", key, invalid[key])
		}
		f.Problems = append(f.Problems, problem)
	}
	return f
}

// maxBrackets bounds the recursion of the JSON parser. The largest valid file has 123 of them, outside names and comments.
const maxBrackets = 20_000

// standardise returns the strict JSON for a file, and by key the errors of the values that it could not convert.
// Values that are strict already stay as they are.
func standardise(data []byte) (document []byte, invalid map[string]error, err error) {
	s, err := text.Decode(data)
	if err != nil {
		return nil, nil, err
	}
	if strings.Count(s, "[")+strings.Count(s, "{") > maxBrackets {
		return []byte(s), nil, nil
	}
	if !strings.HasSuffix(s, "\n") {
		s += "\n" // ends a comment on the last line
	}
	root, err := hujson.Parse([]byte(s))
	if err != nil {
		return nil, nil, syntaxError(err)
	}
	root.Standardize()
	zone := time.UTC // if the file has no valid zone, that is reported as a problem
	invalid = map[string]error{}
	convert := func(key string, to func(string) (string, error)) {
		value := root.Find("/" + key)
		if value == nil || value.Value.Kind() != '"' {
			return
		}
		written := value.Value.(hujson.Literal).String()
		if strict, err := to(written); err != nil {
			invalid[key] = err
		} else if strict != written {
			quoted, _ := json.Marshal(strict) // a string cannot fail
			value.Value = hujson.Literal(quoted)
		}
	}
	convert("time_zone", func(name string) (string, error) {
		loaded, err := typed.Zone(name)
		if err == nil {
			zone = loaded
		}
		return zone.String(), err
	})
	for _, key := range []string{"pending_for", "upload_grace", "opens", "closes"} {
		convert(key, func(value string) (string, error) { return Value(key, value, zone) })
	}
	return root.Pack(), invalid, nil
}

// Value returns the strict form of a duration or time, given its key. It returns the values of other keys unchanged.
func Value(key, value string, zone *time.Location) (string, error) {
	switch key {
	case "pending_for", "upload_grace":
		if _, err := time.ParseDuration(value); err != nil {
			d, err := typed.Duration(value)
			return d.String(), err
		}
	case "opens", "closes":
		parse := typed.Start
		if key == "closes" {
			parse = typed.End
		}
		if _, err := time.Parse(time.RFC3339, value); err != nil {
			t, err := parse(value, zone)
			return t.Format(time.RFC3339Nano), err
		}
	}
	return value, nil
}

func syntaxError(err error) error {
	message := strings.TrimPrefix(err.Error(), "hujson: ")
	if slices.ContainsFunc([]string{"“", "”", "\u00a0", "\u3000"}, func(c string) bool { return strings.Contains(message, c) }) {
		message += `: use straight quotes (") and ordinary spaces`
	}
	return errors.New(message + ": the file must be JSON, which may have // comments")
}
