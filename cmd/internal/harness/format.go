package harness

import (
	"os"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
)

// LogFormat returns the format that `make LOG_FORMAT=n` selects, or "" for each command's default. Commands and child processes read
// the same variable themselves.
func LogFormat(t testing.TB) cmdutil.LogFormat {
	t.Helper()
	format := cmdutil.LogFormat(os.Getenv("PINFOLD_LOG_FORMAT"))
	if err := format.Validate(); err != nil {
		t.Fatalf("PINFOLD_LOG_FORMAT: %v", err)
	}
	return format
}

// WithLogFormat sets --log-format for StartUp.
func WithLogFormat(format cmdutil.LogFormat) func(*servecmd.UpCommand) {
	return func(c *servecmd.UpCommand) { c.LogFormat = format }
}
