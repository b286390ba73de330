package web_test

import (
	"bytes"
	"io"
	"regexp"
	"strings"
	"testing"

	"pinfold/web"
)

// TestFilmAlone: all that the page of a film loads stands in it, and nothing else may run there.
func TestFilmAlone(t *testing.T) {
	var page bytes.Buffer
	if err := web.Film(&page, 1, func(w io.Writer) error { return nil }); err != nil {
		t.Fatal(err)
	}
	text := page.String()
	if loads := regexp.MustCompile(`(?:src|href)="(?:/|http)[^"]*"|url\([^)]*\)|@import`).FindAllString(text, -1); loads != nil || strings.Contains(text, "unsafe") {
		t.Errorf("the page loads %q, or its policy is unsafe", loads)
	}
	if imports := regexp.MustCompile(`\b(?:import|from) ?\(?"[./].{0,40}`).FindAllString(text, -1); imports != nil {
		t.Errorf("the page imports %q", imports)
	}
	policy := regexp.MustCompile(`"Content-Security-Policy" content="([^"]+)"`).FindStringSubmatch(text)
	if policy == nil {
		t.Fatal("the page has no policy")
	}
	checkInline(t, text, policy[1])
}
