package enamel

import "strconv"

// A theme gives a default series its twelve motifs, each with a palette on which it stands out.
type theme [12]struct{ motif, palette string }

var (
	themes = [...]theme{
		{
			{"fox", "forest"},
			{"cat", "blossom"},
			{"panda", "mint"},
			{"penguin", "sky"},
			{"rabbit", "lavender"},
			{"frog", "sunshine"},
			{"bee", "lagoon"},
			{"turtle", "ivory"},
			{"bird", "ember"},
			{"lion", "ruby"},
			{"elephant", "amethyst"},
			{"whale", "midnight"},
		},
		{
			{"strawberry", "mint"},
			{"ice-cream", "lagoon"},
			{"cherries", "ivory"},
			{"pizza", "forest"},
			{"coffee", "ember"},
			{"sunflower", "sky"},
			{"mushroom", "lavender"},
			{"cactus", "sunshine"},
			{"leaf", "blossom"},
			{"pineapple", "sapphire"},
			{"butterfly", "midnight"},
			{"palm", "berry"},
		},
		{
			{"sailboat", "lagoon"},
			{"camera", "sunshine"},
			{"mountain", "blossom"},
			{"bicycle", "ivory"},
			{"football", "forest"},
			{"basketball", "mint"},
			{"guitar", "lavender"},
			{"headphones", "ember"},
			{"balloon", "sky"},
			{"rocket", "midnight"},
			{"planet", "amethyst"},
			{"trophy", "ruby"},
		},
	}
	seriesShapes   = [...]string{"circle", "hexagon", "shield", "arch", "square", "octagon"}
	seriesPatterns = [...]string{"halo", "waves", "stripes", "diamonds"}
)

// FirstCustomEdition is the lowest id of a trading pin that belongs to no default series.
const FirstCustomEdition = 1_000_001

// firstRare is the position of a default series' first rare pin, counted from 0.
const firstRare = 9

// placeInSeries returns an edition's default series and its position there, both counted from 0, and whether it belongs to one.
func placeInSeries(id uint32) (series, position int, ok bool) {
	series, position = int(id/100)-1, int(id%100)-1
	return series, position, id < FirstCustomEdition && series >= 0 && position >= 0 && position < len(theme{})
}

// ForEdition returns the default design of a trading pin. The id of a default series' edition is 100 times the series plus a position
// from 1 to 12, and the last three are golden. Any other id gets the shape of a map marker. The result for an id never changes.
func ForEdition(id uint32) Design {
	series, position, ok := placeInSeries(id)
	if !ok {
		return Design{Shape: "drop", Metal: "copper"}.Complete(strconv.FormatUint(uint64(id), 10))
	}
	// A theme that comes round again has other rare pins.
	look := themes[series%len(themes)][(position+3*(series/len(themes)))%len(theme{})]
	d := Design{
		Shape: seriesShapes[series%len(seriesShapes)], Metal: "silver", Palette: look.palette,
		Pattern: seriesPatterns[series%len(seriesPatterns)], Motif: look.motif,
	}
	if position >= firstRare {
		d.Shape, d.Metal, d.Pattern = "flower", "gold", "rays"
	}
	return d
}
