package report

import (
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
)

func TestLogoReplacesTheName(t *testing.T) {
	for _, only := range []bool{true, false} {
		look := brand.Look{Name: "Harbour Days", Logo: []byte("\x89PNG"), LogoHasName: only}
		page := fullEvent(t).files(look, "en", func(fact.WearerID) (string, string, error) { return "Ana", "", nil })[PageName]
		alt, heading := strings.Contains(page, `alt="Harbour Days"`), strings.Contains(page, "Harbour Days</bdi></h1>")
		if logos := strings.Count(page, look.LogoURI()); alt != only || heading == only || logos != 1 {
			t.Errorf("the logo has the name: %v, but alternative text: %v, heading: %v, logos: %d", only, alt, heading, logos)
		}
	}
}
