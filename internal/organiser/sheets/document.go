package sheets

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"hash/crc32"
	"html/template"
	"image/png"
	"sync"

	"pinfold/art/enamel"
	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/slips"
)

// document is the data of sheets.html. Its methods lay out the parts whose size depends on the content.
type document struct {
	slips.QREncoder
	Options

	Event string
	Words words
	Grid  grid
	Logo  *logo
	Pages [][]Badge
}

func newDocument(o Options) (*document, error) {
	kinds, ok := grids[o.Paper]
	if !ok {
		return nil, fmt.Errorf("write badges: unknown paper %.40q: use a4 or letter", o.Paper)
	}
	d := &document{Options: o, Event: cmp.Or(o.Look.Name, "Pinfold"), Logo: newLogo(o.Look, o.Kind)}
	if d.Grid, ok = kinds[o.Kind]; !ok {
		return nil, fmt.Errorf("write badges: unknown kind %.40q: use badges or buttons", o.Kind)
	}
	if err := i18n.Check(o.Language); err != nil {
		return nil, fmt.Errorf("write badges: %w", err)
	}
	d.Words = wordsOf(o.Language, o.Kind, d.Grid.Paper)
	return d, nil
}

// Round reports whether the document has buttons.
func (d *document) Round() bool { return d.Kind == Buttons }

// Sheen returns the colour of highlights on the accent. It moves away from the text's colour, so contrast never drops.
func (d *document) Sheen() string {
	if d.Look.TextOnFill() == "#ffffff" {
		return "#000"
	}
	return "#fff"
}

// page is the data of one page.
type page struct {
	*document
	Badges []Badge
}

// Page returns the data of a page with these badges.
func (d *document) Page(badges []Badge) page { return page{d, badges} }

// logo is the event's logo and its place.
type logo struct {
	URI                 template.URL
	X, Y, Width, Height float64
}

// newLogo returns nil if the event has no logo.
func newLogo(look brand.Look, kind Kind) *logo {
	size, err := png.DecodeConfig(bytes.NewReader(look.Logo))
	if err != nil {
		return nil
	}
	l := &logo{URI: template.URL(look.LogoURI())} //nolint:gosec // a base64 data URI
	shrink := func(width, height float64) {
		factor := min(width/float64(size.Width), height/float64(size.Height))
		l.Width, l.Height = round(factor*float64(size.Width)), round(factor*float64(size.Height))
	}
	if kind == Buttons {
		shrink(12, 5.4)
		l.X, l.Y = -l.Width/2, round(22.5-l.Height/2)
	} else {
		shrink(26, 9.5)
		l.X, l.Y = 4.5, round(9.25-l.Height/2)
	}
	return l
}

// Heading returns the event's name: beside the logo of a name badge, or as one line for the arc of a button.
func (d *document) Heading() block {
	if d.Round() {
		return box{54, 4.4, 1.9, 3.5}.fit(d.Event)
	}
	left, right := 5.0, 85.0
	if d.Logo != nil {
		left += d.Logo.Width + 2
	}
	return box{right - left, 10.5, 2.2, 6}.fit(d.Event).centredAt((left+right)/2, 9.25)
}

// RibbonTop returns the position of the ribbon at the foot of a name badge.
func (d *document) RibbonTop() float64 { return d.Grid.DesignHeight() - 9.5 }

// Middle returns the centre of the space between a name badge's heading and its ribbon.
func (d *document) Middle() float64 { return (16 + d.RibbonTop()) / 2 }

type person struct{ Name, Organisation block }

// Person returns the name and, on a name badge, the organisation.
func (d *document) Person(b Badge) (p person) {
	if d.Round() {
		p.Name = box{34, 8.4, 1.7, 5.2}.fit(b.Name).centredAt(0, 15.3)
		return p
	}
	const centre, width, gap = 30.5, 52, 0.8
	top, bottom := 17.8, d.RibbonTop()-4.8
	p.Organisation = box{width, 7.5, 2, 3.8}.fit(b.Organisation)
	p.Name = box{width, bottom - top - gap - p.Organisation.height(), 2.2, 9.5}.fit(b.Name)
	top = (top + bottom - p.Name.height() - gap - p.Organisation.height()) / 2
	p.Name, p.Organisation = p.Name.at(centre, top), p.Organisation.at(centre, top+p.Name.height()+gap)
	return p
}

// BlankHint returns the instruction under the line of a name badge without a name, relative to Middle.
func (d *document) BlankHint() block { return box{48, 6, 2, 2.3}.fit(d.Words.Blank).at(30.5, 6) }

// pinCount is the number of decorative enamel pins. A wearer's own design is private, and may not exist yet.
const pinCount = 12

var pins = sync.OnceValue(func() []template.URL {
	spread := func(ids []string, i int) string { return ids[i*len(ids)/pinCount] }
	shapes, all := enamel.Shapes(), make([]template.URL, pinCount)
	for i := range all {
		design := enamel.Design{Shape: shapes[i%len(shapes)], Motif: spread(enamel.Motifs(), i), Palette: spread(enamel.Palettes(), i*5%pinCount)}
		svg := design.Complete(fmt.Sprint("badge ", i)).SVG(nil)
		all[i] = template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg)) //nolint:gosec // a base64 data URI
	}
	return all
})

// Pins returns the decorative pins as data URIs.
func (*document) Pins() []template.URL { return pins() }

// PinsOf chooses three different pins for a badge, as indexes of Pins. A reprint gets the same ones.
func (*document) PinsOf(b Badge) [3]uint32 {
	sum := crc32.ChecksumIEEE([]byte(b.Link))
	first, step := sum%pinCount, 1+sum/pinCount%(pinCount/2-1)
	return [3]uint32{first, (first + step) % pinCount, (first + 2*step) % pinCount}
}
