package letter_test

import (
	"strings"
	"testing"

	"pinfold/internal/organiser/letter"
)

func TestLogoReplacesTheName(t *testing.T) {
	for _, only := range []bool{true, false} {
		look := branded(t, "Harbour Days")
		look.LogoHasName = only
		html := compose(t, look, "en", letter.DefaultMessage("en", false), invitation("Ana")).HTML
		if alt, heading := strings.Contains(html, `alt="Harbour Days"`), strings.Contains(html, "Harbour Days</span></h1>"); alt != only || heading == only {
			t.Errorf("the logo has the name: %v, but alternative text: %v, heading: %v", only, alt, heading)
		}
	}
}
