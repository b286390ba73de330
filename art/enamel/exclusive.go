package enamel

import "slices"

// rareFinish is the metal of every rare pin.
const rareFinish = "prism"

// rareFrames are the shapes of rare pins. The order is permanent.
var rareFrames = []string{"sunburst", "laurel", "jewel"}

// Rare returns d with a frame and a finish that only rare trading pins have. It keeps such a frame if d has one, and otherwise derives
// the frame from the motif.
func (d Design) Rare() Design {
	if !slices.Contains(rareFrames, d.Shape) {
		d.Shape = rareFrames[len(d.Motif)%len(rareFrames)]
	}
	d.Metal = rareFinish
	return d
}

// Common returns d with a circle in place of a rare frame, and silver in place of the rare finish. It keeps the motif, which names the
// pin, so check the result with [Design.ValidateEdition].
func (d Design) Common() Design {
	if slices.Contains(rareFrames, d.Shape) {
		d.Shape = "circle"
	}
	if d.Metal == rareFinish {
		d.Metal = "silver"
	}
	return d
}

// ValidateEdition is like [Design.Validate], but also accepts the frames, finish and motifs that only trading pins have.
func (d Design) ValidateEdition() error {
	for _, c := range d.choices() {
		if c.exclusive().ID != "" {
			*c.id = ""
		}
	}
	return d.Validate()
}

// CompleteEdition is like [Design.Complete], but keeps the parts that only trading pins have.
func (d Design) CompleteEdition(seed string) Design {
	for _, c := range d.choices() {
		*c.id = c.drawn(seed).ID
	}
	d.Ribbon = find(parts().Ribbons, d.Ribbon).ID
	return d
}

// exclusive returns the chosen part if only trading pins can have it, and otherwise an empty part.
func (c choice) exclusive() part { return find(parts().Exclusive[c.kind+"s"], *c.id) }
