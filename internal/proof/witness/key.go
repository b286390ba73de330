// Package witness gets checkpoints cosigned by independent witnesses (c2sp.org/tlog-witness) and verifies their cosignatures
// (c2sp.org/tlog-cosignature). A witness identifies a log by its origin, the name in the first line of a checkpoint. It cosigns a
// checkpoint only if that checkpoint extends the last one that it saw with the same origin.
package witness

import (
	"crypto"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
)

// Key is a witness's public key.
type Key struct {
	verifier *torchwood.CosignatureVerifier
	public   [ed25519.PublicKeySize]byte
}

// Key types in the first byte of an encoded key.
const (
	typeLog         = 1
	typeCosignature = 4
)

var keyForm = regexp.MustCompile(`^([^+]+)\+([0-9a-fA-F]{8})\+([A-Za-z0-9+/=]+)$`)

// ParseKey reads a verifier key, name+hash+key. Its errors never contain a private key.
func ParseKey(text string) (Key, error) {
	if strings.Contains(text, "PRIVATE+KEY") {
		return Key{}, errors.New("this is a private key: want the witness's public verifier key")
	}
	parts := keyForm.FindStringSubmatch(text)
	if parts == nil {
		return Key{}, fmt.Errorf("%.80q: want a witness's verifier key in the form name+hash+key", text)
	}
	name := parts[1]
	raw, err := base64.StdEncoding.DecodeString(parts[3])
	switch {
	case err == nil && len(raw) > 0 && raw[0] == typeLog:
		return Key{}, fmt.Errorf("key %.80q is a log's key: want a witness's cosignature key", name)
	case err != nil || len(raw) != 1+ed25519.PublicKeySize || raw[0] != typeCosignature:
		return Key{}, fmt.Errorf("key %.80q is incomplete or of an unsupported type: want a whole Ed25519 cosignature key", name)
	}
	signer, err := torchwood.NewCosignatureSigner(name, publicOnly(raw[1:]))
	if err != nil {
		return Key{}, fmt.Errorf("key %.80q: %w", name, err)
	}
	if !strings.EqualFold(parts[2], fmt.Sprintf("%08x", signer.KeyHash())) {
		return Key{}, fmt.Errorf("key %.80q does not match its hash: copy the whole key again", name)
	}
	return Key{verifier: signer.Verifier(), public: [ed25519.PublicKeySize]byte(raw[1:])}, nil
}

// publicOnly is a crypto.Signer without a private key. torchwood creates verifiers only from signers.
type publicOnly ed25519.PublicKey

func (k publicOnly) Public() crypto.PublicKey { return ed25519.PublicKey(k) }

func (publicOnly) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	return nil, errors.ErrUnsupported
}

// ParseKeys reads keys that are separated by white space or commas. It joins the parts of a wrapped key and skips lines that start with #.
func ParseKeys(text string) ([]Key, error) {
	var keys []Key
	for fields := split(text); len(fields) > 0; {
		key, used, err := nextKey(fields)
		if err != nil {
			return nil, err
		}
		keys, fields = append(keys, key), fields[used:]
	}
	return keys, nil
}

// split returns the unquoted fields of a list.
func split(text string) (fields []string) {
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(strings.TrimSpace(line), "#") {
			fields = append(fields, strings.Fields(separators.Replace(line))...)
		}
	}
	return fields
}

var separators = strings.NewReplacer(",", " ", `"`, " ", "'", " ", "“", " ", "”", " ")

// nextKey reads the key that starts in the first field, and returns how many fields it spans.
func nextKey(fields []string) (key Key, used int, err error) {
	const mostParts = 4
	key, err = ParseKey(fields[0])
	for n := 2; err != nil && n <= min(mostParts, len(fields)); n++ {
		if joined, err := ParseKey(strings.Join(fields[:n], "")); err == nil {
			return joined, n, nil
		}
	}
	return key, 1, err
}

// Name returns the witness's name.
func (k Key) Name() string { return k.verifier.Name() }

// String returns the key as ParseKey reads it.
func (k Key) String() string { return k.verifier.String() }

// cosignature returns the line of a signed checkpoint that holds this key's valid cosignature, or "".
func (k Key) cosignature(checkpoint string) string {
	n, err := note.Open([]byte(checkpoint), note.VerifierList(k.verifier))
	if err != nil {
		return ""
	}
	return fmt.Sprintf("— %s %s\n", n.Sigs[0].Name, n.Sigs[0].Base64)
}

// distinct returns the first of the keys with each public key. A cosignature does not cover its signer's name, so a key under a second
// name is not a second witness.
func distinct(keys []Key) (list []Key) {
	for _, k := range keys {
		if !slices.ContainsFunc(list, func(other Key) bool { return other.public == k.public }) {
			list = append(list, k)
		}
	}
	return list
}
