// Package cmdutil provides the code that all pinfold commands share: their environment, exit codes, output and common flags.
package cmdutil

import (
	"context"
	"io"
	"log/slog"
	"runtime/debug"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli/eventdir"
)

// Env is the context, output streams and logger that every command runs with.
type Env struct {
	Ctx    context.Context //nolint:containedctx // it lives as long as the command
	Stdout io.Writer
	Stderr io.Writer
	Screen io.Writer // standard error without escaping, for drawing on a terminal; never print untrusted text to it
	Output string
	Logger *slog.Logger

	Command *kong.Context     // the parsed command line
	Origins map[string]string // the sources of the flags that a directory supplied, by flag name
	Event   *eventdir.Dir     // selected by --data or by the working directory; nil if there is none
	Nearby  *eventdir.Dir     // without an Event, the data directory that the defaults point to; nil if there is none
	Stopped error             // not nil if the command would call the Event's server, which is not running

	PrintedJSON bool // the command has printed its JSON object
}

// quiet is a logger that passes on warnings only, for where a crowd's progress is shown.
func quiet(s *Env) *slog.Logger { return WarningLogger(s.Stderr) }

// WarningLogger returns a logger that prints only warnings and errors.
func WarningLogger(w io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// Version returns the program's name and version, as recorded in archives and backups.
func Version() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return "pinfold " + info.Main.Version
	}
	return "pinfold"
}
