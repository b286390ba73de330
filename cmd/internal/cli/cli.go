// Package cli parses the pinfold command line and runs the command. The commands are in its subpackages, grouped by task.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"reflect"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/backupcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/initcmd"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/cli/simcmd"
	gateway "pinfold/services/gateway/server"
)

const description = `Server and tools for a digital pin that attendees tap together to become friends.

Most flags can also be set as environment variables: PINFOLD_DATA sets --data. In an event directory, commands
also read pinfold-event.env, and find the event's server by themselves. Results go to standard output, and everything else
to standard error. With --output json, each command prints one JSON object.

Exit codes: 0 success, 1 failure, 2 usage error, 3 inconsistent or corrupt state (read the message before restarting),
4 failed audit. If several apply, 4 takes precedence over 3, and 3 over 1.

Examples:
  pinfold demo               run everything, with a simulated crowd
  pinfold init games         set up your own event in ./games
  pinfold up --data games    run a server that stores its data in ./games
  pinfold admin --help       list the commands for operators`

// CLI is the command line.
type CLI struct {
	Output      string `help:"Output format: ${enum}." enum:"table,json" default:"table"`
	LogLevel    string `help:"Minimum level of log messages: ${enum}." enum:"debug,info,warn,error" default:"info"`
	PrintConfig bool   `help:"Print the value of each flag and where that value came from. The command itself does not run." env:"-"`

	Init    initcmd.Command         `cmd:"" group:"Run services:" help:"Create an event directory with settings, rules and branding. On a terminal, the command asks for whatever the flags leave out."`
	Up      servecmd.UpCommand      `cmd:"" group:"Run services:" help:"Run all services in one process, with an embedded NATS server for the event log."`
	Gateway servecmd.GatewayCommand `cmd:"" group:"Run services:" help:"Run a gateway, which serves the public API. Requires a NATS cluster."`
	Tap     servecmd.TapCommand     `cmd:"" group:"Run services:" help:"Run the tap service, which turns taps into friendships. Requires a NATS cluster."`
	Rewards servecmd.RewardsCommand `cmd:"" group:"Run services:" help:"Run the rewards service, which awards medals and backgrounds. Requires a NATS cluster."`
	Steps   servecmd.StepsCommand   `cmd:"" group:"Run services:" help:"Run the steps service, which totals step counts. Requires a NATS cluster."`
	Try     simcmd.TryCommand       `cmd:"" group:"Demo and simulation:" help:"Test a running gateway by simulating one tap between two new pins."`
	Status  admincmd.StatusCommand  `cmd:"" group:"Operate and audit:" help:"Show whether running services are healthy and how far they lag behind the log."`
	Crowd   simcmd.CrowdCommand     `cmd:"" group:"Demo and simulation:" help:"Simulate a crowd of attendees and send their taps to a running gateway."`
	Demo    simcmd.DemoCommand      `cmd:"" group:"Demo and simulation:" help:"Run all services and a simulated crowd in one process."`
	Pin     simcmd.PinCommand       `cmd:"" group:"Demo and simulation:" help:"Run the pin firmware on this machine and simulate its inputs."`
	Bridge  simcmd.BridgeCommand    `cmd:"" group:"Demo and simulation:" help:"Simulate the phone of a running pin. Pairs the pin and relays data between the pin and a gateway."`
	Rules   admincmd.RulesCommand   `cmd:"" group:"Operate and audit:" help:"Validate or display a rules file."`
	Audit   auditcmd.Command        `cmd:"" group:"Operate and audit:" help:"Export and verify the event log, and prove awards."`

	Wall auditcmd.WallCommand `cmd:"" group:"Operate and audit:" help:"Create animated replays of the wall, the live display of who meets whom."`

	Backup  backupcmd.BackupCommand  `cmd:"" group:"Backups, keys and certificates:" help:"Back up the event log and the vault, or verify a backup. Services can keep running."`
	Restore backupcmd.RestoreCommand `cmd:"" group:"Backups, keys and certificates:" help:"Restore a backup into an empty data directory or cluster."`
	Moved   backupcmd.MovedCommand   `cmd:"" group:"Backups, keys and certificates:" help:"Let a copied or rolled-back data directory replace the original, and take over its backup directory and key copy."`

	Admin          admincmd.Command               `cmd:"" group:"Operate and audit:" help:"Manage operator tokens, pins, wearers and rules."`
	Vault          admincmd.VaultCommand          `cmd:"" group:"Backups, keys and certificates:" help:"Rotate or copy the key that encrypts wearers' contact cards."`
	Certs          admincmd.CertsCommand          `cmd:"" group:"Backups, keys and certificates:" help:"Generate a cluster's TLS certificates, NATS credentials and NATS configuration."`
	CheckpointKeys admincmd.CheckpointKeysCommand `cmd:"" group:"Backups, keys and certificates:" help:"List or remove the keys that gateways use to sign log checkpoints."`

	Version    versionCommand    `cmd:"" group:"Help and version:" help:"Print version and build information."`
	Completion completionCommand `cmd:"" group:"Help and version:" help:"Print a shell completion script."`
	Manual     manualCommand     `cmd:"" group:"Help and version:" help:"Print the manual page."`
	Complete   candidatesCommand `cmd:"" hidden:"" group:"Help and version:" help:"List completion candidates for the shell completion scripts."`

	ComposeSetup admincmd.ComposeSetupCommand `cmd:"" hidden:"" group:"Backups, keys and certificates:" help:"Create the certificates and secrets that docker-compose.yml mounts."`
}

