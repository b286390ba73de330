// Package invitecmd implements "pinfold admin invite", which imports an attendee list and creates invitations.
//
// A gateway stores only hashes of join codes, so the command's output directory has the only copy of the codes. To avoid losing a code,
// each import saves the new codes there first. It then uploads the codes and any changes to existing invitations. Only then does it write
// the files to mail and print.
package invitecmd

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/input/table"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/slips"
)

// Flags are the arguments and flags of an import, apart from those that reach the gateway.
type Flags struct {
	File     string   `arg:"" optional:"" help:"Attendee list in CSV or xlsx: an export from a ticketing service or form tool, or your own list with names or email addresses." type:"path" placeholder:"FILE"`
	Out      string   `help:"Directory for the links and slips. Use the same directory for every import. Its files let anyone join as any attendee." type:"path" placeholder:"DIR" env:"-"`
	Count    int      `help:"Create anonymous invitations until the directory has N of them." placeholder:"N" env:"-"`
	Column   []string `help:"Choose a column, by header or number, instead of detecting it. FIELD is name, first-name, last-name, email, organisation, ticket, id or status. An empty HEADER ignores the field. Repeatable." sep:"none" placeholder:"FIELD=HEADER" env:"-"`
	Sheet    string   `help:"Sheet of the workbook to read. By default it is chosen by its name and its columns." placeholder:"NAME" env:"-"`
	Status   []string `help:"Skip or invite the rows with a status value, for example Maybe=skip or Waitlist=invite. Repeatable." sep:"none" placeholder:"VALUE=ACTION" env:"-"`
	Language string   `help:"Language of the slips: en, fr or ja. The default is the directory's previous language, or en." placeholder:"CODE" env:"-"`
	Sync     bool     `help:"Also cancel the directory's unused invitations whose tickets are cancelled or not in the list, and replace the links of changed addresses. Importing a ticket again reinstates its link." env:"-"`
	Yes      bool     `help:"With --sync, do not ask for confirmation." env:"-"`
	DryRun   bool     `help:"Report what the import would do, without storing or writing anything." env:"-"`
}

// Validate implements kong.Validatable.
func (f *Flags) Validate() error {
	switch {
	case f.Count < 0 || f.Count > table.MaxRows:
		return fmt.Errorf("--count=%d: want 1 to %d", f.Count, table.MaxRows)
	case f.File == "" && f.Count == 0:
		return errors.New("give an attendee list, or --count N for anonymous invitations")
	case f.Sync && f.File == "":
		return errors.New("--sync needs the attendee list to compare the directory with")
	case f.Out == "" && (f.Sync || !f.DryRun):
		return errors.New("give --out DIR, the directory for the links and slips")
	case f.Language != "" && !slices.Contains(slips.Languages(), f.Language):
		return fmt.Errorf("--language=%.80q: want one of %s", f.Language, strings.Join(slips.Languages(), ", "))
	}
	_, err := f.options()
	return err
}

func (f *Flags) options() (attendees.Options, error) {
	columns, columnErr := attendees.ParseOverrides(f.Column)
	statuses, statusErr := attendees.ParseStatuses(f.Status)
	return attendees.Options{Columns: columns, Sheet: f.Sheet, Statuses: statuses}, cmp.Or(columnErr, statusErr)
}

// Import invites the attendees, brings the output directory up to date, and prints a report.
func (f *Flags) Import(s *cmdutil.Env, g Gateway) error {
	list, err := f.read()
	if err != nil {
		return err
	}
	r := newReport(list, f.DryRun, f.Sync)
	if f.File != "" && len(list.Attendees) == 0 {
		return cmp.Or(r.print(s), errNobody(f.File, list))
	}
	if f.DryRun {
		err = f.preview(s, g, list, r)
	} else {
		err = f.apply(s, g, list, r)
	}
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	return r.print(s)
}

// errNobody explains a list without attendees. It is more likely misread than right, so it changes nothing.
func errNobody(path string, list *attendees.List) error {
	cause := "it has no rows"
	if len(list.Skipped) > 0 {
		cause = fmt.Sprintf("every row is skipped (line %d: %s)", list.Skipped[0].Line, list.Skipped[0].Reason)
	}
	return fmt.Errorf("%s has nobody to invite, so nothing was changed: %s: check the export, or use --status or --column", path, cause)
}

