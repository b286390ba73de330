package vault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault/keydir"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	keysKey = "keys" // the record that names those that live
	// KeepKeys is how long a gateway keeps the daily keys in memory after it loses contact with the vault. A gateway writes a status report
	// to the vault every second, and the time counts from when it sent the last report that was confirmed. A rotation or a restore that has
	// waited this long can assume that an unreachable gateway has dropped the keys.
	KeepKeys = 20 * time.Second
)

// keyring is the record of the keys, as it was read.
type keyring struct {
	revision uint64 // 0 = there is none yet
	living   []keydir.ID
	sealing  uint32
	message  *vaultv1.Keys
}

func (r keyring) oldest() keydir.ID { return r.living[0] }

func (r keyring) newest() keydir.ID { return r.living[len(r.living)-1] }

func idOfKey(m *vaultv1.Key) (id keydir.ID, err error) {
	id.Number = m.GetNumber()
	return id, CopyField(id.Hash[:], m.GetHash(), "key")
}

func keyMessage(id keydir.ID) *vaultv1.Key {
	return vaultv1.Key_builder{Number: id.Number, Hash: id.Hash[:]}.Build()
}

// held are the keys that a gateway has in memory.
type held struct {
	keys    []keydir.Key
	applied uint64 // the revision of the record whose living keys these are, exactly; 0 = of none
}

func (h held) key(id keydir.ID) (keydir.Key, bool) {
	i := slices.IndexFunc(h.keys, func(k keydir.Key) bool { return k.ID == id })
	if i < 0 {
		return keydir.Key{}, false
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
				if k, err = keydir.Read(v.Keys, id.Number); err == nil && k.ID != id {
					err = fmt.Errorf("vault: key %d: the file contains a different key from the one that the gateways use", id.Number)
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
func (v *Vault) dayKey(id keydir.ID) (keydir.Key, error) {
	k, has := v.heldKey(id)
	var err error
	if !has { // nobody has asked for it yet
		err = v.takeKeys()
		k, has = v.heldKey(id)
	}
	if !has {
		return k, errors.Join(fmt.Errorf("%w: this gateway does not have key %d yet", ErrRetry, id.Number), err)
	}
	return k, nil
}

func (v *Vault) heldKey(id keydir.ID) (keydir.Key, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if age, proven := v.own.age(v.now()); !proven || age >= KeepKeys {
		return keydir.Key{}, false
	}
	return v.keys.key(id)
}

// putKeysInForce writes the first record of the keys, unless there is one.
func (v *Vault) putKeysInForce(ctx context.Context) error {
	e, err := v.Fetch(ctx, keysKey)
	if err != nil || e.Revision != 0 {
		return err
	}
	if err := keydir.Init(v.Keys); err != nil {
		return fmt.Errorf("%w: if gateways cannot write to this directory, create the key with `pinfold admin secrets`", err)
	}
	numbers, err := keydir.Numbers(v.Keys)
	if err != nil {
		return err
	}
	k, err := keydir.Read(v.Keys, numbers[len(numbers)-1])
	if err != nil {
		return err
	}
	if err = v.putKeys(ctx, keyring{message: &vaultv1.Keys{}}, []keydir.ID{k.ID}, k.Number); errors.Is(err, ErrConflict) {
		err = nil
	}
	return err
}

// putKeys writes which keys live and which one seals, over the record as it was read.
func (v *Vault) putKeys(ctx context.Context, was keyring, living []keydir.ID, sealing uint32) error {
	r := proto.CloneOf(was.message) // with the fields of a newer version
	keys := make([]*vaultv1.Key, len(living))
	for i, id := range living {
		keys[i] = keyMessage(id)
	}
	r.SetLiving(keys)
	r.SetSealing(sealing)
	value, err := proto.Marshal(r)
	if err == nil {
		_, err = v.Put(ctx, keysKey, value, was.revision)
	}
	return err
}

func decodeKeys(e Entry) (keyring, error) {
	ring := keyring{revision: e.Revision, message: &vaultv1.Keys{}}
	if err := proto.Unmarshal(e.Value, ring.message); err != nil {
		return ring, fmt.Errorf("vault: %s: %w", keysKey, Unreadable(err))
	}
	ring.sealing = ring.message.GetSealing()
	for _, m := range ring.message.GetLiving() {
		id, err := idOfKey(m)
		if err != nil {
			return ring, fmt.Errorf("vault: %s: %w", keysKey, err)
		}
		ring.living = append(ring.living, id)
	}
	if !slices.ContainsFunc(ring.living, func(id keydir.ID) bool { return id.Number == ring.sealing }) {
		return ring, fmt.Errorf("vault: %s: the record cannot be read: encryption key %d is not among the live keys", keysKey, ring.sealing)
	}
	return ring, nil
}
