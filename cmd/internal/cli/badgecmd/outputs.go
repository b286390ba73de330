package badgecmd

import (
	"io"
	"path/filepath"
	"regexp"
	"slices"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/outdir"
	"pinfold/internal/input/table"
	"pinfold/internal/organiser/sheets"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/social/badge"
)

const tableName = "badges.csv"

var layout = outdir.Layout{Ledger: "badges.jsonl", Run: "run", Outputs: regexp.MustCompile(`^(badges\.csv|(badges|buttons)-(a4|letter)(-\d+)?\.html)$`)}

// contents is what one directory lists and prints.
type contents struct{ listed, printed []sheets.Badge }

// writeOutputs writes the files for everyone, and for the additions and corrections of each later run. A claimed blank badge stays in the table, but is not
// printed again, because its copy could be given to someone else.
func writeOutputs(s *cmdutil.Env, dir, url string, o sheets.Options, items []item) error {
	runs := map[int]*contents{1: {}}
	for _, i := range items {
		id, err := badge.ParseID(i.ID)
		if err != nil {
			return err
		}
		h := i.holder
		b := sheets.Badge{Name: h.GetName(), Organisation: h.GetOrganisation(), Link: id.Link(url), Design: h.GetDesign(), Team: h.GetTeam()}
		for _, run := range slices.Compact([]int{1, i.Run, max(i.Run, i.Reprint)}) {
			if runs[run] == nil {
				runs[run] = &contents{}
			}
			if runs[run].listed = append(runs[run].listed, b); i.outcome != taken {
				runs[run].printed = append(runs[run].printed, b)
			}
		}
	}
	var outputs []outdir.Output
	for run, c := range runs {
		outputs = append(outputs, c.outputs(layout.RunDirectory(dir, run), o)...)
	}
	return layout.Write(s, dir, outputs)
}

// outputs returns the table, and the documents of every kind for every paper.
func (c *contents) outputs(dir string, base sheets.Options) []outdir.Output {
	outputs := []outdir.Output{{Path: filepath.Join(dir, tableName), Write: c.writeTable}}
	for part, some := range slices.Collect(slices.Chunk(c.printed, sheets.PerFile)) {
		for _, kind := range []sheets.Kind{sheets.NameBadges, sheets.Buttons} {
			for _, paper := range []slips.Paper{slips.A4, slips.Letter} {
				o := base
				o.Kind, o.Paper = kind, paper
				outputs = append(outputs, outdir.Output{
					Path:  filepath.Join(dir, o.FileName(part, len(c.printed))),
					Write: func(w io.Writer) error { return sheets.Write(w, o, some) },
				})
			}
		}
	}
	return outputs
}

func (c *contents) writeTable(w io.Writer) error {
	rows, err := table.NewFile(w, "name", "link")
	if err != nil {
		return err
	}
	for _, b := range c.listed {
		if err := rows.Write(b.Name, b.Link); err != nil {
			return err
		}
	}
	return rows.Flush()
}
