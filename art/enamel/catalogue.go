// Package enamel draws the enamel pins that wearers design and collect, as SVG or raster images.
//
// A [Design] selects the parts of a wearer's pin, and [Design.SVG] draws it. [TeamSVG] draws a team's pin. The embedded file catalogue.json
// defines every part, and web/lib/enamel.js draws the same pictures from that file. See docs/reference/designs.md.
package enamel

import (
	_ "embed"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
)

//go:embed catalogue.json
var catalogueJSON []byte

// Catalogue returns the JSON document that defines every part of an enamel pin, including the parts' names in English, Japanese and French.
func Catalogue() []byte { return slices.Clone(compactCatalogue()) }

var compactCatalogue = sync.OnceValue(func() []byte {
	var all any
	_ = json.Unmarshal(catalogueJSON, &all) // a test parses the embedded file
	compact, _ := json.Marshal(all)         // it was just parsed
	return compact
})

type catalogue struct {
	// Defaults is the number of parts of each kind, from the start of its list, that Default chooses from.
	Defaults                                            map[string]int
	Gradients                                           map[string]gradient
	Base, Inset, Team, TeamPicture                      part
	Shapes, Metals, Palettes, Patterns, Motifs, Ribbons []part
	// Exclusive lists the "shapes", "metals" and "motifs" that only trading pins have.
	Exclusive map[string][]part
	// Fields are the backgrounds of a team's initials.
	Fields []part
	// LetterSizes is the font size for initials of one, two, three and four letters.
	LetterSizes []float64
}

// A part defines named values and groups of layers. It replaces those of the same name from the parts before it.
type part struct {
	ID     string
	Values map[string]string
	Groups map[string][]layer
}

// merge combines a stack of parts into one.
func merge(stack []part) part {
	all := part{Values: map[string]string{}, Groups: map[string][]layer{}}
	for _, p := range stack {
		maps.Copy(all.Values, p.Values)
		maps.Copy(all.Groups, p.Groups)
	}
	return all
}

func (p part) value(text string) string {
	if name, ok := strings.CutPrefix(text, "$"); ok {
		return p.Values[name]
	}
	return text
}

// A layer is a path, a group, the picture or the initials. A string that starts with "$" names a value or a gradient.
type layer struct {
	D, Use, Clip, At, Fill, Stroke string
	Width                          float64
	Layers                         []layer
	Picture, Text                  bool
}

type gradient struct {
	Line  [4]float64
	Stops []struct {
		Offset float64
		Colour string
	}
}

var parts = sync.OnceValue(func() *catalogue {
	var c catalogue
	if err := json.Unmarshal(catalogueJSON, &c); err != nil {
		panic(err) // a test parses the embedded file
	}
	return &c
})

// Shapes returns the IDs of the available pin outlines, which are the valid values of [Design.Shape].
func Shapes() []string { return ids(parts().Shapes) }

// Metals returns the IDs of the available metal finishes, which are the valid values of [Design.Metal].
func Metals() []string { return ids(parts().Metals) }

// Palettes returns the IDs of the available enamel colour schemes, which are the valid values of [Design.Palette].
func Palettes() []string { return ids(parts().Palettes) }

// Patterns returns the IDs of the patterns that can appear behind the motif, which are the valid values of [Design.Pattern].
func Patterns() []string { return ids(parts().Patterns) }

// Motifs returns the IDs of the pictures that can appear in the centre of a pin, which are the valid values of [Design.Motif].
func Motifs() []string { return ids(parts().Motifs) }

func ids(list []part) []string {
	all := make([]string, len(list))
	for i, p := range list {
		all[i] = p.ID
	}
	return all
}

// find returns the part with this id, or an empty part.
func find(list []part, id string) part {
	if i := slices.IndexFunc(list, func(p part) bool { return p.ID == id }); i >= 0 {
		return list[i]
	}
	return part{}
}
