package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"runtime/debug"
	"text/tabwriter"
	"time"

	"github.com/schollz/progressbar/v3"

	"pinfold/audit"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/file"
)

type auditCommand struct {
	Export      auditExportCommand      `cmd:"" help:"Write the log to one archive file, for which an auditor needs no NATS."`
	Checkpoint  auditCheckpointCommand  `cmd:"" help:"Fetch a signed checkpoint of the log from a gateway, and hold it against those that were kept."`
	Certificate auditCertificateCommand `cmd:"" help:"Write what proves an award of a wearer to anybody, offline."`
	Check       auditCheckCommand       `cmd:"" help:"Check a certificate, offline."`
	Explain     auditExplainCommand     `cmd:"" help:"Tell how an award was earned: which taps, when, and by which halves."`
	Verify      auditVerifyCommand      `cmd:"" help:"Replay an archive or the log, and report everything that does not hold."`

	WhatIf      auditWhatIfCommand      `cmd:"" name:"whatif" help:"Show who would gain or lose what under other rules."`
	Leaderboard auditLeaderboardCommand `cmd:"" help:"Show the leaderboard as it was at any point of the log."`
	Wearer      auditWearerCommand      `cmd:"" help:"Show what there was of a wearer at any point of the log."`
	Compare     auditCompareCommand     `cmd:"" help:"Show where two archives of the same Games first disagree, and how."`
}

type auditExportCommand struct {
	logFlags
	newFile
	Gateway string `help:"Address of the gateway through which the log is read, or of several with commas between, with a token of the role audit, instead of from NATS or a folder. What was cut off is kept in FILE.part: the same command goes on from there. PINFOLD_GATEWAY is not read." env:"-" placeholder:"HOST:PORT,..."`
	tokenFlag
	caFlag
}

// Validate implements kong.Validatable.
func (c *auditExportCommand) Validate() error {
	if c.Gateway != "" && c.NATS != "" {
		return errors.New("--gateway and --nats are two ways to the log: give one of them")
	}
	return c.logFlags.Validate()
}

// exported is what an export wrote.
type exported struct {
	File    string   `json:"file"`
	Games   string   `json:"games"`
	Epoch   uint32   `json:"epoch"`
	Facts   uint64   `json:"facts"`
	LastSeq fact.Seq `json:"last_seq"` // 0 = the log is empty
	Bytes   int64    `json:"bytes"`    // of the file
	SHA256  string   `json:"sha256"`   // of the file, as hex
}

func (c *auditExportCommand) Run(s *session) error {
	if err := c.checkFree(); err != nil {
		return err
	}
	if c.Gateway != "" {
		result, err := c.throughGateway(s)
		if err != nil {
			return interrupted(err)
		}
		return s.printExported(result)
	}
	log, closeLog, err := c.open(s)
	if err != nil {
		return err
	}
	defer closeLog()
	head, messages, err := audit.FromLog(s.ctx, log)
	if err != nil {
		return interrupted(err)
	}
	result := exported{File: c.Out, Games: c.Games, Epoch: head.Epoch, Facts: uint64(head.Last), LastSeq: head.Last}
	err = c.make(func(w io.Writer) error {
		m := file.Measure(w)
		err := audit.WriteAll(m, audit.Header{Games: c.Games, Epoch: head.Epoch, First: 1, Kept: head.Kept, CreatedBy: version()},
			withProgress(messages, s.factsBar("exported", head.Last)))
		result.Bytes, result.SHA256 = m.Size(), m.SHA256()
		return err
	})
	if err != nil {
		return interrupted(err)
	}
	return s.printExported(result)
}

// barEvery is how many facts pass between two looks at a progress bar.
const barEvery = 1000

// withProgress passes messages on and reports how many have passed; a nil progress is none.
func withProgress(messages iter.Seq2[eventlog.Message, error], progress func(done int)) iter.Seq2[eventlog.Message, error] {
	if progress == nil {
		return messages
	}
	return func(yield func(eventlog.Message, error) bool) {
		done := 0
		defer func() { progress(done) }()
		for m, err := range messages {
			if !yield(m, err) {
				return
			}
			if done++; done%barEvery == 0 {
				progress(done)
			}
		}
	}
}

// factsBar returns what draws a progress bar, or nil where there is no terminal.
func (s *session) factsBar(what string, total fact.Seq) func(done int) {
	if !s.terminal() {
		return nil
	}
	bar := progressbar.NewOptions64(int64(total), progressbar.OptionSetWriter(s.screen), progressbar.OptionShowCount(),
		progressbar.OptionSetDescription(what), progressbar.OptionShowIts(), progressbar.OptionSetItsString("facts"),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
	return func(done int) { _ = bar.Set(done) }
}

func (s *session) printExported(e exported) error {
	if s.output == "json" {
		return s.answer(e)
	}
	w := tabwriter.NewWriter(s.stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "file\t%s\n", e.File)
	fmt.Fprintf(w, "games\t%s, epoch %d\n", e.Games, e.Epoch)
	fmt.Fprintf(w, "facts\t%d\n", e.Facts)
	fmt.Fprintf(w, "last sequence\t%d\n", e.LastSeq)
	fmt.Fprintf(w, "bytes\t%d\n", e.Bytes)
	fmt.Fprintf(w, "SHA-256\t%s\n", e.SHA256)
	return w.Flush()
}

// version names this program, as an archive carries it.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return "pinfold " + info.Main.Version
	}
	return "pinfold"
}

// interrupted says in one word that the command was ended from outside.
func interrupted(err error) error {
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted")
	}
	return err
}
