// Package pinorigin finds out how a pin was added to an account: by joining, from another device, by recovery or at the help desk.
package pinorigin

import (
	"context"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/recent"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// maxOrigins is how many pins' origins a gateway caches at least.
const maxOrigins = 10_000

// Origin says how a pin came to its wearer.
type Origin gateway.PinOrigin

// Of returns the origin that a pin's two facts describe. pairedAt is when the log stored the second.
func Of(registered fact.PinRegistered, paired fact.PinPaired, pairedAt fact.UnixMilli) Origin {
	return Origin{
		Kind: registered.Kind, ByOperator: registered.Operator != "", RegisteredBy: registered.Session,
		PairedAt: pairedAt, AskedBy: paired.AskedBy, PairedBy: paired.Session,
	}
}

// Phone reports whether the pin is a software pin.
func (o Origin) Phone() bool { return o.Kind == fact.SoftwarePin }

// AddedBy returns the kind of code that added the pin. first is true for the wearer's first pin.
func (o Origin) AddedBy(first bool) gatewayv1.CodeKind {
	switch {
	case first && o.Phone(), o.Moved():
		return gatewayv1.CodeKind_CODE_KIND_JOIN
	case first:
		return gatewayv1.CodeKind_CODE_KIND_UNSPECIFIED
	case o.AskedBy == fact.PinID{}: // only the desk can add a pin without one of the wearer's pins
		return gatewayv1.CodeKind_CODE_KIND_DESK
	case o.RegisteredBy == fact.SessionID{}: // registered by an operator, then paired by a session
		return gatewayv1.CodeKind_CODE_KIND_UNSPECIFIED
	case o.RegisteredBy == o.PairedBy:
		return gatewayv1.CodeKind_CODE_KIND_RECOVERY
	}
	return gatewayv1.CodeKind_CODE_KIND_DEVICE
}

// RegistrationFunc finds the fact that registered a paired pin.
type RegistrationFunc func(context.Context, gateway.FoundPin) (fact.PinRegistered, error)

// Finder reads origins from the view. If a view from an earlier release lacks one, it searches the log and caches the result.
type Finder struct {
	log          eventlog.Log
	barrier      *commit.Barrier
	registration RegistrationFunc
	cache        *recent.Cache[fact.PinID, Origin]
	movedAway    *recent.Cache[fact.PinID, bool]
}

// NewFinder returns a Finder. It calls registration only if a pin's registration does not directly precede its pairing.
func NewFinder(log eventlog.Log, barrier *commit.Barrier, registration RegistrationFunc) *Finder {
	return &Finder{
		log: log, barrier: barrier, registration: registration,
		cache: recent.New[fact.PinID, Origin](maxOrigins), movedAway: recent.New[fact.PinID, bool](maxOrigins),
	}
}

// Find returns the origin of a paired pin.
func (f *Finder) Find(ctx context.Context, pin gateway.FoundPin) (Origin, error) {
	var stored gateway.PinOrigin
	var found bool
	if err := f.barrier.Check(ctx, func(r kv.Reader) error { stored, found = gateway.OriginOf(r, pin.ID); return nil }); err != nil || found {
		return Origin(stored), err
	}
	if o, ok := f.cache.Get(pin.ID); ok {
		return o, nil
	}
	pairing, err := f.entryAt(ctx, pin.Paired)
	if err != nil {
		return Origin{}, err
	}
	before, err := f.entryAt(ctx, pin.Paired-1) // Redeem registers a pin just before it pairs it
	if err != nil {
		return Origin{}, err
	}
	paired, _ := pairing.Fact.(fact.PinPaired)
	registered, ok := before.Fact.(fact.PinRegistered)
	if !ok || registered.Key != pin.Key {
		if registered, err = f.registration(ctx, pin); err != nil {
			return Origin{}, rpcerr.FromLogRead(ctx, err)
		}
	}
	o := Of(registered, paired, pairing.Stored)
	f.cache.Put(pin.ID, o)
	return o, nil
}

// HandedOver reports whether the pin is a phone pin whose device or recovery code added a pin.
func (f *Finder) HandedOver(ctx context.Context, wearer fact.WearerID, id fact.PinID) (bool, error) {
	if err := f.barrier.CatchUp(ctx); err != nil {
		return false, rpcerr.Unavailable(err)
	}
	var pins []gateway.FoundPin
	if err := f.barrier.Check(ctx, func(r kv.Reader) error {
		if len(gateway.PairedBy(r, id, id)) > 1 { // otherwise it added none
			pins = gateway.PinsOf(r, wearer)
		}
		return nil
	}); err != nil {
		return false, err
	}
	for _, pin := range pins { // an issuer comes before the pins that it added
		o, err := f.Find(ctx, pin)
		switch {
		case err != nil, pin.ID == id && !o.Phone():
			return false, err
		case o.AskedBy == id && o.RegisteredBy != fact.SessionID{}:
			return true, nil
		}
	}
	return false, nil
}

func (f *Finder) entryAt(ctx context.Context, seq fact.Seq) (fact.Entry, error) {
	m, found, err := f.log.At(ctx, seq)
	if err != nil {
		return fact.Entry{}, rpcerr.FromLogRead(ctx, err)
	}
	if !found {
		return fact.Entry{}, rpcerr.Unavailable(fmt.Errorf("read fact %d: the log server does not have it yet", seq))
	}
	return m.Decode()
}
