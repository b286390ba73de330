package wall

import (
	"maps"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
)

// WornPin is a trading pin from a series that someone wears. It has no number, which would identify its wearer in the log.
type WornPin struct {
	Edition fact.EditionID
	Design  enamel.Design
	Since   fact.UnixMilli
}

// ListWorn sets who wears which pin.
func (w *Wall) ListWorn(pins map[fact.WearerID]WornPin) {
	w.worn = make(map[fact.WearerID]WornPin, len(pins))
	maps.Copy(w.worn, pins)
}

// showWorn gives everyone on the wall the worn pin that may be shown now.
func (w *Wall) showWorn() {
	if w.worn == nil { // none was ever listed, as in a film
		return
	}
	for _, x := range w.standing {
		pin := w.worn[x.id]
		if !x.showsPin() || w.now < pin.Since.Add(latest) {
			pin = WornPin{}
		}
		if pin != x.worn {
			x.worn, w.touched[x] = pin, true
		}
	}
}