// Main runs the process's command line until it finishes or a signal stops it, and returns the exit code.
func Main() int {
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // under nohup it is, and stays so
		ends = append(ends, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	defer stop()
	// Without this, the first word into a pipe that nobody reads any more kills the process before it has cleaned up.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	return runUntilStopped(ctx, os.Stderr, func() int { return Run(ctx, os.Args[1:], os.Stdout, os.Stderr) })
}

// Run runs the command line and returns the exit code.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var cli CLI
	exited := -1
	raw := stderr
	results := &cmdutil.PipeWriter{To: stdout}
	stdout, stderr = &cmdutil.EscapingWriter{To: results}, &cmdutil.EscapingWriter{To: &cmdutil.PipeWriter{To: stderr}}
	resolver := &eventResolver{}
	parser, err := newParser(&cli, stdout, stderr, func(code int) { exited = code }, kong.Resolvers(resolver), withoutOtherCommands(args))
	if err != nil {
		fmt.Fprintln(stderr, "pinfold:", err)
		return cmdutil.ExitFailed
	}
	command, err := parser.Parse(args)
	if exited >= 0 {
		return exited // help was asked for
	}
	if group := undecided(err); group != nil {
		_ = group.PrintUsage(false)
		return cmdutil.ExitOK
	}
	if err == nil {
		err = cmdutil.CheckFlags(command)
	}
	if err != nil || command.Selected().Name != "complete" { // a warning would garble the line that is being completed
		for _, warning := range append(resolver.warnings, unknownVariables(os.Environ(), resolver.event)...) {
			fmt.Fprintln(stderr, "pinfold: warning:", warning)
		}
	}
	if err = resolver.explain(err); err != nil {
		err = cmdutil.Shorten(err)
		fmt.Fprintf(stderr, "pinfold: %v\n%sTry pinfold --help.\n", err, resolver.noEventHint(err))
		if cmdutil.WantsJSON(args) {
			_ = (&cmdutil.Env{Stdout: stdout}).PrintJSON(cmdutil.Failure{Error: err.Error(), Exit: cmdutil.ExitUsage})
		}
		return cmdutil.ExitUsage
	}
	var level slog.Level
	_ = level.UnmarshalText([]byte(cli.LogLevel)) // one of the enum
	s := &cmdutil.Env{
		Ctx: ctx, Stdout: stdout, Stderr: stderr, Screen: raw, Output: cli.Output,
		Command: command, Origins: resolver.origins, Event: resolver.event, Nearby: resolver.nearby,
		Logger: slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: level})),
	}
	work := func() error {
		if s.Stopped = resolver.checkServer(); s.Stopped != nil && resolver.value("dry-run") != "true" { // a dry run does what it can offline
			return s.Stopped
		}
		return command.Run(s, parser)
	}
	if cli.PrintConfig {
		work = func() error { return s.PrintConfig() }
	}
	if err = work(); err != nil {
		err = cmdutil.Shorten(err)
	}
	s.FinishJSON(err)
	if err != nil {
		fmt.Fprintf(stderr, "pinfold: %v\n%s", err, resolver.noEventHint(err))
		return cmdutil.ExitCode(err)
	}
	// The lost output may have been the only copy of a code or a token. A server that was asked to stop has not failed.
	if results.Broken() && ctx.Err() == nil {
		return cmdutil.ExitFailed
	}
	return cmdutil.ExitOK
}

func newParser(cli *CLI, stdout, stderr io.Writer, exit func(int), more ...kong.Option) (*kong.Kong, error) {
	return kong.New(cli, append(more, kong.Name("pinfold"), kong.Description(description), kong.DefaultEnvars("PINFOLD"),
		kong.Writers(stdout, stderr), kong.Exit(exit), variables(), cmdutil.TypedValues(),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true, FlagsLast: true}))...)
}

// withoutOtherCommands limits the parser to the command that the arguments start with. Building a parser for all commands takes longer
// than most commands do.
func withoutOtherCommands(args []string) kong.Option {
	if len(args) == 0 || args[0] == "complete" || args[0] == "manual" { // these describe all commands
		return kong.IgnoreFields()
	}
	var others []string
	found := false
	for field := range reflect.TypeFor[CLI]().Fields() {
		if strings.ToLower(field.Name) == args[0] {
			found = true
		} else if _, isCommand := field.Tag.Lookup("cmd"); isCommand {
			others = append(others, field.Name)
		}
	}
	if !found {
		return kong.IgnoreFields()
	}
	return kong.IgnoreFields(`^CLI\.(` + strings.Join(others, "|") + `)$`)
}

// variables are the defaults that the flags name.
func variables() kong.Vars {
	limits := gateway.DefaultLimits()
	return kong.Vars{
		"tolerance": limits.Tolerance.String(), "pin_rate": fmt.Sprint(limits.Rate), "pin_burst": fmt.Sprint(limits.Burst),
		"checkpoint_every": fmt.Sprint(gateway.DefaultEvery),
	}
}

// undecided returns the command line if all that is wrong with it is that it ends before a command was chosen, as `pinfold`
// and `pinfold audit` do: whoever types that asks what there is.
func undecided(err error) *kong.Context {
	wrong, ok := errors.AsType[*kong.ParseError](err)
	if !ok || !strings.HasPrefix(wrong.Error(), "expected ") {
		return nil
	}
	if node := wrong.Context.Selected(); node != nil && len(node.Children) == 0 {
		return nil // it is an argument that is missing
	}
	return wrong.Context
}
