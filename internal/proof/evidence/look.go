package evidence

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
)

// Look is the name and the artwork in a copy's certificate. Either may be absent. It has only values that the log's hashes cover.
type Look struct {
	Name    string `json:"name,omitempty"` // the motif's id if the edition has no name
	Design  Design `json:"design,omitzero"`
	Picture []byte `json:"picture,omitempty"`
}

// Design holds the ids of a trading pin's parts.
type Design struct {
	Shape   string `json:"shape"`
	Metal   string `json:"metal"`
	Palette string `json:"palette"`
	Pattern string `json:"pattern"`
	Motif   string `json:"motif,omitempty"` // empty if a picture replaces it
}

// Illustrate adds an edition's name and artwork to the evidence of a copy. It omits whichever has changed since the copy was received.
func (ev *Evidence) Illustrate(name string, d enamel.Design, picture []byte) {
	receipt, _ := ev.Award.Fact.(fact.CopyReceived)
	nameHash, artHash := enamel.HashEdition(name, d, picture)
	if nameHash == receipt.Appearance.Name {
		ev.look.Name = cmp.Or(name, d.Motif)
	}
	if artHash == receipt.Appearance.Art {
		ev.look.Design = Design{Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif}
		if picture != nil {
			ev.look.Design.Motif, ev.look.Picture = "", picture
		}
	}
}

// partID is shorter than a picture's hash, so that the hash cannot pass as a motif.
var partID = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)

// check returns an error if the look is malformed.
func (l Look) check() error {
	d := l.Design
	if d == (Design{}) && l.Picture == nil {
		return nil
	}
	ids := []string{d.Shape, d.Metal, d.Palette, d.Pattern}
	if l.Picture == nil {
		ids = append(ids, d.Motif)
	} else if d.Motif != "" {
		return errors.New("design: want a motif or a picture, not both")
	}
	for _, id := range ids {
		if !partID.MatchString(id) {
			return fmt.Errorf("design: part %.80q: want 1 to 32 of a-z, 0-9 and -", id)
		}
	}
	return nil
}

// verify returns an error if the look has a name or artwork that differs from the recorded one.
func (l Look) verify(recorded fact.Appearance) error {
	d := l.Design
	design := enamel.Design{Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif}
	switch name, art := enamel.HashEdition(l.Name, design, l.Picture); {
	case l.Name != "" && name != recorded.Name:
		return fmt.Errorf("the name %.80q does not match the hash in the log", l.Name)
	case d != Design{} && art != recorded.Art:
		return errors.New("the design or the picture does not match the hash in the log")
	}
	return nil
}
