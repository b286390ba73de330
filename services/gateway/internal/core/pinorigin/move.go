package pinorigin

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/services/gateway"
)

// A move to another browser has no fact type of its own. Its facts have combinations of fields that nothing else writes.

// Moved reports whether a move added the pin. Any other pin needs an operator or another pin of the wearer.
func (o Origin) Moved() bool {
	return o.AskedBy == fact.PinID{} && !o.ByOperator && o.RegisteredBy != fact.SessionID{}
}

// MoveRetirement returns the fact with which the new pin's session retires the first pin.
func MoveRetirement(first fact.PinID, by fact.SessionID) fact.PinRetired {
	return fact.PinRetired{Pin: first, Reason: fact.RetiredReturned, Order: fact.Order{Session: by}}
}

// IsMoveRetirement recognises a MoveRetirement. Otherwise a session can only report a pin lost.
func IsMoveRetirement(f fact.Fact) bool {
	retired, ok := f.(fact.PinRetired)
	return ok && retired.Reason == fact.RetiredReturned && retired.Session != fact.SessionID{}
}

// MovedAway reports whether a move has retired the pin. It returns false once the wearer is erased.
func (f *Finder) MovedAway(ctx context.Context, id fact.PinID) (bool, error) {
	var retired fact.Seq
	if err := f.barrier.Check(ctx, func(r kv.Reader) error {
		if pin, _ := roster.PinByID(r, id); gateway.LivesOn(r, id) != (fact.SessionID{}) && !roster.Erased(r, pin.Wearer) {
			retired = pin.Retired
		}
		return nil
	}); err != nil || retired == 0 {
		return false, err
	}
	if moved, ok := f.movedAway.Get(id); ok {
		return moved, nil
	}
	e, err := f.entryAt(ctx, retired)
	if err != nil {
		return false, err
	}
	moved := IsMoveRetirement(e.Fact)
	f.movedAway.Put(id, moved)
	return moved, nil
}
