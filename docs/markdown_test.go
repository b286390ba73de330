package docs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestReadmeLength counts words as wc -w does, including the diagram and the tables.
func TestReadmeLength(t *testing.T) {
	const limit = 900
	if words := len(strings.Fields(readText(t, "../README.md"))); words > limit {
		t.Errorf("README.md has %d words, want at most %d: move details to docs/", words, limit)
	}
}

var (
	fencedCode  = regexp.MustCompile("(?ms)^```.*?^```")
	inlineCode  = regexp.MustCompile("`[^`]*`")
	linkTarget  = regexp.MustCompile(`\]\(([^)\s]+)`)
	headingLine = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// TestRelativeLinks checks that every relative link and image points to an existing file, and every anchor to a heading.
func TestRelativeLinks(t *testing.T) {
	checked := 0
	for _, path := range documents(t) {
		for _, link := range linkTarget.FindAllStringSubmatch(inlineCode.ReplaceAllString(prose(t, path), ""), -1) {
			if strings.Contains(link[1], ":") { // absolute URL
				continue
			}
			checked++
			file, anchor, _ := strings.Cut(link[1], "#")
			target := path
			if file != "" {
				target = filepath.Join(filepath.Dir(path), file)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: link to %s: %v", path, link[1], err)
			} else if anchor != "" && !anchors(t, target)[anchor] {
				t.Errorf("%s: link to %s: no such heading", path, link[1])
			}
		}
	}
	if checked < 100 {
		t.Errorf("found only %d relative links, want at least 100", checked)
	}
}

// prose returns a document without its fenced blocks.
func prose(t *testing.T, path string) string {
	t.Helper()
	return fencedCode.ReplaceAllString(readText(t, path), "")
}

// anchors returns the anchors that GitHub generates for a document's headings.
func anchors(t *testing.T, path string) map[string]bool {
	t.Helper()
	all := map[string]bool{}
	for _, heading := range headingLine.FindAllStringSubmatch(prose(t, path), -1) {
		base := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")
		anchor := base
		for n := 1; all[anchor]; n++ {
			anchor = fmt.Sprintf("%s-%d", base, n)
		}
		all[anchor] = true
	}
	return all
}
