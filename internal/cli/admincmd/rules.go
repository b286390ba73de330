package admincmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"

	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/fact"
	"pinfold/internal/rules"
	"pinfold/internal/rulesfile"
)

// RulesCommand is "pinfold rules".
type RulesCommand struct {
	Check rulesCheckCommand `cmd:"" group:"Commands:" help:"Validate a rules file and list every problem."`
	Show  rulesShowCommand  `cmd:"" group:"Commands:" help:"Show the rules in a file, or the default rules. With --output json, the output is a valid rules file."`
}

type rulesCheckCommand struct {
	File string `arg:"" help:"Rules file to validate (see docs/reference/rules.md)." type:"existingfile"`
}

// rulesReport is what rules check prints.
type rulesReport struct {
	File     string   `json:"file"`
	Good     bool     `json:"good"`
	Problems []string `json:"problems"`
}

// Run fails if there is anything wrong with the file.
func (c *rulesCheckCommand) Run(s *cmdutil.Env) error {
	f, err := rulesfile.Read(c.File)
	if err != nil {
		return err
	}
	report := rulesReport{File: c.File, Good: true, Problems: []string{}}
	for _, problem := range f.Problems {
		report.Good, report.Problems = false, append(report.Problems, problem.Error())
	}
	if s.Output == "json" {
		err = s.PrintJSON(report)
	} else {
		for _, problem := range report.Problems {
			fmt.Fprintln(s.Stdout, problem)
		}
		if report.Good {
			fmt.Fprintln(s.Stdout, "good")
		}
	}
	if !report.Good {
		return errors.Join(err, fmt.Errorf("%s: %d problems", c.File, len(report.Problems)))
	}
	return err
}

type rulesShowCommand struct {
	File string `arg:"" optional:"" help:"Rules file. If omitted, the default rules are shown." type:"existingfile"`
}

func (c *rulesShowCommand) Run(s *cmdutil.Env) error {
	document := rules.Default()
	if c.File != "" {
		f, err := rulesfile.Read(c.File)
		if err != nil {
			return err
		}
		if len(f.Problems) > 0 {
			return fmt.Errorf("%s: %w", c.File, f.Problems[0])
		}
		document = f.JSON
	}
	r, err := rules.Parse(document)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	if s.Output == "json" {
		return s.PrintJSON(json.RawMessage(document))
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	printRules(w, r, rules.ZoneName(document))
	return w.Flush()
}

// printRules writes rules, and the name of their time zone, "" = it is not known.
func printRules(w io.Writer, r fact.Rules, zone string) {
	fmt.Fprintf(w, "name\t%s\n", r.Name)
	fmt.Fprintf(w, "sports\t%d, a background every %d friends, %d at the start\n", len(r.Sports), r.FriendsPerBackground, r.StarterBackgrounds)
	fmt.Fprintf(w, "medals\tbronze from %d friends, silver from %d, gold from %d\n", r.Medals.Bronze, r.Medals.Silver, r.Medals.Gold)
	fmt.Fprintf(w, "step goal\t%d a day\n", r.StepGoal)
	if zone != "" {
		fmt.Fprintf(w, "time zone\t%s\n", zone)
	}
	fmt.Fprintf(w, "opens\t%s\n", orAlways(r.Opens))
	fmt.Fprintf(w, "closes\t%s, plus %v for late uploads\n", orAlways(r.Closes), r.UploadGrace)
	fmt.Fprintf(w, "halves wait\t%v\n", r.PendingFor)
	if r.QRTaps {
		fmt.Fprintln(w, "QR taps\ton")
	}
	for i, sport := range r.Sports {
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\n", i+1, sport.ID, sport.English, sport.Japanese, sport.French)
	}
}

func orAlways(t fact.UnixMilli) string {
	if t == 0 {
		return "always"
	}
	return t.String()
}
