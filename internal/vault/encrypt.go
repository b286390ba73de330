package vault

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault/keydir"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// MaxContent is the largest size in bytes of the plaintext of an encrypted record.
const MaxContent = 32 << 10

// Plaintext is a decrypted record. The zero value stands for a record that was never written.
type Plaintext struct {
	// Version increases by one with each write.
	Version uint64
	// Content is the decrypted data. It is empty if the record's daily key was destroyed.
	Content []byte
	// Hidden is true for a card that was restored from a backup. Only the owner may see such a card until they save it again.
	Hidden bool
}

// StaleError means that a record does not have the version that the caller expected.
type StaleError struct {
	// Version is the record's current version.
	Version uint64
}

// Error implements the error interface.
func (e *StaleError) Error() string { return fmt.Sprintf("the card has version %d", e.Version) }

// Decrypt decrypts the record with the given record key, from this gateway's in-memory copy of the bucket. The result is zero if the record
// was never written. Call [Vault.Ready] before showing the result to anyone. Decrypt fails with ErrEnded if the record was removed or its
// owner was erased. It fails with ErrRetry if this gateway does not have the record's daily key.
func (v *Vault) Decrypt(key string) (Plaintext, error) {
	v.mu.RLock()
	e := v.mem.get(key)
	_, forbidden := v.suspects[key] // the roster's cached verdict: asking it for each of a page's 50 cards would be too slow
	v.mu.RUnlock()
	if e.Gone || forbidden || v.orphaned(key, e.Value) {
		return Plaintext{}, fmt.Errorf("vault: card: %w", ErrEnded)
	}
	if e.Revision == 0 {
		return Plaintext{}, nil
	}
	r, id, err := decodeEncrypted(e.Value)
	if err != nil {
		return Plaintext{}, err
	}
	if v.dead(id) {
		return Plaintext{Version: r.GetVersion()}, nil
	}
	content, err := v.decrypt(key, r, id)
	if errors.Is(err, ErrRetry) {
		return Plaintext{}, err
	}
	return Plaintext{Version: r.GetVersion(), Content: content, Hidden: r.GetHidden()}, err
}

func (v *Vault) decrypt(key string, r *vaultv1.Card, id keydir.ID) ([]byte, error) {
	day, err := v.dayKey(id)
	if err != nil {
		return nil, err
	}
	e, err := v.envelope(key)
	if err != nil {
		return nil, err
	}
	return e.decrypt(r, day)
}

// Decryptable reports whether an encrypted record is still readable. The record must be well-formed, its daily key must not have been
// rotated out, and its owner must not be marked as erased. Decryptable does not decrypt the record, so it needs no encryption keys.
func (v *Vault) Decryptable(key string, value []byte) bool {
	_, id, err := decodeEncrypted(value)
	return err == nil && !v.dead(id) && !v.orphaned(key, value)
}

// dead reports whether a daily key was rotated out. A record uses such a key only if its write was delayed until after the rotation. That
// write was never confirmed, so the record can be replaced.
func (v *Vault) dead(id keydir.ID) bool {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return len(v.mem.keys.living) > 0 && id.Number < v.mem.keys.oldest().Number
}

// sealing returns the daily key for a record's next version: the active key, or the key of the previous version if that is newer.
func (v *Vault) sealing(previous keydir.ID) (keydir.Key, error) {
	v.mu.RLock()
	ring := v.mem.keys
	v.mu.RUnlock()
	id := previous
	for _, living := range ring.living {
		if living.Number == ring.sealing && living.Number > previous.Number {
			id = living
		}
	}
	return v.dayKey(id)
}

// Encrypt encrypts content for the given record key. It stores the ciphertext in the message r and increments the message's version, but
// does not write to the vault. Encrypt may fail with ErrRetry.
//
// Use Encrypt to prepare a batch of writes, and [Vault.PutEncrypted] for a single record. A key rotation may start before the batch is
// stored, so call [Vault.KeyState] for each record after the write. Unless the result is [KeyCurrent], encrypt and write the record again.
func (v *Vault) Encrypt(key string, r *vaultv1.Card, content []byte) error {
	previous, _ := idOfKey(r.GetKey()) // zero for a new record
	day, err := v.sealing(previous)
	if err != nil {
		return err
	}
	e, err := v.envelope(key)
	if err != nil {
		return err
	}
	e.encrypt(r, r.GetVersion()+1, content, day)
	value, err := proto.Marshal(r)
	if err == nil && v.orphaned(key, value) { // must be checked after the key was chosen
		err = fmt.Errorf("%w: %s: the wearer has just been erased", ErrRetry, key)
	}
	return err
}

// KeyState says whether the daily key of an encrypted record is current, is being rotated out or was destroyed.
type KeyState int

const (
	// KeyCurrent means that the record is encrypted with the active daily key or a newer one.
	KeyCurrent KeyState = iota
	// KeyOutdated means that a rotation is replacing the record's daily key. A record that was just written with that key may be lost
	// unless it is encrypted and written again.
	KeyOutdated
	// KeyLost means that the record's daily key was destroyed, or that the record was never written.
	KeyLost
)

