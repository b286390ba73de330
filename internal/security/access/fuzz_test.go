package access_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"

	"pinfold/internal/security/access"
)

// refusal fails where an error is no *Error, or echoes more than it may.
func refusal(t *testing.T, err error) {
	t.Helper()
	e, ok := errors.AsType[*access.Error](err)
	if !ok {
		t.Fatalf("got %v, want an *Error", err)
	}
	if e.Cause < access.Malformed || e.Cause > access.Denied || len(e.Found) > 400 || strings.ContainsFunc(e.Error(), func(r rune) bool { return r < ' ' || r > '~' }) {
		t.Errorf("%v: %q", e.Cause, e.Error())
	}
}

// FuzzTicket: what opens is sealed by us.
func FuzzTicket(f *testing.F) {
	keys := secrets(f).Tickets
	known := map[string]bool{}
	for _, p := range purposes {
		sealed := keys.SealWith(ticket(p), [24]byte{byte(p)})
		known[string(sealed)] = true
		f.Add(sealed)
		f.Add(sealed[:len(sealed)-1])
	}
	f.Add([]byte("PFK1"))
	f.Fuzz(func(t *testing.T, sealed []byte) {
		for _, p := range purposes {
			got, err := keys.Open(sealed, p, games, epoch, now)
			if err != nil {
				refusal(t, err)
			} else if !known[string(sealed)] {
				t.Errorf("%x: opens, to %+v", sealed, got)
			}
		}
	})
}

// FuzzTicketFields: what is sealed has one form.
func FuzzTicketFields(f *testing.F) {
	for _, p := range purposes {
		f.Add(ticket(p).Fields())
	}
	f.Add([]byte{1})
	f.Fuzz(func(t *testing.T, fields []byte) {
		got, err := access.TicketOf(fields)
		if err != nil {
			refusal(t, err)
			return
		}
		if !bytes.Equal(got.Fields(), fields) {
			t.Errorf("got %x, want %x", got.Fields(), fields)
		}
		got.Challenge()
	})
}

// addJWS adds what each kind says, whole and in part.
func addJWS(f *testing.F) (known map[string]bool) {
	known = map[string]bool{}
	for _, text := range []string{
		jws(f, wearerHeader(), wearerClaims(), bySeed(oldTokenSeed)), jws(f, operatorHeader(), operatorClaims(), bySeed(operatorSeed)),
		jws(f, openHeader(), openClaims(access.Pairing), bySeed(appSeed)), jws(f, renewHeader(), renewClaims(), bySeed(appSeed)),
		consent(f, signer(appSeed), lost, now),
	} {
		known[text] = true
		f.Add(text)
		f.Add(text[:strings.LastIndexByte(text, '.')+1])
		f.Add(strings.ReplaceAll(text, "e", "E"))
	}
	f.Add("..")
	return known
}

// FuzzToken: what passes for a token is signed by us.
func FuzzToken(f *testing.F) {
	s := secrets(f)
	known := addJWS(f)
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := s.Tokens.Verify(text, games, epoch, now); err != nil {
			refusal(t, err)
		} else if !known[text] {
			t.Errorf("%q passes, for %+v", text, got)
		}
		if got, err := s.Operators.Verify(text, games, now); err != nil {
			refusal(t, err)
		} else if !known[text] {
			t.Errorf("%q passes, for %+v", text, got)
		}
	})
}

// FuzzApp: what passes for the app's is signed by it.
func FuzzApp(f *testing.F) {
	known := addJWS(f)
	f.Fuzz(func(t *testing.T, text string) {
		if err := ticket(access.Pairing).CheckOpen(text); err != nil {
			refusal(t, err)
		} else if !known[text] {
			t.Errorf("%q passes", text)
		}
		if err := lost.Check(text, games, epoch, thumbprint(public(appSeed)), now); err != nil {
			refusal(t, err)
		} else if !known[text] {
			t.Errorf("%q passes for a consent", text)
		}
		if got, err := renew(text); err != nil && !errors.Is(err, errNoSession) {
			refusal(t, err)
		} else if err == nil && !known[text] {
			t.Errorf("%q passes, for %+v", text, got)
		}
	})
}

// FuzzPayload has the app itself say anything: headers and claims that are signed well.
func FuzzPayload(f *testing.F) {
	tokens := secrets(f).Tokens
	for _, part := range []object{openHeader(), renewHeader(), openClaims(access.Pairing), renewClaims()} {
		for _, other := range []object{openHeader(), renewHeader(), openClaims(access.Pairing), renewClaims()} {
			f.Add(mustJSON(f, part), mustJSON(f, other))
		}
	}
	f.Add("{", `{"iat":1e9}`)
	f.Fuzz(func(t *testing.T, header, payload string) {
		text := jws(t, header, payload, bySeed(appSeed))
		if err := ticket(access.Pairing).CheckOpen(text); err != nil {
			refusal(t, err)
		}
		if _, err := renew(text); err != nil && !errors.Is(err, errNoSession) {
			refusal(t, err)
		}
		if _, err := tokens.Verify(text, games, epoch, now); err == nil {
			t.Errorf("%q passes for a token", text)
		}
	})
}

// FuzzAppKey: what means nothing changes no name of a key.
func FuzzAppKey(f *testing.F) {
	f.Add([]byte(mustJSON(f, okp(public(appSeed)))))
	f.Add([]byte(mustJSON(f, with(okp(public(appSeed)), object{"ext": true, "key_ops": []string{"verify"}}))))
	f.Add([]byte(`{"kty":"EC","crv":"P-256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}`))
	f.Add([]byte(`{"kty":"oct","k":"AA"}`))
	f.Fuzz(func(t *testing.T, jwk []byte) {
		key, err := access.ParseAppKey(jwk)
		if err != nil {
			refusal(t, err)
			return
		}
		canonical, err := json.Marshal(jose.JSONWebKey{Key: key.Verifier()})
		if err != nil {
			t.Fatal(err)
		}
		if again, err := access.ParseAppKey(canonical); err != nil || again.Thumbprint() != key.Thumbprint() {
			t.Errorf("%q: got %v, %v, want %v", canonical, again.Thumbprint(), err, key.Thumbprint())
		}
	})
}

// FuzzKeys: a file of keys has one form.
func FuzzKeys(f *testing.F) {
	f.Add(line("2021-07-22T12:00:00Z", seed(1).Seed()))
	f.Add(line("2021-07-22T12:00:00Z", seed(1).Seed()) + line("2021-07-22T12:00:01Z", seed(2).Seed()))
	f.Add("2021-07-22T12:00:00Z ")
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := access.RewriteKeys(text); err == nil && got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	})
}
