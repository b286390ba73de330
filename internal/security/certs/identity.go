package certs

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

const (
	// maxFile bounds each file, in bytes.
	maxFile = 1 << 20
	// lookEvery is how often the files are looked at, at most.
	lookEvery = time.Second
	// soon is the longest warning of a certificate's expiry. Short-lived certificates get a quarter of their lifetime, because
	// certificate managers renew when a third is left.
	soon = 30 * 24 * time.Hour
)

// Files are where a process has its certificate, all in PEM.
type Files struct {
	Cert string // the certificate, and behind it those between it and the authority
	Key  string // its private key: a file that file.ReadSecret accepts; it may be the same file as Cert
	CA   string // authorities that sign for the services of the same Games; "" = the process speaks to none of them

	// PublicCert and PublicKey are what Public shows, "" = Cert: phones and browsers may know another authority.
	PublicCert, PublicKey string
}

// Identity is what a process shows of itself in TLS connections, and whom it trusts. Its files are read again when they have
// changed, at the next connection; where they are no good then, what they held before stays. It may be used by many at once.
// A nil Identity is that of a process that speaks plain text.
type Identity struct {
	files  Files
	logger *slog.Logger

	mu      sync.Mutex
	looked  time.Time
	held    *held
	trouble string // why the files are no good now; "" = they are
}

// held is what the files held.
type held struct {
	sum    [sha256.Size]byte // of all of them
	pair   tls.Certificate
	public tls.Certificate
	name   Name           // zero = Files.CA is "", and it may have none
	others *x509.CertPool // the authorities
}

// Open reads the files. The errors are those of file.ReadSecret, and those of what the files say: of a certificate that has
// ended, that is not that of the key, and with Files.CA, that none of the authorities signed or that names no service.
func Open(files Files, logger *slog.Logger) (*Identity, error) {
	now, err := files.read()
	if err != nil {
		return nil, err
	}
	return &Identity{files: files, logger: logger, looked: time.Now(), held: now}, nil
}

// Name returns whose the certificate is; zero = it was opened without authorities.
func (i *Identity) Name() Name { return i.now().name }

// Reasons says what an operator should do about the files, for serve.Admin.AddReasons.
func (i *Identity) Reasons() (list []string) {
	if i == nil {
		return nil
	}
	now := i.now()
	for _, c := range []struct {
		path string
		pair tls.Certificate
	}{{i.files.Cert, now.pair}, {i.files.PublicCert, now.public}} {
		if ends := c.pair.Leaf.NotAfter; c.path != "" && time.Until(ends) < min(soon, ends.Sub(c.pair.Leaf.NotBefore)/4) {
			list = append(list, fmt.Sprintf("%s expires at %s: renew it", c.path, ends.UTC().Format(time.RFC3339)))
		}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.trouble != "" {
		list = append(list, "the previous certificate is still in use: "+i.trouble)
	}
	return list
}

// Ends returns when the certificate ends that services are shown, and when the one for phones and browsers does, where they have one
// of their own; zero = there is none.
func (i *Identity) Ends() (own, public time.Time) {
	if i == nil {
		return own, public
	}
	now := i.now()
	if i.files.PublicCert != "" {
		public = now.public.Leaf.NotAfter
	}
	return now.pair.Leaf.NotAfter, public
}

// now returns what the files held when they were last good. Nobody needs to know before the next connection, so nothing
// watches them.
func (i *Identity) now() *held {
	i.mu.Lock()
	defer i.mu.Unlock()
	if time.Since(i.looked) < lookEvery {
		return i.held
	}
	next, err := i.files.read()
	i.looked = time.Now()
	switch {
	case err != nil:
		if i.trouble != err.Error() { // else it was said
			i.trouble = err.Error()
			i.logger.Warn("cannot reload the certificate, keeping the previous one", "error", err)
		}
		return i.held
	case next.sum != i.held.sum:
		i.logger.Info("reloaded the certificate", "file", i.files.Cert, "ends", next.pair.Leaf.NotAfter)
		i.held = next
	}
	i.trouble = ""
	return i.held
}

func (f Files) read() (h *held, err error) {
	h = &held{}
	sum := sha256.New()
	if h.pair, err = readPair(f.Cert, f.Key, sum); err != nil {
		return nil, err
	}
	if h.public = h.pair; f.PublicCert != "" {
		if h.public, err = readPair(f.PublicCert, f.PublicKey, sum); err != nil {
			return nil, err
		}
	}
	if f.CA != "" {
		authorities, err := file.Read(f.CA, maxFile)
		if err != nil {
			return nil, err
		}
		if err := h.trust(authorities); err != nil {
			return nil, fmt.Errorf("%s with the CA %s: %w", f.Cert, f.CA, err)
		}
		sum.Write(authorities)
	}
	sum.Sum(h.sum[:0])
	return h, nil
}

// readPair reads a certificate with its key, and adds both to the sum.
func readPair(certPath, keyPath string, sum io.Writer) (pair tls.Certificate, err error) {
	cert, err := file.Read(certPath, maxFile)
	if err != nil {
		return pair, err
	}
	key, err := file.ReadSecret(keyPath, maxFile)
	if err != nil {
		return pair, err
	}
	if pair, err = parsePair(cert, key); err != nil {
		return pair, fmt.Errorf("%s with the key %s: %w", certPath, keyPath, err)
	}
	if ends := pair.Leaf.NotAfter; time.Now().After(ends) {
		return pair, fmt.Errorf("%s: certificate expired at %s", certPath, ends.UTC().Format(time.RFC3339))
	}
	_, err = fmt.Fprintf(sum, "%d %s%d %s", len(cert), cert, len(key), key)
	return pair, err
}

// trust notes the authorities, and whose the certificate is. One that the others will refuse is noticed here.
func (h *held) trust(authorities []byte) error {
	h.others = x509.NewCertPool()
	if !h.others.AppendCertsFromPEM(text.Tidy(authorities)) {
		return errors.New("the CA file contains no certificate")
	}
	chain := []*x509.Certificate{h.pair.Leaf}
	for _, raw := range h.pair.Certificate[1:] {
		c, err := x509.ParseCertificate(raw)
		if err != nil {
			return err
		}
		chain = append(chain, c)
	}
	var err error
	h.name, err = h.nameIn(chain, x509.ExtKeyUsageAny)
	return err
}

// nameIn returns whose a certificate is, the first of the chain, if an authority signed it for that use.
func (h *held) nameIn(chain []*x509.Certificate, use x509.ExtKeyUsage) (Name, error) {
	if len(chain) == 0 {
		return Name{}, errors.New("no certificate")
	}
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	if _, err := chain[0].Verify(x509.VerifyOptions{Roots: h.others, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{use}}); err != nil {
		return Name{}, err
	}
	n, ok := nameOf(chain[0])
	if !ok {
		return Name{}, fmt.Errorf("the certificate names no service: want one URI such as %v", Name{"tokyo2020", Gateway})
	}
	return n, nil
}
