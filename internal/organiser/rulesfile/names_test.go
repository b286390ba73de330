package rulesfile_test

import (
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/rulesfile"
)

func TestOnlyNewNamesAreChecked(t *testing.T) {
	r := fact.Rules{Name: "Fair", Sports: []fact.Sport{{French: "\u202eVoile"}}}
	if added, kept := rulesfile.CheckNewNames(r, fact.Rules{}), rulesfile.CheckNewNames(r, r); added == nil || kept != nil {
		t.Errorf("got %v for a new name, and %v for one in force", added, kept)
	}
}
