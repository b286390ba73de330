package web_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// scriptedInput matches the ways in which a script can press or type without the mouse and the keyboard.
var scriptedInput = regexp.MustCompile(`\.(click|submit)\(\)|\.requestSubmit\(|chromedp\.(SetValue|Submit)\(` +
	`|new (Mouse|Pointer|Touch|Keyboard|Input|Submit|Drag)Event\(` +
	`|new Event\(["'](click|input|change|submit|key\w+|pointer\w+|mouse\w+)["']`)

// directDispatchers need an edit at an exact point between two steps of the outbox, which real input cannot hit.
var directDispatchers = []string{"tests/notes.test.js", "tests/outbox.test.js"}

func TestNoScriptedInput(t *testing.T) {
	for _, pattern := range []string{
		"*_test.go", "tests/*.js", "../cmd/test/*/*.go", "../cmd/test/browser/scripts/*.js",
		"../firmware/e2e/*.go", "../internal/testkit/browsertest/*",
	} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("found no files for %s: %v", pattern, err)
		}
		for _, file := range files {
			if slices.Contains(directDispatchers, filepath.ToSlash(file)) {
				continue
			}
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for i, line := range strings.Split(string(source), "\n") {
				if found := scriptedInput.FindString(line); found != "" {
					t.Errorf("%s:%d: %s is scripted input: use the steps in docs/development.md#write-browser-tests", file, i+1, found)
				}
			}
		}
	}
}
