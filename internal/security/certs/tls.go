package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// protocols are what a listener speaks: gRPC, and browsers beside it.
func protocols() []string { return []string{"h2", "http/1.1"} }

// Public returns how a server speaks that everybody may call: TLS 1.3, or 1.2 with who knows no better. Of a nil Identity
// it is nil.
func (i *Identity) Public() *tls.Config {
	if i == nil {
		return nil
	}
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		NextProtos:     protocols(),
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &i.now().public, nil },
	}
}

// Mutual returns how a service speaks that only gateways of the same Games may call, and it itself, to see whether it serves:
// all others get no connection. Whom PeerService names in a call was let in here. Of a nil Identity it is nil; one without
// authorities lets nobody in.
func (i *Identity) Mutual() *tls.Config {
	if i == nil {
		return nil
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			now := i.now()
			if now.others == nil {
				return nil, errors.New("no CA is configured to verify clients")
			}
			return &tls.Config{
				MinVersion:   tls.VersionTLS13,
				NextProtos:   protocols(),
				Certificates: []tls.Certificate{now.pair},
				ClientAuth:   tls.RequireAndVerifyClientCert,
				ClientCAs:    now.others,
				// A session that is resumed would be that of a certificate which may have ended.
				SessionTicketsDisabled: true,
				VerifyConnection: func(s tls.ConnectionState) error {
					return now.isOne(s.PeerCertificates, x509.ExtKeyUsageClientAuth, Gateway, now.name.Service)
				},
			}, nil
		},
	}
}

// isOne returns an error unless the certificate, the first of the chain, is one of these services of the same Games.
func (h *held) isOne(chain []*x509.Certificate, use x509.ExtKeyUsage, services ...string) error {
	n, err := h.nameIn(chain, use)
	if err != nil {
		return err
	}
	if n.Games != h.name.Games || !slices.Contains(services, n.Service) {
		return fmt.Errorf("the certificate belongs to %v: want one for the Games %s and a service in %q", n, h.name.Games, services)
	}
	return nil
}

// AmongServices returns the identity if it knows authorities that sign for services, and else nil: it speaks plain text to them.
func (i *Identity) AmongServices() *Identity {
	if i == nil || i.files.CA == "" {
		return nil
	}
	return i
}

// To returns how a gateway speaks to a service of the same Games. It takes no other for it, at whatever address that is
// reached. A nil Identity speaks plain text.
func (i *Identity) To(service string) credentials.TransportCredentials {
	if i == nil {
		return insecure.NewCredentials()
	}
	return i.call(tls.VersionTLS13, func(s tls.ConnectionState) error {
		now := i.now()
		if now.others == nil {
			return errors.New("no CA is configured to verify services")
		}
		return now.isOne(s.PeerCertificates, x509.ExtKeyUsageServerAuth, service)
	})
}

// ToSelf returns how a process calls its own listener, to see whether it serves: it takes no certificate but those that it shows. A nil
// Identity speaks plain text.
func (i *Identity) ToSelf() credentials.TransportCredentials {
	if i == nil {
		return insecure.NewCredentials()
	}
	return i.call(tls.VersionTLS12, func(s tls.ConnectionState) error {
		now := i.now()
		if shown := s.PeerCertificates; len(shown) > 0 && (shown[0].Equal(now.pair.Leaf) || shown[0].Equal(now.public.Leaf)) {
			return nil
		}
		return errors.New("another process answered at this address: its certificate is not this process's")
	})
}

// call returns how the process calls a server that verify knows.
func (i *Identity) call(version uint16, verify func(tls.ConnectionState) error) credentials.TransportCredentials {
	return credentials.NewTLS(&tls.Config{
		MinVersion: version,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &i.now().pair, nil
		},
		// Go by itself would look for the name of a host, and trust the authorities of the start: verify is asked instead, at
		// every connection.
		InsecureSkipVerify: true,
		VerifyConnection:   verify,
	})
}
