package certs

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"pinfold/internal/file"
)

// parsePair parses a certificate chain and its private key. Either input may also contain the other.
func parsePair(chain, key []byte) (tls.Certificate, error) {
	pair, err := tls.X509KeyPair(withoutBOM(chain), withoutBOM(key))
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
	text, err := file.Read(path, maxFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(withoutBOM(text)) {
		return nil, fmt.Errorf("%s: want certificates in PEM", path)
	}
	return roots, nil
}

// withoutBOM removes the byte order mark that Windows editors add. It would hide the first PEM block.
func withoutBOM(text []byte) []byte { return bytes.TrimPrefix(text, []byte("\ufeff")) }
