package vault

import (
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/chacha20poly1305"

	"pinfold/internal/platform/file"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// A key of the day seals the keys of all cards, and is destroyed when it has turned: what was sealed under it then opens for
// nobody, wherever a copy of the bucket is kept. It is in a file of the secrets, and in the memory of gateways that are fresh.

const (
	keysKey   = "keys" // the record that names those that live
	keySuffix = ".key"
	// keyTag keeps the hash of a key apart from every other hash of this system.
	keyTag = "PFV3"
	// KeepKeys is for how long a gateway keeps its keys that was not proven fresh: whoever turns them waits for no longer.
	KeepKeys = 20 * time.Second
)

// keyID names a key: there may have been two of one number.
type keyID struct {
	number uint32
	hash   [16]byte
}

// dayKey is a key of the day.
type dayKey struct {
	keyID
	aead cipher.AEAD
}

func newDayKey(number uint32, secret []byte) (dayKey, error) {
	aead, err := chacha20poly1305.NewX(secret)
	if err != nil {
		return dayKey{}, fmt.Errorf("%d bytes: want %d", len(secret), chacha20poly1305.KeySize)
	}
	sum := sha256.Sum256(append([]byte(keyTag), secret...))
	return dayKey{keyID{number, [16]byte(sum[:])}, aead}, nil
}

func keyPath(folder string, number uint32) string {
	return filepath.Join(folder, fmt.Sprintf("vault-%06d%s", number, keySuffix))
}

// MakeKey makes the first key of the day in a folder of secrets, unless there is one.
func MakeKey(folder string) error {
	numbers, err := keyNumbers(folder)
	if err == nil && len(numbers) == 0 {
		_, err = makeKey(folder, 1)
	}
	return err
}

// makeKey makes the key of that number, once: who comes second gets the same.
func makeKey(folder string, number uint32) (dayKey, error) {
	err := file.New(keyPath(folder, number), 0o600, func(w io.Writer) error {
		_, err := io.CopyN(w, rand.Reader, chacha20poly1305.KeySize)
		return err
	})
	if _, linking := errors.AsType[*os.LinkError](err); linking && errors.Is(err, fs.ErrNotExist) {
		return dayKey{}, errConflict // another turn is already past this number, and has destroyed the temporary file
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return dayKey{}, fmt.Errorf("vault: key %d: %w", number, err)
	}
	return readKey(folder, number)
}

func readKey(folder string, number uint32) (dayKey, error) {
	path := keyPath(folder, number)
	secret, err := file.ReadPrivate(path, chacha20poly1305.KeySize+1)
	if err != nil {
		return dayKey{}, fmt.Errorf("vault: key %d: %w", number, err)
	}
	k, err := newDayKey(number, secret)
	if err != nil {
		err = fmt.Errorf("vault: %s: %w", path, err)
	}
	return k, err
}

// keyNumbers returns those of all keys in the folder, ascending.
func keyNumbers(folder string) ([]uint32, error) {
	entries, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("vault: keys: %w", err)
	}
	var numbers []uint32
	for _, e := range entries {
		if n, ok := keyNumber(e.Name()); ok {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers, nil
}

// keyNumber parses the name of a key file.
func keyNumber(name string) (n uint32, ok bool) {
	_, err := fmt.Sscanf(name, "vault-%d"+keySuffix, &n)
	return n, err == nil && name == keyPath("", n)
}

// HasKey reports whether the key with that number is still in the folder.
func HasKey(folder string, number uint32) bool { return fileExists(keyPath(folder, number)) }

// CheckKeyAccess returns an error if this user may not use the keys in the folder. Files that such a user wrote there would be
// unreadable for the gateways.
func CheckKeyAccess(folder string) error {
	numbers, err := keyNumbers(folder)
	if err == nil && len(numbers) > 0 {
		err = file.CheckPrivate(keyPath(folder, numbers[len(numbers)-1]))
	}
	if errors.Is(err, fs.ErrNotExist) { // it was rotated meanwhile
		return nil
	}
	return err
}

// destroyKeys destroys all keys in the folder whose number is lower. What the disk makes of it is not for us to know, but no
// copy of the file's name leads to the key.
func destroyKeys(folder string, below uint32) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("vault: keys: %w", err)
	}
	for _, e := range entries {
		name := e.Name()
		if temporary, ok := strings.CutPrefix(name, "."); ok { // an interrupted write leaves .NAME.RANDOM, which holds the key too
			name = strings.TrimSuffix(temporary, filepath.Ext(temporary))
		}
		if n, ok := keyNumber(name); ok && n < below {
			if err := destroyFile(filepath.Join(folder, e.Name())); err != nil {
				return fmt.Errorf("vault: destroy key %d: %w", n, err)
			}
		}
	}
	return nil
}

