package server

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/destination"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/fold"
	"pinfold/internal/kv"
	"pinfold/internal/roster"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// sessions know who calls: whose token it is, and whether the roster still stands by it. They are in the vault.
type sessions struct {
	vault   *vault.Vault
	secrets *access.Folder
	games   string
	epoch   uint32
	now     func() fact.UnixMilli
	runner  *fold.Runner

	turnKeys time.Duration // 0 = they are turned by somebody else
	logger   *slog.Logger
	bounds   *bounds
	opened   atomic.Pointer[tokens]
	origins  *recent[fact.PinID, origin]
	// registration finds the fact that registered a paired pin.
	registration func(context.Context, gateway.FoundPin) (fact.PinRegistered, error)
}

// tokens are those that were found good under the secrets of now, by their SHA-256: to verify one takes a tenth of a
// millisecond, and a phone brings it for a quarter of an hour.
type tokens = recent[[sha256.Size]byte, gate.Caller]

const (
	// maxTokens is how many tokens are remembered at least.
	maxTokens = 50_000
	// secretsEvery is how often the folder of secrets is read again. A new key rests for minutes before it is used.
	secretsEvery = time.Second
)

// openSessions opens the secrets and the vault of the log's epoch. That of the first it makes where there is none; those of later ones a
// restore makes, and who finds one empty knows that it did not come to its end.
func openSessions(ctx context.Context, c Config, epoch uint32) (*sessions, error) {
	s := &sessions{games: c.Games, epoch: epoch, now: c.Now, logger: c.Logger, turnKeys: c.Sessions.TurnKeys}
	s.origins = newRecent[fact.PinID, origin](maxOrigins)
	s.forget()
	var err error
	if s.secrets, err = access.OpenFolder(c.Sessions.Secrets); err != nil {
		return nil, fmt.Errorf("secrets: %w", err)
	}
	withdrawals, err := vault.OpenWithdrawals(c.Sessions.Withdrawals, c.Logger)
	if err != nil {
		return nil, err
	}
	config := vault.Config{NATS: c.Sessions.Vault, Games: c.Games, Epoch: epoch, Roster: sight{s}, Keys: c.Sessions.Secrets, Withdrawals: withdrawals, Logger: c.Logger}
	if config.NATS == nil {
		config.NATS = c.NATS
	}
	return s, serve.Reach(ctx, c.Logger, func() (err error) {
		if s.vault, err = vault.Open(ctx, config); errors.Is(err, vault.ErrNoVault) && epoch == 1 {
			if err = vault.Create(ctx, config.NATS, c.Games, epoch, c.Replicas, 0); err == nil {
				s.vault, err = vault.Open(ctx, config)
			}
		}
		if errors.Is(err, vault.ErrRetry) {
			err = fmt.Errorf("%w: %w", eventlog.ErrUnreachable, err)
		}
		return err
	})
}

// awaitVault is how long a gateway that starts waits until it may speak of sessions. It serves reads without.
const awaitVault = 5 * time.Second

// await waits for the vault, for a while.
func (s *sessions) await() {
	end := time.After(awaitVault)
	for s.vault.Ready() != nil {
		select {
		case <-time.After(retryPause):
		case <-end:
			return
		}
	}
}

// reasons says whether sessions cannot be opened, renewed or ended, and whether the last backup or key copy failed.
func (s *sessions) reasons() (reasons []string) {
	if err := s.vault.Ready(); err != nil {
		reasons = append(reasons, err.Error())
	}
	if failure := destination.BackupJob.Status(s.vault.Keys).Error; failure != "" {
		reasons = append(reasons, "the last backup failed: "+failure)
	}
	if failure := destination.KeyCopyJob.Status(s.vault.Keys).Error; failure != "" {
		reasons = append(reasons, "the key copy is out of date: "+failure)
	}
	return reasons
}

func (s *sessions) forget() { s.opened.Store(newRecent[[sha256.Size]byte, gate.Caller](maxTokens)) }

