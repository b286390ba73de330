package pinfold

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestJourneyNames checks that only cmd/test/e2e uses the names in JOURNEYS. `make system-test` skips them in every package.
func TestJourneyNames(t *testing.T) {
	makefile, err := os.ReadFile("Makefile")
	if err != nil {
		t.Fatal(err)
	}
	journeys := regexp.MustCompile(`Test\w+`).FindAllString(regexp.MustCompile(`(?m)^JOURNEYS\b.*`).FindString(string(makefile)), -1)
	if len(journeys) == 0 {
		t.Fatal("the Makefile lists no JOURNEYS")
	}
	err = filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") || within(filepath.ToSlash(path), "cmd/test/e2e") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, name := range journeys {
			if bytes.Contains(source, []byte("\nfunc "+name+"(")) {
				t.Errorf("%s: rename %s, because JOURNEYS in the Makefile has that name", path, name)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestNoUncheckedPatterns checks that make targets select tests only through tools/run-tests and tools/fuzz.
func TestNoUncheckedPatterns(t *testing.T) {
	included, err := filepath.Glob("firmware/*.mk")
	if err != nil {
		t.Fatal(err)
	}
	unchecked := regexp.MustCompile(`(?m)^\t.* test .*-(run|fuzz)[ =].*`)
	for _, path := range append(included, "Makefile", "firmware/Makefile") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range unchecked.FindAll(text, -1) {
			t.Errorf("%s: use tools/run-tests, which fails if the pattern matches nothing: %s", path, line)
		}
	}
}
