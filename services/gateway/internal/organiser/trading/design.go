package trading

import (
	"cmp"
	"fmt"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/profile"
)

// designTries limits the search for a design that no other edition has.
const designTries = 20

// design completes the design in an edition's form.
func (d *draft) design(form *gatewayv1.Edition, e fact.Edition) enamel.Design {
	chosen := profile.DesignFromProto(form.GetDesign())
	validate := chosen.Validate // older gateways may still serve an event without hashes
	if d.hashed {
		validate = chosen.ValidateEdition
	}
	if err := validate(); err != nil {
		d.fail("design", form.GetId(), "%v", err)
	}
	var design enamel.Design
	for try := range designTries {
		if design = d.showRarity(withDefaults(chosen, d.defaultDesign(e, try)), e); !d.designs[design] {
			break
		}
	}
	d.designs[design] = true
	return design
}

// defaultDesign returns the parts that an edition gets unless its form has them. For an added edition, each try gives other parts.
func (d *draft) defaultDesign(e fact.Edition, try int) enamel.Design {
	standard := enamel.ForEdition
	if d.hashed {
		standard = enamel.ForPacedEdition
	}
	switch {
	case !d.hashed && d.draw == gatewayv1.Draw_DRAW_UNSPECIFIED:
		return standard(uint32(e.ID))
	case d.inForce.Has(e.ID):
		return d.inForce.Design(e.ID)
	case e.ID < enamel.FirstCustomEdition && (try == 0 || e.Limit == 0): // default designs repeat in later series
		return standard(uint32(e.ID))
	}
	look := standard(uint32(e.ID))
	if e.Series != 0 && e.ID >= enamel.FirstCustomEdition {
		look = standard(100*e.Series + 1)
	}
	look.Palette, look.Motif = "", ""
	return look.Complete(fmt.Sprint(e.ID, try))
}

// showRarity gives the rare frame and finish to limited editions only. Issued copies keep their artwork.
func (d *draft) showRarity(design enamel.Design, e fact.Edition) enamel.Design {
	switch {
	case e.Limit == 0:
		return design.Common()
	case d.rules.Pacing.On() && d.inForce.Issued[uint32(e.ID)] == 0:
		return design.Rare()
	}
	return design
}

func withDefaults(d, standard enamel.Design) enamel.Design {
	return enamel.Design{
		Shape: cmp.Or(d.Shape, standard.Shape), Metal: cmp.Or(d.Metal, standard.Metal), Palette: cmp.Or(d.Palette, standard.Palette),
		Pattern: cmp.Or(d.Pattern, standard.Pattern), Motif: cmp.Or(d.Motif, standard.Motif),
	}
}