// keepSecrets reads the folder of secrets again and again until the context ends.
func (s *sessions) keepSecrets(ctx context.Context) error {
	ticker := time.NewTicker(secretsEvery)
	defer ticker.Stop()
	said := ""
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		changed, err := s.secrets.Refresh()
		if changed {
			s.forget()
			s.logger.Info("the secrets have changed")
		}
		now := ""
		if err != nil {
			now = err.Error()
		}
		if now != said && err != nil {
			s.logger.Warn("the secrets cannot be read again: those of before stay in use", "error", err)
		}
		said = now
	}
}

// keepTurning turns the vault's keys, if that is this gateway's to do.
func (s *sessions) keepTurning(ctx context.Context) error {
	if s.turnKeys == 0 {
		return nil
	}
	return s.vault.KeepTurning(ctx, s.turnKeys)
}

// publicKeys returns those with which anybody can verify access tokens, as a JWK Set.
func (s *sessions) publicKeys() []byte {
	keys, err := s.secrets.Secrets().Tokens.JWKS()
	if err != nil {
		s.logger.Warn("the public keys of tokens cannot be written", "error", err)
	}
	return keys
}

func (s *sessions) time() time.Time { return time.UnixMilli(int64(s.now())).UTC() }

// identify returns who calls. It is for a gate.Gate.
func (s *sessions) identify(ctx context.Context, token string) (gate.Caller, error) {
	if token == "" {
		return gate.Caller{}, nil
	}
	c, err := s.open(ctx, token, s.time())
	if err != nil {
		return gate.Caller{}, err
	}
	if c.Token == nil {
		return c, nil
	}
	c.LostPin, err = s.stands(*c.Token)
	return c, err
}

func (s *sessions) open(ctx context.Context, token string, now time.Time) (gate.Caller, error) {
	opened, key := s.opened.Load(), sha256.Sum256([]byte(token)) // before the secrets are looked at: see keepSecrets
	if c, ok := opened.get(key); ok && c.Ends().After(now) {
		return c, nil
	}
	tries := s.bounds.calls.Tries(s.bounds.nobody(ctx))
	if !tries.Allowed() {
		return gate.Caller{}, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
			"authorization: not looked at: more bad tokens came from this address than apps make: come again later")
	}
	c, err := gate.Open(s.secrets.Secrets(), token, s.games, s.epoch, now)
	if err != nil {
		tries.Failed()
		return gate.Caller{}, tokenError(err)
	}
	opened.put(key, c)
	return c, nil
}

// stands returns an error if the session of the token has ended with its pin or its wearer, as far as this gateway has folded.
// Of a pin that was reported lost, the session that did so lives on.
func (s *sessions) stands(t access.Token) (lostPin bool, err error) {
	err = s.runner.Query(func(_ fact.Seq, r view.Reader) error {
		pin, _ := roster.PinByID(r, t.Pin)
		switch {
		case roster.Erased(r, t.Wearer):
			return sessionEnded("its wearer was erased")
		case pin.Retired != 0 && gateway.LivesOn(r, t.Pin) != t.Session:
			return sessionEnded("its pin was retired")
		}
		lostPin = pin.Retired != 0
		return nil
	})
	return lostPin, err
}

func sessionEnded(why string) error {
	return serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_SESSION_ENDED, "session: it has ended: %s: open another one, with a pin", why)
}

// sign returns the session with a new access token. The time is the one that it was opened or renewed at.
func (s *sessions) sign(of vault.Session, at fact.UnixMilli) (*gatewayv1.Session, error) {
	now := time.UnixMilli(int64(at)).UTC()
	t := access.Token{Wearer: of.Wearer, Pin: of.Pin, Session: of.ID, Ends: now.Add(access.TokenLife).Truncate(time.Second)}
	text, err := s.secrets.Secrets().Tokens.Sign(t, s.games, s.epoch, now)
	if err != nil {
		return nil, err
	}
	return gatewayv1.Session_builder{
		Id: of.ID.String(), Wearer: of.Wearer.String(), Pin: of.Pin.String(), AccessToken: text, ExpiresMs: t.Ends.UnixMilli(),
		TimeMs: int64(s.now()), Games: s.games, Epoch: s.epoch,
	}.Build(), nil
}

// sight is what the vault sees of the roster, once the sessions have a fold.
type sight struct{ of *sessions }

