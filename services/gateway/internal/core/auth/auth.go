// Package auth authenticates callers. It handles access tokens, one-time codes and the challenges that pins sign. It also verifies the
// signature with which an app confirms a sensitive account action (see [Authenticator.Consent]). Sessions and codes are stored in the
// vault, which [Open] opens.
package auth

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/job"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/kinds"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/recent"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Options configures an Authenticator.
type Options struct {
	Games       string
	Epoch       uint32
	Now         func() fact.UnixMilli
	Logger      *slog.Logger
	NATS        *nats.Conn    // connection to the vault's account
	Replicas    int           // replica count for a new vault
	Secrets     string        // directory of secrets that all gateways share
	Withdrawals string        // file of the withdrawals list
	RotateKeys  time.Duration // age at which this gateway rotates the vault's keys; 0 = it does not

	// Loaded, if not nil, is Secrets as an earlier run read it. It stays in use if the directory has become unusable.
	Loaded *access.Folder
	// StorageRefusal, if not nil, returns the error for callers while the disk has failed.
	StorageRefusal func() error
}

// Authenticator verifies and issues the credentials of callers: access tokens, challenges and consents. It stores sessions in the
// vault and checks them against the roster.
type Authenticator struct {
	vault   *vault.Vault
	secrets *access.Folder
	games   string
	epoch   uint32
	now     func() fact.UnixMilli
	runner  *fold.Runner
	barrier *commit.Barrier

	turnKeys time.Duration // 0 = they are turned by somebody else
	logger   *slog.Logger
	callers  *Callers
	opened   atomic.Pointer[tokens]

	storageRefusal func() error // may be nil

	reloading sync.Mutex // keeps an older reading of the secrets from replacing a newer one
}

// tokens are those that were found good under the secrets of now, by their SHA-256: to verify one takes a tenth of a
// millisecond, and a phone brings it for a quarter of an hour.
type tokens = recent.Cache[[sha256.Size]byte, gate.Caller]

const (
	// maxTokens is how many tokens are remembered at least.
	maxTokens = 50_000
	// secretsEvery is how often the folder of secrets is read again. A new key rests for minutes before it is used.
	secretsEvery = time.Second
)

// Open opens the secrets and the vault of the epoch. It creates the vault only for the first epoch. A restore creates the later
// ones, so a missing one means that the restore did not finish.
func Open(ctx context.Context, o Options) (*Authenticator, error) {
	s := &Authenticator{games: o.Games, epoch: o.Epoch, now: o.Now, logger: o.Logger, turnKeys: o.RotateKeys, storageRefusal: o.StorageRefusal}
	s.forget()
	var err error
	if s.secrets = o.Loaded; s.secrets != nil {
		_, _ = s.secrets.Refresh() // RefreshSecrets logs errors
	} else if s.secrets, err = access.OpenFolder(o.Secrets); err != nil {
		return nil, fmt.Errorf("secrets: %w", err)
	}
	withdrawals, err := vault.OpenWithdrawals(o.Withdrawals, o.Logger)
	if err != nil {
		return nil, err
	}
	config := vault.Config{NATS: o.NATS, Games: o.Games, Epoch: o.Epoch, Roster: sight{s}, Keys: o.Secrets, Withdrawals: withdrawals, Logger: o.Logger}
	config.DenyList = s
	return s, serve.Reach(ctx, o.Logger, func() (err error) {
		if s.vault, err = vault.Open(ctx, config, kinds.All); errors.Is(err, vault.ErrNoVault) && o.Epoch == 1 {
			if err = vault.Create(ctx, config.NATS, o.Games, o.Epoch, o.Replicas, 0); err == nil {
				s.vault, err = vault.Open(ctx, config, kinds.All)
			}
		}
		if errors.Is(err, vault.ErrRetry) {
			err = fmt.Errorf("%w: %w", eventlog.ErrUnreachable, err)
		}
		return err
	})
}

// Attach supplies the dependencies that do not exist yet when Open runs. Call it before serving calls or running the vault.
func (s *Authenticator) Attach(runner *fold.Runner, barrier *commit.Barrier, callers *Callers) {
	s.runner, s.barrier, s.callers = runner, barrier, callers
}

func (s *Authenticator) forget() {
	s.opened.Store(recent.New[[sha256.Size]byte, gate.Caller](maxTokens))
}

// RefreshSecrets rereads the secrets directory periodically until the context ends.
func (s *Authenticator) RefreshSecrets(ctx context.Context) error {
	ticker := time.NewTicker(secretsEvery)
	defer ticker.Stop()
	said := ""
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		job.Begin(ctx)
		err := s.reloadSecrets()
		job.Report(ctx, err)
		now := ""
		if err != nil {
			now = err.Error()
		}
		if now != said && err != nil {
			s.logger.Warn("reloading the secrets failed; the previous secrets stay in use", "error", err)
		}
		said = now
	}
}

