package access

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"encoding/base64"
	"errors"
	"slices"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json"
)

// Thumbprint names an app's key: the SHA-256 of RFC 7638. In text it is base64url without padding.
type Thumbprint [32]byte

func (t Thumbprint) String() string { return base64.RawURLEncoding.EncodeToString(t[:]) }

// AppKey is the public key of an app: of P-256, for ES256, or of Ed25519, for EdDSA.
type AppKey struct {
	key        any // *ecdsa.PublicKey or ed25519.PublicKey
	thumbprint Thumbprint
}

// Thumbprint returns the key's name.
func (k AppKey) Thumbprint() Thumbprint { return k.thumbprint }

// maxJWK bounds an app's key, in bytes.
const maxJWK = 1024

// appKeyMembers are those that a JWK of an app may have. Those behind y mean nothing here, but WebCrypto writes them.
var appKeyMembers = []string{"kty", "crv", "x", "y", "alg", "ext", "key_ops", "kid", "use"}

// ParseAppKey reads a public JWK (RFC 7517). It is an *Error where it is no JWK, one of another kind or curve, or with a
// private part.
func ParseAppKey(jwk []byte) (AppKey, error) {
	const of = "app key"
	if len(jwk) > maxJWK {
		return AppKey{}, &Error{Malformed, of, "size", bytesFound(len(jwk)), "at most " + bytesFound(maxJWK)}
	}
	c := readClaims(of, "jwk", jwk)
	for name := range c.members {
		if !slices.Contains(appKeyMembers, name) {
			c.refuse(Malformed, "jwk", "a key with member "+quoted(name), "only the public key members kty, crv, x and (for EC) y")
		}
	}
	kind := c.text("kty") + " " + c.text("crv")
	if kind != "EC P-256" && kind != "OKP Ed25519" {
		c.refuse(Malformed, "kty and crv", quoted(kind), "EC with P-256, or OKP with Ed25519")
	}
	if c.err != nil {
		return AppKey{}, c.err
	}
	var read jose.JSONWebKey
	err := json.Unmarshal(jwk, &read)
	if err == nil {
		var k AppKey
		if k, err = newAppKey(read.Key); err == nil {
			return k, nil
		}
	}
	return AppKey{}, &Error{Malformed, of, "x or y", "not a valid key", "a base64url curve point that is not a weak key"}
}

// newAppKey returns the key with its thumbprint. It is an error where the key is none that an app may have.
func newAppKey(key any) (AppKey, error) {
	switch key := key.(type) {
	case *ecdsa.PublicKey:
		if key.Curve != elliptic.P256() {
			return AppKey{}, errors.New("EC key is not on curve P-256")
		}
	case ed25519.PublicKey:
	default:
		return AppKey{}, errors.New("key type is neither EC nor OKP")
	}
	sum, err := (&jose.JSONWebKey{Key: key}).Thumbprint(crypto.SHA256)
	if err != nil {
		return AppKey{}, err
	}
	return AppKey{key, Thumbprint(sum)}, nil
}
