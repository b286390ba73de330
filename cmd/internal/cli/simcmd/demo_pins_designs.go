package simcmd

import (
	"context"
	"slices"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// sampleDesigns are the designs that Redesign cycles through. Each has a different motif.
var sampleDesigns = []cardv1.Design_builder{
	{Shape: "circle", Metal: "gold", Palette: "sapphire", Pattern: "stars", Motif: "rocket"},
	{Shape: "flower", Metal: "silver", Palette: "lagoon", Pattern: "halo", Motif: "octopus"},
	{Shape: "octagon", Metal: "gold", Palette: "ruby", Pattern: "diamonds", Motif: "bird"},
	{Shape: "circle", Metal: "gold", Palette: "lagoon", Pattern: "rays", Motif: "fox"},
	{Shape: "flower", Metal: "copper", Palette: "amethyst", Pattern: "stars", Motif: "cat"},
	{Shape: "circle", Metal: "silver", Palette: "sunshine", Pattern: "waves", Motif: "whale"},
}

// redesign saves the sample design that follows the wearer's current one, and returns its motif. That also takes off a trading pin.
func (w *wearer) redesign(ctx context.Context) (string, error) {
	own, err := w.Design(ctx)
	if err != nil {
		return "", err
	}
	current := slices.IndexFunc(sampleDesigns, func(d cardv1.Design_builder) bool { return d.Motif == own.GetDesign().GetMotif() })
	next := sampleDesigns[(current+1)%len(sampleDesigns)]
	_, err = w.SetDesign(ctx, next.Build())
	return next.Motif, err
}
