package enamel

import "pinfold/art/internal/raster"

// Outline returns the circle of the pin's square that RoundImage shows.
func (d Design) Outline() raster.Circle { return enclosingCircle(merge(d.stack(false)).figures()) }

// EveryPart returns designs that together use every part of wearers' pins and trading pins.
func EveryPart() []Design {
	var designs []Design
	for i := range len(parts().Motifs) + len(parts().Exclusive["motifs"]) {
		var d Design
		for _, c := range d.choices() {
			all := append(ids(c.list), ids(parts().Exclusive[c.kind+"s"])...)
			*c.id = all[i%len(all)]
		}
		if i < len(parts().Ribbons) {
			d.Ribbon = parts().Ribbons[i].ID
		}
		designs = append(designs, d)
	}
	return designs
}
