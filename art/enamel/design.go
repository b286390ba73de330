package enamel

import (
	"fmt"
	"hash/fnv"
	"strings"
)

// Design describes a wearer's enamel pin by the IDs of its parts. Background and Ribbon are optional. Background is the ID of a background
// that the wearer has earned. If Background is set, its picture replaces the motif in the centre of the pin. Ribbon shows a medal:
// "bronze", "silver" or "gold".
type Design struct{ Shape, Metal, Palette, Pattern, Motif, Background, Ribbon string }

// A choice is a field of a Design, with the parts that it can name.
type choice struct {
	kind string
	id   *string
	list []part
}

// choices returns the parts that every pin has, in the order in which they are combined.
func (d *Design) choices() []choice {
	c := parts()
	return []choice{
		{"shape", &d.Shape, c.Shapes},
		{"metal", &d.Metal, c.Metals},
		{"palette", &d.Palette, c.Palettes},
		{"pattern", &d.Pattern, c.Patterns},
		{"motif", &d.Motif, c.Motifs},
	}
}

// drawn returns the chosen part, which may be exclusive to trading pins, or a default in place of an unknown one.
func (c choice) drawn(seed string) part {
	if p := find(c.list, *c.id); p.ID != "" {
		return p
	}
	if p := c.exclusive(); p.ID != "" {
		return p
	}
	return pick(c.kind, c.list, seed)
}

// Default returns the design for a wearer who has not chosen one. The design is derived from seed, which is normally the wearer's ID as
// text. The result for a seed does not change when parts are added to the catalogue.
func Default(seed string) Design { return Design{}.Complete(seed) }

// Complete returns a copy of d with defaults filled in. If the shape, metal, palette, pattern or motif is empty or unknown, Complete takes
// that part from Default(seed). The seed is normally the wearer's ID as text. Complete also clears an unknown ribbon.
// Parts that only trading pins have count as unknown, so use [Design.CompleteEdition] for a trading pin.
func (d Design) Complete(seed string) Design {
	for _, c := range d.choices() {
		if find(c.list, *c.id).ID == "" {
			*c.id = pick(c.kind, c.list, seed).ID
		}
	}
	d.Ribbon = find(parts().Ribbons, d.Ribbon).ID
	return d
}

// Validate returns an error for the first part of d that a wearer cannot choose. Empty parts are valid. Validate does not check
// Background, because its valid values depend on the event.
func (d Design) Validate() error {
	for _, c := range append(d.choices(), choice{"ribbon", &d.Ribbon, parts().Ribbons}) {
		if *c.id != "" && find(c.list, *c.id).ID == "" {
			return fmt.Errorf("unknown %s %.40q: use one of %s", c.kind, *c.id, strings.Join(ids(c.list), ", "))
		}
	}
	return nil
}

// pick returns the default part of a kind. The low bits of FNV-1a are poorly mixed, so MurmurHash3's finaliser follows it.
func pick(kind string, list []part, seed string) part {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(kind + ":" + seed)) // writing to a hash cannot fail
	h := sum.Sum32()
	h = (h ^ h>>16) * 0x85ebca6b
	h = (h ^ h>>13) * 0xc2b2ae35
	return list[int64(h^h>>16)%int64(parts().Defaults[kind])]
}

// SVG draws the pin as a square, self-contained SVG image. The picture argument is the image file for d.Background, or nil. A PNG or JPEG
// picture replaces the motif as a round inset. Any other data is ignored.
//
// SVG takes missing parts from Default(""). To use a wearer's own defaults instead, call [Design.Complete] first.
func (d Design) SVG(picture []byte) []byte {
	image := dataURL(picture)
	return render(d.stack(image != ""), image, nil)
}

// stack returns the pin's parts in the order in which they are merged.
func (d Design) stack(inset bool) []part {
	c := parts()
	stack := []part{c.Base}
	for _, choice := range d.choices() {
		stack = append(stack, choice.drawn(""))
	}
	stack = append(stack, find(c.Ribbons, d.Ribbon))
	if inset {
		stack = append(stack, c.Inset)
	}
	return stack
}
