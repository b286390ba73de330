package rules_test

import (
	"strings"
	"testing"

	"pinfold/internal/domain/rules"
)

func TestLongListsAreCountedFirst(t *testing.T) {
	for want, document := range map[string]string{
		"sports: has 1001 entries: must have 1 to 120": `{"sports": [` + strings.Repeat("{},", 1000) + "{}]}",
		"must have at most 100 keys":                   "{" + strings.Repeat(`"x":0,`, 1000) + `"x":0}`,
	} {
		if _, err := rules.Parse([]byte(document)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
