package certs

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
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

// withoutBOM removes the byte order mark that Windows editors add. It would hide the first PEM block.
func withoutBOM(text []byte) []byte { return bytes.TrimPrefix(text, []byte("\ufeff")) }
