// Package badgecmd implements "pinfold admin badges", which creates printable badges.
//
// The command first saves the new badge ids in its output directory, then uploads them to a gateway, and only then writes the files to
// print. Restoring an older backup can lose uploaded ids. The command can then upload the saved ids again, so that printed badges keep
// working.
package badgecmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/i18n"
	"pinfold/internal/input/table"
	"pinfold/internal/organiser/sheets"
)

// Flags are the command's flags, apart from those that reach the gateway.
type Flags struct {
	Out      string `help:"Directory for the badges, the buttons and badges.csv. Use the same directory every time." required:"" type:"path" placeholder:"DIR" env:"-"`
	Count    int    `help:"Create blank badges until the directory has N of them, including those that were claimed or disabled." placeholder:"N" env:"-"`
	Language string `help:"Language of the badges, such as fr or zh. The default is the directory's previous language, or en." placeholder:"CODE" env:"-"`
}

// Validate implements kong.Validatable.
func (f *Flags) Validate() error {
	switch {
	case f.Count < 0 || f.Count > table.MaxRows:
		return fmt.Errorf("--count=%d: want 0 to %d", f.Count, table.MaxRows)
	case f.Language != "" && !slices.Contains(i18n.Languages(), f.Language):
		return fmt.Errorf("--language=%.80q: want one of %s", f.Language, strings.Join(i18n.Languages(), ", "))
	}
	return nil
}

// Print gives each invitation a badge, brings the output directory up to date, and prints a report.
func (f *Flags) Print(s *cmdutil.Env, g invitecmd.Gateway) error {
	g.AllowClosed = true // the files must still lose the names of those who are erased afterwards
	r, err := f.run(s, gateway{g})
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	return r.print(s)
}

var errNobody = errors.New(`the event has no invitations yet: run "pinfold admin invite" first, or give --count N for blank badges`)

func (f *Flags) run(s *cmdutil.Env, g gateway) (*report, error) {
	e, err := g.Event(s)
	if err != nil {
		return nil, err
	}
	if e.URL == "" {
		return nil, invitecmd.ErrNoURL
	}
	lock, err := layout.Lock(s, f.Out)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	l, err := loadLedger(f.Out, e)
	if err != nil {
		return nil, err
	}
	l.Language = cmp.Or(f.Language, l.Language, "en")

	// Uploading the whole ledger restores what a backup lacked, and reveals what was disabled or claimed since the last run.
	if err := g.upload(s, l.entries); err != nil {
		return nil, err
	}
	holders, err := g.holders(s)
	if err != nil {
		return nil, err
	}
	if len(holders) == 0 && len(l.entries) == 0 && f.Count == 0 {
		return nil, errNobody
	}
	if moved := l.relink(holders); len(moved) > 0 {
		if err := l.save(f.Out); err != nil {
			return nil, err
		}
		if err := g.upload(s, moved); err != nil {
			return nil, err
		}
	}
	p := l.plan(holders, f.Count)
	if err := l.save(f.Out); err != nil {
		return nil, err
	}
	r, err := f.finish(s, g, e, l, p)
	if err != nil {
		return nil, fmt.Errorf("%w; no link is lost: run the same command again to finish", cmdutil.Interrupted(err))
	}
	return r, nil
}

// finish uploads the new badges, which the saved ledger has, and writes the outputs.
func (f *Flags) finish(s *cmdutil.Env, g gateway, e invitecmd.Event, l *ledger, p *plan) (*report, error) {
	if err := g.upload(s, p.added); err != nil {
		return nil, err
	}
	items := p.items(l.Language)
	artwork, err := g.artwork(s, items)
	if err != nil {
		return nil, err
	}
	if err := writeOutputs(s, f.Out, e.URL, sheets.Options{Look: e.Look, Artwork: artwork, Language: l.Language}, items); err != nil {
		return nil, err
	}
	r := newReport(f.Out, e, l, p, items)
	if r.New+len(r.Changed) > 0 {
		l.Runs++
		r.Newcomers = layout.RunDirectory(f.Out, l.Runs)
	}
	return r, l.save(f.Out)
}
