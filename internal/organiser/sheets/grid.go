package sheets

import (
	"fmt"
	"math"
	"strings"

	"pinfold/internal/organiser/slips"
)

const (
	// designWidth is the width at which sheets.html draws a name badge. Other sizes are scaled from it.
	designWidth = 90
	// buttonCell has room for a button's 70 mm cut line, its bleed and a circle cutter.
	buttonCell = 80
	// unprintable is the margin that printers leave blank.
	unprintable = 6
	// markReach is how far a crop mark extends from the items.
	markReach = 5.5
)

// grid places items edge to edge in the middle of a page.
type grid struct {
	Paper                 string // its name in CSS
	PageWidth, PageHeight float64
	Width, Height         float64 // of an item
	Columns, Rows         int
}

var grids = map[slips.Paper]map[Kind]grid{
	slips.A4:     {NameBadges: {"A4", 210, 297, 90, 60, 2, 4}, Buttons: {"A4", 210, 297, buttonCell, buttonCell, 2, 3}},
	slips.Letter: {NameBadges: {"Letter", 215.9, 279.4, 101.6, 76.2, 2, 3}, Buttons: {"Letter", 215.9, 279.4, buttonCell, buttonCell, 2, 3}},
}

// single returns a grid for one item, with room for crop marks.
func (g grid) single() grid {
	const margin = 7
	g.Columns, g.Rows, g.PageWidth, g.PageHeight = 1, 1, g.Width+2*margin, g.Height+2*margin
	return g
}

// corner returns the top left corner of a cell.
func (g grid) corner(column, row int) (x, y float64) {
	return round(g.PageWidth/2 + g.Width*(float64(column)-float64(g.Columns)/2)), round(g.PageHeight/2 + g.Height*(float64(row)-float64(g.Rows)/2))
}

// Place returns the SVG transform that moves the origin to the corner of a page's nth item.
func (g grid) Place(n int) string {
	x, y := g.corner(n%g.Columns, n/g.Columns)
	return fmt.Sprintf("translate(%g %g)", x, y)
}

// Scale returns the factor from a name badge's design to its physical size.
func (g grid) Scale() float64 { return g.Width / designWidth }

// DesignHeight returns a name badge's height before scaling.
func (g grid) DesignHeight() float64 { return round(g.Height / g.Scale()) }

// CropMarks returns an SVG path that marks both ends of each cut, outside the items. If the paper has no room for marks at the sides,
// those lie on the cut itself, between the white margins of the badges.
func (g grid) CropMarks() string {
	var path strings.Builder
	left, top := g.corner(0, 0)
	right, bottom := g.corner(g.Columns, g.Rows)
	for column := range g.Columns + 1 {
		x, _ := g.corner(column, 0)
		fmt.Fprintf(&path, "M%[1]g %[2]gm0-.5v-5M%[1]g %[3]gm0 .5v5", x, top, bottom)
	}
	sides := "M%[2]g %[1]gm-.5 0h-5M%[3]g %[1]gm.5 0h5"
	if g.Columns > 1 && left-markReach < unprintable { // a single badge is an image, which a page prints with margins
		sides = "M%[2]g %[1]gh5M%[3]g %[1]gh-5"
	}
	for row := range g.Rows + 1 {
		_, y := g.corner(0, row)
		fmt.Fprintf(&path, sides, y, left, right)
	}
	return path.String()
}

// round keeps hundredths, so that numbers are short in a document.
func round(length float64) float64 { return math.Round(length*100) / 100 }
