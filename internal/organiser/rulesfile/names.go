package rulesfile

import (
	"fmt"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/card"
)

// CheckNewNames refuses a name with an unsafe character, unless it is already in force. Package rules must keep accepting U+202E,
// because logs may contain it.
func CheckNewNames(next, inForce fact.Rules) error {
	for _, name := range namesIn(next) {
		if strings.ContainsFunc(name, card.IsUnsafe) && !slices.Contains(namesIn(inForce), name) {
			return fmt.Errorf("%.80q has a control character: type the name again", name)
		}
	}
	return nil
}

func namesIn(r fact.Rules) []string {
	names := []string{r.Name}
	for _, s := range r.Sports {
		names = append(names, s.English, s.Japanese, s.French)
	}
	return names
}
