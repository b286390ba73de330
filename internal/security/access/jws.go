package access

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

// maxJWS bounds a token and what an app signs, in bytes.
const maxJWS = 2048

// form is what one kind of compact JWS must be like. Its header has three members: alg, typ, and what names the key.
type form struct {
	of    string // for errors
	typ   string
	algs  []jose.SignatureAlgorithm
	keyBy string                   // the member that names the key: kid or jwk
	key   func(header *claims) any // that the signature must be of
}

// open returns what a JWS says that is of the form, and whose signature holds.
func (f form) open(text string) *claims {
	c := &claims{of: f.of}
	if len(text) > maxJWS {
		c.refuse(Malformed, "size", bytesFound(len(text)), "at most "+bytesFound(maxJWS))
		return c
	}
	parts := strings.Split(text, ".")
	if len(parts) != 3 {
		c.refuse(Malformed, "form", strconv.Itoa(len(parts))+" parts", "a compact JWS of three parts separated by dots")
		return c
	}
	var raw [3][]byte
	for i, name := range []string{"header", "payload", "signature"} {
		var err error
		if raw[i], err = decode(parts[i]); err != nil {
			c.refuse(Malformed, name, "invalid", "base64url without padding")
			return c
		}
	}
	header := readClaims(f.of, "header", raw[0])
	key := f.check(header)
	if header.err != nil {
		return header
	}
	signed, err := jose.ParseSignedCompact(text, f.algs)
	if err != nil {
		c.refuse(Malformed, "header", "invalid", "a JWS header")
		return c
	}
	payload, err := signed.Verify(key)
	if err != nil {
		c.refuse(Forged, "signature", "invalid", "the key's signature over the header and payload")
		return c
	}
	return readClaims(f.of, "payload", payload)
}

// check returns the key that the header names.
func (f form) check(header *claims) any {
	for name := range header.members {
		if name != "alg" && name != "typ" && name != f.keyBy { // crit and b64 among them, and ways to bring another key
			header.refuse(Malformed, "header", "an object with member "+quoted(name), "only alg, typ and "+f.keyBy)
		}
	}
	if alg := header.text("alg"); !slices.Contains(f.algs, jose.SignatureAlgorithm(alg)) {
		header.refuse(Forged, "alg", quoted(alg), fmt.Sprint(f.algs))
	}
	header.mustBe("typ", f.typ)
	if header.err != nil {
		return nil
	}
	return f.key(header)
}
