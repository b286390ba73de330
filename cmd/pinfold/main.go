// Command pinfold is the whole of Pinfold in one binary: every service, the crowd that exercises them, and the demo.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"pinfold/internal/eventlog"
	"pinfold/internal/fold"
	"pinfold/internal/notary"
	"pinfold/internal/view"
	gateway "pinfold/services/gateway/server"
)

// Exit codes.
const (
	exitOK       = 0
	exitFailed   = 1
	exitUsage    = 2
	exitDiverged = 3 // a view, a replica, a key and the log do not agree, or are damaged: look before you start it again
	exitBroken   = 4 // an audit found that a log, an archive or a certificate does not hold
)

const description = `Server and tools for a digital pin that attendees tap together to become friends.

Most flags can also be set as environment variables: PINFOLD_DATA sets --data. Results go to standard output, and
everything else to standard error. With --output json, each command prints one JSON object.

Exit codes: 0 success, 1 failure, 2 usage error, 3 inconsistent or corrupt state (read the message before restarting),
4 failed audit. If several apply, 4 takes precedence over 3, and 3 over 1.

Examples:
  pinfold demo               run everything, with a simulated crowd
  pinfold up --data games    run a server that stores its data in ./games
  pinfold admin --help       list the commands for operators`

// CLI is the command line.
type CLI struct {
	Output      string `help:"Output format: ${enum}." enum:"table,json" default:"table"`
	LogLevel    string `help:"Minimum level of log messages: ${enum}." enum:"debug,info,warn,error" default:"info"`
	PrintConfig bool   `help:"Print each flag's effective value and its source, then exit without running the command." env:"-"`

	Up      upCommand      `cmd:"" group:"Run services:" help:"Run all services and an embedded event log in one process."`
	Gateway gatewayCommand `cmd:"" group:"Run services:" help:"Run a gateway, which serves the public API, in a NATS cluster."`
	Tap     tapCommand     `cmd:"" group:"Run services:" help:"Run the tap service, which turns taps into friendships, in a NATS cluster."`
	Rewards rewardsCommand `cmd:"" group:"Run services:" help:"Run the rewards service, which awards medals and backgrounds, in a NATS cluster."`
	Steps   stepsCommand   `cmd:"" group:"Run services:" help:"Run the steps service, which totals step counts, in a NATS cluster."`
	Try     tryCommand     `cmd:"" group:"Demo and simulation:" help:"Simulate one tap between two new pins against a running gateway."`
	Status  statusCommand  `cmd:"" group:"Operate and audit:" help:"Show the health and lag of running services."`
	Crowd   crowdCommand   `cmd:"" group:"Demo and simulation:" help:"Simulate a crowd of attendees against a running gateway."`
	Demo    demoCommand    `cmd:"" group:"Demo and simulation:" help:"Run all services and a simulated crowd in one process."`
	Pin     pinCommand     `cmd:"" group:"Demo and simulation:" help:"Run the pin firmware on this machine and simulate its inputs."`
	Bridge  bridgeCommand  `cmd:"" group:"Demo and simulation:" help:"Act as the phone of a running pin: pair it and sync it with a gateway."`
	Rules   rulesCommand   `cmd:"" group:"Operate and audit:" help:"Validate or display a rules file."`
	Audit   auditCommand   `cmd:"" group:"Operate and audit:" help:"Export and verify the event log, and prove awards."`

	Wall wallCommand `cmd:"" group:"Operate and audit:" help:"Create films of the wall, the live display of who meets whom."`

	Backup  backupCommand  `cmd:"" group:"Backups, keys and certificates:" help:"Back up the event log and the vault while they are in use, or verify a backup."`
	Restore restoreCommand `cmd:"" group:"Backups, keys and certificates:" help:"Restore a backup into an empty data directory or cluster."`

	Admin          adminCommand          `cmd:"" group:"Operate and audit:" help:"Manage operator tokens, pins, wearers and rules."`
	Vault          vaultCommand          `cmd:"" group:"Backups, keys and certificates:" help:"Rotate or copy the key that encrypts wearers' contact cards."`
	Certs          certsCommand          `cmd:"" group:"Backups, keys and certificates:" help:"Generate a cluster's TLS certificates, NATS credentials and NATS configuration."`
	CheckpointKeys checkpointKeysCommand `cmd:"" group:"Backups, keys and certificates:" help:"List or remove the keys that gateways use to sign log checkpoints."`

	Version    versionCommand    `cmd:"" group:"Help and version:" help:"Print version and build information."`
	Completion completionCommand `cmd:"" group:"Help and version:" help:"Print a shell completion script."`
	Manual     manualCommand     `cmd:"" group:"Help and version:" help:"Print the manual page."`
	Complete   candidatesCommand `cmd:"" hidden:"" group:"Help and version:" help:"List completion candidates for the shell completion scripts."`

	ComposeSetup composeSetupCommand `cmd:"" hidden:"" group:"Backups, keys and certificates:" help:"Create the certificates and secrets that docker-compose.yml mounts."`
}

