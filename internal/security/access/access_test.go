package access_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

const (
	games = "tokyo2020"
	epoch = 3
)

var (
	now     = time.Date(2021, 7, 23, 12, 0, 0, 0, time.UTC)
	wearer  = fact.WearerID{0x10, 15: 0x1f}
	pin     = fact.PinID{0x20, 7: 0x27}
	session = fact.SessionID{0x30, 15: 0x3f}
)

// object is a JSON object.
type object = map[string]any

// with returns the object with other members; one that is nil is missing.
func with(o, changes object) object {
	o = maps.Clone(o)
	for name, v := range changes {
		if o[name] = v; v == nil {
			delete(o, name)
		}
	}
	return o
}

func base64url(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// jws builds a compact JWS with the standard library alone. A header or payload that is a string stands as it is.
func jws(t testing.TB, header, payload any, sign func(input []byte) []byte) string {
	t.Helper()
	var parts []string
	for _, part := range []any{header, payload} {
		raw, isText := part.(string)
		if !isText {
			b, err := json.Marshal(part)
			if err != nil {
				t.Fatal(err)
			}
			raw = string(b)
		}
		parts = append(parts, base64url([]byte(raw)))
	}
	input := strings.Join(parts, ".")
	return input + "." + base64url(sign([]byte(input)))
}

// seed is a private key of bytes that count up.
func seed(from byte) ed25519.PrivateKey {
	b := make([]byte, ed25519.SeedSize)
	for i := range b {
		b[i] = from + byte(i)
	}
	return ed25519.NewKeyFromSeed(b)
}

func bySeed(from byte) func([]byte) []byte {
	return func(input []byte) []byte { return ed25519.Sign(seed(from), input) }
}

func public(from byte) ed25519.PublicKey { return seed(from).Public().(ed25519.PublicKey) }

// okp is the JWK of an Ed25519 key.
func okp(key ed25519.PublicKey) object {
	return object{"kty": "OKP", "crv": "Ed25519", "x": base64url(key)}
}

// thumbprint computes RFC 7638 by its text.
func thumbprint(key ed25519.PublicKey) access.Thumbprint {
	return sha256.Sum256([]byte(`{"crv":"Ed25519","kty":"OKP","x":"` + base64url(key) + `"}`))
}

// p256 makes an app's key for ES256.
func p256(t testing.TB) (jwk object, sign func([]byte) []byte) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	point, err := key.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	return object{"kty": "EC", "crv": "P-256", "x": base64url(point[1:33]), "y": base64url(point[33:])}, func(input []byte) []byte {
		sum := sha256.Sum256(input)
		r, s, err := ecdsa.Sign(rand.Reader, key, sum[:])
		if err != nil {
			t.Fatal(err)
		}
		return append(fixed(r), fixed(s)...)
	}
}

func fixed(n *big.Int) []byte { return n.FillBytes(make([]byte, 32)) }

// hs256 signs with a public key as if it were a shared secret.
func hs256(key ed25519.PublicKey) func([]byte) []byte {
	return func(input []byte) []byte {
		mac := hmac.New(crypto.SHA256.New, key)
		mac.Write(input)
		return mac.Sum(nil)
	}
}

func nobody([]byte) []byte { return nil }

// The seeds of the keys in the folder of the tests; the last is no key there.
const (
	oldTicketSeed, newTicketSeed = 0x01, 0x41
	oldTokenSeed, newTokenSeed   = 0x02, 0x42
	operatorSeed                 = 0x03
	appSeed, otherAppSeed        = 0x04, 0x44
	strangerSeed                 = 0x05
)

var denied = access.TokenID{0xde, 15: 0xed}

// line is one of a file of keys.
func line(made string, b []byte) string { return made + " " + base64url(b) + "\n" }

// folder makes a folder of secrets with known keys: of tickets and of tokens one of the day before and one of this minute.
func folder(t testing.TB) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "secrets")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	const before, just = "2021-07-22T12:00:00Z", "2021-07-23T11:59:30Z"
	for name, text := range map[string]string{
		"ticket.key":      line(before, seed(oldTicketSeed).Seed()) + line(just, seed(newTicketSeed).Seed()),
		"token.key":       line(before, seed(oldTokenSeed).Seed()) + line(just, seed(newTokenSeed).Seed()),
		"operator.key":    line(before, seed(operatorSeed).Seed()),
		"operator.pub":    line(before, public(operatorSeed)),
		"operator.denied": "# lost with a phone\n" + denied.String() + "\n",
	} {
		write(t, dir, name, text)
	}
	return dir
}

func write(t testing.TB, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// secrets returns those of the folder of the tests.
func secrets(t testing.TB) access.Secrets {
	t.Helper()
	f, err := access.OpenFolder(folder(t))
	if err != nil {
		t.Fatal(err)
	}
	return f.Secrets()
}

// refused fails unless the error is an *Error of the cause, and its text is this, or begins with it where that ends with "...".
func refused(t *testing.T, err error, cause access.Cause, text string) {
	t.Helper()
	e, ok := errors.AsType[*access.Error](err)
	if !ok {
		t.Fatalf("got %v, want a refusal: %s", err, text)
	}
	begins, open := strings.CutSuffix(text, "...")
	if e.Cause != cause || open && !strings.HasPrefix(e.Error(), begins) || !open && e.Error() != text {
		t.Errorf("got %v: %v\nwant %v: %s", e.Cause, e, cause, text)
	}
}

// long is a value that must not be echoed whole.
var long = strings.Repeat("x", 200)

var longEcho = `"` + strings.Repeat("x", 80) + `"...`

func unbase64(t testing.TB, text string) []byte {
	t.Helper()
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
