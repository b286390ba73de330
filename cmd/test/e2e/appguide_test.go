package e2e

import (
	"go/format"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/doctest"
)

// TestGoJourneyInGuide checks that the app guide shows all of examples/friend after its imports, and that this is at most 30 lines.
func TestGoJourneyInGuide(t *testing.T) {
	page, program := harness.ReadText(t, "../../../"+appsPage), harness.ReadText(t, "../../../examples/friend/main.go")
	if formatted, err := format.Source([]byte(program)); err != nil || string(formatted) != program {
		t.Errorf("the example is not formatted with gofmt: %v", err)
	}
	_, code, _ := strings.Cut(program, "\n)\n\n")
	if lines := strings.Count(code, "\n"); lines == 0 || lines > 30 {
		t.Errorf("the example has %d lines after its imports, want 1 to 30", lines)
	}
	var shown string
	for _, block := range doctest.Blocks(t, page) {
		if block.Mark == "go" {
			shown += block.Text
		}
	}
	if shown != code {
		t.Errorf("%s shows:\n%s\nwant:\n%s", appsPage, shown, code)
	}
	for _, name := range regexp.MustCompile("`me\\.(\\w+)`").FindAllStringSubmatch(page, -1) {
		if _, ok := reflect.TypeFor[*client.Attendee]().MethodByName(name[1]); !ok {
			t.Errorf("%s names %s, which does not exist", appsPage, name[0])
		}
	}
}
