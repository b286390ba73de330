package rules

import "pinfold/internal/domain/fact"

// Collectibles returns the collectibles of a new event, in the order in which they unlock. Each has a drawing in art/collectibles.
func Collectibles() []fact.Sport {
	return []fact.Sport{
		{ID: "spark", English: "Spark", Japanese: "火花", French: "Étincelle"},
		{ID: "leaf", English: "Leaf", Japanese: "木の葉", French: "Feuille"},
		{ID: "wave", English: "Wave", Japanese: "波", French: "Vague"},
		{ID: "compass", English: "Compass", Japanese: "羅針盤", French: "Boussole"},
		{ID: "lantern", English: "Lantern", Japanese: "ランタン", French: "Lanterne"},
		{ID: "bridge", English: "Bridge", Japanese: "橋", French: "Pont"},
		{ID: "rainbow", English: "Rainbow", Japanese: "虹", French: "Arc-en-ciel"},
		{ID: "summit", English: "Summit", Japanese: "山頂", French: "Sommet"},
		{ID: "moon", English: "Moon", Japanese: "月", French: "Lune"},
		{ID: "comet", English: "Comet", Japanese: "彗星", French: "Comète"},
		{ID: "sun", English: "Sun", Japanese: "太陽", French: "Soleil"},
		{ID: "galaxy", English: "Galaxy", Japanese: "銀河", French: "Galaxie"},
	}
}
