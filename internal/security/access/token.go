package access

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"time"

	"github.com/go-jose/go-jose/v4"

	"pinfold/internal/domain/fact"
)

// audienceWearer is the audience of access tokens of wearers' sessions.
const audienceWearer = "pinfold-wearer"

// TokenLife is for how long an access token is good.
const TokenLife = 15 * time.Minute

// Token is what an access token says: whose session calls, and which pin opened it.
type Token struct {
	Wearer  fact.WearerID
	Pin     fact.PinID
	Session fact.SessionID
	Ends    time.Time // in whole seconds
}

// signer is an Ed25519 key that signs tokens, with its name: its thumbprint (RFC 7638) in base64url.
type signer struct {
	private ed25519.PrivateKey
	kid     string
}

func newSigner(seed [32]byte) signer {
	private := ed25519.NewKeyFromSeed(seed[:])
	k, err := newAppKey(private.Public())
	if err != nil {
		panic(err) // a seed makes no weak key
	}
	return signer{private, k.thumbprint.String()}
}

// sign returns a JWT of the claims.
func (s signer) sign(claims any) (string, error) {
	payload, err := json.Marshal(claims)
	if err != nil {
		return "", err
	}
	by := jose.SigningKey{Algorithm: jose.EdDSA, Key: jose.JSONWebKey{Key: s.private, KeyID: s.kid}}
	j, err := jose.NewSigner(by, (&jose.SignerOptions{}).WithType("JWT"))
	if err != nil {
		return "", err
	}
	signed, err := j.Sign(payload)
	if err != nil {
		return "", err
	}
	return signed.CompactSerialize()
}

// verifiers are the public keys that tokens are signed with, by name.
type verifiers map[string]ed25519.PublicKey

// open returns what a token says that one of the keys has signed.
func (v verifiers) open(of, text string) *claims {
	return form{of: of, typ: "JWT", algs: []jose.SignatureAlgorithm{jose.EdDSA}, keyBy: "kid", key: func(header *claims) any {
		kid := header.text("kid")
		public, ok := v[kid]
		if !ok {
			header.refuse(Forged, "kid", quoted(kid), "a key that is currently in use")
		}
		return public
	}}.open(text)
}

// TokenKeys sign the access tokens of wearers' sessions, and verify them. They are changed by no method.
type TokenKeys struct {
	keys    keys
	signers []signer // of each key
	public  verifiers
}

// Made returns when the newest of the keys was made.
func (t TokenKeys) Made() (newest time.Time) {
	for _, k := range t.keys {
		if k.made.After(newest) {
			newest = k.made
		}
	}
	return newest
}

func newTokenKeys(ks keys) TokenKeys {
	t := TokenKeys{keys: ks, public: verifiers{}}
	for _, k := range ks {
		s := newSigner(k.bytes)
		t.signers = append(t.signers, s)
		t.public[s.kid] = s.private.Public().(ed25519.PublicKey)
	}
	return t
}

type tokenClaims struct {
	Issuer   string `json:"iss"`
	Audience string `json:"aud"`
	Subject  string `json:"sub"`
	Pin      string `json:"pin"`
	Session  string `json:"sid"`
	Epoch    uint32 `json:"epoch"`
	Expiry   int64  `json:"exp"`
}

// Sign returns an access token for these Games and this epoch of the log. It is to end in TokenLife at most.
func (k TokenKeys) Sign(t Token, games string, epoch uint32, now time.Time) (string, error) {
	if left := t.Ends.Sub(now); left <= 0 || left > TokenLife {
		return "", fmt.Errorf("expiry: %s, want a time after the current time, %s, by at most %v", clock(t.Ends), clock(now), TokenLife)
	}
	return k.signers[k.keys.current(now)].sign(tokenClaims{
		games, audienceWearer, t.Wearer.String(), t.Pin.String(), t.Session.String(), epoch, t.Ends.Unix(),
	})
}

// Verify returns what an access token says. It is an *Error unless one of the keys has signed it for these Games and this
// epoch, for a wearer's session, and its time is not over.
func (k TokenKeys) Verify(text, games string, epoch uint32, now time.Time) (Token, error) {
	c := k.public.open("token", text)
	c.mustBe("iss", games)
	c.mustBe("aud", audienceWearer)
	c.mustBeOf(epoch)
	t := Token{
		Ends:    c.current(now),
		Wearer:  parsed(c, "sub", "a wearer id", fact.ParseWearerID),
		Pin:     parsed(c, "pin", "a pin id", fact.ParsePinID),
		Session: parsed(c, "sid", "a session id", fact.ParseSessionID),
	}
	if c.err != nil {
		return Token{}, c.err
	}
	return t, nil
}

// JWKS returns the public keys as a JWK Set (RFC 7517), by which anybody can verify the tokens.
func (k TokenKeys) JWKS() ([]byte, error) {
	var set jose.JSONWebKeySet
	for _, s := range k.signers {
		set.Keys = append(set.Keys, jose.JSONWebKey{Key: s.private.Public(), KeyID: s.kid, Algorithm: string(jose.EdDSA), Use: "sig"})
	}
	return json.Marshal(set)
}
