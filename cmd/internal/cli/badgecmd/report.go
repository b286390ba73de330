package badgecmd

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/social/badge"
)

// report is the result of a run.
type report struct {
	New      int `json:"new"`
	Existing int `json:"existing"`
	Restored int `json:"restored"` // existing badges that the gateway had lost
	Blank    int `json:"blank"`    // new and existing badges that nobody has claimed
	Claimed  int `json:"claimed"`  // existing badges that were blank
	Unnamed  int `json:"unnamed"`  // invitations without a name, which get blank badges

	Changed           []person `json:"changed"`            // people whose badge must be printed again
	Cancelled         int      `json:"cancelled"`          // badges that are left out because their invitation is cancelled
	Disabled          int      `json:"disabled"`           // badges of the directory that no longer work
	WithoutBadge      []person `json:"without_badge"`      // people whose badges are all disabled
	MissingInvitation int      `json:"missing_invitation"` // badges whose invitation a restore has lost
	Closed            int      `json:"closed"`             // badges that were not created, because the event is over
	Warnings          []string `json:"warnings"`

	Directory string `json:"directory"`
	Newcomers string `json:"newcomers,omitempty"` // the directory with only the new and corrected badges
}

type person struct {
	ID string `json:"id"` // of the invitation
	attendees.Details
}

func newReport(dir string, e invitecmd.Event, l *ledger, p *plan, items []item) *report {
	r := &report{Directory: dir, Unnamed: p.unnamed, Cancelled: p.cancelled, Changed: []person{}, WithoutBadge: []person{}, Warnings: append([]string{}, eventWarnings(e)...)}
	for _, i := range items {
		if l.isNew(i.entry) {
			r.New++
		} else {
			r.Existing++
		}
		if i.Reprint > l.Runs {
			r.Changed = append(r.Changed, person{i.Invitation, attendees.Details{Name: i.holder.GetName(), Organisation: i.holder.GetOrganisation()}})
		}
		if i.outcome == taken {
			r.Claimed++
		} else if i.Invitation == "" {
			r.Blank++
		}
	}
	for _, one := range l.entries {
		switch {
		case one.Disabled:
			r.Disabled++
		case one.outcome == noInvitation:
			r.MissingInvitation++
		case one.outcome == closed:
			r.Closed++
		case one.outcome == created && !l.isNew(one):
			r.Restored++
		}
	}
	for _, h := range p.without {
		r.WithoutBadge = append(r.WithoutBadge, person{h.GetInvitation(), attendees.Details{Name: h.GetName(), Organisation: h.GetOrganisation()}})
	}
	slices.SortStableFunc(r.WithoutBadge, func(a, b person) int { return cmp.Compare(a.Name, b.Name) })
	if r.MissingInvitation > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("Badges that do not work, because the gateway lacks their invitations: %d. "+
			"After a restore, run 'pinfold admin invite' again, and then this command. Namesakes in one organisation may get new badges.", r.MissingInvitation))
	}
	if r.Closed > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("Badges that were not created, because the event no longer accepts taps: %d. "+
			`To extend it, change "closes" in the rules file, and run: pinfold admin rules FILE`, r.Closed))
	}
	for _, id := range p.revived {
		r.Warnings = append(r.Warnings, fmt.Sprintf("A disabled badge works again after a restore. To disable it, run: pinfold admin revoke badge %s", id))
	}
	return r
}

// eventWarnings warns of settings that would make the badges or tags useless.
func eventWarnings(e invitecmd.Event) []string {
	// An NTAG213's user memory also holds a lock control block (5 bytes), the message's type and length (2), the record's header (4), a code
	// for the link's scheme (1) and a terminator (1).
	const tagBytes, framing = 144, 13
	warnings := e.LinkWarnings()
	if !e.QRTaps {
		warnings = append(warnings, `Scanning a badge makes no friendship, because the rules do not enable QR taps. `+
			`Set "qr_taps": true in the rules file, and run: pinfold admin rules FILE`)
	}
	if _, rest, _ := strings.Cut(badge.ID{}.Link(e.URL), "://"); framing+len(rest) > tagBytes {
		warnings = append(warnings, fmt.Sprintf("A link needs %d bytes on an NFC tag, and an NTAG213 holds %d. "+
			"Use a shorter public URL, or order NTAG215 tags.", framing+len(rest), tagBytes))
	}
	return warnings
}

func (r *report) print(s *cmdutil.Env) error {
	if s.Output == "json" {
		return s.PrintJSON(r)
	}
	w := bufio.NewWriter(s.Stdout)
	printPeople(w, "Badges with another name or organisation", "Their links are the same. Print them again, and destroy the earlier prints.", r.Changed)
	printPeople(w, "People whose badge was disabled and not replaced", "The help desk can print a new badge for each of them.", r.WithoutBadge)
	for _, warning := range r.Warnings {
		fmt.Fprintf(w, "%s\n\n", warning)
	}
	fmt.Fprintf(w, "Badges: %d new, %d existing.\n", r.New, r.Existing)
	for _, line := range []struct {
		format string
		n      int
	}{
		{"Blank, for anyone to claim: %d.\n", r.Blank},
		{"Invitations without a name, whose holders claim a blank badge: %d.\n", r.Unnamed},
		{"Blank badges that were claimed, and are not printed again: %d.\n", r.Claimed},
		{"Left out of the files, because the invitation is cancelled: %d.\n", r.Cancelled},
		{"Disabled, and left out of the files: %d.\n", r.Disabled},
		{"Missing from the gateway, and stored again with the same links: %d.\n", r.Restored},
	} {
		if line.n > 0 {
			fmt.Fprintf(w, line.format, line.n)
		}
	}
	if r.New+r.Existing == 0 {
		fmt.Fprintf(w, "%s has no badges to print.\n", r.Directory)
		return w.Flush()
	}
	fmt.Fprintf(w, "To print for everyone: open a badges or buttons file in %s with a browser, and print at 100%% scale.\n", r.Directory)
	fmt.Fprintf(w, "To order NFC tags: %s in the same directory.\n", tableName)
	if r.Newcomers != "" && r.Newcomers != r.Directory {
		fmt.Fprintf(w, "For only the new and corrected badges: the files in %s\n", r.Newcomers)
	}
	return w.Flush()
}

func printPeople(w io.Writer, title, advice string, people []person) {
	const most = 10
	if len(people) == 0 {
		return
	}
	fmt.Fprintf(w, "%s: %d\n", title, len(people))
	for _, p := range people[:min(most, len(people))] {
		fmt.Fprintf(w, "  %s (ID %s)\n", invitecmd.Describe(p.Details), p.ID)
	}
	if len(people) > most {
		fmt.Fprintf(w, "  and %d more, which --output json lists\n", len(people)-most)
	}
	fmt.Fprintf(w, "%s\n\n", advice)
}
