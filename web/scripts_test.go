//go:build browser

package web_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"testing"

	"pinfold/internal/testkit/browsertest"
)

// addTestFiles serves the directory tests, the test vectors and an empty page.
func addTestFiles(mux *http.ServeMux) {
	mux.Handle("GET /web/tests/", http.StripPrefix("/web/tests", http.FileServer(http.Dir("tests"))))
	mux.Handle("GET /vectors/", http.StripPrefix("/vectors", http.FileServer(http.Dir("../proto/testdata"))))
	mux.HandleFunc("GET /blank", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<!DOCTYPE html><title>Blank</title>") })
}

// script returns an expression that calls a function of a module in the directory tests. The arguments are passed as JSON.
func script(t testing.TB, module, function string, args ...any) string {
	t.Helper()
	list, err := json.Marshal(append([]any{}, args...))
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(`import("/web/tests/%s").then(module => module.%s(...%s))`, module, function, list)
}

// TestScripts runs the tests of each file tests/NAME.test.js in one browser. Each test has its own tab and origin, and a gateway that
// accepts every delivery. They run one at a time, because a browser hides its other tabs.
func TestScripts(t *testing.T) {
	t.Parallel()
	files, err := fs.Glob(os.DirFS("tests"), "*.test.js")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no test files: %v", err)
	}
	browser := startTabbedBrowser(t)
	lister := startScriptedGateway(browser, t)
	for _, file := range files {
		t.Run(strings.TrimSuffix(file, ".test.js"), func(t *testing.T) {
			blank := lister.openPage(browser, t, "/blank")
			tests := evaluate[[]struct{ Name, Page string }](blank, t, script(t, "harness.js", "list", file))
			if len(tests) == 0 {
				t.Fatalf("%s registers no tests", file)
			}
			for _, test := range tests {
				t.Run(test.Name, func(t *testing.T) {
					g := startScriptedGateway(browser, t)
					g.on("Deliver", acceptStatements)
					runScript(g.openPage(browser, t, test.Page), t, file, test.Name)
				})
			}
		})
	}
}

// runScript runs one test, and performs the steps that it requests through tests/view.js.
func runScript(tab context.Context, t *testing.T, file, name string) {
	type message struct {
		Action, Text string
		Failures     []string
	}
	const target = "findTarget()"
	person := browsertest.Attach(tab, t)
	for {
		switch m := evaluate[message](tab, t, script(t, "harness.js", "advance", file, name)); m.Action {
		case "click":
			person.ClickElement(target)
		case "clickNow":
			person.ClickAt(person.Locate(target))
		case "fill":
			person.Fill(target, m.Text)
		case "keys":
			person.Keys(m.Text)
		default:
			for _, failure := range m.Failures {
				t.Error(failure)
			}
			return
		}
	}
}