func (s *Authenticator) reloadSecrets() error {
	s.reloading.Lock()
	defer s.reloading.Unlock()
	changed, err := s.secrets.Refresh()
	if changed {
		s.forget()
		s.logger.Info("the secrets have changed")
	}
	return err
}

// PublicKeys returns the keys that verify access tokens, as a JWK Set.
func (s *Authenticator) PublicKeys() []byte {
	keys, err := s.secrets.Secrets().Tokens.JWKS()
	if err != nil {
		s.logger.Warn("encoding the public keys for access tokens failed", "error", err)
	}
	return keys
}

// Time returns the gateway's current time in UTC.
func (s *Authenticator) Time() time.Time { return time.UnixMilli(int64(s.now())).UTC() }

// Identify returns the caller that a token belongs to. An empty token is an anonymous caller. gate.Gate uses it.
func (s *Authenticator) Identify(ctx context.Context, token string) (gate.Caller, error) {
	if token == "" {
		return gate.Caller{}, nil
	}
	c, err := s.open(ctx, token, s.Time())
	if err != nil {
		return gate.Caller{}, err
	}
	if c.Staff {
		return s.identifyStaff(ctx, *c.Operator)
	}
	if c.Token == nil {
		return c, nil
	}
	c.LostPin, err = CheckSession(s.runner, *c.Token)
	return c, err
}

// checkPaired refuses a token whose pairing the log has lost, which happens if the data directory is rolled back to a snapshot. The app
// then renews its session, learns that it is unknown, and joins again as it does after a restore.
func (s *Authenticator) checkPaired(ctx context.Context, t *access.Token) error {
	paired := false
	look := func(_ fact.Seq, r view.Reader) error {
		pin, _ := roster.PinByID(r, t.Pin)
		paired = pin.Wearer == t.Wearer
		return nil
	}
	if err := s.runner.Query(look); err != nil || paired {
		return err
	}
	if err := s.barrier.CatchUp(ctx); err != nil { // another gateway may have just paired the pin
		return rpcerr.Unavailable(err)
	}
	if err := s.runner.Query(look); err != nil || paired {
		return err
	}
	return serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_TOKEN_EXPIRED,
		"token: its pin is not paired, possibly because the server was rolled back: renew the session")
}

func (s *Authenticator) open(ctx context.Context, token string, now time.Time) (gate.Caller, error) {
	opened, key := s.opened.Load(), sha256.Sum256([]byte(token)) // before the secrets are looked at: see RefreshSecrets
	if c, ok := opened.Get(key); ok && c.Ends().After(now) {
		return c, nil
	}
	tries := s.callers.AnonymousTries(ctx)
	if !tries.Allowed() {
		return gate.Caller{}, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
			"authorization: not checked because this address sent too many invalid tokens: try again later")
	}
	c, err := gate.Open(s.secrets.Secrets(), token, s.games, s.epoch, now)
	if err != nil {
		tries.Failed()
		return gate.Caller{}, tokenError(err)
	}
	if c.Token != nil { // once is enough, because a rollback restarts the gateway
		if err := s.checkPaired(ctx, c.Token); err != nil {
			return gate.Caller{}, err
		}
	}
	opened.Put(key, c)
	return c, nil
}

// CheckSession returns an error if the token's wearer was erased or its pin retired, as far as runner has folded. A session that
// reported its own pin lost stays valid, with lostPin set.
func CheckSession(runner *fold.Runner, t access.Token) (lostPin bool, err error) {
	err = runner.Query(func(_ fact.Seq, r view.Reader) error {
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
	return serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_SESSION_ENDED, "session: ended because %s: open a new session with a pin", why)
}

// IssueToken returns the session with a new access token. at is when the session was opened or renewed.
func (s *Authenticator) IssueToken(of sessionstore.Session, at fact.UnixMilli) (*gatewayv1.Session, error) {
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

// tokenError is why a token is not taken.
func tokenError(err error) error {
	reason := gatewayv1.Reason_REASON_NO_TOKEN
	if e, ok := errors.AsType[*access.Error](err); ok && (e.Cause == access.Expired || e.Field == "epoch") {
		reason = gatewayv1.Reason_REASON_TOKEN_EXPIRED
	}
	return serve.Errorf(codes.Unauthenticated, reason, "%v", err)
}

// SignedError converts the failed check of a ticket or an app's signature to a gRPC error about the request field.
func (s *Authenticator) SignedError(field string, err error) error {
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

// Owns reports whether the session belongs to the wearer. It returns true for any ended session, because ending it again has no
// effect.
func (s *Authenticator) Owns(ctx context.Context, w fact.WearerID, id fact.SessionID) (bool, error) {
	one, err := sessionstore.Find(ctx, s.vault, id)
	switch {
	case errors.Is(err, vault.ErrEnded):
		return true, nil
	case errors.Is(err, vault.ErrNone):
		return false, nil
	}
	return one.Wearer == w, err
}

// SecretsFolder returns the value for Options.Loaded.
func (s *Authenticator) SecretsFolder() *access.Folder { return s.secrets }
