package vault

import (
	"bytes"
	"context"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"

	"golang.org/x/crypto/chacha20poly1305"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// MaxCard bounds the content of a card, in bytes.
const MaxCard = 32 << 10

// Card is a wearer's card. The zero one is that of who has none.
type Card struct {
	Version uint64 // one more each time that it is set
	Content []byte
	// Hidden says that it came back from a backup: it is shown to nobody until it is set again.
	Hidden bool
}

// StaleError says that the card has another version than the one that was to be replaced.
type StaleError struct{ Version uint64 }

func (e *StaleError) Error() string { return fmt.Sprintf("the card has version %d", e.Version) }

func cardKey(w fact.WearerID) string { return cardPrefix + idText(w) }

// Card returns the card of the wearer as the watch has brought it. Who shows it to others asks Ready first. ErrEnded: the
// wearer was erased. ErrRetry.
func (v *Vault) Card(w fact.WearerID) (Card, error) { return v.decrypt(slot{wearer: w}) }

// decrypt returns the card or note in the slot.
func (v *Vault) decrypt(at slot) (Card, error) {
	key := at.key()
	v.mu.RLock()
	e := v.mem.entries[key]
	_, forbidden := v.suspects[key] // which is the roster's answer: a page has 50 cards, too many to ask it
	v.mu.RUnlock()
	if e.gone || forbidden {
		return Card{}, fmt.Errorf("vault: card: %w", ErrEnded)
	}
	if e.revision == 0 {
		return Card{}, nil
	}
	r, id, err := decodeCard(e.value)
	if err != nil {
		return Card{}, err
	}
	if v.dead(id) {
		return Card{Version: r.GetVersion()}, nil
	}
	day, err := v.dayKey(id)
	if err != nil {
		return Card{}, err
	}
	content, err := v.openCard(at, r, day)
	return Card{Version: r.GetVersion(), Content: content, Hidden: r.GetHidden()}, err
}

// SetCard replaces the wearer's card of that version, 0 = there is none, and returns the version of the new one once this gateway shows
// it. What stands already is no error. A *StaleError: it has another version. ErrEnded: the wearer was erased. ErrRetry.
func (v *Vault) SetCard(ctx context.Context, w fact.WearerID, replaces uint64, content []byte) (version uint64, err error) {
	if len(content) > MaxCard {
		return 0, fmt.Errorf("vault: card: %d bytes: want at most %d", len(content), MaxCard)
	}
	s := setting{v: v, slot: slot{wearer: w}, key: cardKey(w), version: replaces + 1, content: content}
	return s.run(ctx)
}

// run writes the card or note, and returns its version once this gateway shows it.
func (s *setting) run(ctx context.Context) (version uint64, err error) {
	for range tries {
		if err = s.write(ctx); errors.Is(err, errConflict) { // whoever was first is seen before the next try
			if err := s.v.catchUp(ctx, s.key); err != nil {
				return 0, err
			}
			continue
		}
		if err == nil {
			err = s.settle(ctx)
		}
		return s.version, err
	}
	return 0, fmt.Errorf("%w: %s: too many write conflicts", ErrRetry, s.key)
}

// catchUp waits until the watch has brought the record as it stands.
func (v *Vault) catchUp(ctx context.Context, key string) error {
	e, err := v.look(ctx, key)
	if err != nil {
		return err
	}
	return v.brought(ctx, e.revision)
}

// setting is a write of a card, a note, a design or a complaint.
type setting struct {
	v       *Vault
	slot    slot
	key     string
	version uint64
	content []byte

	overwrite bool               // the last write wins, whatever its version
	complaint *vaultv1.Complaint // the unencrypted part, if it is a complaint

	looked   bool   // whether the record was looked at, as the caller knows of a later version than the watch
	revision uint64 // that was written; 0 = it stood already
}

// write seals the card and writes it over the one that it replaces, as the watch has brought that.
func (s *setting) write(ctx context.Context) error {
	if err := s.v.admit(s.key, nil); err != nil {
		return err
	}
	e := s.v.held(s.key)
	if e.gone {
		return fmt.Errorf("vault: %s: %w", s.key, ErrEnded)
	}
	r, under, err := decodeCard(e.value)
	if err != nil {
		return err
	}
	switch next := r.GetVersion() + 1; {
	case s.overwrite:
		s.version = next
	case next < s.version && !s.looked: // it was perhaps set at another gateway a moment ago
		s.looked = true
		return errConflict
	case next != s.version:
		return s.stale(r, under)
	}
	day, err := s.v.sealing(under)
	if err != nil {
		return err
	}
	return s.put(ctx, r, day, e.revision)
}

// stale returns nil if what stands is what was to be written, as after an answer that was lost.
func (s *setting) stale(r *vaultv1.Card, under keyID) error {
	if r.GetVersion() == s.version && !r.GetHidden() && !s.v.dead(under) {
		day, err := s.v.dayKey(under)
		if err != nil {
			return err
		}
		if stands, err := s.v.openCard(s.slot, r, day); err == nil && bytes.Equal(stands, s.content) {
			return nil
		}
	}
	return fmt.Errorf("vault: %s: %w", s.key, &StaleError{r.GetVersion()})
}

func (s *setting) put(ctx context.Context, r *vaultv1.Card, day dayKey, revision uint64) error {
	if s.complaint != nil {
		r.SetComplaint(s.complaint)
	}
	if s.v.orphaned(s.slot) || s.v.orphanedComplaint(r) { // checked after the key was chosen
		return fmt.Errorf("vault: %s: %w", s.key, ErrEnded)
	}
	s.v.sealCard(s.slot, r, s.version, s.content, day)
	value, err := proto.Marshal(r)
	if err == nil {
		s.revision, err = s.v.put(ctx, s.key, value, revision)
	}
	return err
}

// settle returns once the watch has brought the card, and what stands then is under the key that seals, or a newer one: one that is under
// an older key is lost with it.
func (s *setting) settle(ctx context.Context) error {
	for range tries {
		if err := s.v.brought(ctx, s.revision); err != nil {
			return err
		}
		if err := s.v.admit(s.key, nil); err != nil { // what was folded meanwhile
			return err
		}
		e := s.v.held(s.key)
		if e.gone {
			return fmt.Errorf("vault: %s: %w", s.key, ErrEnded)
		}
		r, under, err := decodeCard(e.value)
		if err != nil {
			return err
		}
		day, err := s.v.sealing(under)
		switch {
		case err != nil:
			return err
		case day.keyID == under:
			return nil
		case r.GetVersion() != s.version:
			return fmt.Errorf("%w: %s: replaced by another version, encrypted with a key that is being rotated out", ErrRetry, s.key)
		}
		if err := s.put(ctx, r, day, e.revision); errors.Is(err, errConflict) {
			err = s.v.catchUp(ctx, s.key)
			if err != nil {
				return err
			}
		} else if err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: %s: the key kept rotating during the write", ErrRetry, s.key)
}

// dead reports whether the key lives no longer. A card is under one only if its write was stored so late that the keys had turned meanwhile:
// nobody was told that it stands, and it can be replaced.
func (v *Vault) dead(id keyID) bool {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return len(v.mem.keys.living) > 0 && id.number < v.mem.keys.oldest().number
}

// sealing returns the key under which a card is to be sealed whose last version is under that one: the newer of that and the one that
// seals.
func (v *Vault) sealing(under keyID) (dayKey, error) {
	v.mu.RLock()
	ring := v.mem.keys
	v.mu.RUnlock()
	id := under
	for _, living := range ring.living {
		if living.number == ring.sealing && living.number > under.number {
			id = living
		}
	}
	return v.dayKey(id)
}

// The tags of what is sealed: neither passes for the other.
const (
	contentTag = "PFV1" // a card, under its own key
	sealTag    = "PFV2" // that key, under the key of the day
	noteTag    = "PFV4" // precedes either tag in a note
	namedTag   = "PFV5" // precedes the record's key and either tag in a design, a complaint, an invitation or the invitations' secret
)

// bound returns what a sealed text belongs to, and opens with nothing else: tag, Games, wearer, and a version or the number of a key.
// A note is also bound to the friend.
func (v *Vault) bound(tag string, at slot, n uint64) []byte {
	var b []byte
	if at.isNote() {
		b = append([]byte(noteTag), at.about[:]...)
	} else if at.name != "" {
		b = []byte(namedTag + at.name)
	}
	b = append(append(b, tag...), at.wearer[:]...)
	return append(binary.BigEndian.AppendUint64(b, n), v.Games...)
}

// sealCard makes the record the card's next version, under a new key of the wearer's.
func (v *Vault) sealCard(at slot, r *vaultv1.Card, version uint64, content []byte, day dayKey) {
	var own [chacha20poly1305.KeySize]byte
	_, _ = rand.Read(own[:]) // never fails
	r.SetVersion(version)
	r.SetContent(seal(cardAEAD(own[:]), content, v.bound(contentTag, at, version)))
	r.SetHidden(false)
	v.sealKey(at, r, own[:], day)
}

func (v *Vault) sealKey(at slot, r *vaultv1.Card, own []byte, day dayKey) {
	r.SetKey(day.message())
	r.SetSealedKey(seal(day.aead, own, v.bound(sealTag, at, uint64(day.number))))
}

func (v *Vault) openCard(at slot, r *vaultv1.Card, day dayKey) ([]byte, error) {
	own, err := v.openKey(at, r, day)
	if err != nil {
		return nil, err
	}
	return unseal(cardAEAD(own), r.GetContent(), v.bound(contentTag, at, r.GetVersion()))
}

func (v *Vault) openKey(at slot, r *vaultv1.Card, day dayKey) ([]byte, error) {
	own, err := unseal(day.aead, r.GetSealedKey(), v.bound(sealTag, at, uint64(day.number)))
	if err == nil && len(own) != chacha20poly1305.KeySize {
		err = unreadable(errors.New("the record key has the wrong size"))
	}
	return own, err
}

func cardAEAD(key []byte) cipher.AEAD {
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		panic(err) // the callers have seen to its size
	}
	return aead
}

// seal returns a random nonce and the sealed text.
func seal(a cipher.AEAD, text, bound []byte) []byte {
	nonce := make([]byte, a.NonceSize(), a.NonceSize()+len(text)+a.Overhead())
	_, _ = rand.Read(nonce) // never fails
	return a.Seal(nonce, nonce, text, bound)
}

func unseal(a cipher.AEAD, sealed, bound []byte) ([]byte, error) {
	if len(sealed) < a.NonceSize() {
		return nil, unreadable(errors.New("the ciphertext is shorter than its nonce"))
	}
	text, err := a.Open(nil, sealed[:a.NonceSize()], sealed[a.NonceSize():], bound)
	if err != nil {
		err = unreadable(errors.New("decryption failed"))
	}
	return text, err
}

// decodeCard returns the record, and the key that it is under. That of no value is of no card.
func decodeCard(value []byte) (*vaultv1.Card, keyID, error) {
	r := &vaultv1.Card{}
	if len(value) == 0 {
		return r, keyID{}, nil
	}
	if err := proto.Unmarshal(value, r); err != nil {
		return r, keyID{}, unreadable(err)
	}
	id, err := idOfKey(r.GetKey())
	return r, id, err
}

// HasCard reports whether the watch has brought a card of the wearer, also where this gateway may not open it.
func (v *Vault) HasCard(w fact.WearerID) bool {
	e := v.held(cardKey(w))
	return e.revision != 0 && !e.gone
}

// Cards returns who has a card, each with its revision, which another card does not have, and the revision of the last record of any: if that
// is the one seen, no card has changed since, and there are none in the answer. A change of a restriction counts as one of the card.
func (v *Vault) Cards(seen uint64) (revisions map[fact.WearerID]uint64, last uint64) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if v.mem.lastCard == seen {
		return nil, seen
	}
	revisions = make(map[fact.WearerID]uint64, len(v.mem.cards))
	for key := range v.mem.cards {
		var w fact.WearerID
		if idOf(w[:], key, cardPrefix) == nil {
			revisions[w] = max(v.mem.entries[key].revision, v.mem.entries[restrictionKey(w)].revision)
		}
	}
	return revisions, v.mem.lastCard
}
