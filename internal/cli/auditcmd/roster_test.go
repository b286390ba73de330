package auditcmd

import (
	"strings"
	"testing"
)

// TestFactoryBounds: a line of the factory's list that never ends is an error that names it.
func TestFactoryBounds(t *testing.T) {
	_, err := parseFactory("made.csv", strings.NewReader("# pins\n"+strings.Repeat("1", 1<<17)))
	if want := "made.csv: line 2: want lines of less than 4096 bytes"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
}
