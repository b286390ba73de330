package main

import (
	"encoding/json"
	"runtime"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestVersion is in package main because Go records module versions only in the test binary of a main package.
func TestVersion(t *testing.T) {
	code, stdout, stderr := harness.Run(t, "version", "--output", "json")
	var b struct {
		Go      string            `json:"go"`
		Modules map[string]string `json:"modules"`
	}
	if err := json.Unmarshal([]byte(stdout), &b); code != cmdutil.ExitOK || err != nil {
		t.Fatalf("exit code %d, %v: %s%s", code, err, stdout, stderr)
	}
	if b.Go != runtime.Version() {
		t.Errorf("built with %q, want %q", b.Go, runtime.Version())
	}
	if len(b.Modules) != 5 {
		t.Errorf("got modules %v, want the five main dependencies", b.Modules)
	}
	for path, version := range b.Modules {
		if !strings.HasPrefix(version, "v") {
			t.Errorf("%s: version %q", path, version)
		}
	}
	code, stdout, _ = harness.Run(t, "version")
	if code != cmdutil.ExitOK || !strings.Contains(stdout, runtime.Version()) || !strings.Contains(stdout, "dirty") {
		t.Errorf("exit code %d and %q", code, stdout)
	}
}