func main() { os.Exit(runProcess()) }

// runProcess runs the process's command line until it finishes or a signal stops it, and returns the exit code.
func runProcess() int {
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // under nohup it is, and stays so
		ends = append(ends, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	defer stop()
	// Without this, the first word into a pipe that nobody reads any more kills the process before it has cleaned up.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	return run(ctx, os.Args[1:], os.Stdout, os.Stderr)
}

// session is what every command is run with.
type session struct {
	ctx    context.Context //nolint:containedctx // it lives as long as the command
	stdout io.Writer
	stderr io.Writer
	screen io.Writer // standard error as it is, for what draws on a terminal and prints nothing that came from outside
	output string
	logger *slog.Logger

	answered bool // in JSON
}

// run runs the command line and returns the exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var cli CLI
	exited := -1
	raw := stderr
	stdout, stderr = &plainWriter{to: stdout}, &plainWriter{to: stderr}
	parser, err := newParser(&cli, stdout, stderr, func(code int) { exited = code })
	if err != nil {
		fmt.Fprintln(stderr, "pinfold:", err)
		return exitFailed
	}
	command, err := parser.Parse(args)
	if exited >= 0 {
		return exited // help was asked for
	}
	if group := undecided(err); group != nil {
		_ = group.PrintUsage(false)
		return exitOK
	}
	if err == nil {
		err = checkFlags(command)
	}
	if err != nil {
		err = shorten(err)
		fmt.Fprintf(stderr, "pinfold: %v\nTry pinfold --help.\n", err)
		if wantsJSON(args) {
			_ = (&session{stdout: stdout}).answer(failure{Error: err.Error(), Exit: exitUsage})
		}
		return exitUsage
	}
	var level slog.Level
	_ = level.UnmarshalText([]byte(cli.LogLevel)) // one of the enum
	s := &session{
		ctx: ctx, stdout: stdout, stderr: stderr, screen: raw, output: cli.Output,
		logger: slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: level})),
	}
	work := func() error { return command.Run(s, parser) }
	if cli.PrintConfig {
		work = func() error { return s.printConfig(command) }
	}
	if err = work(); err != nil {
		err = shorten(err)
	}
	s.answerEnd(err)
	if err != nil {
		if !unread(err) {
			fmt.Fprintln(stderr, "pinfold:", err)
		}
		return exitCode(err)
	}
	return exitOK
}

func newParser(cli *CLI, stdout, stderr io.Writer, exit func(int)) (*kong.Kong, error) {
	return kong.New(cli, kong.Name("pinfold"), kong.Description(description), kong.DefaultEnvars("PINFOLD"),
		kong.Writers(stdout, stderr), kong.Exit(exit), variables(),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true, FlagsLast: true}))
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

// A command's error selects an exit code by matching one of these with errors.Is.
var (
	errBroken  = errors.New("verification failed")
	errCorrupt = errors.New("corrupt data")
)

// exitCode returns the worst that an error says: that a log does not hold, which nothing that is done to a folder mends; that
// what is in a folder does not agree with it; and only then that something failed, such as to print the one or the other.
func exitCode(err error) int {
	if errors.Is(err, errBroken) {
		return exitBroken
	}
	var diverged *fold.DivergedError
	var misfit *fold.MisfitError
	var rewritten *eventlog.RewrittenError
	var damaged *view.DamagedError
	var other *view.FormatError
	var key *notary.KeyError
	if errors.As(err, &diverged) || errors.As(err, &misfit) || errors.As(err, &rewritten) || errors.As(err, &damaged) ||
		errors.As(err, &other) || errors.As(err, &key) {
		return exitDiverged
	}
	if errors.Is(err, errCorrupt) {
		return exitDiverged
	}
	if errors.Is(err, eventlog.ErrGap) { // of a log that is served; one that is audited is broken
		return exitDiverged
	}
	return exitFailed
}
