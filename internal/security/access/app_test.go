package access_test

import (
	"crypto/sha256"
	"errors"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

func openHeader() object {
	return object{"alg": "EdDSA", "typ": "pinfold-open", "jwk": okp(public(appSeed))}
}

func openClaims(p access.Purpose) object {
	challenge := ticket(p).Challenge()
	return object{"iss": games, "challenge": base64url(challenge[:])}
}

func renewHeader() object {
	return object{"alg": "EdDSA", "typ": "pinfold-renew", "jwk": okp(public(appSeed))}
}

var renewRandom = [16]byte{0x70, 15: 0x7f}

func renewClaims() object {
	return object{"iss": games, "epoch": epoch, "sid": session.String(), "random": base64url(renewRandom[:]), "iat": now.Unix()}
}

// renew reads a renewal of the session, whose app is that of the tests.
func renew(text string) (access.Renewal, error) {
	return access.ReadRenewal(text, games, epoch, now, func(id fact.SessionID) (access.Thumbprint, error) {
		if id != session {
			return access.Thumbprint{}, errNoSession
		}
		return thumbprint(public(appSeed)), nil
	})
}

var errNoSession = errors.New("no such session")

func TestOpen(t *testing.T) {
	for _, p := range purposes {
		good := jws(t, openHeader(), openClaims(p), bySeed(appSeed))
		if err := ticket(p).CheckOpen(good); err != nil {
			t.Errorf("%v: %v", p, err)
		}
		everyChange(t, good, ticket(p).CheckOpen)
	}
}

// TestES256: what phones sign in their secure hardware.
func TestES256(t *testing.T) {
	jwk, sign := p256(t)
	key, err := access.ParseAppKey([]byte(mustJSON(t, jwk)))
	if err != nil {
		t.Fatal(err)
	}
	byText := sha256.Sum256([]byte(`{"crv":"P-256","kty":"EC","x":"` + jwk["x"].(string) + `","y":"` + jwk["y"].(string) + `"}`))
	if key.Thumbprint() != byText {
		t.Errorf("thumbprint %v, want %x", key.Thumbprint(), byText)
	}
	asked := ticket(access.Opening)
	asked.App = key.Thumbprint()
	challenge := asked.Challenge()
	payload := object{"iss": games, "challenge": base64url(challenge[:])}
	header := object{"alg": "ES256", "typ": "pinfold-open", "jwk": with(jwk, object{"ext": true, "key_ops": []string{"verify"}})}
	good := jws(t, header, payload, sign)
	if err := asked.CheckOpen(good); err != nil {
		t.Error(err)
	}
	everyChange(t, good, asked.CheckOpen)
	refused(t, asked.CheckOpen(jws(t, with(header, object{"alg": "EdDSA"}), payload, sign)), access.Forged, "pinfold-open: signature is invalid, ...")
	refused(t, asked.CheckOpen(jws(t, header, payload, bySeed(appSeed))), access.Forged, "pinfold-open: signature is invalid, ...")
	refused(t, asked.CheckOpen(jws(t, with(header, object{"alg": "ES384"}), payload, sign)), access.Forged, `pinfold-open: alg is "ES384", want [ES256 EdDSA]`)
	refused(t, asked.CheckOpen(jws(t, with(openHeader(), object{"alg": "ES256"}), payload, sign)), access.Forged, "pinfold-open: signature is invalid, ...")
}

func TestOpenRefused(t *testing.T) {
	sign := bySeed(appSeed)
	say := func(changes object) string {
		return jws(t, openHeader(), with(openClaims(access.Pairing), changes), sign)
	}
	stranger := with(openHeader(), object{"jwk": okp(public(otherAppSeed))})
	bad := append(badJWS(t, openHeader(), openClaims(access.Pairing), sign), []badText{
		{"HS256 with the public key", jws(t, with(openHeader(), object{"alg": "HS256"}), openClaims(access.Pairing), hs256(public(appSeed))), access.Forged, `alg is "HS256", want [ES256 EdDSA]`},
		{"a renewal", jws(t, renewHeader(), openClaims(access.Pairing), sign), access.Elsewhere, `typ is "pinfold-renew", want "pinfold-open"`},
		{"a stranger's key", jws(t, stranger, openClaims(access.Pairing), bySeed(otherAppSeed)), access.Elsewhere, "jwk is the key " + kid(otherAppSeed) + ", want " + kid(appSeed) + ", the app's key"},
		{"the app's key, not its signature", jws(t, openHeader(), openClaims(access.Pairing), bySeed(otherAppSeed)), access.Forged, "signature is invalid, ..."},
		{"other Games", say(object{"iss": "paris2024"}), access.Elsewhere, `iss is "paris2024", want "tokyo2020"`},
		{"no iss", say(object{"iss": nil}), access.Malformed, "iss is missing, want a string"},
		{"no challenge", say(object{"challenge": nil}), access.Malformed, "challenge is missing, want a string"},
		{"a challenge in hex", say(object{"challenge": strings.Repeat("0f", 32)}), access.Malformed, `challenge is "` + strings.Repeat("0f", 32) + `", want 32 bytes in base64url`},
		{"a long challenge", say(object{"challenge": long}), access.Malformed, "challenge is " + longEcho + ", want 32 bytes in base64url"},
		{"the other challenge", jws(t, openHeader(), openClaims(access.Opening), sign), access.Elsewhere, "challenge is a different challenge, want the ticket's challenge"},
	}...)
	refuseAll(t, "pinfold-open", bad, ticket(access.Pairing).CheckOpen)
	refuseAll(t, "app key", []badText{
		{"no key", jws(t, with(openHeader(), object{"jwk": nil}), openClaims(access.Pairing), sign), access.Malformed, "jwk is invalid, want ..."},
		{"a private key", jws(t, with(openHeader(), object{"jwk": with(okp(public(appSeed)), object{"d": "AA"})}), openClaims(access.Pairing), sign), access.Malformed, `jwk is a key with member "d", want ...`},
	}, ticket(access.Pairing).CheckOpen)
}

func TestRenewal(t *testing.T) {
	for _, away := range []time.Duration{-access.ClockTolerance, 0, access.ClockTolerance} {
		signed := now.Add(away)
		want := access.Renewal{Session: session, Random: renewRandom, Signed: signed}
		text := jws(t, renewHeader(), with(renewClaims(), object{"iat": signed.Unix()}), bySeed(appSeed))
		if got, err := renew(text); err != nil || got != want {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	}
	everyChange(t, jws(t, renewHeader(), renewClaims(), bySeed(appSeed)), func(text string) error {
		_, err := renew(text)
		return err
	})
	if got, err := renew(jws(t, renewHeader(), with(renewClaims(), object{"sid": fact.SessionID{}.String()}), bySeed(appSeed))); !errors.Is(err, errNoSession) {
		t.Errorf("got %+v, %v, want %v", got, err, errNoSession)
	}
}

func TestRenewalRefused(t *testing.T) {
	sign := bySeed(appSeed)
	say := func(changes object) string { return jws(t, renewHeader(), with(renewClaims(), changes), sign) }
	iat := func(away time.Duration) object { return object{"iat": now.Add(away).Unix()} }
	stranger := with(renewHeader(), object{"jwk": okp(public(otherAppSeed))})
	bad := append(badJWS(t, renewHeader(), renewClaims(), sign), []badText{
		{"HS256 with the public key", jws(t, with(renewHeader(), object{"alg": "HS256"}), renewClaims(), hs256(public(appSeed))), access.Forged, `alg is "HS256", want [ES256 EdDSA]`},
		{"an opening", jws(t, openHeader(), renewClaims(), sign), access.Elsewhere, `typ is "pinfold-open", want "pinfold-renew"`},
		{"another app", jws(t, stranger, renewClaims(), bySeed(otherAppSeed)), access.Elsewhere, "jwk is the key " + kid(otherAppSeed) + ", want " + kid(appSeed) + ", the app's key"},
		{"the app's key, not its signature", jws(t, renewHeader(), renewClaims(), bySeed(otherAppSeed)), access.Forged, "signature is invalid, ..."},
		{"other Games", say(object{"iss": "paris2024"}), access.Elsewhere, `iss is "paris2024", want "tokyo2020"`},
		{"no epoch", say(object{"epoch": nil}), access.Malformed, "epoch is missing, want the log's epoch as a number"},
		{"an epoch before", say(object{"epoch": epoch - 1}), access.Elsewhere, "epoch is 2, want 3"},
		{"an epoch below zero", say(object{"epoch": -1}), access.Malformed, `epoch is "-1", want the log's epoch as a number`},
		{"no sid", say(object{"sid": nil}), access.Malformed, "sid is missing, want a string"},
		{"sid is none", say(object{"sid": long}), access.Malformed, "sid is " + longEcho + ", want a session id"},
		{"no random", say(object{"random": nil}), access.Malformed, "random is missing, want a string"},
		{"less random", say(object{"random": base64url(renewRandom[:15])}), access.Malformed, `random is "` + base64url(renewRandom[:15]) + `", want 16 bytes in base64url`},
		{"the same random otherwise", say(object{"random": base64url(renewRandom[:])[:21] + "x"}), access.Malformed, `random is "` + base64url(renewRandom[:])[:21] + `x", want 16 bytes in base64url`},
		{"no iat", say(object{"iat": nil}), access.Malformed, "iat is missing, want whole seconds since the Unix epoch"},
		{"iat with a fraction", say(object{"iat": 1627041600.5}), access.Malformed, `iat is "1627041600.5", want whole seconds since the Unix epoch`},
		{"iat in milliseconds", say(object{"iat": now.UnixMilli()}), access.Malformed, "iat is 1627041600000, want whole seconds since the Unix epoch"},
		{"too late a clock", say(iat(-5*time.Minute - time.Second)), access.ClockWrong, "iat is 2021-07-23T11:54:59Z, want at most 5m0s from now, 2021-07-23T12:00:00Z"},
		{"too early a clock", say(iat(5*time.Minute + time.Second)), access.ClockWrong, "iat is 2021-07-23T12:05:01Z, want at most 5m0s from now, 2021-07-23T12:00:00Z"},
		{"60 days off", say(iat(60 * 24 * time.Hour)), access.ClockWrong, "iat is 2021-09-21T12:00:00Z, want at most 5m0s from now, 2021-07-23T12:00:00Z"},
		{"never set", say(object{"iat": 0}), access.ClockWrong, "iat is 1970-01-01T00:00:00Z, want at most 5m0s from now, 2021-07-23T12:00:00Z"},
	}...)
	refuseAll(t, "pinfold-renew", bad, func(text string) error {
		got, err := renew(text)
		if got != (access.Renewal{}) {
			t.Errorf("refused, and returned %+v", got)
		}
		return err
	})
}

// TestTokensAndSignaturesAreApart: nothing that is signed for one purpose passes for another.
func TestTokensAndSignaturesAreApart(t *testing.T) {
	s := secrets(t)
	verify := map[string]func(string) error{
		"token":          func(text string) error { _, err := s.Tokens.Verify(text, games, epoch, now); return err },
		"operator token": func(text string) error { _, err := s.Operators.Verify(text, games, now); return err },
		"pinfold-open":   ticket(access.Pairing).CheckOpen,
		"pinfold-renew":  func(text string) error { _, err := renew(text); return err },
	}
	texts := map[string]string{
		"token":          jws(t, wearerHeader(), wearerClaims(), bySeed(oldTokenSeed)),
		"operator token": jws(t, operatorHeader(), operatorClaims(), bySeed(operatorSeed)),
		"pinfold-open":   jws(t, openHeader(), openClaims(access.Pairing), bySeed(appSeed)),
		"pinfold-renew":  jws(t, renewHeader(), renewClaims(), bySeed(appSeed)),
	}
	for of, text := range texts {
		for as, verify := range verify {
			if err := verify(text); (err == nil) != (of == as) {
				t.Errorf("%s as %s: %v", of, as, err)
			}
		}
	}
}
