package vault

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"

	"golang.org/x/crypto/chacha20poly1305"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault/keydir"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// These tags separate the uses of a key. "PFV3" is used for the hash of a daily key, and "PFV4" for the binding of a note.
const (
	contentTag = "PFV1" // a record's content, encrypted with the record's key
	keyTag     = "PFV2" // the record's key, encrypted with the daily key
	namedTag   = "PFV5" // starts the label of BindKey
)

// Binding is the associated data (as in AEAD) with which a record is encrypted. It prevents one record's ciphertext from being decrypted as
// another record. Different record keys must have different bindings. A binding is part of the stored format and must never change.
type Binding struct {
	// Label distinguishes the record from all other encrypted records with the same Wearer. It is empty for cards.
	Label string
	// Wearer is the record's owner, or zero if Label identifies the record.
	Wearer fact.WearerID
}

// BindKey returns a [Binding] that is derived from the whole record key. Use it as [Kind.Bind].
func BindKey(key string) (Binding, error) { return Binding{Label: namedTag + key}, nil }

// envelope encrypts and decrypts one record.
type envelope struct {
	Binding
	games string
}

func (v *Vault) envelope(key string) (envelope, error) {
	bind := v.kinds.of(key).Bind
	if bind == nil {
		return envelope{}, fmt.Errorf("vault: %.80q is not the key of an encrypted record", key)
	}
	b, err := bind(key)
	return envelope{b, v.Games}, err
}

// associated returns the associated data of a ciphertext. n is the record's version, or the number of the daily key.
func (e envelope) associated(tag string, n uint64) []byte {
	b := append([]byte(e.Label+tag), e.Wearer[:]...)
	return append(binary.BigEndian.AppendUint64(b, n), e.games...)
}

// encrypt stores the content in r as the given version, with a new data key.
func (e envelope) encrypt(r *vaultv1.Card, version uint64, content []byte, day keydir.Key) {
	var own [chacha20poly1305.KeySize]byte
	_, _ = rand.Read(own[:]) // never fails
	r.SetVersion(version)
	r.SetContent(seal(recordAEAD(own[:]), content, e.associated(contentTag, version)))
	r.SetHidden(false)
	e.wrapKey(r, own[:], day)
}

func (e envelope) decrypt(r *vaultv1.Card, day keydir.Key) ([]byte, error) {
	own, err := e.unwrapKey(r, day)
	if err != nil {
		return nil, err
	}
	return unseal(recordAEAD(own), r.GetContent(), e.associated(contentTag, r.GetVersion()))
}

func (e envelope) wrapKey(r *vaultv1.Card, own []byte, day keydir.Key) {
	r.SetKey(keyMessage(day.ID))
	r.SetSealedKey(seal(day.AEAD, own, e.associated(keyTag, uint64(day.Number))))
}

func (e envelope) unwrapKey(r *vaultv1.Card, day keydir.Key) ([]byte, error) {
	own, err := unseal(day.AEAD, r.GetSealedKey(), e.associated(keyTag, uint64(day.Number)))
	if err == nil && len(own) != chacha20poly1305.KeySize {
		err = Unreadable(errors.New("the record key has the wrong size"))
	}
	return own, err
}

func recordAEAD(key []byte) cipher.AEAD {
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		panic(err) // the callers have checked the size
	}
	return aead
}

// seal returns a random nonce followed by the ciphertext.
func seal(a cipher.AEAD, text, associated []byte) []byte {
	nonce := make([]byte, a.NonceSize(), a.NonceSize()+len(text)+a.Overhead())
	_, _ = rand.Read(nonce) // never fails
	return a.Seal(nonce, nonce, text, associated)
}

func unseal(a cipher.AEAD, sealed, associated []byte) ([]byte, error) {
	if len(sealed) < a.NonceSize() {
		return nil, Unreadable(errors.New("the ciphertext is shorter than its nonce"))
	}
	text, err := a.Open(nil, sealed[:a.NonceSize()], sealed[a.NonceSize():], associated)
	if err != nil {
		err = Unreadable(errors.New("decryption failed"))
	}
	return text, err
}

// DecodeEncrypted parses the value of an encrypted record without decrypting it. Every kind of encrypted record is stored as a vaultv1.Card
// message. An empty value gives an empty message with version 0. The message is never nil, even with an error.
func DecodeEncrypted(value []byte) (*vaultv1.Card, error) {
	r, _, err := decodeEncrypted(value)
	return r, err
}

// decodeEncrypted also returns the id of the record's daily key.
func decodeEncrypted(value []byte) (*vaultv1.Card, keydir.ID, error) {
	r := &vaultv1.Card{}
	if len(value) == 0 {
		return r, keydir.ID{}, nil
	}
	if err := proto.Unmarshal(value, r); err != nil {
		return r, keydir.ID{}, Unreadable(err)
	}
	id, err := idOfKey(r.GetKey())
	return r, id, err
}

// rewrapper moves records to another daily key, for a rotation or a restore. It reads the old keys from the key directory.
type rewrapper struct {
	v       *Vault
	to      keydir.Key
	from    map[keydir.ID]keydir.Key // a cache; a missing key has no AEAD
	missing func(keydir.ID)          // may be nil; called once for each missing key
}

func (v *Vault) rewrapper(to keydir.Key) *rewrapper {
	return &rewrapper{v: v, to: to, from: map[keydir.ID]keydir.Key{}}
}

// rewrap updates r and returns it encoded. It returns nil if the record cannot be decrypted or its owner has an erasure marker.
func (w *rewrapper) rewrap(key string, r *vaultv1.Card) []byte {
	id, err := idOfKey(r.GetKey())
	if err != nil {
		return nil
	}
	from := w.key(id)
	e, err := w.v.envelope(key)
	if err != nil || from.AEAD == nil {
		return nil
	}
	own, err := e.unwrapKey(r, from)
	if err != nil {
		w.v.Logger.Error("a card or note cannot be decrypted and is lost", "record", key, "error", err)
		return nil
	}
	e.wrapKey(r, own, w.to)
	value, err := proto.Marshal(r)
	if err != nil || w.v.orphaned(key, value) {
		return nil
	}
	return value
}

func (w *rewrapper) key(id keydir.ID) keydir.Key {
	k, known := w.from[id]
	if known {
		return k
	}
	k, err := keydir.Read(w.v.Keys, id.Number)
	if err != nil || k.ID != id {
		if k = (keydir.Key{}); w.missing != nil {
			w.missing(id)
		}
	}
	w.from[id] = k
	return k
}
