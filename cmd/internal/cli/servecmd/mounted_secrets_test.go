package servecmd_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// mountSecrets copies files into a new directory that is laid out like a Kubernetes Secret volume with fsGroup.
func mountSecrets(t *testing.T, paths ...string) string {
	t.Helper()
	dir := t.TempDir()
	err := errors.Join(os.Chmod(dir, 0o777|os.ModeSticky), os.Mkdir(filepath.Join(dir, "..1"), 0o755), os.Symlink("..1", filepath.Join(dir, "..data")))
	for _, path := range paths {
		name := filepath.Base(path)
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "..1", name), []byte(harness.ReadText(t, path)), 0o440),
			os.Symlink(filepath.Join("..data", name), filepath.Join(dir, name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestMountedSecrets(t *testing.T) {
	source := t.TempDir()
	if code, _, stderr := harness.Run(t, "admin", "secrets", source); code != cmdutil.ExitOK {
		t.Fatal(stderr)
	}
	dir := mountSecrets(t, filepath.Join(source, "operator.key"), filepath.Join(source, "services.secret"))
	if code, _, stderr := harness.Run(t, "admin", "token", "--role", "audit", "--name", "desk", "--key", filepath.Join(dir, "operator.key")); code != cmdutil.ExitOK {
		t.Errorf("admin token --key: %s", stderr)
	}
	secret, err := servecmd.ServicesSecret(dir)
	if err != nil || secret != strings.TrimSpace(harness.ReadText(t, filepath.Join(source, "services.secret"))) {
		t.Errorf("--secrets: got another secret, or the error %v", err)
	}
}
