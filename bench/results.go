package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

// results are what was measured.
type results struct {
	rounds []figures
	errs   []error
}

func newResults(rounds int) *results {
	r := &results{}
	for range rounds {
		r.rounds = append(r.rounds, figures{})
	}
	return r
}

// add takes what a measurement came to in a round, or why it came to nothing.
func (r *results) add(round int, m measurement, found figures, err error) {
	if err != nil {
		r.errs = append(r.errs, fmt.Errorf("%s was not measured: %w", m.name, err))
		return
	}
	maps.Copy(r.rounds[round], found)
}

// save writes the results so far as JSON, so that an interrupted run keeps them. It does nothing if path is empty.
func (r *results) save(path string) error {
	if path == "" {
		return nil
	}
	text, err := json.MarshalIndent(r.report(), "", "\t")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(text, '\n'), 0o600)
}

// failed returns why something was not measured.
func (r *results) failed() error { return errors.Join(r.errs...) }

// values are those of a figure, or its shares of another one in the same rounds, in ascending order.
func (r *results) values(f figure, other *figure) (list []float64) {
	for _, round := range r.rounds {
		value, measured := round[f]
		if other != nil {
			of, too := round[*other]
			value, measured = value/of, measured && too
		}
		if measured {
			list = append(list, value)
		}
	}
	slices.Sort(list)
	return list
}

func median(sorted []float64) float64 { return sorted[len(sorted)/2] }

// text returns the median of the values, which are in ascending order, and between what they lie.
func (u unit) text(sorted ...float64) string {
	number := func(value float64) string {
		digits := 2
		if value >= 100 {
			digits = 0
		}
		return message.NewPrinter(language.English).Sprintf("%.*f", digits, value)
	}
	switch n := len(sorted); n {
	case 0:
		return ""
	case 1:
		return number(sorted[0]) + string(u)
	default:
		return fmt.Sprintf("%s%s (%s to %s)", number(median(sorted)), u, number(sorted[0]), number(sorted[n-1]))
	}
}

// line is a line of a table as it is written.
type line struct {
	What    string `json:"what"`
	Goal    string `json:"goal,omitempty"` // "" = it has none: it is there to be compared with
	Reached string `json:"reached"`
	Beside  string `json:"beside,omitempty"` // what the peer or the machine reached
	Ratio   string `json:"ratio,omitempty"`
	Class   class  `json:"class"`
	Verdict string `json:"verdict,omitempty"`
	Command string `json:"command"`
}

// line says what became of a row.
func (r *results) line(row Row) line {
	reached, other := row.reached, row.goal.other
	l := line{What: reached.label, Reached: reached.unit.text(r.values(reached, nil)...), Class: reached.class, Command: again(reached)}
	compared := r.values(reached, other)
	if other == nil {
		l.Goal = reached.unit.text(row.goal.value)
	} else {
		l.Goal = fmt.Sprintf("%.4g × %s", row.goal.value, other.label)
		l.Beside, l.Ratio, l.Command = other.unit.text(r.values(*other, nil)...), share.text(compared...), again(reached, *other)
	}
	if row.goal.upper {
		l.Goal = "at most " + l.Goal
	}
	switch {
	case len(compared) == 0:
		l.Verdict = "not compared"
	case row.goal.upper == (median(compared) <= row.goal.value):
		l.Verdict = "reached"
	default:
		l.Verdict = "missed"
	}
	return l
}

// again returns the command that measures the figures.
func again(list ...figure) string {
	var names []string
	for _, f := range list {
		if f.by != limits || len(list) == 1 {
			names = append(names, f.by)
		}
	}
	return "make bench ONLY=" + strings.Join(slices.Compact(names), ",")
}

// report is all that was found out.
type report struct {
	Machine string               `json:"machine"`
	Rounds  []map[string]float64 `json:"rounds"` // the figures of each, by key, in the units of the tables
	Others  []line               `json:"others"` // figures without a goal
	Rows    []line               `json:"rows"`
}

func (r *results) report() (all report) {
	all.Machine = fmt.Sprintf("%d cores, %s, %s", runtime.NumCPU(), processor(), runtime.Version())
	others := map[figure]bool{}
	for _, round := range r.rounds {
		named := map[string]float64{}
		for f, value := range round {
			named[f.key], others[f] = value, true
		}
		all.Rounds = append(all.Rounds, named)
	}
	for _, row := range table {
		if len(r.values(row.reached, nil)) > 0 { // else it was not asked for, or failed
			all.Rows = append(all.Rows, r.line(row))
		}
		delete(others, row.reached)
	}
	for f := range others {
		all.Others = append(all.Others, line{What: f.label, Reached: f.unit.text(r.values(f, nil)...), Class: f.class, Command: again(f)})
	}
	slices.SortFunc(all.Others, func(a, b line) int { return strings.Compare(a.What, b.What) })
	return all
}

// processor names it, as Linux does.
func processor() string {
	text, _ := os.ReadFile("/proc/cpuinfo") // "" says enough
	for line := range strings.Lines(string(text)) {
		if name, found := strings.CutPrefix(line, "model name"); found {
			return strings.Trim(name, "\t :\n")
		}
	}
	return "an unknown processor"
}

// write writes the tables in Markdown, the one with the goals last.
func (all report) write(out io.Writer) {
	fmt.Fprintf(out, "%d rounds: medians, and between what they lie. %s.\n\n", len(all.Rounds), all.Machine)
	fmt.Fprintln(out, "| Measurement | Result | Durability | Command |\n|---|---|---|---|")
	for _, l := range all.Others {
		fmt.Fprintf(out, "| %s | %s | %s | `%s` |\n", l.What, l.Reached, l.Class, l.Command)
	}
	fmt.Fprintln(out, "\n| Measurement | Goal | Result | Baseline | Ratio | Durability | | Command |\n|---|---|---|---|---|---|---|---|")
	for _, l := range all.Rows {
		fmt.Fprintf(out, "| %s | %s | %s | %s | %s | %s | %s | `%s` |\n", l.What, l.Goal, l.Reached, l.Beside, l.Ratio, l.Class, l.Verdict, l.Command)
	}
}
