package admincmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/organiser/report"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type adminReportCommand struct {
	Out     string `help:"Directory for report.html and the CSV files. It is created if it does not exist." required:"" type:"path" placeholder:"DIR"`
	Force   bool   `help:"Overwrite an earlier report in that directory." env:"-"`
	Lang    string `help:"Language of the page: en, ja or fr." enum:"en,ja,fr" default:"en"`
	NoNames bool   `help:"Name nobody. By default, the report names people who agreed to appear on the wall."`
	operatorFlags
}

// Run has the gateway build the report, saves its files and prints its totals.
func (c *adminReportCommand) Run(s *cmdutil.Env) error {
	if err := c.file(report.PageName).CheckFree(); err != nil {
		return err
	}
	if err := os.MkdirAll(c.Out, 0o700); err != nil {
		return fmt.Errorf("--out must be a directory that you can write to: %w", err)
	}
	var files []report.File
	var totals *gatewayv1.ReportTotals
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		files, totals, err = c.fetch(ctx, o, s.ProgressBar("facts"))
		return err
	}); err != nil {
		return err
	}
	paths, err := c.save(files)
	if err != nil {
		return err
	}
	return printReport(s, paths, report.Figures(totals))
}

func (c *adminReportCommand) file(name string) cmdutil.NewFile {
	return cmdutil.NewFile{Out: filepath.Join(c.Out, name), Force: c.Force}
}

// fetch receives a complete report. progress may be nil.
func (c *adminReportCommand) fetch(ctx context.Context, o *client.Operator, progress func(read, total int)) ([]report.File, *gatewayv1.ReportTotals, error) {
	var files []report.File
	for m, err := range o.Report(ctx, gatewayv1.BuildReportRequest_builder{Language: c.Lang, WithoutNames: c.NoNames}.Build()) {
		switch {
		case err != nil:
			return nil, nil, err
		case m.HasTotals():
			return files, m.GetTotals(), nil
		case m.HasChunk():
			if name := m.GetChunk().GetName(); len(files) == 0 || files[len(files)-1].Name != name {
				files = append(files, report.File{Name: name})
			}
			last := &files[len(files)-1]
			last.Content = append(last.Content, m.GetChunk().GetContent()...)
		case m.HasProgress() && progress != nil:
			progress(int(m.GetProgress().GetRead()), int(m.GetProgress().GetFacts()))
		}
	}
	return nil, nil, errors.New("the report is incomplete: try again")
}

// save checks every name before it writes the first file, and returns the paths.
func (c *adminReportCommand) save(files []report.File) (paths []string, err error) {
	for _, f := range files {
		if !strings.HasPrefix(f.Name, "report") || filepath.Base(f.Name) != f.Name {
			return nil, fmt.Errorf("the gateway sent the unexpected file name %.80q: check --gateway", f.Name)
		}
		if err := c.file(f.Name).CheckFree(); err != nil {
			return nil, err
		}
	}
	for _, f := range files {
		out := c.file(f.Name)
		if err := out.Create(func(w io.Writer) error { _, err := w.Write(f.Content); return err }); err != nil {
			return nil, err
		}
		paths = append(paths, out.Out)
	}
	return paths, nil
}

func printReport(s *cmdutil.Env, paths []string, figures []report.Figure) error {
	if s.Output == "json" {
		object := map[string]any{"files": paths}
		for _, f := range figures {
			object[f.Name] = f.Value
		}
		return s.PrintJSON(object)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	for _, f := range figures {
		fmt.Fprintf(w, "%s\t%d\n", strings.ReplaceAll(f.Name, "_", " "), f.Value)
	}
	for _, path := range paths {
		fmt.Fprintf(w, "file\t%s\n", path)
	}
	return w.Flush()
}
