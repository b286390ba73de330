package harness

import (
	"os"
	"path/filepath"
	"testing"

	"pinfold/internal/cli"
)

// Programs maps a program name to its main function. A test binary that is started under that name runs it; see AsProgram.
var Programs = map[string]func(args []string) int{
	"pinfold": func([]string) int { return cli.Main() },
}

// Main is the TestMain of every package that calls AsProgram.
func Main(m *testing.M) {
	if role := Programs[filepath.Base(os.Args[0])]; role != nil {
		os.Exit(role(os.Args[1:]))
	}
	os.Exit(m.Run())
}

// AsProgram links the test binary into dir under the name of one of Programs, and returns the path.
func AsProgram(t *testing.T, dir, role string) string {
	t.Helper()
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, role)
	if err := os.Symlink(binary, path); err != nil {
		t.Fatal(err)
	}
	return path
}
