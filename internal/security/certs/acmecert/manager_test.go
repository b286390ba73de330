package acmecert

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/acme"
)

// These tests run in virtual time and replace the exchange with the CA. TestACME... in cmd/test/e2e run it against Pebble.

const day = 24 * time.Hour

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func testConfig(t *testing.T) Config {
	t.Helper()
	return Config{Domain: "pins.test", Directory: "https://127.0.0.1:1/dir", Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}
}

// issue returns a 90-day certificate.
func issue(from time.Time) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{NotBefore: from, NotAfter: from.Add(90 * day), DNSNames: []string{"pins.test"}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: template}, err
}

func succeed() (*tls.Certificate, error) { return issue(time.Now()) }

func failWith(err error) func() (*tls.Certificate, error) {
	return func() (*tls.Certificate, error) { return nil, err }
}

// runFor starts a manager, stops it after the duration, and returns it with its number of attempts.
func runFor(t *testing.T, c Config, d time.Duration, ca func() (*tls.Certificate, error)) (*Manager, int) {
	t.Helper()
	m, err := New(c)
	check(t, err)
	var attempts atomic.Int32
	m.obtain = func(context.Context) (*tls.Certificate, error) { attempts.Add(1); return ca() }
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	m.Run(ctx)
	return m, int(attempts.Load())
}

func expectReason(t *testing.T, m *Manager, want string) {
	t.Helper()
	if got := strings.Join(m.Reasons(), "; "); !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("got reasons %q, want %q", got, want)
	}
}

func TestRenewsWithAThirdLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := testConfig(t), time.Now()
		if _, attempts := runFor(t, c, 59*day, succeed); attempts != 1 {
			t.Errorf("%d attempts in 59 days, want 1", attempts)
		}
		m, attempts := runFor(t, c, 2*day, succeed)
		if want := start.Add(150 * day); attempts != 1 || !m.Expires().Equal(want) {
			t.Errorf("after a restart: %d attempts and expiry at %v, want 1 and %v", attempts, m.Expires(), want)
		}
		expectReason(t, m, "")

		<-time.After(100 * day) // virtual time, with the server off
		m, _ = runFor(t, c, time.Second, failWith(errors.New("connection refused")))
		expectReason(t, m, "HTTPS is unavailable: the certificate for pins.test expired at")
	})
}

func TestRetriesAreLimited(t *testing.T) {
	limited := &acme.Error{StatusCode: http.StatusTooManyRequests, ProblemType: "urn:ietf:params:acme:error:rateLimited", Header: http.Header{"Retry-After": {"7200"}}}
	for name, tt := range map[string]struct {
		ca          func() (*tls.Certificate, error)
		least, most int // attempts in the first hour
		remedy      string
	}{
		"CA unreachable":    {failWith(errors.New("connection refused")), 10, 16, "this machine can reach"},
		"validation fails":  {failWith(&orderError{&acme.AuthorizationError{}}), 3, 4, "DNS A and AAAA records"},
		"download fails":    {failWith(&orderError{errors.New("connection reset")}), 3, 4, "this machine can reach"},
		"name refused":      {failWith(&acme.Error{StatusCode: http.StatusBadRequest}), 3, 4, "check --domain"},
		"rate limit":        {failWith(fmt.Errorf("create an order: %w", limited)), 1, 1, "rate limit"},
		"clock a year fast": {func() (*tls.Certificate, error) { return issue(time.Now().Add(-365 * day)) }, 3, 4, "clock"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m, attempts := runFor(t, testConfig(t), time.Hour, tt.ca)
				if attempts < tt.least || attempts > tt.most {
					t.Errorf("%d attempts in an hour, want %d to %d", attempts, tt.least, tt.most)
				}
				expectReason(t, m, tt.remedy)
				if at := m.Expires(); at.IsZero() || at.After(time.Now()) {
					t.Errorf("expiry at %v would not fire the alert", at)
				}
			})
		})
	}
}

func TestRestartLoopOrdersOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, total := testConfig(t), 0
		for range 20 {
			_, attempts := runFor(t, c, 7*time.Second, failWith(&orderError{&acme.AuthorizationError{}}))
			total += attempts
		}
		if total != 3 {
			t.Errorf("%d attempts in 140 seconds, want 3", total)
		}
	})
}

func TestStoredState(t *testing.T) {
	for name, change := range map[string]func(c *Config, path string) error{
		"corrupt":        func(_ *Config, path string) error { return os.Truncate(path, 100) },
		"world-readable": func(_ *Config, path string) error { return os.Chmod(path, 0o644) },
		"another CA":     func(c *Config, _ string) error { c.Directory += "2"; return nil },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := testConfig(t)
				m, _ := runFor(t, c, time.Second, succeed)
				check(t, change(&c, filepath.Join(m.store.dir, "pins.test.pem")))
				for _, want := range []int{1, 0} {
					if _, attempts := runFor(t, c, time.Second, succeed); attempts != want {
						t.Errorf("%d attempts, want %d", attempts, want)
					}
				}
			})
		})
	}
}

func TestUnwritableStateOrdersNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := testConfig(t)
		c.Dir = filepath.Join(c.Dir, "file")
		check(t, os.WriteFile(c.Dir, nil, 0o600))
		m, attempts := runFor(t, c, time.Minute, succeed)
		if attempts != 0 {
			t.Errorf("%d attempts, want none", attempts)
		}
		expectReason(t, m, "free space in "+c.Dir)
	})
}

func TestAccountKey(t *testing.T) {
	s := newStore(testConfig(t))
	first, err := s.accountKey()
	check(t, err)
	second, err := s.accountKey()
	check(t, err)
	if !first.(*ecdsa.PrivateKey).Equal(second) {
		t.Error("the account key changed")
	}
	check(t, s.write(accountFile, []byte("junk")))
	if _, err := s.accountKey(); err == nil || !strings.Contains(err.Error(), "delete it to register a new account") {
		t.Errorf("corrupt key: got %v", err)
	}
}
