package enamel_test

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"pinfold/art/enamel"
)

// pacedDesigns returns the twelve designs of each of the first series.
func pacedDesigns(series uint32) (all []enamel.Design) {
	for i := range 12 * series {
		all = append(all, enamel.ForPacedEdition(100*(i/12+1)+i%12+1))
	}
	return all
}

// TestPacedDesignsArePermanent pins the designs, because logs record their hashes.
func TestPacedDesignsArePermanent(t *testing.T) {
	all := sha256.New()
	for _, d := range pacedDesigns(120) {
		fmt.Fprintln(all, d.Shape, d.Metal, d.Palette, d.Pattern, d.Motif)
	}
	if got, want := fmt.Sprintf("%.8x", all.Sum(nil)), "5a6fa3851ef7521b"; got != want {
		t.Errorf("got the designs' hash %s, want %s", got, want)
	}
	for _, id := range []uint32{0, 12, 100, 113, enamel.FirstCustomEdition, 1<<32 - 1} {
		if got, want := enamel.ForPacedEdition(id), enamel.ForEdition(id); got != want {
			t.Errorf("edition %d: got %+v, want %+v", id, got, want)
		}
	}
}

func TestPacedDesignsDiffer(t *testing.T) {
	motifs := map[string]bool{}
	for _, d := range pacedDesigns(5) {
		motifs[d.Motif] = true
	}
	if len(motifs) != 60 {
		t.Errorf("five series have %d motifs, want 60", len(motifs))
	}
	seen := map[string]bool{}
	for _, d := range pacedDesigns(60) {
		svg := d.SVG(nil)
		if seen[string(svg)] {
			t.Errorf("%+v looks like an earlier pin", d)
		}
		seen[string(svg)] = true
	}
}

func TestOnlyTradingPinsHaveRareParts(t *testing.T) {
	for i, d := range pacedDesigns(12) {
		checkSVG(t, d.Motif, d.SVG(nil))
		if err := d.ValidateEdition(); err != nil {
			t.Error(err)
		}
		rare := i%12 >= 9
		if (d.Rare() == d) != rare || (d.Common() == d) == rare {
			t.Errorf("%+v: want a rare frame and finish on the last three of a series only", d)
		}
		if !rare {
			continue
		}
		for _, part := range []enamel.Design{{Shape: d.Shape}, {Metal: d.Metal}, {Motif: d.Motif}} {
			if part.Validate() == nil || part.Complete("a") != enamel.Default("a") {
				t.Errorf("a wearer can have %+v", part)
			}
		}
	}
}

func TestRareAndCommon(t *testing.T) {
	plain := enamel.Design{Shape: "circle", Metal: "silver", Palette: "ruby", Pattern: "halo", Motif: "fox"}
	rare := plain.Rare()
	if want := (enamel.Design{Shape: "sunburst", Metal: "prism", Palette: "ruby", Pattern: "halo", Motif: "fox"}); rare != want {
		t.Errorf("got %+v, want %+v", rare, want)
	}
	if got := rare.Common(); got != plain {
		t.Errorf("got %+v, want %+v", got, plain)
	}
	rare.Motif = "prism"
	if rare.ValidateEdition() == nil {
		t.Error("a metal was accepted as a motif")
	}
}
