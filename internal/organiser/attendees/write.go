package attendees

import (
	"io"

	"pinfold/internal/input/table"
)

// FileName is the name of the file that WriteCSV's output belongs in.
const FileName = "invitations.csv"

const idHeader = "invitation"

// Invitation is a row of invitations.csv.
type Invitation struct {
	Details
	ID, Code, Link string
	// Movable selects the warning on the slip. It is not in the CSV file.
	Movable bool
}

// WriteCSV writes invitations.csv, for mail merge.
func WriteCSV(w io.Writer, invitations []Invitation) error {
	rows, err := table.NewFile(w, "name", "email", "link", "organisation", "ticket", "code", idHeader)
	if err != nil {
		return err
	}
	for _, i := range invitations {
		if err := rows.Write(i.Name, i.Email, i.Link, i.Organisation, i.Ticket, i.Code, i.ID); err != nil {
			return err
		}
	}
	return rows.Flush()
}