// Folded implements vault.Roster.
func (s sight) Folded() fact.Seq { return s.of.runner.Progress().Seq }

// Erased implements vault.Roster.
func (s sight) Erased(w fact.WearerID) (erased bool) {
	s.look(func(r kv.Reader) { erased = roster.Erased(r, w) })
	return erased
}

// Retired implements vault.Roster.
func (s sight) Retired(id fact.PinID) (lives fact.SessionID, retired bool) {
	s.look(func(r kv.Reader) {
		pin, _ := roster.PinByID(r, id)
		lives, retired = gateway.LivesOn(r, id), pin.Retired != 0
	})
	return lives, retired
}

// AllErased implements vault.Roster.
func (s sight) AllErased() (all []fact.WearerID) {
	s.look(func(r kv.Reader) { all = slices.Collect(roster.AllErased(r)) })
	return all
}

// Wait implements vault.Roster.
func (s sight) Wait(ctx context.Context, seq fact.Seq) error { return s.of.runner.Wait(ctx, seq) }

// look leaves out what cannot be read: nothing is removed from the vault for that, and who finds the damage ends the gateway.
func (s sight) look(f func(kv.Reader)) {
	_ = s.of.runner.Query(func(_ fact.Seq, r view.Reader) error { f(r); return nil })
}

// tokenError is why a token is not taken.
func tokenError(err error) error {
	reason := gatewayv1.Reason_REASON_NO_TOKEN
	if e, ok := errors.AsType[*access.Error](err); ok && (e.Cause == access.Expired || e.Field == "epoch") {
		reason = gatewayv1.Reason_REASON_TOKEN_EXPIRED
	}
	return serve.Errorf(codes.Unauthenticated, reason, "%v", err)
}

// signedError is why a ticket, or what an app signed, is not taken.
func (s *sessions) signedError(field string, err error) error {
	e, ok := errors.AsType[*access.Error](err)
	if !ok {
		return err
	}
	code, reason := codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED
	var telling map[string]string
	switch {
	case e.Cause == access.ClockWrong:
		code, reason = codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOCK_WRONG
		telling = map[string]string{"time_ms": strconv.FormatInt(int64(s.now()), 10)}
	case e.Field == "epoch" && e.Of == "ticket", e.Cause == access.Expired:
		code, reason = codes.FailedPrecondition, gatewayv1.Reason_REASON_CHALLENGE_EXPIRED
	case e.Field == "epoch":
		code, reason = codes.FailedPrecondition, gatewayv1.Reason_REASON_EPOCH_CHANGED
		telling = map[string]string{"epoch": strconv.FormatUint(uint64(s.epoch), 10)}
	case e.Cause == access.Forged:
		reason = gatewayv1.Reason_REASON_BAD_SIGNATURE
	case e.Cause == access.Elsewhere:
		code, reason = codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED
	}
	return serve.ErrorTelling(telling, code, reason, "%s: %v", field, e)
}

// vaultError is the error of a call for one of the vault's about a session.
func vaultError(err error) error {
	switch {
	case errors.Is(err, vault.ErrEnded), errors.Is(err, vault.ErrNone):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_SESSION_ENDED, "session: it has ended: open another one, with a pin")
	case errors.Is(err, vault.ErrOther):
		return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "session: another app has opened it")
	case errors.Is(err, vault.ErrReplayed):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "renewal: it was granted already: sign a new one")
	case errors.Is(err, vault.ErrTooOften):
		return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED, "renewal: %v", vault.ErrTooOften)
	case errors.Is(err, vault.ErrRetry):
		return unavailable(err)
	}
	return err
}

// codeError is the error of a call for one of the vault's about a one-time code.
func codeError(err error) error {
	for _, spent := range []error{vault.ErrEnded, vault.ErrOther, vault.ErrExpired, vault.ErrNoCode, vault.ErrNone, vault.ErrNotThere} {
		if errors.Is(err, spent) {
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT,
				"code: there is none of this text, or it was used, or its time is over: ask for another one")
		}
	}
	if errors.Is(err, vault.ErrRetry) {
		return unavailable(err)
	}
	return fmt.Errorf("code: %w", err)
}
