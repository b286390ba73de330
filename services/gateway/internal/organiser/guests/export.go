package guests

import (
	"io"
	"strings"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/brand"
	"pinfold/services/gateway/internal/core/guestlist"
)

// writeList writes guests.csv.
func writeList(w io.Writer, e *brand.Event, rows []*guestlist.Row) error {
	file, err := table.NewFile(w, "name", "email", "organisation", "ticket", "team", "lists", "status", "mail")
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := file.Write(r.Name, r.Email, r.Organisation, r.Ticket, teamName(e, r.Organisation), strings.Join(r.Lists, ", "),
			stateWords(r.State.String()), stateWords(r.MailState.String())); err != nil {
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
