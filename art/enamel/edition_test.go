package enamel_test

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"pinfold/art/enamel"
)

// TestForEdition also pins the designs, because an event stores none for its default series.
func TestForEdition(t *testing.T) {
	all := sha256.New()
	design := func(id uint32) enamel.Design {
		d := enamel.ForEdition(id)
		parts := []string{d.Shape, d.Metal, d.Palette, d.Pattern, d.Motif}
		for _, part := range parts {
			if err := d.Validate(); err != nil || part == "" {
				t.Fatalf("edition %d: got %+v and %v, want five parts of the catalogue", id, d, err)
			}
		}
		fmt.Fprintln(all, parts)
		return d
	}
	for series := uint32(1); series <= 36; series++ {
		motifs := map[string]bool{}
		for position := uint32(1); position <= 12; position++ {
			d := design(100*series + position)
			if motifs[d.Motif] = true; (d.Metal == "gold") != (position > 9) {
				t.Errorf("series %d, position %d: got %s, want gold for the last three only", series, position, d.Metal)
			}
		}
		if len(motifs) != 12 {
			t.Errorf("series %d: got the motifs %v, want 12", series, motifs)
		}
	}
	for _, id := range []uint32{0, 12, 100, 113, enamel.FirstCustomEdition, 1<<32 - 1} {
		if d := design(id); d.Shape != "drop" {
			t.Errorf("edition %d: got the shape %s, want a map marker", id, d.Shape)
		}
	}
	if got, want := fmt.Sprintf("%.8x", all.Sum(nil)), "3aef8517d3f8ac3c"; got != want {
		t.Errorf("got the designs' hash %s, want %s", got, want)
	}
}
