package cmdutil

import (
	"bytes"
	"fmt"
	"math"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/rulesfile"
)

// RulesFile is the path of a rules file. It is validated before the command creates anything.
type RulesFile string

// Validate implements kong.Validatable.
func (f RulesFile) Validate() error {
	if f == "" {
		return nil
	}
	_, err := ReadRules(string(f))
	return err
}

// ReadRules reads a rules file. Its errors name the file.
func ReadRules(path string) (fact.Rules, error) {
	f, err := rulesfile.Read(path)
	switch {
	case err != nil:
		return fact.Rules{}, err
	case len(f.Problems) > 1:
		return fact.Rules{}, fmt.Errorf("%s: %w, and %d more problems: run pinfold rules check to list them all", path, f.Problems[0], len(f.Problems)-1)
	case len(f.Problems) == 1:
		return fact.Rules{}, fmt.Errorf("%s: %w", path, f.Problems[0])
	}
	return f.Rules, nil
}

// IsDefaultRules reports whether a file holds the default rules and does not mention QR taps. Such a file, as "rules show" prints it,
// also matches a log that "up" began with its defaults, which enable them.
func IsDefaultRules(path string, parsed fact.Rules) bool {
	f, err := rulesfile.Read(path)
	return err == nil && !bytes.Contains(f.JSON, []byte(`"qr_taps"`)) && rules.Same(parsed, rules.Tokyo2020(), math.MaxInt64)
}

// ZoneName returns the name of the time zone in a rules file, or "" if the file cannot be read.
func ZoneName(path string) string {
	f, err := rulesfile.Read(path)
	if err != nil {
		return ""
	}
	return rules.ZoneName(f.JSON)
}
