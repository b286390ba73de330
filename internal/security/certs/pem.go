package certs

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

// parsePair parses a certificate chain and its private key. Either input may also contain the other.
func parsePair(chain, key []byte) (tls.Certificate, error) {
	pair, err := tls.X509KeyPair(text.Tidy(chain), text.Tidy(key))
	switch {
	case err == nil:
		return pair, nil
	case bytes.Contains(key, []byte("BEGIN ENCRYPTED PRIVATE KEY")) || bytes.Contains(key, []byte("Proc-Type: 4,ENCRYPTED")):
		return pair, errors.New("the key has a passphrase: remove it with openssl pkey -in KEY -out NEWKEY")
	}
	return pair, fmt.Errorf("%w: want a PEM chain that starts with the server's certificate, and that certificate's PEM key", err)
}

// ReadRoots reads a PEM file of root certificates.
func ReadRoots(path string) (*x509.CertPool, error) {
	saved, err := file.Read(path, maxFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text.Tidy(saved)) {
		return nil, fmt.Errorf("%s: want certificates in PEM", path)
	}
	return roots, nil
}
