package certs_test

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/security/certs"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// advance moves the virtual clock of a synctest bubble.
func advance(d time.Duration) { <-time.After(d) }

func block(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// selfSigned returns a PEM certificate for the key that is valid for 90 days.
func selfSigned(t *testing.T, key crypto.Signer) []byte {
	t.Helper()
	template := &x509.Certificate{NotBefore: time.Now(), NotAfter: time.Now().Add(90 * 24 * time.Hour), DNSNames: []string{"pins.example.org"}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	check(t, err)
	return block("CERTIFICATE", der)
}

// newPair returns a PEM certificate and its SEC 1 key.
func newPair(t *testing.T) (cert, key []byte) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	der, err := x509.MarshalECPrivateKey(private)
	check(t, err)
	return selfSigned(t, private), block("EC PRIVATE KEY", der)
}

// TestRenewalSwapsLinks renews a certificate as certbot and kubelet do.
func TestRenewalSwapsLinks(t *testing.T) {
	relink := func(t *testing.T, target, link string) {
		t.Helper()
		check(t, os.Symlink(target, link+".new"))
		check(t, os.Rename(link+".new", link))
	}
	for name, publish := range map[string]func(t *testing.T, live, version string){
		"certbot": func(t *testing.T, live, version string) {
			t.Helper()
			relink(t, filepath.Join("..", version, "tls.key"), filepath.Join(live, "tls.key"))
			relink(t, filepath.Join("..", version, "tls.crt"), filepath.Join(live, "tls.crt"))
		},
		"kubelet": func(t *testing.T, live, version string) {
			t.Helper()
			check(t, os.Rename(filepath.Join(live, "..", version), filepath.Join(live, ".."+version)))
			relink(t, ".."+version, filepath.Join(live, "..data"))
			relink(t, "..data/tls.key", filepath.Join(live, "tls.key"))
			relink(t, "..data/tls.crt", filepath.Join(live, "tls.crt"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				live := filepath.Join(dir, "live")
				check(t, os.Mkdir(live, 0o755))
				issue := func(version string, mode os.FileMode) []byte {
					cert, key := newPair(t)
					check(t, os.Mkdir(filepath.Join(dir, version), 0o755))
					write(t, filepath.Join(dir, version, "tls.crt"), cert)
					write(t, filepath.Join(dir, version, "tls.key"), key)
					check(t, os.Chmod(filepath.Join(dir, version, "tls.key"), mode))
					publish(t, live, version)
					advance(time.Second) // the reload interval
					return cert
				}
				first := issue("1", 0o440)
				cert, key := filepath.Join(live, "tls.crt"), filepath.Join(live, "tls.key")
				id := identity(t, certs.Files{Cert: cert, Key: key, PublicCert: cert, PublicKey: key})
				expect := func(want []byte, reason string) {
					t.Helper()
					got, err := id.Public().GetCertificate(&tls.ClientHelloInfo{})
					check(t, err)
					if !bytes.Equal(block("CERTIFICATE", got.Certificate[0]), want) {
						t.Error("the wrong certificate is served")
					}
					if reasons := strings.Join(id.Reasons(), "; "); !strings.Contains(reasons, reason) || reason == "" && reasons != "" {
						t.Errorf("got reasons %q, want %q", reasons, reason)
					}
				}
				expect(first, "")
				advance(61 * 24 * time.Hour) // renewal is due, but not overdue
				expect(first, "")
				advance(7 * 24 * time.Hour)
				expect(first, "renew it")
				second := issue("2", 0o640)
				expect(second, "")
				issue("3", 0o666)
				expect(second, "chmod o-rw")
			})
		})
	}
}

func TestKeyEncodings(t *testing.T) {
	cert, key := newPair(t)
	other, _ := newPair(t)
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	check(t, err)
	pkcs8, err := x509.MarshalPKCS8PrivateKey(private)
	check(t, err)
	windows := func(text []byte) []byte { return []byte("\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")) }
	for name, tt := range map[string]struct {
		cert, key []byte
		refusal   string
	}{
		"SEC 1":                 {cert, key, ""},
		"SEC 1 with parameters": {cert, slices.Concat(block("EC PARAMETERS", []byte{6, 8, 42, 134, 72, 206, 61, 3, 1, 7}), key), ""},
		"PKCS 1":                {selfSigned(t, private), block("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(private)), ""},
		"PKCS 8":                {selfSigned(t, private), block("PRIVATE KEY", pkcs8), ""},
		"combined, key first":   {slices.Concat(key, cert, other), slices.Concat(key, cert, other), ""},
		"combined, key last":    {slices.Concat(cert, other, key), slices.Concat(cert, other, key), ""},
		"saved on Windows":      {windows(slices.Concat(cert, other)), windows(key), ""},
		"passphrase":            {cert, block("ENCRYPTED PRIVATE KEY", []byte("x")), "remove it with openssl pkey"},
		"DER":                   {selfSigned(t, private), pkcs8, "PEM key"},
		"reversed chain":        {slices.Concat(other, cert), key, "starts with the server's certificate"},
	} {
		dir := t.TempDir()
		f := certs.Files{Cert: filepath.Join(dir, "cert"), Key: filepath.Join(dir, "key")}
		write(t, f.Cert, tt.cert)
		write(t, f.Key, tt.key)
		if _, err := certs.Open(f, quietly); (err == nil) != (tt.refusal == "") || err != nil && !strings.Contains(err.Error(), tt.refusal) {
			t.Errorf("%s: got %v, want %q", name, err, tt.refusal)
		}
	}
}
