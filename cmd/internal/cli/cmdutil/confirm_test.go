package cmdutil

import (
	"context"
	"os"
	"strings"
	"testing"
)

// TestTyped: only the very word is a yes.
func TestTyped(t *testing.T) {
	for text, yes := range map[string]bool{"yes\n": true, "yes": true, " yes \n": true, "": false, "\n": false, "y\n": false, "Yes\n": false, "no\nyes\n": false} {
		if err := readAnswer(t.Context(), strings.NewReader(text), "yes"); (err == nil) != yes {
			t.Errorf("%q: %v", text, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	defer r.Close()
	if err := readAnswer(ctx, r, "yes"); err == nil {
		t.Error("an interrupted question was a yes")
	}
}
