// Package slips writes printable invitation slips as HTML that contains no scripts and loads nothing from the network.
package slips

import (
	"bufio"
	"cmp"
	_ "embed" // for the template
	"fmt"
	"html/template"
	"io"
	"slices"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
)

const (
	// PerPage is the number of slips on a sheet of either paper.
	PerPage = 8
	// PerFile is the most slips that a browser prints comfortably from one document. Callers split longer lists.
	PerFile = 125 * PerPage
)

// Slip is one invitation. An anonymous one has only a code and a link.
type Slip struct {
	Name, Organisation, Ticket string
	// Code is the join code, without separators.
	Code string
	// Link is the content of the QR code: the event's address followed by "/#pin=CODE".
	Link string
	// Movable is true if the code can move the account for an hour after joining. The slip then says so.
	Movable bool
}

// Of returns the slips of some invitations. One without a name shows the address, so that it still reaches the right person.
func Of(invitations []attendees.Invitation) []Slip {
	all := make([]Slip, len(invitations))
	for n, i := range invitations {
		all[n] = Slip{Name: cmp.Or(i.Name, i.Email), Organisation: i.Organisation, Ticket: i.Ticket, Code: i.Code, Link: i.Link, Movable: i.Movable}
	}
	return all
}

// Paper is a paper size. Its value is suitable for file names and flags.
type Paper string

// The supported paper sizes.
const (
	A4     Paper = "a4"
	Letter Paper = "letter"
)

// sheet describes a Paper. Four rows of slips leave at least 15 mm free above and below.
type sheet struct {
	Name       string
	SlipHeight int // in millimetres
}

var sheets = map[Paper]sheet{A4: {"A4", 66}, Letter: {"Letter", 62}}

// FileName names a document of a list with total slips that is split into documents of PerFile. The first part is 0.
func FileName(paper Paper, part, total int) string {
	if total <= PerFile {
		return fmt.Sprintf("slips-%s.html", paper)
	}
	return fmt.Sprintf("slips-%s-%03d.html", paper, part+1)
}

//go:embed slips.html
var source string

var document = template.Must(template.New("slips").Funcs(template.FuncMap{"address": Address, "direction": i18n.Direction, "grouped": Grouped}).Parse(source))

// Write streams one HTML document with the slips, in order. The language is one of i18n.Languages.
func Write(w io.Writer, look brand.Look, paper Paper, language string, slips []Slip) error {
	size, ok := sheets[paper]
	if !ok {
		return fmt.Errorf("write slips: unknown paper %.40q: use a4 or letter", paper)
	}
	if err := i18n.Check(language); err != nil {
		return fmt.Errorf("write slips: %w", err)
	}
	text := i18n.Decode[words](language, "slips")
	text.Print = i18n.Format(language, "slips/print", "paper", size.Name)
	out := bufio.NewWriterSize(w, 64<<10)
	err := document.Execute(out, &layout{
		Event: cmp.Or(look.Name, "Pinfold"), Accent: look.OnLight(), Logo: template.URL(look.LogoURI()), //nolint:gosec // a base64 data URI
		LogoOnly: look.LogoOnly(), Language: language, Words: text, Sheet: size, Pages: slices.Chunk(slips, PerPage),
	})
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return fmt.Errorf("write slips: %w", err)
	}
	return nil
}
