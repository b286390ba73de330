package sheets_test

import (
	"strings"
	"testing"

	"pinfold/internal/organiser/sheets"
	"pinfold/internal/organiser/slips"
)

func TestLogoReplacesTheName(t *testing.T) {
	list := badges("https://pins.example.org", 1)
	for _, kind := range []sheets.Kind{sheets.NameBadges, sheets.Buttons} {
		for _, only := range []bool{true, false} {
			o := sheets.Options{Look: lookWithLogo(t, "Regatta", ""), Kind: kind, Paper: slips.A4, Language: "en"}
			o.Look.LogoHasName = only
			alt, heading := strings.Contains(write(t, o, list), `aria-label="Regatta"`), strings.Contains(imageText(t, o, list[0]), "Regatta")
			if alt != only || heading == only {
				t.Errorf("%s: the logo has the name: %v, but alternative text: %v, heading: %v", kind, only, alt, heading)
			}
		}
	}
}
