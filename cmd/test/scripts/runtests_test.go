package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestRunTests(t *testing.T) {
	script, err := filepath.Abs("../../../tools/run-tests")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"go.mod": {Data: []byte("module m\n")},
		"m_test.go": {Data: []byte(`package m
			import "testing"
			func TestTap(t *testing.T) { t.Run("qemu", func(*testing.T) {}) }
			func TestSkipped(t *testing.T) { t.SkipNow() }
			func TestTapFails(t *testing.T) { t.Fail() }`)},
	}); err != nil {
		t.Fatal(err)
	}
	for pattern, failure := range map[string]string{
		"TestTap$/qemu":      "",
		"TestTap$/arm":       "no test matching TestTap$/arm ran",
		"TestTap$|TestMoved": "no test matching TestMoved ran",
		"TestSkipped":        "no test matching TestSkipped ran",
		"TestTap":            "--- FAIL: TestTapFails",
	} {
		run := exec.Command(script, pattern, "-vet=off")
		run.Dir = dir
		out, err := run.CombinedOutput()
		if (err != nil) != (failure != "") || !strings.Contains(string(out), failure) {
			t.Errorf("%s: want failure %q, got %v:\n%s", pattern, failure, err, out)
		}
	}
}
