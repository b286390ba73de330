package server

import (
	"context"
	"fmt"

	"pinfold/internal/evidence"
	"pinfold/internal/fact"
	"pinfold/internal/kv"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// maxOrigins is how many pins' origins a gateway caches at least.
const maxOrigins = 10_000

// origin is what the log records about how a pin came to its wearer. It never changes.
type origin struct {
	registered fact.PinRegistered
	paired     fact.PinPaired
	pairedAt   fact.UnixMilli
}

func (o origin) phone() bool { return o.registered.Kind == fact.SoftwarePin }

// addedBy returns the kind of code that added the pin. first is true for the wearer's first pin.
func (o origin) addedBy(first bool) gatewayv1.CodeKind {
	switch {
	case first && o.phone():
		return gatewayv1.CodeKind_CODE_KIND_JOIN
	case first:
		return gatewayv1.CodeKind_CODE_KIND_UNSPECIFIED
	case o.paired.AskedBy == fact.PinID{}: // only the desk can add a pin without one of the wearer's pins
		return gatewayv1.CodeKind_CODE_KIND_DESK
	case o.registered.Session == fact.SessionID{}: // registered by an operator, then paired by a session
		return gatewayv1.CodeKind_CODE_KIND_UNSPECIFIED
	case o.registered.Session == o.paired.Session:
		return gatewayv1.CodeKind_CODE_KIND_RECOVERY
	}
	return gatewayv1.CodeKind_CODE_KIND_DEVICE
}

// handedOver reports whether the pin is a phone pin whose device or recovery code added a pin.
func (a *api) handedOver(ctx context.Context, wearer fact.WearerID, id fact.PinID) (bool, error) {
	if err := a.looker.catchUp(ctx); err != nil {
		return false, unavailable(err)
	}
	var pins []gateway.FoundPin
	if err := a.check(ctx, func(r kv.Reader) error {
		if len(gateway.PairedBy(r, id, id)) > 1 { // otherwise it added none, and the log need not be read
			pins = gateway.PinsOf(r, wearer)
		}
		return nil
	}); err != nil {
		return false, err
	}
	for _, pin := range pins { // an issuer comes before the pins that it added
		o, err := a.origin(ctx, pin)
		switch {
		case err != nil, pin.ID == id && !o.phone():
			return false, err
		case o.paired.AskedBy == id && o.registered.Session != fact.SessionID{}:
			return true, nil
		}
	}
	return false, nil
}

// origin reads a paired pin's origin from the log.
func (a *api) origin(ctx context.Context, pin gateway.FoundPin) (origin, error) {
	if o, ok := a.sessions.origins.get(pin.ID); ok {
		return o, nil
	}
	pairing, err := a.entryAt(ctx, pin.Paired)
	if err != nil {
		return origin{}, err
	}
	before, err := a.entryAt(ctx, pin.Paired-1) // Redeem registers a pin just before it pairs it
	if err != nil {
		return origin{}, err
	}
	o, ok := origin{pairedAt: pairing.Stored}, false
	o.paired, _ = pairing.Fact.(fact.PinPaired)
	if o.registered, ok = before.Fact.(fact.PinRegistered); !ok || o.registered.Key != pin.Key {
		if o.registered, err = a.sessions.registration(ctx, pin); err != nil {
			return origin{}, readError(ctx, err)
		}
	}
	a.sessions.origins.put(pin.ID, o)
	return o, nil
}

func (a *api) entryAt(ctx context.Context, seq fact.Seq) (fact.Entry, error) {
	m, found, err := a.log.At(ctx, seq)
	if err != nil {
		return fact.Entry{}, readError(ctx, err)
	}
	if !found {
		return fact.Entry{}, unavailable(fmt.Errorf("read fact %d: the log server does not have it yet", seq))
	}
	return m.Decode()
}

// registration finds the pin's registration through the index that the help desk uses.
func (a *auditor) registration(ctx context.Context, pin gateway.FoundPin) (fact.PinRegistered, error) {
	if err := a.wait(ctx, "pin", uint64(pin.Paired)); err != nil {
		return fact.PinRegistered{}, err
	}
	e, err := evidence.Registration(ctx, a.view, a.log, pin.ID)
	return e.Fact, err
}
