package poster

import (
	"context"
	"crypto/subtle"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Recognises reports whether a code, as a person typed it, is the poster's or a revoked poster's. Look up any other code in auth.Codes,
// which limits guessing.
func (a *Admission) Recognises(typed string) bool {
	text, err := access.ParseCode(typed)
	if err != nil {
		return false
	}
	p, err := codestore.GetPoster(a.Vault)
	return err == nil && isCodeOf(p, text) || codestore.RevokedPoster(a.Vault, text)
}

func isCodeOf(p codestore.Poster, text string) bool {
	return subtle.ConstantTimeCompare([]byte(p.Code), []byte(text)) == 1
}

// Admit returns the poster's code, with an error unless the pin could join with it now. It takes no place. The pin may be zero.
func (a *Admission) Admit(ctx context.Context, typed string, pin fact.PinID) (codestore.Code, error) {
	_, err := a.placeFor(ctx, typed, pin)
	return codestore.Code{Kind: codestore.CodeGuest, Operator: codestore.PosterOperator, Poster: true}, err
}

func (a *Admission) placeFor(ctx context.Context, typed string, pin fact.PinID) (none codestore.Place, err error) {
	p, s, err := a.Read(ctx)
	if err != nil {
		return none, err
	}
	switch text, err := access.ParseCode(typed); {
	case s.Closed:
		return none, ErrClosed
	case err != nil || !isCodeOf(p, text):
		return none, refuse("revoked", codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT, "this poster was revoked: look for a newer one, or ask the help desk")
	case !s.On:
		return none, refuse("paused", codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT, "joining with the poster is paused: try again later, or ask the help desk")
	}
	if place, ok := a.places.of(pin); ok {
		return place, nil
	}
	if place, ok := a.places.free(p.Cap, a.Now()); ok && s.Room > 0 {
		return place, nil
	}
	return none, refuse("full", codes.ResourceExhausted, gatewayv1.Reason_REASON_TOO_MANY_PINS, "the poster has no places left")
}

// Join takes a place and writes the facts that decide returns. A retry renews the pin's place.
func (a *Admission) Join(ctx context.Context, typed string, by codestore.Spender, decide func(kv.Reader) ([]fact.Fact, error)) (fact.Seq, error) {
	ends, err := a.take(ctx, typed, by)
	if err != nil {
		return 0, err
	}
	seq, _, err := a.Roster.Write(ctx, func(r kv.Reader) ([]fact.Fact, error) {
		facts, err := decide(r)
		if len(facts) > 0 && a.Now() >= ends {
			return nil, rpcerr.Unavailable(errors.New("the place expired before the join was stored"))
		}
		return facts, err
	})
	return seq, err
}

// take returns when the place expires. It needs no limit on attempts: each conflict means that someone else has taken a place.
func (a *Admission) take(ctx context.Context, typed string, by codestore.Spender) (fact.UnixMilli, error) {
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return 0, rpcerr.Unavailable(ctx.Err())
	}
	for {
		place, err := a.placeFor(ctx, typed, by.Pin)
		if err != nil {
			return 0, err
		}
		now := a.Now()
		if err := codestore.TakePlace(ctx, a.Vault, place, by, now, now.Add(placeLife)); !errors.Is(err, vault.ErrConflict) {
			return now.Add(placeLife), rpcerr.FromVault(err)
		}
	}
}

func refuse(why string, code codes.Code, reason gatewayv1.Reason, text string) error {
	return serve.ErrorTelling(map[string]string{"poster": why}, code, reason, "%s", text)
}

// ErrClosed is the response once the event has closed.
var ErrClosed = refuse("closed", codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "the event has closed, so nobody can join")