// KeyState reports whether the daily key of the encrypted record r is current, outdated or lost. It fails with ErrRetry if this gateway
// lacks the active daily key. If r uses a newer daily key, the gateway needs that key instead.
func (v *Vault) KeyState(r *vaultv1.Card) (KeyState, error) {
	id, _ := idOfKey(r.GetKey()) // zero for a new record
	day, err := v.sealing(id)
	switch {
	case err != nil, day.ID == id:
		return KeyCurrent, err
	case v.dead(id):
		return KeyLost, nil
	}
	return KeyOutdated, nil
}

// EncryptedWrite describes a write of one encrypted record.
type EncryptedWrite struct {
	// Key is the record key to write to.
	Key string
	// Content is the data to encrypt.
	Content []byte
	// Replaces is the version that the stored record must have for the write to succeed. It is 0 if the record must not exist yet.
	Replaces uint64
	// Overwrite makes the write succeed whatever the stored version is. Replaces is then ignored.
	Overwrite bool
	// SetPlain, if not nil, is called before the write to set the unencrypted fields of the record's message.
	SetPlain func(*vaultv1.Card)
}

// PutEncrypted encrypts and writes a record, and returns the record's new version. It waits until the write is visible on this gateway and
// cannot be lost in a key rotation. Repeating a successful write with the same w.Replaces and w.Content is not an error.
//
// PutEncrypted fails with a [*StaleError] if the stored version is not w.Replaces, and with ErrEnded if the record was removed or its owner
// was erased. It may also fail with ErrRetry.
func (v *Vault) PutEncrypted(ctx context.Context, w EncryptedWrite) (version uint64, err error) {
	s := encryptedWriter{EncryptedWrite: w, v: v, version: w.Replaces + 1}
	err = AtOnce.Do(ctx, w.Key, func() error {
		err := s.write(ctx)
		if errors.Is(err, ErrConflict) {
			return Again(v.Refresh(ctx, w.Key))
		} else if err != nil {
			return err
		}
		return s.settle(ctx)
	})
	return s.version, err
}

// encryptedWriter is the state of one PutEncrypted.
type encryptedWriter struct {
	EncryptedWrite
	v         *Vault
	version   uint64 // to write
	refreshed bool   // the record was fetched, because the caller knows a later version than the watch
	revision  uint64 // of the write, or 0 if the record was already stored
}

// current returns the record as the watch has it, with the id of its daily key.
func (s *encryptedWriter) current() (r *vaultv1.Card, under keydir.ID, revision uint64, err error) {
	if err := s.v.Admit(s.Key, nil); err != nil {
		return nil, under, 0, err
	}
	e := s.v.Get(s.Key)
	if e.Gone {
		return nil, under, 0, fmt.Errorf("vault: %s: %w", s.Key, ErrEnded)
	}
	r, under, err = decodeEncrypted(e.Value)
	return r, under, e.Revision, err
}

// write checks the version of the current record and replaces the record.
func (s *encryptedWriter) write(ctx context.Context) error {
	r, under, revision, err := s.current()
	if err != nil {
		return err
	}
	switch next := r.GetVersion() + 1; {
	case s.Overwrite:
		s.version = next
	case next < s.version && !s.refreshed: // another gateway may have just written it
		s.refreshed = true
		return ErrConflict
	case next != s.version:
		return s.stale(r, under)
	}
	day, err := s.v.sealing(under)
	if err != nil {
		return err
	}
	return s.put(ctx, r, day, revision)
}

// stale returns a *StaleError, or nil if the record already is what was to be written, as after a lost response.
func (s *encryptedWriter) stale(r *vaultv1.Card, under keydir.ID) error {
	if r.GetVersion() == s.version && !r.GetHidden() && !s.v.dead(under) {
		stored, err := s.v.decrypt(s.Key, r, under)
		if errors.Is(err, ErrRetry) || err == nil && bytes.Equal(stored, s.Content) {
			return err
		}
	}
	return fmt.Errorf("vault: %s: %w", s.Key, &StaleError{r.GetVersion()})
}

func (s *encryptedWriter) put(ctx context.Context, r *vaultv1.Card, day keydir.Key, revision uint64) error {
	e, err := s.v.envelope(s.Key)
	if err != nil {
		return err
	}
	if s.SetPlain != nil {
		s.SetPlain(r)
	}
	e.encrypt(r, s.version, s.Content, day)
	value, err := proto.Marshal(r)
	if err != nil {
		return err
	}
	if s.v.orphaned(s.Key, value) { // must be checked after the key was chosen
		return fmt.Errorf("vault: %s: %w", s.Key, ErrEnded)
	}
	s.revision, err = s.v.Put(ctx, s.Key, value, revision)
	return err
}

// settle waits until the watch has the record and the record uses the active key or a newer one. With an older key, the record could be
// destroyed with that key.
func (s *encryptedWriter) settle(ctx context.Context) error {
	return AtOnce.Do(ctx, s.Key, func() error {
		if err := s.v.Await(ctx, s.revision); err != nil {
			return err
		}
		r, under, revision, err := s.current()
		if err != nil {
			return err
		}
		day, err := s.v.sealing(under)
		switch {
		case err != nil:
			return err
		case day.ID == under:
			return nil
		case r.GetVersion() != s.version:
			return fmt.Errorf("%w: %s: replaced by another version, encrypted with a key that is being rotated out", ErrRetry, s.Key)
		}
		if err = s.put(ctx, r, day, revision); errors.Is(err, ErrConflict) {
			err = s.v.Refresh(ctx, s.Key)
		}
		return Again(err)
	})
}
