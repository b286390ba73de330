package access

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json"

	"pinfold/internal/domain/fact"
)

// Signer is the app's side: a key of Ed25519 that signs for it.
type Signer struct{ private ed25519.PrivateKey }

// NewSigner returns the signer of a seed.
func NewSigner(seed [ed25519.SeedSize]byte) Signer { return Signer{ed25519.NewKeyFromSeed(seed[:])} }

// JWK returns the public key, as a gateway reads one.
func (s Signer) JWK() string {
	text, err := jose.JSONWebKey{Key: s.private.Public()}.MarshalJSON()
	if err != nil {
		panic(err) // there is no such key
	}
	return string(text)
}

// Open returns what the app signs to use the ticket of a challenge: see Ticket.CheckOpen.
func (s Signer) Open(games string, c fact.Challenge) (string, error) {
	return s.sign(typeOpen, map[string]any{"iss": games, "challenge": c[:]})
}

// Renew returns a new renewal of a session: see ReadRenewal.
func (s Signer) Renew(games string, epoch uint32, session fact.SessionID, now time.Time) (string, error) {
	var random [16]byte
	_, _ = rand.Read(random[:]) // never fails
	return s.sign(typeRenew, map[string]any{"iss": games, "epoch": epoch, "sid": session, "random": random[:], "iat": now.Unix()})
}

// Consent returns the app's consent: see Consent.Check.
func (s Signer) Consent(games string, epoch uint32, c Consent, now time.Time) (string, error) {
	return s.sign(typeConsent, map[string]any{
		"iss": games, "epoch": epoch, "sid": c.Session, "act": c.Act, "target": c.Target, "iat": now.Unix(),
	})
}

// sign returns a compact JWS of the claims, of which bytes are in base64url.
func (s Signer) sign(typ string, claims map[string]any) (string, error) {
	for name, v := range claims {
		if b, ok := v.([]byte); ok {
			claims[name] = base64.RawURLEncoding.EncodeToString(b)
		}
	}
	payload, err := json.Marshal(claims)
	if err != nil {
		return "", err
	}
	j, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.EdDSA, Key: s.private}, (&jose.SignerOptions{EmbedJWK: true}).WithType(jose.ContentType(typ)))
	if err != nil {
		return "", err
	}
	signed, err := j.Sign(payload)
	if err != nil {
		return "", err
	}
	return signed.CompactSerialize()
}
