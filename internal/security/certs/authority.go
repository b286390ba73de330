package certs

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

const (
	// authorityLife is longer than any Games with all that comes before and behind them.
	authorityLife = 10 * 365 * 24 * time.Hour
	// life is that of what the authority signs: browsers and phones take no certificate that lasts for longer.
	life = 397 * 24 * time.Hour
	// backdated is for how long a certificate is valid already: clocks differ.
	backdated = time.Hour
)

// folder is the folder of a cluster, as it is made or completed.
type folder struct {
	path  string
	renew bool
	now   time.Time
	Made
}

// write writes a file, unless there is one that is to stay. Replaced is what a renewal makes anew.
func (f *folder) write(name string, mode fs.FileMode, replaced bool, text []byte) error {
	path := filepath.Join(f.path, name)
	put := file.New
	if replaced && f.renew {
		put = file.Replace
	}
	err := put(path, mode, func(w io.Writer) error { _, err := w.Write(text); return err })
	switch {
	case errors.Is(err, fs.ErrExist):
		f.Kept = append(f.Kept, name)
		return nil
	case err == nil:
		f.Written = append(f.Written, name)
	}
	return err
}

// key returns the private key in a file, which is made where there is none.
func (f *folder) key(name string) (crypto.Signer, error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return nil, err
	}
	if err := f.write(name, 0o600, false, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})); err != nil {
		return nil, err
	}
	path := filepath.Join(f.path, name) // it may have been there
	saved, err := file.ReadPrivate(path, maxFile)
	if err != nil {
		return nil, err
	}
	if block, _ := pem.Decode(text.Tidy(saved)); block != nil {
		if key, err := x509.ParsePKCS8PrivateKey(block.Bytes); err == nil {
			if signer, ok := key.(crypto.Signer); ok {
				return signer, nil
			}
		}
	}
	return nil, fmt.Errorf("%s: want a private key in PEM, PKCS #8", path)
}

// certificate reads a certificate, and returns nil where there is none.
func (f *folder) certificate(name string) (*x509.Certificate, error) {
	path := filepath.Join(f.path, name)
	saved, err := file.Read(path, maxFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil //nolint:nilnil // that is what it says
	}
	if err != nil {
		return nil, err
	}
	if block, _ := pem.Decode(text.Tidy(saved)); block != nil {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			return c, nil
		}
	}
	return nil, fmt.Errorf("%s: want a certificate in PEM", path)
}

// authority signs certificates.
type authority struct {
	*folder
	games string
	key   crypto.Signer
	cert  *x509.Certificate
	text  []byte // of the certificate, PEM
}

// The files of the authority. Only who makes certificates needs the key.
const (
	authorityCert = "ca.crt"
	authorityKey  = "ca.key"
)

func openAuthority(f *folder, games string) (*authority, error) {
	cert, err := f.certificate(authorityCert)
	if err != nil {
		return nil, err
	}
	if _, err := os.Lstat(filepath.Join(f.path, authorityKey)); cert != nil && errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s exists but %s is missing: restore the CA key, or start again in an empty directory",
			filepath.Join(f.path, authorityCert), authorityKey)
	}
	a := &authority{folder: f, games: games}
	if a.key, err = f.key(authorityKey); err != nil {
		return nil, err
	}
	if cert == nil {
		template := &x509.Certificate{
			Subject:   pkix.Name{CommonName: "Pinfold " + games},
			NotBefore: f.now.Add(-backdated), NotAfter: f.now.Add(authorityLife),
			KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, BasicConstraintsValid: true, IsCA: true, MaxPathLenZero: true,
		}
		if cert, err = sign(template, template, a.key.Public(), a.key); err != nil {
			return nil, err
		}
	}
	if !isKeyOf(a.key, cert) {
		return nil, fmt.Errorf("%s is not the private key for %s", filepath.Join(f.path, authorityKey), authorityCert)
	}
	if want := "Pinfold " + games; cert.Subject.CommonName != want {
		return nil, fmt.Errorf("%s is the CA certificate of %.80q: want %q: each Games needs its own CA", filepath.Join(f.path, authorityCert),
			cert.Subject.CommonName, want)
	}
	a.cert, a.text = cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})
	return a, f.write(authorityCert, 0o644, false, a.text)
}

func isKeyOf(key crypto.Signer, c *x509.Certificate) bool {
	public, ok := key.Public().(interface {
		Equal(other crypto.PublicKey) bool
	})
	return ok && public.Equal(c.PublicKey)
}

func sign(template, parent *x509.Certificate, public crypto.PublicKey, key crypto.Signer) (*x509.Certificate, error) {
	raw, err := x509.CreateCertificate(rand.Reader, template, parent, public, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(raw)
}

// The files in the folder of a service or a server, named as in a Kubernetes secret of that kind.
const (
	certFile = "tls.crt"
	keyFile  = "tls.key"
	caFile   = "ca.crt"
)

// issue makes the files of a service in a folder of its own: a key, a certificate for it, reached under these names and
// addresses too, and the authority's certificate. It returns the public key.
func (a *authority) issue(folder, service string, hosts []string) (crypto.PublicKey, error) {
	if err := os.MkdirAll(filepath.Join(a.path, folder), 0o700); err != nil {
		return nil, err
	}
	key, err := a.folder.key(filepath.Join(folder, keyFile))
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: service + " of " + a.games},
		URIs:      []*url.URL{Name{a.games, service}.url()},
		NotBefore: a.now.Add(-backdated), NotAfter: a.now.Add(life),
		KeyUsage: x509.KeyUsageDigitalSignature, BasicConstraintsValid: true,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, h := range hosts {
		if ip, err := netip.ParseAddr(h); err == nil {
			template.IPAddresses = append(template.IPAddresses, ip.AsSlice())
		} else {
			template.DNSNames = append(template.DNSNames, h)
		}
	}
	cert, err := sign(template, a.cert, key.Public(), a.key)
	if err != nil {
		return nil, err
	}
	name := filepath.Join(folder, certFile)
	if err := a.write(name, 0o644, true, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})); err != nil {
		return nil, err
	}
	if cert, err = a.certificate(name); err != nil { // it may have been there
		return nil, err
	}
	if !isKeyOf(key, cert) {
		return nil, fmt.Errorf("%s does not match the key %s: renew the certificate to replace it", filepath.Join(a.path, name), keyFile)
	}
	if a.Ends.IsZero() || cert.NotAfter.Before(a.Ends) {
		a.Ends = cert.NotAfter
	}
	return key.Public(), a.write(filepath.Join(folder, caFile), 0o644, false, a.text)
}
