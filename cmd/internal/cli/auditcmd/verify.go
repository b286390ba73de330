package auditcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/proof/merkle"
)

type auditVerifyCommand struct {
	sourceFlags
	ScratchFlags
	stepRuleFlag
	Roster     string      `help:"Report any pin that is in the log but not in this file of manufactured pins. It has the same format as for 'pinfold admin register'. Without this file, the audit cannot detect fake pins." env:"-" type:"existingfile" placeholder:"FILE"`
	Rules      []string    `help:"Check that the log used only the rules in this file. Repeat this flag for each set of rules that the organisers published. The variable PINFOLD_RULES is ignored." env:"-" sep:"none" type:"existingfile" placeholder:"FILE"`
	Unfinished bool        `help:"Do not fail the audit if derived facts, such as friendships, are missing from the end of the archive. Use this flag if the services were still processing the log when you exported it. --data and --nats imply this flag." env:"-"`
	Checkpoint []string    `help:"Check that the log is consistent with the checkpoints saved in this file. Repeatable." env:"-" sep:"none" type:"existingfile" placeholder:"FILE"`
	Key        KeyFlag     `name:"checkpoint-key" sep:"none" help:"Public key for verifying a gateway's checkpoints. Give a key that the organisers published, or a file of such keys. Repeatable." env:"-" placeholder:"KEY"`
	Admin      []string    `help:"Also check that the state of running services matches the log. Give each service's --admin address, separated by commas." env:"-" placeholder:"HOST:PORT"`
	Workers    workerCount `help:"Number of signatures to verify in parallel. 0 means one per CPU." default:"0"`
	witnessFlags
}

// Validate implements kong.Validatable.
func (c auditVerifyCommand) Validate() error {
	if len(c.Checkpoint) > 0 && len(c.Key) == 0 {
		return errors.New("--checkpoint requires --checkpoint-key to verify its signatures")
	}
	if len(c.WitnessKey) > 0 && len(c.Checkpoint) == 0 {
		return errors.New(`--witness-key requires --checkpoint: cosignatures are in the checkpoints that "pinfold audit checkpoint --keep" saves`)
	}
	for _, address := range c.Admin {
		if err := cmdutil.CheckAddress("--admin", strings.TrimSpace(address)); err != nil {
			return err
		}
	}
	return errors.Join(c.Key.Check(), c.checkWitnessFlags(), c.check(c.sourceFlags), c.sourceFlags.Validate())
}

// TimedReport is an audit report with its duration.
type TimedReport struct {
	audit.Report
	Seconds        float64 `json:"seconds"`
	FactsPerSecond float64 `json:"facts_per_second"`
}

// Run prints the report and returns a *brokenError if the log is broken. A log that is suspect holds.
func (c *auditVerifyCommand) Run(s *cmdutil.Env) error {
	options := audit.Options{Workers: int(c.Workers), Unfinished: c.Unfinished || c.File == "", Scratch: c.Scratch, LargeBatches: true}
	policy, err := c.policy()
	if err != nil {
		return err
	}
	if c.Roster != "" {
		if options.Factory, err = ReadRoster(c.Roster); err != nil {
			return err
		}
	}
	for _, path := range c.Rules {
		published, err := cmdutil.ReadRules(path)
		if err != nil {
			return err
		}
		options.Rules = append(options.Rules, published)
		if cmdutil.IsDefaultRules(path, published) {
			published.QRTaps = true
			options.Rules = append(options.Rules, published)
		}
	}
	live, err := askDigests(s.Ctx, c.Admin) // before the log is read, so that the log holds all that they have folded
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	source, err := c.source(s)
	if err != nil {
		return err
	}
	defer source.close()
	if c.File == "" && c.NATS == "" {
		resting, err := restingDigests(c.Data)
		if err != nil {
			return err
		}
		live = append(live, resting...)
	}
	options.Epoch, options.Kept, options.LegacySteps = source.epoch, source.kept, c.replay(source).LegacySteps
	if options.Views, err = viewsOf(source.epoch, live); err != nil {
		return err
	}
	saved, err := readSaved(s, c.Checkpoint, c.Key, source.games)
	if err != nil {
		return err
	}
	options.Checkpoints, options.Cosigned, options.RequireCosigned = saved.all(), saved.cosigned(policy), policy != nil
	progress := s.FactsProgress("verified", source.last)
	options.Progress = func(facts uint64) { progress(int(facts)) }
	begin := time.Now()
	report, err := audit.Verify(s.Ctx, source.games, source.messages, options)
	if s.Ctx.Err() != nil {
		return cmdutil.Interrupted(s.Ctx.Err())
	}
	if report.Verdict == "" {
		return err
	}
	result := TimedReport{Report: report, Seconds: time.Since(begin).Seconds()}
	result.FactsPerSecond = float64(report.Facts) / result.Seconds
	return errors.Join(judge(s, report, err), source.stepRuleHint(report), otherRulesHint(report), err, PrintReport(s, source.games, result))
}

