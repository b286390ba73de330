package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
)

// Programs maps a program name to its main function. A test binary that is started under that name runs it; see AsProgram.
var Programs = map[string]func(args []string) int{
	"pinfold": func([]string) int { return cli.Main() },
	"nats-server": func(args []string) int {
		if err := runNATS(args[0]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return cmdutil.ExitFailed
		}
		return cmdutil.ExitOK
	},
}

var mainRan bool

// Main is the TestMain of every package that calls AsProgram.
func Main(m *testing.M) {
	if role := Programs[filepath.Base(os.Args[0])]; role != nil {
		os.Exit(role(os.Args[1:]))
	}
	mainRan = true
	os.Exit(m.Run())
}

// AsProgram links the test binary into dir under the name of one of Programs, and returns the path.
func AsProgram(t *testing.T, dir, role string) string {
	t.Helper()
	if !mainRan || Programs[role] == nil {
		// The child would run this package's tests again, and start a child of its own.
		t.Fatalf("cannot run %s: add it to harness.Programs, and call harness.Main from TestMain", role)
	}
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

// runNATS runs a NATS server with a configuration file until the process exits.
func runNATS(path string) error {
	options, err := server.ProcessConfigFile(path)
	if err != nil {
		return err
	}
	s, err := server.NewServer(options)
	if err != nil {
		return err
	}
	s.ConfigureLogger()
	s.Start()
	s.WaitForShutdown()
	return nil
}
