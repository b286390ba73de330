package slips_test

import (
	"strings"
	"testing"

	"pinfold/internal/organiser/slips"
)

func TestLogoReplacesTheName(t *testing.T) {
	for _, only := range []bool{true, false} {
		look := lookWithLogo(t, "Harbour Days")
		look.LogoHasName = only
		html := write(t, look, slips.A4, "en", invite("https://pins.example.org", 1))
		if alt, heading := strings.Contains(html, `aria-label="Harbour Days"`), strings.Contains(html, "Harbour Days</h1>"); alt != only || heading == only {
			t.Errorf("the logo has the name: %v, but alternative text: %v, heading: %v", only, alt, heading)
		}
	}
}
