package docs_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestReadmeLength counts words as wc -w does, including the table.
func TestReadmeLength(t *testing.T) {
	const limit = 600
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
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) != ".md" {
			continue
		}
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

// pageReference matches a path under docs/, optionally followed by #anchor, by a quoted heading or by a section number. The quotes may be
// escaped, and the heading may continue on the next line of a comment.
var pageReference = regexp.MustCompile(`(https?://\S*)?\b(docs/[\w./-]+\.md)\b` +
	`(?:#([\w-]+)|,(?: |` + commentBreak + `)\\?"([\w\x60][^"\\]*)\\?"|,? (section \d+))?`)

const commentBreak = `\n[ \t]*(?://|#|\*)?[ \t]*`

// brokenReferences returns a message for each reference in text to a page or heading that does not exist, and the number of references.
func brokenReferences(t *testing.T, text string) (broken []string, total int) {
	t.Helper()
	for _, match := range pageReference.FindAllStringSubmatch(text, -1) {
		url, page, anchor, heading, section := match[1], filepath.Join("..", match[2]), match[3], match[4], match[5]
		if url != "" {
			continue
		}
		total++
		if heading != "" {
			anchor = slug(regexp.MustCompile(commentBreak).ReplaceAllString(heading, " "))
		}
		switch _, err := os.Stat(page); {
		case err != nil:
			broken = append(broken, match[0]+": no such page")
		case section != "":
			broken = append(broken, match[0]+": cite a heading instead of a section number")
		case anchor != "" && !anchors(t, page)[anchor]:
			broken = append(broken, match[0]+": no such heading")
		}
	}
	return broken, total
}

// TestPageReferences checks every page and heading that source, scripts, configuration and messages mention.
func TestPageReferences(t *testing.T) {
	checked := 0
	for _, path := range repositoryFiles(t) {
		text := readText(t, path)
		if strings.Contains(text, "\x00") { // binary file
			continue
		}
		broken, total := brokenReferences(t, text)
		checked += total
		for _, message := range broken {
			t.Errorf("%s: %s", path, message)
		}
	}
	if checked < 40 {
		t.Errorf("found only %d references, want at least 40", checked)
	}
}

func TestBrokenReferences(t *testing.T) {
	for text, want := range map[string]int{
		`see DOCS/reference/rules.md.`:                           0,
		`/usr/share/doc/pinfold/DOCS/reference/missing.md`:       1,
		`https://example.org/DOCS/missing.md`:                    0,
		`DOCS/reference/rules.md#change-the-rules`:               0,
		`DOCS/reference/rules.md#missing`:                        1,
		`DOCS/reference/rules.md, "Change the rules"`:            0,
		`DOCS/reference/rules.md, "Missing"`:                     1,
		`DOCS/reference/rules.md, \"Missing\"`:                   1,
		"DOCS/reference/rules.md,\n\t// \"Missing\"":             1,
		"DOCS/reference/rules.md, \"Change the\n\t// rules\"":    0,
		`DOCS/reference/rules.md section 3`:                      1,
		`{"DOCS/reference/rules.md", "DOCS/reference/rules.md"}`: 0,
	} {
		// The upper-case spelling hides these examples from TestPageReferences.
		if broken, _ := brokenReferences(t, strings.ReplaceAll(text, "DOCS", "docs")); len(broken) != want {
			t.Errorf("%q: got broken references %q, want %d", text, broken, want)
		}
	}
}

// hexWord matches a word that could be a commit id.
var hexWord = regexp.MustCompile(`\b[0-9a-f]{7,40}\b`)

// commitsIn returns the commit ids in text: words of seven hex digits that mix letters and numbers, and any id that starts with a known one.
// Other lengths are left out, because examples have checksums and keys.
func commitsIn(text string, known []string) []string {
	return slices.DeleteFunc(hexWord.FindAllString(text, -1), func(word string) bool {
		short := len(word) == 7 && strings.ContainsAny(word, "abcdef") && strings.ContainsAny(word, "0123456789")
		return word == "ed25519" || !short && !slices.Contains(known, word[:7])
	})
}

// TestOnlyUpgradeNamesCommits checks that the upgrade page has a section for each release, and that no other page names a commit.
func TestOnlyUpgradeNamesCommits(t *testing.T) {
	upgrade := filepath.FromSlash("../docs/operations/upgrade.md")
	releases := hexWord.FindAllString(regexp.MustCompile(`(?m)^RELEASES\b.*`).FindString(readText(t, "../Makefile")), -1)
	if len(releases) == 0 {
		t.Fatal("the Makefile lists no RELEASES")
	}
	for _, release := range releases {
		if !anchors(t, upgrade)["from-"+release] {
			t.Errorf("%s has no section \"From %s\"", upgrade, release)
		}
	}
	for _, path := range repositoryFiles(t) {
		if filepath.Ext(path) != ".md" || path == upgrade {
			continue
		}
		if commits := commitsIn(readText(t, path), releases); len(commits) > 0 {
			t.Errorf("%s names the commits %q: write \"an earlier release\", or link to the upgrade page", path, commits)
		}
	}
}

// repositoryFiles returns the regular files of the source tree at any depth, without build output and local data.
func repositoryFiles(t *testing.T) (paths []string) {
	t.Helper()
	ignored := []string{".git", "bin", "build", "pinfold-data", "pinfold-cluster"}
	err := filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(ignored, entry.Name()):
			return filepath.SkipDir
		case entry.Type().IsRegular():
			paths = append(paths, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// slug returns the anchor that GitHub generates for a heading.
func slug(heading string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// prose returns a document without its fenced blocks.
func prose(t *testing.T, path string) string {
	t.Helper()
	return fencedCode.ReplaceAllString(readText(t, path), "")
}

// knownAnchors caches the results of anchors, by path. Its users must not be parallel tests.
var knownAnchors = map[string]map[string]bool{}

// anchors returns the anchors that GitHub generates for a document's headings.
func anchors(t *testing.T, path string) map[string]bool {
	t.Helper()
	if all, ok := knownAnchors[path]; ok {
		return all
	}
	all := map[string]bool{}
	knownAnchors[path] = all
	for _, heading := range headingLine.FindAllStringSubmatch(prose(t, path), -1) {
		base := slug(heading[1])
		anchor := base
		for n := 1; all[anchor]; n++ {
			anchor = fmt.Sprintf("%s-%d", base, n)
		}
		all[anchor] = true
	}
	return all
}
