package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/accountmove"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// GracePeriod is how old a session must be to perform an irreversible action while an older session exists. Anyone who finds a
// pin can open a session with it (docs/reference/authentication.md).
const GracePeriod = 24 * time.Hour

// Action is a sensitive operation that the caller's app must consent to.
type Action struct {
	Act    access.Act
	Kind   actstore.ActKind
	Text   string // the target as the app signs it
	Target []byte // the target as the vault stores it
}

// Consent returns nil if the caller's app has just signed the action and the session may perform it now. If the session is still
// in its GracePeriod, Consent stores the action as pending and returns a YOUNG_SESSION error.
func (s *Authenticator) Consent(ctx context.Context, w Action, signed string) error {
	t := gate.CallerOf(ctx).Token
	own, err := sessionstore.Find(ctx, s.vault, t.Session)
	if err != nil {
		return rpcerr.FromVault(err)
	}
	if err := (access.Consent{Session: t.Session, Act: w.Act, Target: w.Text}).Check(signed, s.games, s.epoch, own.Thumbprint, s.Time()); err != nil {
		return s.SignedError("consent", err)
	}
	for _, a := range actstore.Of(s.vault, t.Wearer) { // by what it is about, in whatever way it is to be done
		if a.State == actstore.ActRefused && a.Session == t.Session && a.Kind == w.Kind && TargetText(a) == w.Text {
			return actRefused()
		}
	}
	may, young := s.young(own)
	if !young {
		return nil
	}
	a, err := actstore.Ask(ctx, s.vault, actstore.Act{ID: ActionID(t.Session, w), Wearer: t.Wearer, Session: t.Session, Kind: w.Kind, Target: w.Target, Due: may})
	switch {
	case errors.Is(err, vault.ErrEnded):
		return actRefused()
	case err != nil:
		return rpcerr.FromVault(err)
	case a.State == actstore.ActRefused:
		return actRefused()
	}
	why := "an older session is still open and can refuse it"
	if _, older := s.outranked(own); !older {
		why = "the account has just moved to this device"
	}
	return serve.ErrorTelling(map[string]string{"act": a.ID.String(), "due_ms": strconv.FormatInt(int64(a.Due), 10)},
		codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION,
		"session: created at %v: this action waits until %v because %s", own.Made, a.Due, why)
}

func actRefused() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_ACT_REFUSED, "an older session of the wearer refused this action")
}

// YoungUntil returns until when the session's protected actions must wait, or 0 if they need not.
func (s *Authenticator) YoungUntil(id fact.SessionID) fact.UnixMilli {
	own, known := sessionstore.Get(s.vault, id)
	if until, young := s.young(own); known && young {
		return until
	}
	return 0
}

// young returns whether the session's protected actions must wait, and until when. A pin to which the account has moved waits even
// without an older session, because anyone who finds an invitation can do that.
func (s *Authenticator) young(own sessionstore.Session) (may fact.UnixMilli, young bool) {
	if may, young = s.outranked(own); young {
		return may, true
	}
	if to, at := accountmove.Moved(s.vault, own.Wearer); at != 0 && to == own.Pin {
		may = at.Add(GracePeriod)
		return may, s.now() < may
	}
	return may, false
}

// outranked returns whether the session is younger than a day while an older one lives, and from when on it is not.
func (s *Authenticator) outranked(own sessionstore.Session) (may fact.UnixMilli, young bool) {
	may = own.Made.Add(GracePeriod)
	if s.now() >= may {
		return may, false
	}
	for _, other := range sessionstore.Of(s.vault, own.Wearer) {
		young = young || other.Made < own.Made
	}
	return may, young
}

// ActionID returns the ID of a session's action. Repeating the request gives the same ID.
func ActionID(session fact.SessionID, w Action) actstore.ActID {
	sum := sha256.Sum256([]byte("PFA1" + string(session[:]) + string(w.Act) + string(w.Target)))
	return actstore.ActID(sum[:16])
}

// NotifyOlder records a completed action for the wearer's older sessions to see, if the calling session is in its GracePeriod.
func (s *Authenticator) NotifyOlder(ctx context.Context, kind actstore.ActKind, target []byte) error {
	t := gate.CallerOf(ctx).Token
	own, known := sessionstore.Get(s.vault, t.Session)
	if _, young := s.outranked(own); !known || !young {
		return nil
	}
	a := actstore.Act{Wearer: t.Wearer, Session: t.Session, Kind: kind, Target: target, Due: s.now(), State: actstore.ActDone}
	_, _ = rand.Read(a.ID[:]) // never fails
	if _, err := actstore.Ask(ctx, s.vault, a); err != nil {
		return rpcerr.FromVault(err)
	}
	return nil
}

// TargetText returns the action's target as the API names it.
func TargetText(a actstore.Act) string {
	switch {
	case a.Kind == actstore.ActReportLost, a.Kind == actstore.ActPair:
		return fact.PinID(a.Target).String()
	case a.Kind == actstore.ActCreateCode:
		return strings.ToValidUTF8(string(a.Target), "")
	case len(a.Target) != len(fact.WearerID{}):
		return ""
	case a.Kind == actstore.ActEndSession:
		return fact.SessionID(a.Target).String()
	}
	return fact.WearerID(a.Target).String()
}
