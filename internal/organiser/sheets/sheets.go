// Package sheets draws name badges and round buttons for printing. The generated documents contain no scripts and load nothing from the
// network. All lengths are in millimetres.
package sheets

import (
	"bufio"
	_ "embed" // for the template
	"fmt"
	"html/template"
	"io"
	"slices"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/slips"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// PerFile is the most badges that a browser prints comfortably from one document. It fills the last page of every layout.
const PerFile = 480

// Badge is the content of one name badge or button.
type Badge struct {
	// Name is empty for a badge with a space to write on.
	Name, Organisation string
	// Link is the content of the QR code.
	Link string
	// Design is the owner's pin, with every part filled in. It is nil if their pin must not be printed.
	Design *cardv1.Design
	// Team is the id of the team whose pin is printed, or "".
	Team string
}

// Artwork is what an event adds to the catalogue of pins.
type Artwork struct {
	Teams    []brand.Team
	Pictures map[string][]byte // by the id of a background
}

// ArtworkOf returns an event's Artwork.
func ArtworkOf(e *brand.Event) Artwork { return Artwork{Teams: e.Teams, Pictures: e.Pictures} }

// Kind is a kind of printed item. Its value is suitable for file names.
type Kind string

// The kinds of printed items.
const (
	NameBadges Kind = "badges"
	Buttons    Kind = "buttons"
)

// Options choose the appearance of a document.
type Options struct {
	Artwork

	Look brand.Look
	Kind Kind
	// Paper also chooses the size of a name badge: 90 × 60 mm on A4, and 4 × 3 in on Letter.
	Paper slips.Paper
	// Language is one of i18n.Languages.
	Language string
}

// FileName names a document of a list with total badges that is split into documents of PerFile. The first part is 0.
func (o Options) FileName(part, total int) string {
	if total <= PerFile {
		return fmt.Sprintf("%s-%s.html", o.Kind, o.Paper)
	}
	return fmt.Sprintf("%s-%s-%03d.html", o.Kind, o.Paper, part+1)
}

//go:embed sheets.html
var source string

var templates = template.Must(template.New("sheets").Funcs(template.FuncMap{"direction": i18n.Direction}).Parse(source))

// Write streams an HTML document with the badges, in order.
func Write(w io.Writer, o Options, badges []Badge) error {
	d, err := newDocument(o)
	if err != nil {
		return err
	}
	d.Pages = slices.Collect(slices.Chunk(d.items(badges), d.Grid.Columns*d.Grid.Rows))
	return render(w, "document", d)
}

// WriteSVG writes an image of one badge with its cutting marks, at its physical size.
func WriteSVG(w io.Writer, o Options, badge Badge) error {
	d, err := newDocument(o)
	if err != nil {
		return err
	}
	d.Grid, d.Pages = d.Grid.single(), [][]item{d.items([]Badge{badge})}
	return render(w, "image", d)
}

func render(w io.Writer, name string, d *document) error {
	out := bufio.NewWriterSize(w, 64<<10)
	err := templates.ExecuteTemplate(out, name, d)
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return fmt.Errorf("write badges: %w", err)
	}
	return nil
}
