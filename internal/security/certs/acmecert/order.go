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
	"net/http"
	"slices"
	"time"

	"golang.org/x/crypto/acme"

	"pinfold/internal/platform/retry"
)

const (
	// attemptTimeout limits one attempt, including the CA's validation.
	attemptTimeout = 5 * time.Minute
	// requestTimeout limits one request to the CA.
	requestTimeout = 30 * time.Second
	// requestRetries limits the retries of one request after a stale nonce or a server error.
	requestRetries = 5
)

// order obtains a certificate for a new key. It validates on port 443 first, and on port 80 if that fails.
func (m *Manager) order(ctx context.Context) (*tls.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	key, err := m.store.accountKey()
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: m.config.Roots}}
	defer transport.CloseIdleConnections()
	client := &acme.Client{
		Key: key, DirectoryURL: string(m.config.Directory), UserAgent: "pinfold", RetryBackoff: requestBackoff,
		HTTPClient: &http.Client{Transport: transport, Timeout: requestTimeout},
	}
	if err := m.register(ctx, client); err != nil {
		return nil, fmt.Errorf("register with the CA: %w", err)
	}
	c, err := m.orderWith(ctx, client, tlsALPN01)
	if _, invalid := errors.AsType[*acme.AuthorizationError](err); !m.config.HTTP01 || !invalid && !errors.Is(err, errNoChallenge) {
		return c, err
	}
	c, second := m.orderWith(ctx, client, http01) // a failed validation invalidates its order
	if second != nil {
		return nil, fmt.Errorf("%w; %w", err, second)
	}
	return c, nil
}

// requestBackoff implements acme.Client.RetryBackoff, for which 0 means to give up. The default would retry until the attempt
// times out, even against a rate limit.
func requestBackoff(n int, _ *http.Request, response *http.Response) time.Duration {
	if n > requestRetries || response != nil && response.StatusCode == http.StatusTooManyRequests {
		return 0
	}
	return retry.Backoff{First: 200 * time.Millisecond, Max: 5 * time.Second}.Delay(n - 1)
}

// register creates the account, or finds the one that the key already has.
func (m *Manager) register(ctx context.Context, client *acme.Client) error {
	account := &acme.Account{}
	if m.config.Email != "" {
		account.Contact = []string{"mailto:" + string(m.config.Email)}
	}
	_, err := client.Register(ctx, account, func(terms string) bool {
		m.config.Logger.Info("ordering a certificate, which accepts the CA's terms of service", "terms", terms)
		return true
	})
	if !errors.Is(err, acme.ErrAccountAlreadyExists) {
		return err
	}
	if m.config.Email != "" {
		if _, err := client.UpdateReg(ctx, account); err != nil { // not worth a missed renewal
			m.config.Logger.Warn("cannot update the ACME account's contact: check --acme-email", "error", err)
		}
	}
	return nil
}

// orderWith places one order and completes it with the given type of challenge.
func (m *Manager) orderWith(ctx context.Context, client *acme.Client, challengeType string) (*tls.Certificate, error) {
	order, err := client.AuthorizeOrder(ctx, acme.DomainIDs(string(m.config.Domain)))
	if err != nil {
		return nil, fmt.Errorf("create an order: %w", err)
	}
	for _, url := range order.AuthzURLs {
		if err := m.authorize(ctx, client, url, challengeType); err != nil {
			return nil, &orderError{fmt.Errorf("%s challenge: %w", challengeType, err)}
		}
	}
	c, err := m.finalize(ctx, client, order.URI)
	if err != nil {
		return nil, &orderError{fmt.Errorf("finalize the order: %w", err)}
	}
	return c, nil
}

// authorize proves control of the domain, unless the CA remembers an earlier proof.
func (m *Manager) authorize(ctx context.Context, client *acme.Client, url, challengeType string) error {
	authorization, err := client.GetAuthorization(ctx, url)
	if err != nil || authorization.Status == acme.StatusValid {
		return err
	}
	i := slices.IndexFunc(authorization.Challenges, func(c *acme.Challenge) bool { return c.Type == challengeType })
	if i < 0 {
		return errNoChallenge
	}
	offered := authorization.Challenges[i]
	response, err := newChallenge(client, offered, m.config.Domain)
	if err != nil {
		return err
	}
	m.challenge.Store(response)
	defer m.challenge.Store(nil)
	if _, err := client.Accept(ctx, offered); err != nil {
		return err
	}
	_, err = client.WaitAuthorization(ctx, url)
	return err
}

// finalize submits the signing request of an authorized order and downloads the certificate.
func (m *Manager) finalize(ctx context.Context, client *acme.Client, url string) (*tls.Certificate, error) {
	order, err := client.WaitOrder(ctx, url)
	if err != nil {
		return nil, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{string(m.config.Domain)}}, key)
	if err != nil {
		return nil, err
	}
	chain, _, err := client.CreateCertFromOrder(ctx, order, request, true)
	if err != nil {
		return nil, err
	}
	text, err := encode(key, chain)
	if err != nil {
		return nil, err
	}
	return decode(text, m.config.Domain) // the same checks as for a stored certificate
}
