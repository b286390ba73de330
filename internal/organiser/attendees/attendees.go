// Package attendees reads attendee lists, whether exported by a ticketing service or typed by an organiser. [Read] and [Parse] return a
// [List]. [WriteCSV] writes the attendees' invitations as the file invitations.csv, which "pinfold admin invite" gives to the organiser.
package attendees

import (
	"pinfold/internal/organiser/notice"
	"pinfold/internal/social/card"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MaxDetail is the longest detail that a gateway stores, in bytes.
const MaxDetail = 256

// Details describe an invited person. Each is optional, is a single line, and has at most MaxDetail bytes.
type Details struct {
	Name         string `json:"name,omitempty"`
	Organisation string `json:"organisation,omitempty"`
	Email        string `json:"email,omitempty"`
	Ticket       string `json:"ticket,omitempty"`
}

// Replace returns the details with each field that equals was set to its value in now.
func (d Details) Replace(was, now Details) Details {
	pick := func(value, was, now string) string {
		if value == was {
			return now
		}
		return value
	}
	return Details{
		pick(d.Name, was.Name, now.Name), pick(d.Organisation, was.Organisation, now.Organisation),
		pick(d.Email, was.Email, now.Email), pick(d.Ticket, was.Ticket, now.Ticket),
	}
}

// DetailsOf converts the gateway's form of the details. It removes control characters, which a caller or an earlier release may have left.
func DetailsOf(a *gatewayv1.Attendee) Details {
	return Details{
		Name: card.WithoutControls(a.GetName()), Organisation: card.WithoutControls(a.GetOrganisation()),
		Email: card.WithoutControls(a.GetEmail()), Ticket: card.WithoutControls(a.GetTicket()),
	}
}

// Proto returns the gateway's form of the details, or nil if there are none.
func (d Details) Proto() *gatewayv1.Attendee {
	if d == (Details{}) {
		return nil
	}
	return gatewayv1.Attendee_builder{Name: d.Name, Organisation: d.Organisation, Email: d.Email, Ticket: d.Ticket}.Build()
}

// Attendee is one ticket of a list.
type Attendee struct {
	Line int
	// Identity recognises the ticket in a later export. It is a short hash, and is unique within a List.
	Identity string
	// Alias is the identity that the ticket has in an export without ticket ids. It is empty if this export has none.
	Alias string
	Details
}

// Skipped is a row that gets no invitation.
type Skipped struct {
	Line   int    `json:"line"`
	Reason string `json:"reason"`
	// The board words the reason from the other fields. Code is its kind, and Earlier is the line that the row repeats or belongs to.
	Code    string `json:"-"`
	Earlier int    `json:"-"`
	// Column, Header and Value describe the cell that decided, if one did.
	Column int    `json:"-"`
	Header string `json:"-"`
	Value  string `json:"-"`
}

// Proto returns the gateway's form of the row.
func (s Skipped) Proto() *gatewayv1.SkippedRow {
	return gatewayv1.SkippedRow_builder{
		Line: uint32(s.Line), Reason: s.Reason, Code: s.Code, EarlierLine: uint32(s.Earlier), Column: uint32(s.Column), Header: s.Header, Value: s.Value,
	}.Build()
}

// List is an attendee list.
type List struct {
	Sheet     string   // empty unless the file is a workbook
	Columns   []Column // the columns that were read
	Attendees []Attendee
	Skipped   []Skipped
	// Cancelled has the tickets that were skipped because of their status or by Options.Skip. An earlier import may have invited them.
	Cancelled []Attendee
	// Ignored has the fields that the options say not to read.
	Ignored []Field
	// Notices are warnings about the whole list.
	Notices []notice.Notice
	// Unused has the columns that were not read. A column that only Options.Skip names is among them.
	Unused []UnusedColumn
	// Choices are the choices that were applied, in the form to remember for the list's next import.
	Choices Choices
	// Exported is set for guests.csv. Its rows lack the identities that their guests were invited with, and its Choices are not remembered.
	Exported bool
	// Nameless has the tickets of the rows in guests.csv that are skipped only for lack of a name and an address. Their guests are still listed.
	Nameless []string
	// Sample has the file's first rows.
	Sample Sample
}
