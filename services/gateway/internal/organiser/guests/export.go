package guests

import (
	"cmp"
	"io"
	"strings"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/brand"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// originWords has the status of each wearer without an invitation.
var originWords = map[gatewayv1.GuestOrigin]string{
	guestlist.ByPoster:      "joined by poster",
	guestlist.ByCode:        "joined with a code",
	guestlist.ByHardwarePin: "joined with a hardware pin",
	guestlist.Erased:        "joined and erased",
}

// writeList writes guests.csv.
func writeList(w io.Writer, e *brand.Event, rows []*guestlist.Row) error {
	file, err := table.NewFile(w, "name", "email", "organisation", "ticket", "team", "lists", "status", "mail")
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := file.Write(cmp.Or(r.Name, r.PublicName), r.Email, r.Organisation, r.Ticket, teamName(e, r.Organisation), strings.Join(r.Lists, ", "),
			cmp.Or(originWords[r.Origin], stateWords(r.State.String())), stateWords(r.MailState.String())); err != nil {
			return err
		}
	}
	return file.Flush()
}

// stateWords turns a name such as MAIL_STATE_NOT_SENT into "not sent".
func stateWords(name string) string {
	_, state, _ := strings.Cut(name, "_STATE_")
	return strings.ToLower(strings.ReplaceAll(state, "_", " "))
}