// destroyFile overwrites and removes a key file. It is idempotent.
func destroyFile(path string) error {
	if err := errors.Join(overwrite(path), os.Remove(path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func overwrite(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(make([]byte, chacha20poly1305.KeySize))
	return errors.Join(err, f.Sync(), f.Close())
}

// keyring is the record of the keys, as it was read.
type keyring struct {
	revision uint64 // 0 = there is none yet
	living   []keyID
	sealing  uint32
	message  *vaultv1.Keys
}

func (r keyring) oldest() keyID { return r.living[0] }
func (r keyring) newest() keyID { return r.living[len(r.living)-1] }

func idOfKey(m *vaultv1.Key) (id keyID, err error) {
	id.number = m.GetNumber()
	return id, sized(id.hash[:], m.GetHash(), "key")
}

func (id keyID) message() *vaultv1.Key {
	return vaultv1.Key_builder{Number: id.number, Hash: id.hash[:]}.Build()
}

// held are the keys that a gateway has in memory.
type held struct {
	keys    []dayKey
	applied uint64 // the revision of the record whose living keys these are, exactly; 0 = of none
}

func (h held) key(id keyID) (dayKey, bool) {
	i := slices.IndexFunc(h.keys, func(k dayKey) bool { return k.keyID == id })
	if i < 0 {
		return dayKey{}, false
	}
	return h.keys[i], true
}

// takeKeys has this gateway hold the keys that live and no others: it takes them while it is fresh, and drops them all when it was
// not for too long.
func (v *Vault) takeKeys() error {
	v.taking.Lock()
	defer v.taking.Unlock()
	v.mu.RLock()
	age, proven := v.own.age(v.now())
	ring, has := v.mem.keys, v.keys
	v.mu.RUnlock()
	var next held
	var failed []error
	switch {
	case !proven || age >= KeepKeys:
	case age >= freshFor || has.applied == ring.revision:
		return nil
	default:
		for _, id := range ring.living {
			k, known := has.key(id)
			if !known {
				var err error
				if k, err = readKey(v.Keys, id.number); err == nil && k.keyID != id {
					err = fmt.Errorf("vault: key %d: the file contains a different key from the one that the gateways use", id.number)
				}
				if err != nil {
					failed = append(failed, err)
					continue
				}
			}
			next.keys = append(next.keys, k)
		}
		if failed == nil {
			next.applied = ring.revision
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.keys = next
	return errors.Join(failed...)
}

// dayKey returns the key if this gateway may have it.
func (v *Vault) dayKey(id keyID) (dayKey, error) {
	k, has := v.heldKey(id)
	var err error
	if !has { // nobody has asked for it yet
		err = v.takeKeys()
		k, has = v.heldKey(id)
	}
	if !has {
		return k, errors.Join(fmt.Errorf("%w: this gateway does not have key %d yet", ErrRetry, id.number), err)
	}
	return k, nil
}

func (v *Vault) heldKey(id keyID) (dayKey, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if age, proven := v.own.age(v.now()); !proven || age >= KeepKeys {
		return dayKey{}, false
	}
	return v.keys.key(id)
}
