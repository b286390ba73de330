package invitecmd

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"

	"pinfold/internal/attendees"
	"pinfold/internal/cli/cmdutil"
)

// report is the result of an import. In a dry run it says what would happen.
type report struct {
	DryRun    bool                `json:"dry_run"`
	Sheet     string              `json:"sheet,omitempty"`
	Columns   []attendees.Column  `json:"columns"`
	Attendees int                 `json:"attendees"` // rows that were not skipped
	Sample    []attendees.Details `json:"sample,omitempty"`
	Skipped   []attendees.Skipped `json:"skipped"`
	Warnings  []string            `json:"warnings"`

	Compared bool `json:"compared"` // false if a dry run did not reach the gateway; the rest is then empty
	New      int  `json:"new"`
	Existing int  `json:"existing"`
	Restored int  `json:"restored"` // existing invitations that the gateway had lost

	OtherCode []person `json:"other_code"` // invited, but the valid link is not in the directory
	Removed   []int    `json:"removed"`    // lines of people who were revoked or erased
	Changed   []person `json:"changed"`
	Cancelled []person `json:"cancelled"` // still invited
	Unlisted  []person `json:"unlisted"`  // still invited

	Directory string `json:"directory,omitempty"`
	Newcomers string `json:"newcomers,omitempty"` // the directory with only the new invitations
}

type person struct {
	Line int    `json:"line,omitempty"`
	ID   string `json:"id,omitempty"`
	attendees.Details
}

func newReport(list *attendees.List, dryRun bool) *report {
	const sampleSize = 3
	r := &report{
		DryRun: dryRun, Sheet: list.Sheet, Attendees: len(list.Attendees), Columns: append([]attendees.Column{}, list.Columns...),
		Skipped: append([]attendees.Skipped{}, list.Skipped...), Warnings: append([]string{}, list.Warnings...),
		OtherCode: []person{}, Removed: []int{}, Changed: []person{}, Cancelled: []person{}, Unlisted: []person{},
	}
	for i := 0; dryRun && i < min(sampleSize, len(list.Attendees)); i++ {
		r.Sample = append(r.Sample, list.Attendees[i].Details)
	}
	return r
}

// LinkWarnings warns of links that work only on the server's own machine.
func (e Event) LinkWarnings() []string {
	if u, err := url.Parse(e.URL); err == nil && (u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()) {
		return []string{fmt.Sprintf("The links point to %s, which phones cannot open. Before you mail or print them, "+
			"set the real address (PINFOLD_DOMAIN in pinfold-event.env, or --public-url), restart the server and run this command again.", e.URL)}
	}
	return nil
}

// add records the outcomes of the upload.
func (r *report) add(l *ledger, p *plan) {
	r.Compared = true
	lines := map[*entry]int{}
	for _, m := range p.coming {
		lines[m.entry] = m.Line
		if m.entry.Removed {
			r.Removed = append(r.Removed, m.Line)
		} else if m.changed && !l.isNew(m.entry) {
			r.Changed = append(r.Changed, person{m.Line, m.entry.ID, m.Details})
		}
	}
	for _, m := range p.cancelled {
		if e := m.entry; e != nil && !e.Removed && (e.Import > 0 || e.outcome == otherCode) {
			lines[e] = m.Line
			r.Cancelled = append(r.Cancelled, person{m.Line, e.ID, m.Details})
		}
	}
	for _, a := range p.invitedElsewhere {
		r.Cancelled = append(r.Cancelled, person{Line: a.Line, Details: a.Details})
	}
	for _, e := range l.entries {
		switch {
		case e.Removed:
			continue
		case e.outcome == otherCode:
			r.OtherCode = append(r.OtherCode, person{lines[e], e.ID, e.Details})
		case l.isNew(e):
			r.New++
		case e.outcome == created:
			r.Restored++
			fallthrough
		default:
			r.Existing++
		}
		if lines[e] == 0 && !e.Anonymous && len(r.Columns) > 0 {
			r.Unlisted = append(r.Unlisted, person{ID: e.ID, Details: e.Details})
		}
	}
	r.warnOfRepeats(l, lines)
}

// warnOfRepeats warns of newcomers who look like someone from an earlier list. That happens with exports from two ticketing systems.
func (r *report) warnOfRepeats(l *ledger, lines map[*entry]int) {
	key := func(d attendees.Details) [2]string { return [2]string{attendees.Fold(d.Name), attendees.Fold(d.Email)} }
	earlier := map[[2]string]bool{}
	for _, p := range r.Unlisted {
		earlier[key(p.Details)] = p.Email != ""
	}
	var repeats []int
	for _, e := range l.entries {
		if e.outcome == created && lines[e] != 0 && earlier[key(e.Details)] {
			repeats = append(repeats, lines[e])
		}
	}
	if len(repeats) > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("Newcomers with the name and email address of an earlier invitation, but another ticket: %d, "+
			"the first on line %d. Each has two invitations. Revoke one of them if it is the same person.", len(repeats), slices.Min(repeats)))
	}
}

