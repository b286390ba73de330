package invitecmd

import (
	"fmt"
	"strconv"
	"strings"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/organiser/attendees/match"
)

// withdrawals counts the links that --sync stops.
type withdrawals struct {
	working                    int // the directory's links before the run, apart from anonymous ones
	cancelled, missing, moving []*step
}

func (p *plan) withdrawals() (w withdrawals) {
	for _, st := range p.steps {
		if st.Import > 0 && !st.Anonymous && st.state() != match.StateCancelled {
			w.working++
		}
		switch {
		case st.cancel && st.reason == reasonMissing:
			w.missing = append(w.missing, st)
		case st.cancel:
			w.cancelled = append(w.cancelled, st)
		case st.replace && st.Next == "":
			w.moving = append(w.moving, st)
		}
	}
	return w
}

// filterWarning returns a warning if the list lacks so many people that it is probably not the whole list.
func (w withdrawals) filterWarning() string {
	if len(w.missing) < 2 || 10*len(w.missing) < w.working {
		return ""
	}
	return fmt.Sprintf("The list lacks %d of the directory's %d invitations. Was the export filtered, or is it the wrong file? "+
		"Importing the full list reinstates the same links.", len(w.missing), w.working)
}

// confirm asks before links are stopped. If the export looks filtered, the answer is the number of missing people instead of "yes".
func (w withdrawals) confirm(s *cmdutil.Env, attendees int, yes bool) error {
	const some = 5
	if len(w.cancelled)+len(w.missing)+len(w.moving) == 0 {
		return nil
	}
	var text strings.Builder
	fmt.Fprintf(&text, "Attendees in the list: %d. Invitations in the directory: %d.\n", attendees, w.working)
	for _, group := range []struct {
		title string
		steps []*step
	}{
		{"To cancel, because the ticket is cancelled or has a new holder", w.cancelled},
		{"To cancel, because they are not in the list", w.missing},
		{"To get a new link, because the address has changed", w.moving},
	} {
		if len(group.steps) > 0 {
			fmt.Fprintf(&text, "%s: %d\n", group.title, len(group.steps))
		}
		for _, st := range group.steps[:min(some, len(group.steps))] {
			fmt.Fprintf(&text, "  %s\n", Describe(st.was))
		}
		if len(group.steps) > some {
			fmt.Fprintf(&text, "  and %d more, which --dry-run --output json lists\n", len(group.steps)-some)
		}
	}
	word := "yes"
	if warning := w.filterWarning(); warning != "" {
		word = strconv.Itoa(len(w.missing))
		fmt.Fprintln(&text, warning)
	}
	return cmdutil.YesFlag{Yes: yes}.Confirm(s, text.String()+"Their current links and slips will stop working.", word)
}
