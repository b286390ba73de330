package acmecert

import (
	"errors"
	"net/http"
	"time"

	"golang.org/x/crypto/acme"

	"pinfold/internal/platform/retry"
)

var (
	errClock       = errors.New("the new certificate is already due for renewal")
	errNoChallenge = errors.New("the CA offers no challenge that Pinfold can answer")
	errStore       = errors.New("ACME state")
)

// maxRetryAfter limits how long a CA's Retry-After header can delay the next attempt.
const maxRetryAfter = 24 * time.Hour

// schedule computes the delays between consecutive failed attempts.
type schedule struct {
	outages, refusals int
}

// next returns the delay after a failure. Failed validations and issued certificates count against a CA's rate limits, so only
// failures before the first order, such as an unreachable CA, are retried quickly.
func (s *schedule) next(err error) time.Duration {
	problem, answered := errors.AsType[*acme.Error](err)
	_, ordered := errors.AsType[*orderError](err)
	if !ordered && !errors.Is(err, errClock) && (!answered || problem.StatusCode >= http.StatusInternalServerError) {
		s.outages++
		return retry.Backoff{First: 5 * time.Second, Max: 15 * time.Minute}.Delay(s.outages - 1)
	}
	s.refusals++
	delay := retry.Backoff{First: 10 * time.Minute, Max: 6 * time.Hour}.Delay(s.refusals - 1)
	if after, limited := rateLimit(err); limited {
		return max(delay, min(after, maxRetryAfter))
	}
	return delay
}

// orderError is a failure after the CA accepted an order.
type orderError struct{ error }

// Unwrap returns the cause.
func (e *orderError) Unwrap() error { return e.error }

// rateLimit is acme.RateLimit for wrapped errors.
func rateLimit(err error) (retryAfter time.Duration, limited bool) {
	if problem, ok := errors.AsType[*acme.Error](err); ok {
		return acme.RateLimit(problem)
	}
	return 0, false
}

// remedy tells the operator what to do about a failed attempt.
func (m *Manager) remedy(err error) string {
	_, limited := rateLimit(err)
	_, invalid := errors.AsType[*acme.AuthorizationError](err)
	problem, answered := errors.AsType[*acme.Error](err)
	switch {
	case errors.Is(err, errClock):
		return "check this machine's clock"
	case errors.Is(err, errStore):
		return "check the files and the free space in " + m.store.dir
	case limited:
		return "wait for the CA's rate limit to reset"
	case invalid && m.config.HTTP01:
		return "check that the name's DNS A and AAAA records point to this machine, and that port 443 or 80 is open to the internet"
	case invalid:
		return "check that the name's DNS A and AAAA records point to this machine, and that port 443 is open to the internet (Pinfold is not listening on port 80)"
	case errors.Is(err, errNoChallenge) || answered && problem.StatusCode < http.StatusInternalServerError:
		return "check --domain, --acme-email and --acme-directory"
	}
	return "check that the CA is up and that this machine can reach " + string(m.config.Directory) + " (a private CA needs --acme-ca)"
}
