package gateway

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// Found holds a wearer and their pins, as [Find] and [FindByPin] return them for the help desk. If the lookup was for an unpaired pin,
// Found holds only that pin.
type Found struct {
	Wearer fact.WearerID // the wearer who was found, or zero for an unpaired pin
	Erased bool          // whether the wearer's account has been erased
	Pins   []FoundPin    // every pin ever paired with the wearer, or only the unpaired pin
}

// FoundPin holds a pin's ID and the pin's roster entry.
type FoundPin struct {
	ID fact.PinID
	roster.Pin
}

// Find looks up a wearer and all of their pins in the roster, even if the wearer has been erased. It returns a [*Refusal] if no pin was
// ever paired with the wearer.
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

// FindByPin is like [Find], but looks up the wearer by one of their pins. If the pin is unpaired, the result contains only that pin.
// FindByPin returns a [*Refusal] if the pin is not registered.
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
