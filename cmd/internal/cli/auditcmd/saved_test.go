package auditcmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestSavedCheckpoints checks that checkpoints and keys verify however an editor saved them, and that changed checkpoints do not.
func TestSavedCheckpoints(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	w.Enrol(t, harness.People(1, 2)...)
	key, _ := harness.PublicKey(t, w.Data)
	dir := t.TempDir()
	path, keyPath := filepath.Join(dir, "kept"), filepath.Join(dir, "key")
	harness.Auditor{Data: w.Data, Path: path}.Fetch(t, w)
	original := harness.ReadText(t, path)
	w.Enrol(t, harness.People(3, 4)...)
	keep := func(checkpoints, key string) (int, string) {
		harness.WriteFile(t, path, checkpoints)
		harness.WriteFile(t, keyPath, key)
		code, _, stderr := harness.Run(t, "audit", "checkpoint", "--gateway", w.At.Gateway, "--checkpoint-key", keyPath, "--keep", path)
		return code, stderr
	}
	for name, save := range map[string]func(string) string{
		"BOM and CRLF":     func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
		"no final newline": strings.TrimSpace,
		"indented":         func(s string) string { return "  " + strings.ReplaceAll(s, "\n", " \n  ") },
		"UTF-16": func(s string) string {
			s, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(s)
			return s
		},
	} {
		if code, stderr := keep(save(original), save(key[:40]+"\n"+key[40:]+"\n")); code != cmdutil.ExitOK || strings.Contains(stderr, "truncated") {
			t.Fatalf("%s: exit code %d, %s", name, code, stderr)
		}
		if list := harness.ReadCheckpoints(t, path, key); len(list) < 2 || !strings.HasPrefix(harness.ReadText(t, path), strings.TrimSpace(original)) {
			t.Errorf("%s: the file has %d checkpoints, want the old one and a new one", name, len(list))
		}
		if code, _ := keep(save(strings.Replace(original, "\n", "\n1", 1)), key); code == cmdutil.ExitOK {
			t.Errorf("%s: a checkpoint with another size verifies", name)
		}
	}
}
