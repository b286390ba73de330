package invitecmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/attendees"
	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/file"
	"pinfold/internal/slips"
)

// output is a file to write.
type output struct {
	path  string
	write func(io.Writer) error
}

// writeOutputs writes the files for everyone, and for the newcomers of each later import. Only confirmed codes appear in them.
func writeOutputs(s *cmdutil.Env, dir string, l *ledger, e event) error {
	groups := map[string][]*entry{dir: nil}
	for _, one := range l.entries {
		if one.Import > 0 {
			groups[dir] = append(groups[dir], one)
		}
		if one.Import > 1 {
			sub := importDirectory(dir, one.Import)
			groups[sub] = append(groups[sub], one)
		}
	}
	var outputs []output
	current := map[string]bool{}
	for path, entries := range groups {
		if err := os.MkdirAll(path, 0o700); err != nil {
			return err
		}
		current[path] = true
		for _, o := range outputsOf(path, entries, e, l.Language) {
			outputs, current[o.path] = append(outputs, o), true
		}
	}
	if err := removeStale(dir, current); err != nil {
		return err
	}
	return writeAll(s, outputs)
}

// outputsOf returns the table and the slips of some entries.
func outputsOf(dir string, entries []*entry, e event, language string) []output {
	link := func(one *entry) string { return e.url + "/#pin=" + one.Code }
	outputs := []output{{filepath.Join(dir, attendees.FileName), func(w io.Writer) error {
		rows := make([]attendees.Invitation, len(entries))
		for i, one := range entries {
			rows[i] = attendees.Invitation{Details: one.Details, ID: one.ID, Code: one.Code, Link: link(one)}
		}
		return attendees.WriteCSV(w, rows)
	}}}
	for part, some := range slices.Collect(slices.Chunk(entries, slips.PerFile)) {
		for _, paper := range []slips.Paper{slips.A4, slips.Letter} {
			outputs = append(outputs, output{filepath.Join(dir, slips.FileName(paper, part, len(entries))), func(w io.Writer) error {
				list := make([]slips.Slip, len(some))
				for i, one := range some {
					list[i] = slips.Slip{Name: one.Name, Organisation: one.Organisation, Ticket: one.Ticket, Code: one.Code, Link: link(one), Movable: one.Movable}
					if one.Name == "" { // the slip must still reach the right person
						list[i].Name = one.Email
					}
				}
				return slips.Write(w, e.look, paper, language, list)
			}})
		}
	}
	return outputs
}

// writeAll writes each file atomically. It writes several at once, because encoding QR codes takes most of an import's time.
func writeAll(s *cmdutil.Env, outputs []output) error {
	const mostWriters = 8
	writers, ctx := errgroup.WithContext(s.Ctx)
	writers.SetLimit(min(runtime.GOMAXPROCS(0), mostWriters))
	var mu sync.Mutex
	done, progress := 0, s.ProgressBar("files")
	for _, o := range outputs {
		writers.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := file.Replace(o.path, 0o600, o.write); err != nil {
				return fmt.Errorf("write %s (close it if another program has it open): %w", o.path, err)
			}
			mu.Lock()
			defer mu.Unlock()
			if done++; progress != nil {
				progress(done, len(outputs))
			}
			return nil
		})
	}
	return writers.Wait()
}