func (f *Flags) read() (*attendees.List, error) {
	if f.File == "" {
		return &attendees.List{}, nil
	}
	opts, err := f.options()
	if err != nil {
		return nil, err
	}
	return attendees.Read(f.File, opts)
}

// ErrNoURL reports an [Event] without a URL.
var ErrNoURL = errors.New("the gateway has no public URL, so links and QR codes cannot be made: " +
	"restart it with --public-url, set to the address that attendees will open")

// preview is a dry run. Without a gateway it still reports on the list, so that a list can be checked before the event is set up.
func (f *Flags) preview(s *cmdutil.Env, g Gateway, list *attendees.List, r *report) error {
	e, err := g.Event(s)
	if err != nil {
		r.Warnings = append(r.Warnings, fmt.Sprintf("The list was not compared with the event's invitations: %v", err))
		return s.Ctx.Err()
	}
	if e.URL == "" {
		r.Warnings = append(r.Warnings, fmt.Sprintf("The import would fail: %v", ErrNoURL))
	}
	r.Warnings = append(r.Warnings, e.LinkWarnings()...)
	l := &ledger{}
	if f.Out != "" {
		if l, err = loadLedger(f.Out, e); err != nil {
			return err
		}
	}
	p, err := f.plan(s, g, e, l, list, r)
	if err != nil {
		return err
	}
	p.prepare()
	return g.carryOut(s, l, p, r)
}

// plan decides what to do. It changes the ledger only in memory.
func (f *Flags) plan(s *cmdutil.Env, g Gateway, e Event, l *ledger, list *attendees.List, r *report) (*plan, error) {
	v, err := g.survey(s, l, list, e.Epoch)
	if err != nil {
		return nil, err
	}
	if v.outdated && f.Sync {
		return nil, fmt.Errorf("--sync: %w", errOutdated)
	}
	if f.File == "" {
		v.Missing = nil
	}
	p := newPlan(l, v, f.Count, f.Sync, e.Epoch)
	if err := g.dropUnwanted(s, l, p); err != nil {
		return nil, err
	}
	if warning := p.withdrawals().filterWarning(); warning != "" {
		r.Warnings = append(r.Warnings, warning)
	}
	return p, nil
}

// carryOut brings the gateway and the ledger in memory up to date, and fills in the report.
func (g Gateway) carryOut(s *cmdutil.Env, l *ledger, p *plan, r *report) error {
	if err := g.upload(s, l, r.DryRun); err != nil {
		return err
	}
	if err := g.update(s, p, r.DryRun); err != nil {
		return err
	}
	l.number()
	r.add(l, p)
	return nil
}

func (f *Flags) apply(s *cmdutil.Env, g Gateway, list *attendees.List, r *report) error {
	e, err := g.Event(s)
	if err != nil {
		return err
	}
	if e.URL == "" {
		return ErrNoURL
	}
	r.Warnings = append(r.Warnings, e.LinkWarnings()...)
	lock, err := layout.Lock(s, f.Out)
	if err != nil {
		return err
	}
	defer lock.Close()
	l, err := loadLedger(f.Out, e)
	if err != nil {
		return err
	}
	l.Language = cmp.Or(f.Language, l.Language, "en")
	p, err := f.plan(s, g, e, l, list, r)
	if err != nil {
		return err
	}
	if err := p.withdrawals().confirm(s, len(list.Attendees), f.Yes); err != nil {
		return err
	}
	p.prepare()
	l.Unfinished = true
	if err := l.save(f.Out); err != nil {
		return err
	}
	err = g.carryOut(s, l, p, r)
	if err == nil {
		err = l.save(f.Out)
	}
	if err == nil {
		err = writeOutputs(s, f.Out, l, e)
	}
	if err == nil {
		r.Directory, r.Newcomers = f.Out, l.finishImport(f.Out)
		err = l.save(f.Out)
	}
	if err != nil {
		return fmt.Errorf("%w; no link is lost: run the same command again to finish", cmdutil.Interrupted(err))
	}
	return nil
}
