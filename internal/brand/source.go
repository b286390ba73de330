package brand

import "pinfold/internal/fact"

// Source supplies a gateway with the current look. It is safe for concurrent use.
type Source struct {
	rules func() (fact.Rules, error)
}

// NewSource returns a Source for the rules in force.
func NewSource(rules func() (fact.Rules, error)) *Source { return &Source{rules: rules} }

// Look returns the current look.
func (s *Source) Look() Look {
	r, _ := s.rules()
	return Look{Name: r.Name}
}
