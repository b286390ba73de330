// Package acmecert obtains and renews the certificate of one domain from an ACME certificate authority (CA).
//
// The package uses golang.org/x/crypto/acme directly, because the higher-level autocert package has three drawbacks. It discards the CA's
// reason for a failed validation, it does not report failed renewals, and it lets any TLS handshake order a certificate.
package acmecert

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"pinfold/internal/platform/retry"
)

const (
	// restartDelay is the least time from an order that did not succeed to the first order of the next process. It keeps a restart
	// loop from flooding the CA.
	restartDelay = time.Minute
	// clockCheck limits one sleep, so that renewal is on time after the machine was suspended or its clock was corrected.
	clockCheck = time.Hour
)

// Config says which certificate to obtain, and from whom.
type Config struct {
	Domain    Domain
	Email     Email          // the account's contact; "" = none
	Directory Directory      // of the CA
	Roots     *x509.CertPool // verify the CA's own HTTPS server; nil = the system's roots
	Dir       string         // stores the account key and the certificate
	HTTP01    bool           // Manager.HTTPHandler is served, so the CA can also validate on port 80
	Logger    *slog.Logger
}

// Manager keeps a certificate current. Its methods are safe for concurrent use.
type Manager struct {
	config Config
	store  store
	obtain func(context.Context) (*tls.Certificate, error) // order, except in tests

	certificate atomic.Pointer[tls.Certificate] // nil until there is one
	challenge   atomic.Pointer[challenge]       // nil unless the CA is validating

	mu       sync.Mutex
	failure  string // describes the last attempt; "" if it succeeded
	failedAt time.Time
}

// New loads the stored certificate, if there is one. It neither writes files nor contacts the CA.
func New(c Config) (*Manager, error) {
	if c.Domain == "" || c.Directory == "" {
		return nil, errors.New("ACME needs a domain and a directory URL")
	}
	c.Logger = c.Logger.With("domain", string(c.Domain))
	m := &Manager{config: c, store: newStore(c)}
	m.obtain = m.order
	switch stored, err := m.store.certificate(); {
	case err == nil:
		m.certificate.Store(stored)
		c.Logger.Info("using the stored certificate", "expires", stored.Leaf.NotAfter)
	case !errors.Is(err, fs.ErrNotExist):
		c.Logger.Warn("cannot use the stored certificate; ordering a new one", "error", err)
	}
	return m, nil
}

// Run obtains and renews the certificate until the context ends. The listeners must already be serving, because the CA connects to
// them. After a failure, the current certificate stays in use and Run retries.
func (m *Manager) Run(ctx context.Context) {
	if wait := min(restartDelay-time.Since(m.store.lastAttempt()), restartDelay); wait > 0 && m.untilRenewal() <= 0 {
		m.config.Logger.Warn("the last certificate order did not succeed; waiting before the next one", "wait", wait.Round(time.Second))
		retry.Sleep(ctx, wait)
	}
	var retries schedule
	for ctx.Err() == nil {
		if wait := m.untilRenewal(); wait > 0 {
			retry.Sleep(ctx, min(wait, clockCheck))
			continue
		}
		err := m.renew(ctx)
		if err == nil || ctx.Err() != nil {
			retries = schedule{}
			continue
		}
		wait := retries.next(err)
		m.fail(fmt.Sprintf("cannot obtain a certificate for %s: %v; %s; next attempt at %s, or after a restart",
			m.config.Domain, err, m.remedy(err), timestamp(time.Now().Add(wait))))
		retry.Sleep(ctx, wait)
	}
}

// untilRenewal returns the time until only a third of the certificate's lifetime is left.
func (m *Manager) untilRenewal() time.Duration {
	c := m.certificate.Load()
	if c == nil {
		return 0
	}
	return time.Until(c.Leaf.NotAfter.Add(-c.Leaf.NotAfter.Sub(c.Leaf.NotBefore) / 3))
}

// renew makes one attempt.
func (m *Manager) renew(ctx context.Context) error {
	// This also keeps the CA from issuing certificates that a full or read-only disk would lose.
	if err := m.store.beginAttempt(); err != nil {
		return err
	}
	c, err := m.obtain(ctx)
	if err != nil {
		return err
	}
	m.certificate.Store(c)
	if m.untilRenewal() <= 0 {
		return errClock
	}
	if err := m.store.save(c); err != nil {
		m.fail(fmt.Sprintf("cannot store the certificate for %s, so a restart will order another: %v", m.config.Domain, err))
		return nil
	}
	m.mu.Lock()
	m.failure = ""
	m.mu.Unlock()
	m.config.Logger.Info("obtained a certificate", "expires", c.Leaf.NotAfter)
	return nil
}

func (m *Manager) fail(failure string) {
	m.mu.Lock()
	m.failure, m.failedAt = failure, time.Now()
	m.mu.Unlock()
	m.config.Logger.Error(m.state(), "error", failure)
}

// state describes the certificate in use.
func (m *Manager) state() string {
	switch c := m.certificate.Load(); {
	case c == nil:
		return fmt.Sprintf("HTTPS is unavailable: %s has no certificate yet", m.config.Domain)
	case time.Now().After(c.Leaf.NotAfter):
		return fmt.Sprintf("HTTPS is unavailable: the certificate for %s expired at %s", m.config.Domain, timestamp(c.Leaf.NotAfter))
	default:
		return fmt.Sprintf("the certificate for %s expires at %s", m.config.Domain, timestamp(c.Leaf.NotAfter))
	}
}

// Reasons returns the problems to show in /readyz.
func (m *Manager) Reasons() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.failure != "" {
		return []string{m.state(), m.failure}
	}
	if c := m.certificate.Load(); c == nil || time.Now().After(c.Leaf.NotAfter) {
		return []string{m.state()}
	}
	return nil
}

// Expires returns when the certificate expires. Without a certificate it returns the time of the last failure, so that an expiry
// alert fires. It is zero while the first order is in flight.
func (m *Manager) Expires() time.Time {
	if c := m.certificate.Load(); c != nil {
		return c.Leaf.NotAfter
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.failedAt
}

func timestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
