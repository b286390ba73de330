package admincmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/organiser/attendees"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// foundInvitation is an invitation as the admin commands report it.
type foundInvitation struct {
	ID string `json:"id"`
	attendees.Details
	Joined    bool   `json:"joined"`
	Wearer    string `json:"wearer,omitempty"`
	Created   int64  `json:"created_ms"`
	Cancelled bool   `json:"cancelled"`
}

func (i foundInvitation) String() string {
	if i.Details == (attendees.Details{}) {
		return i.ID
	}
	return fmt.Sprintf("%s (%s)", i.ID, invitecmd.Describe(i.Details))
}

// foundInvitations is the result of a search.
type foundInvitations struct {
	Invitations []foundInvitation `json:"invitations"`
	Total       int               `json:"total"` // includes the matches that the gateway did not return
}

// findInvitations returns the gRPC error of the call unchanged.
func findInvitations(ctx context.Context, o *client.Operator, request gatewayv1.FindInvitationsRequest_builder) (foundInvitations, error) {
	response, err := gatewayv1.NewInvitationServiceClient(o).FindInvitations(ctx, request.Build())
	found := foundInvitations{Invitations: []foundInvitation{}, Total: int(response.GetTotal())}
	for _, i := range response.GetInvitations() {
		found.Invitations = append(found.Invitations, foundInvitation{
			ID: i.GetId(), Details: attendees.DetailsOf(i.GetAttendee()), Joined: i.GetWearer() != "", Wearer: i.GetWearer(), Created: i.GetCreatedMs(),
			Cancelled: i.GetCancelled(),
		})
	}
	return found, err
}

// search returns the invitations that match some words. No match is an error.
func (f operatorFlags) search(s *cmdutil.Env, words []string) (found foundInvitations, err error) {
	err = f.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		found, err = findInvitations(ctx, o, gatewayv1.FindInvitationsRequest_builder{Query: strings.Join(words, " ")})
		return invitecmd.CallError(err)
	})
	if err == nil && len(found.Invitations) == 0 {
		err = errNoInvitation
	}
	return found, err
}

// errNoInvitation omits the words, which may be a mistyped code.
var errNoInvitation = errors.New("no invitation matches: try part of the name, email address or ticket reference; revoked invitations are never found")

func (f foundInvitations) print(to io.Writer) error {
	w := tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "invitation\tjoined\twearer\tticket\temail\torganisation\tname")
	for _, i := range f.Invitations {
		cells := []string{i.ID, cmdutil.YesNo(i.Joined), i.Wearer, i.Ticket, i.Email, i.Organisation, i.Name}
		if i.Cancelled {
			cells[1] = "cancelled"
		}
		for n, cell := range cells {
			cells[n] = cmp.Or(strings.Join(strings.Fields(cell), " "), "-")
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	if slices.ContainsFunc(f.Invitations, func(i foundInvitation) bool { return i.Cancelled }) {
		fmt.Fprintln(w, "An import has cancelled the invitations marked so, and their links do not work. 'pinfold admin reissue' reinstates one with a new link.")
	}
	if more := f.Total - len(f.Invitations); more > 0 {
		fmt.Fprintf(w, "%d more match: add a word to narrow the search.\n", more)
	}
	return w.Flush()
}

// checkWords refuses an empty search, as from an unset shell variable.
func checkWords(words []string) error {
	if strings.TrimSpace(strings.Join(words, "")) == "" {
		return errors.New("give an ID, a name, an email address or a ticket reference")
	}
	return nil
}
