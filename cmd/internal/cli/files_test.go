package cli_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestEndlessFiles gives each command a device that never ends where it wants a file: the error names it, and little was
// read.
func TestEndlessFiles(t *testing.T) {
	dir := t.TempDir()
	_, key := harness.NewCheckpointKey(t, "tokyo2020")
	file := func(name, text string) string { return harness.WriteFile(t, filepath.Join(dir, name), text) }
	for name, args := range map[string][]string{
		"a certificate":      {"audit", "check", "/dev/zero", "--checkpoint-key", key},
		"a key":              {"audit", "check", file("certificate", "{}"), "--checkpoint-key", "/dev/zero"},
		"an archive":         {"audit", "verify", "/dev/zero"},
		"an archive to list": {"audit", "leaderboard", "/dev/zero"},
		"one to explain":     {"audit", "explain", "/dev/zero", "--wearer", harness.NewPerson(1).Wearer.String(), "--medal", "gold"},
		"one to compare":     {"audit", "compare", "/dev/zero", "/dev/zero"},
		"published rules":    {"audit", "verify", "--data", dir, "--rules", "/dev/zero"},
		"other rules":        {"audit", "whatif", "--data", dir, "--rules", "/dev/zero"},
		"rules of a new log": {"up", "--data", filepath.Join(dir, "new"), "--rules", "/dev/zero"},
		"made pins":          {"audit", "verify", "--data", dir, "--roster", "/dev/zero"},
		"contacts":           {"crowd", "--contacts", "/dev/zero"},
	} {
		t.Run(name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			code, stdout, stderr := harness.Run(t, args...)
			runtime.ReadMemStats(&after)
			if code == cmdutil.ExitOK || code == cmdutil.ExitUsage && name != "rules of a new log" || stdout != "" || !strings.Contains(stderr, "/dev/zero") {
				t.Errorf("exit code %d, %q and %q, want an error that names the device", code, stdout, stderr)
			}
			if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > 200 {
				t.Errorf("%d MiB were allocated on the way", used)
			}
		})
	}
}

// TestEndlessAnswers: nor does an admin listener that never comes to an end take more than its bound.
func TestEndlessAnswers(t *testing.T) {
	endless := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for line := []byte(strings.Repeat(" ", 1<<16)); ; {
			if _, err := w.Write(line); err != nil {
				return
			}
		}
	}))
	defer endless.Close()
	address := endless.Listener.Addr().String()
	const want = "exceeds the limit of 1048576 bytes"
	for _, args := range [][]string{{"status"}, {"audit", "verify", "--data", t.TempDir()}} {
		code, _, stderr := harness.Run(t, append(args, "--admin", address)...)
		if code != cmdutil.ExitFailed || !strings.Contains(stderr, want) || !strings.Contains(stderr, address) {
			t.Errorf("%s: exit code %d and %q, want %q", args[0], code, stderr, want)
		}
	}
}

// TestKeyOfOthers: a gateway does not start with a key that others can read, change or choose.
func TestKeyOfOthers(t *testing.T) {
	data := t.TempDir()
	harness.StartUp(t, data).Stop()
	keys := filepath.Join(data, "keys")
	key := filepath.Join(keys, "checkpoint.key")
	for name, tt := range map[string]struct {
		damage, mend func() error
		want         string
	}{
		"mode 0666": {
			func() error { return os.Chmod(key, 0o666) }, func() error { return os.Chmod(key, 0o600) },
			key + ": mode 0666: a secret file must be",
		},
		"a link": {
			func() error { return errors.Join(os.Rename(key, key+"2"), os.Symlink(key+"2", key)) },
			func() error { return os.Rename(key+"2", key) },
			key + ": a symbolic link: a secret file must be",
		},
		"a folder that all write": {
			func() error { return os.Chmod(keys, 0o777) }, func() error { return os.Chmod(keys, 0o700) },
			keys + ": mode 0777: a secrets directory must",
		},
	} {
		if err := tt.damage(); err != nil {
			t.Fatal(err)
		}
		code, _, stderr := harness.Run(t, "up", "--data", data, "--listen", "127.0.0.1:0", "--http", "", "--tap-listen", "127.0.0.1:0", "--rewards-listen", "127.0.0.1:0",
			"--steps-listen", "127.0.0.1:0", "--admin", "")
		if code != cmdutil.ExitFailed || !strings.Contains(stderr, tt.want) {
			t.Errorf("%s: exit code %d and %q, want %d and %q", name, code, stderr, cmdutil.ExitFailed, tt.want)
		}
		if err := tt.mend(); err != nil {
			t.Fatal(err)
		}
	}
	harness.StartUp(t, data).Stop()
}
