package auditcmd

import (
	"errors"
	"fmt"
	"text/tabwriter"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
)

type auditCompareCommand struct {
	A string `arg:"" help:"First archive." type:"existingfile"`
	B string `arg:"" help:"Second archive, from the same Games." type:"existingfile"`
}

// disagreeError says that two archives of the same Games are not of one log.
type disagreeError struct {
	difference audit.Difference
}

func (e *disagreeError) Error() string {
	return fmt.Sprintf("A and B disagree from sequence %d on: at most one of them is the real log", e.difference.Seq)
}

// Unwrap lets the command end as one that found a log that does not hold.
func (e *disagreeError) Unwrap() error { return &BrokenError{Findings: 1} }

// Run prints how the two relate and returns a *disagreeError unless one begins with the other.
func (c *auditCompareCommand) Run(s *cmdutil.Env) error {
	a, fileA, err := openArchive(c.A)
	if err != nil {
		return err
	}
	defer fileA.Close()
	b, fileB, err := openArchive(c.B)
	if err != nil {
		return err
	}
	defer fileB.Close()
	result, err := audit.Compare(s.Ctx, a, b)
	if err != nil {
		return ClassifyError(err)
	}
	var disagree error
	if result.Difference != nil {
		disagree = &disagreeError{difference: *result.Difference}
	}
	return errors.Join(disagree, c.print(s, result))
}

func (c *auditCompareCommand) print(s *cmdutil.Env, r audit.Comparison) error {
	if s.Output == "json" {
		return s.PrintJSON(r)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "games\t%s\n", r.Games)
	fmt.Fprintf(w, "A\t%s, epoch %d\n", c.A, r.EpochA)
	fmt.Fprintf(w, "B\t%s, epoch %d\n", c.B, r.EpochB)
	fmt.Fprintf(w, "agree\t%d facts\n", r.Agree)
	fmt.Fprintf(w, "verdict\t%s\n", verdictOf(r))
	if err := w.Flush(); err != nil || r.Difference == nil {
		return err
	}
	d := r.Difference
	_, err := fmt.Fprintf(s.Stdout, "\nsequence %d: %s\n  A  %s\n  B  %s\n  %s\n", d.Seq, d.Kind, d.A, d.B, looksLike(*d))
	return err
}

func verdictOf(r audit.Comparison) string {
	switch r.Verdict {
	case audit.ALonger:
		return fmt.Sprintf("the same, and A goes on for %d facts", r.MoreA)
	case audit.BLonger:
		return fmt.Sprintf("the same, and B goes on for %d facts", r.MoreB)
	case audit.Same:
		return "the same"
	}
	return "they disagree"
}

// looksLike says the kind of a difference in a sentence.
func looksLike(d audit.Difference) string {
	switch d.Kind {
	case audit.StoredTime:
		return "The same fact, stored at another time."
	case audit.Rewritten:
		return fmt.Sprintf("Rewritten: %d %s facts differ. After them, the archives match again.", d.OnlyA, d.Among)
	case audit.OnlyInA:
		return fmt.Sprintf("Added to A or removed from B: %d %s facts. After them, the archives match again.", d.OnlyA, d.Among)
	case audit.OnlyInB:
		return fmt.Sprintf("Added to B or removed from A: %d %s facts. After them, the archives match again.", d.OnlyB, d.Among)
	case audit.Replaced:
		return fmt.Sprintf("Replaced: A has %d %s facts where B has %d. After them, the archives match again.", d.OnlyA, d.Among, d.OnlyB)
	case audit.Reordered:
		return fmt.Sprintf("Moved: the same facts, in another order (%s).", d.Among)
	}
	return fmt.Sprintf("Parted: the archives do not match again within the range searched (%s facts).", d.Among)
}
