package gateway

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// Found is what the roster has of a wearer, or of a pin that is paired with nobody.
type Found struct {
	Wearer fact.WearerID // zero = nobody
	Erased bool
	Pins   []FoundPin
}

// FoundPin is a pin that is or was worn, or that was asked for.
type FoundPin struct {
	ID fact.PinID
	roster.Pin
}

// Find returns what there is of a wearer, erased or not, or a *Refusal.
func Find(r kv.Reader, w fact.WearerID) (Found, error) {
	f := Found{Wearer: w, Erased: roster.Erased(r, w)}
	for id, pin := range roster.PinsOf(r, w) {
		f.Pins = append(f.Pins, FoundPin{id, pin})
	}
	if f.Pins == nil {
		return f, refuse(UnpairedPin, "wearer %v: no pin was ever paired with them", w)
	}
	return f, nil
}

// FindByPin returns what there is of a pin's wearer, or of the pin alone, or a *Refusal.
func FindByPin(r kv.Reader, id fact.PinID) (Found, error) {
	pin, known := roster.PinByID(r, id)
	switch {
	case !known:
		return Found{}, refuse(UnknownPin, "pin %v: not registered", id)
	case pin.Paired == 0:
		return Found{Pins: []FoundPin{{id, pin}}}, nil
	}
	return Find(r, pin.Wearer)
}
