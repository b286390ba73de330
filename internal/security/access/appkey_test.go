package access_test

import (
	"crypto/elliptic"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"

	"pinfold/internal/security/access"
)

// TestKeysOfRFCs has keys, thumbprints and signatures that others computed.
func TestKeysOfRFCs(t *testing.T) {
	for _, tt := range []struct{ from, jwk, thumbprint, jws string }{
		{
			"RFC 8037, A.2 to A.4", `{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}`,
			"kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k",
			"eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc." +
				"hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg",
		},
		{
			"RFC 9449, 4.1 and 6.1", `{"kty":"EC","x":"l8tFrhx-34tV3hRICRDY9zCkDlpBhF42UQUfWVAWBFs",` +
				`"y":"9VE4jf_Ok_o64zbTTlcuNJajHmt6v9TDVrU0CdvGRDA","crv":"P-256"}`,
			"0ZcOCORZNYy-DWpqq30jZyJGHTN0d2HglBV3uiguA4I", "",
		},
		{
			"RFC 7515, A.3", `{"kty":"EC","crv":"P-256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}`,
			"oKIywvGUpTVTyxMQ3bwIIeQUudfr_CkLMjCE19ECD-U",
			"eyJhbGciOiJFUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ." +
				"DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q",
		},
	} {
		key, err := access.ParseAppKey([]byte(tt.jwk))
		if err != nil {
			t.Errorf("%s: %v", tt.from, err)
			continue
		}
		if got := key.Thumbprint().String(); got != tt.thumbprint {
			t.Errorf("%s: thumbprint %s, want %s", tt.from, got, tt.thumbprint)
		}
		if tt.jws == "" {
			continue
		}
		signed, err := jose.ParseSignedCompact(tt.jws, []jose.SignatureAlgorithm{jose.EdDSA, jose.ES256})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := signed.Verify(key.Verifier()); err != nil {
			t.Errorf("%s: %v", tt.from, err)
		}
	}
}

// TestKeyOfWebCrypto: what browsers export has members that mean nothing here, and the key keeps its name.
func TestKeyOfWebCrypto(t *testing.T) {
	for _, changes := range []object{
		{"ext": true, "key_ops": []string{"verify"}, "alg": "EdDSA"}, {"kid": "mine", "use": "sig"},
	} {
		key, err := access.ParseAppKey([]byte(mustJSON(t, with(okp(public(appSeed)), changes))))
		if err != nil || key.Thumbprint() != thumbprint(public(appSeed)) {
			t.Errorf("%v: got %v, %v", changes, key.Thumbprint(), err)
		}
	}
}

func TestAppKeyRefused(t *testing.T) {
	ed := okp(public(appSeed))
	ec, _ := p256(t)
	other, _ := p256(t)
	p384 := elliptic.P384().Params()
	const point = "x or y is not a valid key, want a base64url curve point that is not a weak key"
	const kind = "kty and crv is ..."
	text := func(jwk, changes object) string { return mustJSON(t, with(jwk, changes)) }
	bad := []badText{
		{"empty", "", access.Malformed, "jwk is invalid, want one JSON object without duplicate members"},
		{"null", "null", access.Malformed, "jwk is invalid, want one JSON object without duplicate members"},
		{"a list", "[]", access.Malformed, "jwk is invalid, want one JSON object without duplicate members"},
		{"two", mustJSON(t, ed) + mustJSON(t, ed), access.Malformed, "jwk is invalid, want one JSON object without duplicate members"},
		{"a member twice", strings.Replace(mustJSON(t, ed), "{", `{"x":"AA",`, 1), access.Malformed, "jwk is invalid, want one JSON object without duplicate members"},
		{"too large", text(ed, object{"kid": strings.Repeat("x", 1024)}), access.Malformed, "size is 1112 bytes, want at most 1024 bytes"},
		{"with a private part", text(ed, object{"d": base64url(seed(appSeed).Seed())}), access.Malformed, `jwk is a key with member "d", want only the public key members kty, crv, x and (for EC) y`},
		{"with a private part of RSA", text(ed, object{"p": "AA"}), access.Malformed, `jwk is a key with member "p", want ...`},
		{"with certificates", text(ed, object{"x5c": []string{}}), access.Malformed, `jwk is a key with member "x5c", want ...`},
		{"no kty", text(ed, object{"kty": nil}), access.Malformed, "kty is missing, want a string"},
		{"no crv", text(ed, object{"crv": nil}), access.Malformed, "crv is missing, want a string"},
		{"symmetric", text(ed, object{"kty": "oct"}), access.Malformed, `kty and crv is "oct Ed25519", want EC with P-256, or OKP with Ed25519`},
		{"in lower case", text(ed, object{"kty": "okp"}), access.Malformed, kind},
		{"a key for encrypting", text(ed, object{"crv": "X25519"}), access.Malformed, kind},
		{"P-384", mustJSON(t, object{"kty": "EC", "crv": "P-384", "x": base64url(p384.Gx.Bytes()), "y": base64url(p384.Gy.Bytes())}), access.Malformed, kind},
		{"a curve of the other", text(ed, object{"crv": "P-256"}), access.Malformed, kind},
		{"a long kty", text(ed, object{"kty": long}), access.Malformed, "kty and crv is " + longEcho + ", want ..."},
		{"no x", text(ed, object{"x": nil}), access.Malformed, point},
		{"x is a number", text(ed, object{"x": 7}), access.Malformed, point},
		{"a short x", text(ed, object{"x": base64url(public(appSeed)[:31])}), access.Malformed, point},
		{"a weak key", text(ed, object{"x": base64url(make([]byte, 32))}), access.Malformed, point},
		{"no y", text(ec, object{"y": nil}), access.Malformed, point},
		{"not on the curve", text(ec, object{"y": other["y"]}), access.Malformed, point},
		{"nowhere", text(ec, object{"x": base64url(make([]byte, 32)), "y": base64url(make([]byte, 32))}), access.Malformed, point},
		{"a short y", text(ec, object{"y": "AA"}), access.Malformed, point},
		{"alg is no text", text(ed, object{"alg": 7}), access.Malformed, point},
	}
	refuseAll(t, "app key", bad, func(text string) error {
		key, err := access.ParseAppKey([]byte(text))
		if err != nil && key.Thumbprint() != (access.Thumbprint{}) {
			t.Errorf("refused, and returned %v", key.Thumbprint())
		}
		return err
	})
}
