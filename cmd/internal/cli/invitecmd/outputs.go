package invitecmd

import (
	"io"
	"path/filepath"
	"regexp"
	"slices"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/outdir"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/slips"
)

var layout = outdir.Layout{Ledger: ledgerName, Run: "import", Outputs: regexp.MustCompile(`^(invitations\.csv|slips-(a4|letter)(-\d+)?\.html)$`)}

// writeOutputs writes the files for everyone, and for the newcomers of each later import. Only confirmed codes appear in them.
func writeOutputs(s *cmdutil.Env, dir string, l *ledger, e Event) error {
	groups := map[string][]*entry{dir: nil}
	for _, one := range l.entries {
		if !one.listed() {
			continue
		}
		groups[dir] = append(groups[dir], one)
		if one.Import > 1 {
			sub := layout.RunDirectory(dir, one.Import)
			groups[sub] = append(groups[sub], one)
		}
	}
	var outputs []outdir.Output
	for path, entries := range groups {
		outputs = append(outputs, outputsOf(path, entries, e, l.Language)...)
	}
	return layout.Write(s, dir, outputs)
}

// outputsOf returns the table and the slips of some entries.
func outputsOf(dir string, entries []*entry, e Event, language string) []outdir.Output {
	link := func(one *entry) string { return e.URL + "/#pin=" + one.Code }
	outputs := []outdir.Output{{Path: filepath.Join(dir, attendees.FileName), Write: func(w io.Writer) error {
		rows := make([]attendees.Invitation, len(entries))
		for i, one := range entries {
			rows[i] = attendees.Invitation{Details: one.Details, ID: one.ID, Code: one.Code, Link: link(one)}
		}
		return attendees.WriteCSV(w, rows)
	}}}
	for part, some := range slices.Collect(slices.Chunk(entries, slips.PerFile)) {
		for _, paper := range []slips.Paper{slips.A4, slips.Letter} {
			outputs = append(outputs, outdir.Output{Path: filepath.Join(dir, slips.FileName(paper, part, len(entries))), Write: func(w io.Writer) error {
				list := make([]slips.Slip, len(some))
				for i, one := range some {
					list[i] = slips.Slip{Name: one.Name, Organisation: one.Organisation, Ticket: one.Ticket, Code: one.Code, Link: link(one), Movable: one.Movable}
					if one.Name == "" { // the slip must still reach the right person
						list[i].Name = one.Email
					}
				}
				return slips.Write(w, e.Look, paper, language, list)
			}})
		}
	}
	return outputs
}