// otherRulesHint returns the remedy for a log that changed its rules openly, or nil.
func otherRulesHint(r audit.Report) error {
	if r.RulesAdopted < 2 || !slices.ContainsFunc(r.Findings, func(f audit.Finding) bool { return f.Kind == audit.OtherRules }) {
		return nil
	}
	return errors.New(`the log changed its rules: give --rules once for each published set; "admin wind-down" adopts a set with a new "closes"`)
}

// judge returns a *brokenError if the log is broken, and not merely what was read of it before an error.
func judge(s *cmdutil.Env, r audit.Report, readErr error) error {
	findings := uint64(len(r.Findings)) + r.LeftOut
	broken := slices.ContainsFunc(r.Findings, func(f audit.Finding) bool {
		return f.Verdict == audit.Broken && (readErr == nil || f.Kind != audit.Unreadable)
	})
	switch {
	case broken:
		return &BrokenError{Findings: findings}
	case r.Verdict == audit.Suspect:
		fmt.Fprintf(s.Stderr, "SUSPECT: findings: %d. The log is valid, but it shows unusual activity: review the findings.\n", findings)
	}
	return nil
}

// ReadCheckpoints reads files of saved checkpoints and verifies their signatures.
func ReadCheckpoints(s *cmdutil.Env, paths []string, keys KeyFlag, games string) ([]merkle.Checkpoint, error) {
	saved, err := readSaved(s, paths, keys, games)
	return saved.all(), err
}

func readSaved(s *cmdutil.Env, paths []string, keys KeyFlag, games string) (savedCheckpoints, error) {
	if len(paths) == 0 {
		return nil, nil
	}
	known, err := keys.Verifiers(games)
	if err != nil {
		return nil, err
	}
	var all savedCheckpoints
	for _, path := range paths {
		list, err := (&keptFile{path: path, stderr: s.Stderr}).checkpoints(games, known)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			return nil, fmt.Errorf("%s: no checkpoint: want at least one", path)
		}
		all = append(all, list...)
	}
	return all, nil
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// maxPrinted is how many findings the table shows; JSON has more.
const maxPrinted = 50

// PrintReport prints an audit report.
func PrintReport(s *cmdutil.Env, games string, r TimedReport) error {
	if s.Output == "json" {
		return s.PrintJSON(r)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "games\t%s\n", games)
	fmt.Fprintf(w, "verdict\t%s\n", r.Verdict)
	fmt.Fprintf(w, "facts\t%d\n", r.Facts)
	fmt.Fprintf(w, "rules\tadopted %s\n", times(r.RulesAdopted))
	if r.LegacySteps {
		fmt.Fprint(w, "steps\tlegacy rule: counted at any time under the first rules\n")
	}
	fmt.Fprintf(w, "halves\t%d\n", r.Halves)
	fmt.Fprintf(w, "friendships\t%d\n", r.Friendships)
	fmt.Fprintf(w, "medals\t%d\n", r.Medals)
	fmt.Fprintf(w, "backgrounds\t%d\n", r.Backgrounds)
	if r.Trading != nil {
		fmt.Fprintf(w, "copies\t%d\ntrades\t%d\n", r.Trading.Copies, r.Trading.Trades)
	}
	var changes []audit.RarityChange
	if r.Rarity != nil {
		changes = r.Rarity.Changes
		fmt.Fprintf(w, "rarity\tchanges: %d\n", uint64(len(changes))+r.Rarity.LeftOut)
		if n := r.Rarity.Unrecorded; n > 0 {
			fmt.Fprintf(w, "\tlimited editions whose appearance is not in the log: %d\n", n)
		}
	}
	if r.Outstanding > 0 {
		fmt.Fprintf(w, "outstanding\t%d facts that the services had not derived yet\n", r.Outstanding)
	}
	fmt.Fprintf(w, "root\t%v\n", r.Root)
	if r.Checkpoints > 0 {
		fmt.Fprintf(w, "checkpoints\t%d hold\n", r.Checkpoints)
	}
	if r.Witnessed != nil {
		fmt.Fprintf(w, "witnessed\tthe first %d of %d facts, as %s\n", r.Witnessed.Size, r.Size, r.Witnessed.Origin)
	}
	if r.Views > 0 {
		fmt.Fprintf(w, "views\t%d match the log\n", r.Views)
	}
	fmt.Fprintf(w, "rate\t%.0f facts/s\n", r.FactsPerSecond)
	fmt.Fprintf(w, "findings\t%d\n", uint64(len(r.Findings))+r.LeftOut)
	if err := w.Flush(); err != nil {
		return err
	}
	for i, f := range r.Findings {
		if i == maxPrinted {
			fmt.Fprintf(s.Stdout, "The first %d are shown: --output json has more.\n", maxPrinted)
			break
		}
		fmt.Fprintf(s.Stdout, "\nsequence %d: %s\n  expected  %s\n  found     %s\n", f.Seq, f.Kind, f.Expected, f.Found)
	}
	for _, c := range changes {
		fmt.Fprintf(s.Stdout, "\n%v\n", c)
	}
	return nil
}

// workerCount is a number of workers; 0 = as many as there are processors.
type workerCount int

// Validate implements kong.Validatable.
func (n workerCount) Validate() error {
	if n < 0 || n > 1024 {
		return fmt.Errorf("%d: want 0 to 1024", int(n))
	}
	return nil
}
