package server

import (
	"context"
	"fmt"

	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// origin is what the log records about how a pin came to its wearer. It never changes.
type origin struct {
	registered fact.PinRegistered
	paired     fact.PinPaired
	pairedAt   fact.UnixMilli
}

// addedBy returns the kind of code that added the pin. first is true for the wearer's first pin.
func (o origin) addedBy(first bool) gatewayv1.CodeKind {
	switch {
	case first && o.registered.Kind == fact.SoftwarePin:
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

// origin reads a paired pin's origin from the log.
func (s *accountService) origin(ctx context.Context, pin gateway.FoundPin) (origin, error) {
	if o, ok := s.origins.get(pin.ID); ok {
		return o, nil
	}
	pairing, err := s.entryAt(ctx, pin.Paired)
	if err != nil {
		return origin{}, err
	}
	before, err := s.entryAt(ctx, pin.Paired-1) // Redeem registers a pin just before it pairs it
	if err != nil {
		return origin{}, err
	}
	o, ok := origin{pairedAt: pairing.Stored}, false
	o.paired, _ = pairing.Fact.(fact.PinPaired)
	if o.registered, ok = before.Fact.(fact.PinRegistered); !ok || o.registered.Key != pin.Key {
		if o.registered, err = s.registration(ctx, pin); err != nil {
			return origin{}, readError(ctx, err)
		}
	}
	s.origins.put(pin.ID, o)
	return o, nil
}

func (s *accountService) entryAt(ctx context.Context, seq fact.Seq) (fact.Entry, error) {
	m, found, err := s.api.log.At(ctx, seq)
	if err != nil {
		return fact.Entry{}, readError(ctx, err)
	}
	if !found {
		return fact.Entry{}, unavailable(fmt.Errorf("read fact %d: the log server does not have it yet", seq))
	}
	return m.Decode()
}

// registration searches the log for the pin's registration.
func (s *accountService) registration(ctx context.Context, pin gateway.FoundPin) (fact.PinRegistered, error) {
	reader, err := s.api.log.Read(ctx, eventlog.Position{})
	if err != nil {
		return fact.PinRegistered{}, err
	}
	defer reader.Close()
	for {
		messages, err := reader.Next(ctx, eventlog.MaxBatch)
		if err != nil {
			return fact.PinRegistered{}, err
		}
		for _, m := range messages {
			e, err := m.Decode()
			if f, ok := e.Fact.(fact.PinRegistered); err != nil || ok && f.Key == pin.Key {
				return f, err
			}
		}
	}
}
