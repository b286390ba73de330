package sheets

import (
	"bytes"
	"cmp"
	"fmt"
	"html/template"
	"image/png"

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
	Pins  pinLibrary
	Pages [][]item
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

// item is a badge with the ids of its pins in the document. An id is empty if the badge has no such pin.
type item struct {
	Badge
	OwnPin, TeamPin string
}

// items adds the pins of the badges to the document.
func (d *document) items(badges []Badge) []item {
	all := make([]item, len(badges))
	for i, b := range badges {
		all[i] = item{b, d.Pins.own(b.Design, d.Pictures), d.Pins.team(b.Team, d.Teams)}
	}
	return all
}

// page is the data of one page.
type page struct {
	*document
	Items []item
}

// Page returns the data of a page with these items.
func (d *document) Page(items []item) page { return page{d, items} }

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
	switch {
	case kind == Buttons && look.LogoOnly():
		shrink(26, 6.6)
		l.X, l.Y = -l.Width/2, round(-18.9-l.Height/2)
	case kind == Buttons:
		shrink(11, 4.3)
		l.X, l.Y = -l.Width/2, round(-17.3-l.Height/2)
	case look.LogoOnly(): // centred, and clear of a pin
		shrink(33, 10.5)
		l.X, l.Y = round(45-l.Width/2), round(9.25-l.Height/2)
	default:
		shrink(24, 9.5)
		l.X, l.Y = round(85.5-l.Width), round(9.25-l.Height/2)
	}
	return l
}

// Heading returns the event's name: beside the logo of a name badge, or as one line for the arc of a button. A pin leaves it less room.
func (d *document) Heading(withPin bool) block {
	if d.Round() {
		if withPin {
			return box{37, 4.4, 1.9, 3.5}.fit(d.Event)
		}
		return box{54, 4.4, 1.9, 3.5}.fit(d.Event)
	}
	left, right := 5.0, 85.0
	if withPin {
		left = 28.5
	}
	if d.Logo != nil {
		right = d.Logo.X - 1.5
	}
	return box{right - left, 11, 1.9, 6}.fit(d.Event).centredAt((left+right)/2, 9.25)
}

// footHeight is the height of the band at the foot of a name badge.
const footHeight = 9

// FootTop returns the position of the band at the foot of a name badge.
func (d *document) FootTop() float64 { return d.Grid.DesignHeight() - 2.5 - footHeight }

// Middle returns the centre of the space between a name badge's heading and its foot.
func (d *document) Middle() float64 { return (16 + d.FootTop()) / 2 }

// Caption returns the text under a name badge's QR code, relative to FootTop.
func (d *document) Caption() block {
	return box{26, 7, 1.9, 2.6}.fit(d.Words.Scan).centredAt(71.5, footHeight/2.0)
}

// Name returns the owner's name.
func (d *document) Name(i item) block {
	if d.Round() {
		return box{31, 8.2, 1.65, 5.4}.fit(i.Name).centredAt(0, 17.3)
	}
	top, bottom := 21.5, d.FootTop()-1.5
	if i.OwnPin != "" {
		top = 26
	}
	return box{50, bottom - top, 2.2, 9.5}.fit(i.Name).centredAt(30, (top+bottom)/2)
}

// Organisation returns the text in a name badge's foot.
func (d *document) Organisation(i item) block {
	left, right := 5.0, 55.0
	if i.TeamPin != "" {
		left = 17.5
	}
	return box{right - left, 7.6, 2, 4}.fit(i.Organisation).centredAt((left+right)/2, d.FootTop()+footHeight/2.0)
}

// BlankHint returns the instruction under the line of a name badge without a name, relative to FootTop.
func (d *document) BlankHint() block {
	return box{48, 5.6, 1.8, 2.2}.fit(d.Words.Blank).centredAt(30, -3.5)
}
