package enamel

import "slices"

// pacedThemes share no motif. The last three motifs of each are the rare ones, and their palettes are from rarePalettes.
var pacedThemes = [...]theme{
	{ // animals
		{"fox", "forest"},
		{"cat", "blossom"},
		{"panda", "mint"},
		{"penguin", "sky"},
		{"rabbit", "lavender"},
		{"frog", "sunshine"},
		{"lion", "lagoon"},
		{"elephant", "ivory"},
		{"bird", "ember"},
		{"unicorn", "amethyst"},
		{"owl", "sapphire"},
		{"peacock", "ruby"},
	},
	{ // treats
		{"strawberry", "mint"},
		{"ice-cream", "lagoon"},
		{"cherries", "ivory"},
		{"pizza", "forest"},
		{"coffee", "ember"},
		{"pineapple", "sapphire"},
		{"watermelon", "sunshine"},
		{"doughnut", "sky"},
		{"lollipop", "lavender"},
		{"cake", "berry"},
		{"teapot", "forest"},
		{"sushi", "midnight"},
	},
	{ // the seaside
		{"sailboat", "lagoon"},
		{"whale", "ivory"},
		{"turtle", "sunshine"},
		{"octopus", "mint"},
		{"fish", "sapphire"},
		{"palm", "blossom"},
		{"umbrella", "lavender"},
		{"balloon", "sky"},
		{"anchor", "ember"},
		{"compass", "ruby"},
		{"lighthouse", "midnight"},
		{"pearl", "lagoon"},
	},
	{ // nature
		{"butterfly", "ivory"},
		{"bee", "lagoon"},
		{"sunflower", "sky"},
		{"cactus", "sunshine"},
		{"mushroom", "lavender"},
		{"leaf", "ember"},
		{"mountain", "blossom"},
		{"planet", "amethyst"},
		{"ladybird", "mint"},
		{"moon", "midnight"},
		{"rainbow", "sapphire"},
		{"lotus", "forest"},
	},
	{ // play
		{"camera", "sunshine"},
		{"bicycle", "ivory"},
		{"football", "forest"},
		{"basketball", "mint"},
		{"guitar", "lavender"},
		{"headphones", "ember"},
		{"bulb", "lagoon"},
		{"rocket", "midnight"},
		{"trophy", "berry"},
		{"diamond", "sapphire"},
		{"castle", "amethyst"},
		{"crown", "ruby"},
	},
}

// rarePalettes are dark, so that the rare finish stands out.
var rarePalettes = []string{"amethyst", "lagoon", "berry", "sapphire", "forest", "ruby", "midnight"}

// ForPacedEdition returns the default design of a trading pin in an event that paces its rare pins. Ids are as for [ForEdition]. The last
// three pins of a series have a rare frame and finish, and a motif that no common pin or wearer has. No motif appears twice in five
// consecutive series. The result for an id never changes.
func ForPacedEdition(id uint32) Design {
	d := ForEdition(id)
	series, position, ok := placeInSeries(id)
	if !ok {
		return d
	}
	look := pacedThemes[series%len(pacedThemes)][position]
	d.Motif, d.Palette = look.motif, look.palette
	if position >= firstRare {
		// When a theme repeats, each rare motif gets another frame and palette.
		round := series / len(pacedThemes)
		d.Shape, d.Metal = rareFrames[(position+round)%len(rareFrames)], rareFinish
		d.Palette = rarePalettes[(slices.Index(rarePalettes, look.palette)+round)%len(rarePalettes)]
	}
	return d
}
