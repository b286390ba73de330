package acmecert

import (
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"slices"

	"golang.org/x/crypto/acme"
)

// Challenge types.
const (
	tlsALPN01 = "tls-alpn-01" // RFC 8737, on port 443
	http01    = "http-01"     // RFC 8555, on port 80
)

// challenge is the response to a validation in progress.
type challenge struct {
	certificate *tls.Certificate // for TLS-ALPN-01
	path, body  string           // for HTTP-01
}

func newChallenge(client *acme.Client, offered *acme.Challenge, domain Domain) (*challenge, error) {
	if offered.Type == http01 {
		body, err := client.HTTP01ChallengeResponse(offered.Token)
		return &challenge{path: client.HTTP01ChallengePath(offered.Token), body: body}, err
	}
	certificate, err := client.TLSALPN01ChallengeCert(offered.Token, string(domain))
	return &challenge{certificate: &certificate}, err
}

// TLSConfig returns the configuration of the HTTPS listener. It serves the current certificate and answers TLS-ALPN-01 challenges.
// A handshake never contacts the CA.
func (m *Manager) TLSConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"h2", "http/1.1", acme.ALPNProto},
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			if slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
				if c := m.challenge.Load(); c != nil && c.certificate != nil {
					return c.certificate, nil
				}
				return nil, errors.New("no ACME challenge is in progress")
			}
			if c := m.certificate.Load(); c != nil {
				return c, nil
			}
			return nil, errors.New(m.state())
		},
	}
}

// HTTPHandler answers HTTP-01 challenges and passes every other request to next.
func (m *Manager) HTTPHandler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := m.challenge.Load()
		if c == nil || c.path == "" || r.URL.Path != c.path {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "text/plain")
		_, _ = io.WriteString(w, c.body) // the CA reports a lost response
	})
}
