package acmecert

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"pinfold/internal/platform/file"
)

const (
	maxFile = 1 << 20

	accountFile = "account.key"
	// attemptFile holds the time at which the last attempt began. It is removed when an attempt succeeds.
	attemptFile = "last-attempt"
)

// store holds the files for one CA. Each CA has its own directory, so a staging certificate is never served after a switch to
// production.
type store struct {
	dir    string
	domain Domain
}

func newStore(c Config) store {
	sum := sha256.Sum256([]byte(c.Directory))
	return store{dir: filepath.Join(c.Dir, fmt.Sprintf("ca-%x", sum[:6])), domain: c.Domain}
}

// certificateFile holds both the key and the chain, so they are replaced together.
func (s store) certificateFile() string { return string(s.domain) + ".pem" }

func (s store) read(name string) ([]byte, error) {
	return file.ReadPrivate(filepath.Join(s.dir, name), maxFile)
}

func (s store) write(name string, text []byte) error {
	err := os.MkdirAll(s.dir, 0o700)
	if err == nil {
		err = file.Replace(filepath.Join(s.dir, name), 0o600, func(w io.Writer) error { _, err := w.Write(text); return err })
	}
	if err != nil {
		return fmt.Errorf("write %w: %w", errStore, err)
	}
	return nil
}

func (s store) certificate() (*tls.Certificate, error) {
	text, err := s.read(s.certificateFile())
	if err != nil {
		return nil, err
	}
	c, err := decode(text, s.domain)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(s.dir, s.certificateFile()), err)
	}
	return c, nil
}

func (s store) beginAttempt() error { return s.write(attemptFile, []byte(timestamp(time.Now()))) }

// lastAttempt returns when the last attempt began, or zero if it succeeded or is unknown.
func (s store) lastAttempt() time.Time {
	text, _ := s.read(attemptFile)
	at, _ := time.Parse(time.RFC3339, string(text))
	return at
}

// save stores the result of a successful attempt.
func (s store) save(c *tls.Certificate) error {
	text, err := encode(c.PrivateKey, c.Certificate)
	if err != nil {
		return err
	}
	if err := s.write(s.certificateFile(), text); err != nil {
		return err
	}
	_ = os.Remove(filepath.Join(s.dir, attemptFile)) // a leftover matters for restartDelay at most
	return nil
}

// accountKey returns the key of the ACME account, and creates it on first use.
func (s store) accountKey() (crypto.Signer, error) {
	text, err := s.read(accountFile)
	if errors.Is(err, fs.ErrNotExist) {
		return s.newAccountKey()
	}
	if err != nil {
		return nil, fmt.Errorf("read %w: %w", errStore, err)
	}
	if block, _ := pem.Decode(text); block != nil {
		key, _ := x509.ParsePKCS8PrivateKey(block.Bytes)
		if signer, ok := key.(crypto.Signer); ok {
			return signer, nil
		}
	}
	return nil, fmt.Errorf("read %w: %s is corrupt: delete it to register a new account", errStore, filepath.Join(s.dir, accountFile))
}

func (s store) newAccountKey() (crypto.Signer, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	text, err := encode(key, nil)
	if err != nil {
		return nil, err
	}
	return key, s.write(accountFile, text)
}

// encode returns a key and its chain as PEM.
func encode(key crypto.PrivateKey, chain [][]byte) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	for _, der := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return text, nil
}

// decode parses the output of encode, and checks that the certificate matches the key and the domain.
func decode(text []byte, domain Domain) (*tls.Certificate, error) {
	c, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil, err
	}
	if err := c.Leaf.VerifyHostname(string(domain)); err != nil {
		return nil, err
	}
	return &c, nil
}