func (r *report) print(s *cmdutil.Env) error {
	if s.Output == "json" {
		return s.PrintJSON(r)
	}
	w := bufio.NewWriter(s.Stdout)
	r.printList(w)
	r.printPeople(w)
	for _, warning := range r.Warnings {
		fmt.Fprintf(w, "%s\n\n", warning)
	}
	r.printSummary(w)
	return w.Flush()
}

// printList says how the list was read.
func (r *report) printList(w io.Writer) {
	if len(r.Columns) == 0 {
		return
	}
	if r.Sheet != "" {
		fmt.Fprintf(w, "Sheet: %s\n", r.Sheet)
	}
	fmt.Fprintln(w, "Columns:")
	for _, c := range r.Columns {
		fmt.Fprintf(w, "  %-12s  %s\n", c.Field, cmp.Or(c.Header, fmt.Sprint("column ", c.Number)))
	}
	fmt.Fprintf(w, "\nAttendees: %d\n", r.Attendees)
	for _, d := range r.Sample {
		fmt.Fprintf(w, "  %s\n", Describe(d))
	}
	if len(r.Sample) > 0 && len(r.Sample) < r.Attendees {
		fmt.Fprintln(w, "  ...")
	}
	fmt.Fprintf(w, "Skipped rows: %d\n", len(r.Skipped))
	for _, skipped := range r.Skipped {
		fmt.Fprintf(w, "  line %d: %s\n", skipped.Line, skipped.Reason)
	}
	fmt.Fprintln(w)
}

// printPeople lists the invitations that may need the organiser's attention.
func (r *report) printPeople(w io.Writer) {
	const some = 10
	section := func(title, advice string, people []person, most int) {
		if len(people) == 0 {
			return
		}
		fmt.Fprintf(w, "%s: %d\n", title, len(people))
		for _, p := range people[:min(most, len(people))] {
			fmt.Fprintf(w, "  %s\n", p)
		}
		if len(people) > most {
			fmt.Fprintf(w, "  and %d more, which --output json lists\n", len(people)-most)
		}
		fmt.Fprintf(w, "%s\n\n", advice)
	}
	const revoke = "Their links work until you run: pinfold admin revoke invitation ID|NAME"
	section("Invited earlier, and now cancelled", revoke, r.Cancelled, len(r.Cancelled))
	section("Invited earlier, and not in this list", revoke, r.Unlisted, some)
	section("Name or email address changed", "The files have the new details and the same links. The help desk still finds the earlier details.", r.Changed, some)
	section("Reissued, or invited from the board or another directory",
		"Their links are not in this directory. To get the files of an earlier import, pass its directory as --out.\n"+
			"To replace one person's link, which stops their old slip from working, run: pinfold admin reissue ID|NAME", r.OtherCode, some)
	if len(r.Removed) > 0 {
		fmt.Fprintf(w, "Revoked or erased, and not invited again: %d\n", len(r.Removed))
		for _, line := range r.Removed {
			fmt.Fprintf(w, "  line %d\n", line)
		}
		fmt.Fprintln(w)
	}
}

func (r *report) printSummary(w io.Writer) {
	if r.Compared {
		fmt.Fprintf(w, "Invitations: %d new, %d from earlier imports.\n", r.New, r.Existing)
	}
	if r.Restored > 0 {
		fmt.Fprintf(w, "Missing from the gateway, and stored again with the same links: %d.\n", r.Restored)
	}
	if r.DryRun {
		fmt.Fprintln(w, "This was a dry run: nothing was stored or written.")
		return
	}
	if r.New+r.Existing+r.Restored == 0 {
		fmt.Fprintf(w, "%s has no links to mail or print.\n", r.Directory)
		return
	}
	fmt.Fprintf(w, "To mail or print for everyone: %s and the slips in %s\n", attendees.FileName, r.Directory)
	if r.Newcomers != "" && r.Newcomers != r.Directory {
		fmt.Fprintf(w, "For only the newcomers: the files in %s\n", r.Newcomers)
	}
	fmt.Fprintln(w, "These files let anyone join as any attendee. Keep them private, and delete them after the event.")
}

func (p person) String() string {
	text := Describe(p.Details)
	if p.Line > 0 {
		text = fmt.Sprintf("line %d: %s", p.Line, text)
	}
	if p.ID != "" {
		text += " (ID " + p.ID + ")"
	}
	return text
}

// Describe returns an invitation's details on one line.
func Describe(d attendees.Details) string {
	parts := slices.DeleteFunc([]string{d.Name, d.Organisation, d.Email, d.Ticket}, func(part string) bool { return part == "" })
	return cmp.Or(strings.Join(parts, ", "), "anonymous")
}
