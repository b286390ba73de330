// Package auditcmd implements the commands that export, verify and replay a log: "pinfold audit" and "pinfold wall".
package auditcmd

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"text/tabwriter"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
	"pinfold/internal/storage/eventlog"
)

// Command is "pinfold audit".
type Command struct {
	Export      auditExportCommand      `cmd:"" group:"Export and verify the log:" help:"Export the event log to an archive file that can be audited offline."`
	Checkpoint  auditCheckpointCommand  `cmd:"" group:"Export and verify the log:" help:"Fetch a signed checkpoint of the log from a gateway. Optionally check it against checkpoints that you saved earlier."`
	Certificate auditCertificateCommand `cmd:"" group:"Prove an award:" help:"Create a certificate that proves a wearer's award or rare pin, and can be verified offline."`
	Check       auditCheckCommand       `cmd:"" group:"Prove an award:" help:"Verify the certificate of an award or a rare pin offline."`
	Explain     auditExplainCommand     `cmd:"" group:"Prove an award:" help:"List the taps that earned an award, with the time and the signed halves of each tap, or list the owners of trading pins."`
	Verify      auditVerifyCommand      `cmd:"" group:"Export and verify the log:" help:"Replay an archive or the live log and report every inconsistency."`

	WhatIf      auditWhatIfCommand      `cmd:"" name:"whatif" group:"Query past states:" help:"Replay the log under different rules and show who would gain or lose awards."`
	Leaderboard auditLeaderboardCommand `cmd:"" group:"Query past states:" help:"Show the leaderboard at any point in the log."`
	Wearer      auditWearerCommand      `cmd:"" group:"Query past states:" help:"Show a wearer's friends, awards and steps at any point in the log."`
	Compare     auditCompareCommand     `cmd:"" group:"Export and verify the log:" help:"Find the first difference between two archives of the same Games."`
}

type auditExportCommand struct {
	cmdutil.LogFlags
	cmdutil.NewFile
	Gateway string `help:"Download the log from this gateway instead of reading --data or --nats. Separate several gateways with commas. Requires an operator token with the 'audit' role. To resume an interrupted download, run the command again. The variable PINFOLD_GATEWAY is ignored." env:"-" placeholder:"HOST:PORT,..."`
	cmdutil.TokenFlag
	cmdutil.CAFlag
}

// Validate implements kong.Validatable.
func (c *auditExportCommand) Validate() error {
	if c.Gateway != "" && c.NATS != "" {
		return errors.New("--gateway and --nats cannot be used together: give one of them")
	}
	return c.LogFlags.Validate()
}

// ExportResult is the result of "pinfold audit export".
type ExportResult struct {
	File    string   `json:"file"`
	Games   string   `json:"games"`
	Epoch   uint32   `json:"epoch"`
	Facts   uint64   `json:"facts"`
	LastSeq fact.Seq `json:"last_seq"` // 0 = the log is empty
	Bytes   int64    `json:"bytes"`    // of the file
	SHA256  string   `json:"sha256"`   // of the file, as hex
}

func (c *auditExportCommand) Run(s *cmdutil.Env) error {
	if err := c.CheckFree(); err != nil {
		return err
	}
	if c.Gateway != "" {
		result, err := c.throughGateway(s)
		if err != nil {
			return cmdutil.Interrupted(err)
		}
		return printExported(s, result)
	}
	log, closeLog, err := c.Open(s)
	if err != nil {
		return err
	}
	defer closeLog()
	head, messages, err := audit.FromLog(s.Ctx, log)
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	result := ExportResult{File: c.Out, Games: c.Games, Epoch: head.Epoch, Facts: uint64(head.Last), LastSeq: head.Last}
	err = c.Create(func(w io.Writer) error {
		m := file.Measure(w)
		err := audit.WriteAll(m, audit.Header{Games: c.Games, Epoch: head.Epoch, First: 1, Kept: head.Kept, CreatedBy: cmdutil.Version()},
			withProgress(messages, s.FactsProgress("exported", head.Last)))
		result.Bytes, result.SHA256 = m.Size(), m.SHA256()
		return err
	})
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	return printExported(s, result)
}

// barEvery is how many facts pass between two looks at a progress bar.
const barEvery = 1000

// withProgress passes messages on and reports how many have passed.
func withProgress(messages iter.Seq2[eventlog.Message, error], progress func(done int)) iter.Seq2[eventlog.Message, error] {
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

func printExported(s *cmdutil.Env, e ExportResult) error {
	if s.Output == "json" {
		return s.PrintJSON(e)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "file\t%s\n", e.File)
	fmt.Fprintf(w, "games\t%s, epoch %d\n", e.Games, e.Epoch)
	fmt.Fprintf(w, "facts\t%d\n", e.Facts)
	fmt.Fprintf(w, "last sequence\t%d\n", e.LastSeq)
	fmt.Fprintf(w, "bytes\t%d\n", e.Bytes)
	fmt.Fprintf(w, "SHA-256\t%s\n", e.SHA256)
	return w.Flush()
}
