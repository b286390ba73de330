package vault

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault/keydir"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	turnKey = "turn"
	// silence is for how long a gateway's record does not change until it is given up: its keys are gone by then, see KeepKeys.
	silence = 30 * time.Second
	// named is for how long a gateway is waited for until it is named.
	named = 5 * time.Second
)

// Rotated describes a finished key rotation: which daily key is now active, and how many records were re-encrypted.
type Rotated struct {
	// Key is the number of the daily key that is now active.
	Key uint32
	// Reencrypted counts, for each kind, the records that this rotation re-encrypted for the new daily key.
	Reencrypted Counts
}

// Rotate activates a new daily key and destroys every daily key that existed when the call began. Nobody can then decrypt a record that was
// removed before the call. The gateways keep serving meanwhile. A rotation takes seconds, or up to 30 s more if a gateway is unresponsive.
//
// Several rotations may run at once. If a rotation is interrupted, the next one completes its work. The caller must keep [Vault.Run] or
// [Vault.Watch] running during the call.
//
// Rotate also updates the key copy. If the key copy is unavailable, Rotate still succeeds, so that erasure is not delayed. To find out
// whether the key copy is up to date, call [keydir.SyncCopy].
func (v *Vault) Rotate(ctx context.Context) (Rotated, error) { return v.rotate(ctx, nil) }

// rotate is Rotate. For a backup, it passes the new key's number to replaced, and destroys the old keys only if that succeeds.
func (v *Vault) rotate(ctx context.Context, replaced func(key uint32) error) (Rotated, error) {
	t := rotation{v: v, replaced: replaced, seen: map[string]sighting{}, done: Rotated{Reencrypted: Counts{}}}
	ring, err := t.begin(ctx)
	if err != nil {
		return t.done, err
	}
	goal := ring.newest().Number
	for ended := false; err == nil && !ended; {
		next := t.step
		if ended = ring.oldest().Number > goal; ended {
			next = t.finish
		}
		if err = next(ctx, ring); errors.Is(err, ErrConflict) || t.overtaken(ctx, ring, err) { // another turn, or the writer of a card, was first
			ended, err = false, nil
		}
		if err == nil && !ended {
			ring, err = t.read(ctx, 0)
		}
	}
	t.done.Key = ring.sealing
	return t.done, err
}

// overtaken reports whether a step failed because a concurrent rotation has moved on and destroyed the key that it needed.
func (t *rotation) overtaken(ctx context.Context, ring keyring, stepErr error) bool {
	if !errors.Is(stepErr, fs.ErrNotExist) {
		return false
	}
	now, err := t.read(ctx, 0)
	return err == nil && now.revision > ring.revision
}

// begin writes the turn record, reads the bucket past it and returns the record of the keys.
func (t *rotation) begin(ctx context.Context) (keyring, error) {
	var run [16]byte
	_, _ = rand.Read(run[:]) // never fails
	value, err := proto.Marshal(vaultv1.Turn_builder{Run: run[:]}.Build())
	if err != nil {
		return keyring{}, err
	}
	revision, err := t.v.write(ctx, turnKey, value, nil)
	if err != nil {
		return keyring{}, err
	}
	return t.read(ctx, revision)
}

// rotation is one run of Rotate.
type rotation struct {
	v        *Vault
	replaced func(key uint32) error // nil unless the turn is part of a backup
	seen     map[string]sighting    // of the gateways' records
	done     Rotated
}

type sighting struct {
	revision uint64
	since    moment
	told     bool
}

// read returns the record of the keys as it stands, once the watch has brought that, and the revision. A watch that has just begun may take
// long to bring a large bucket, and a turn that gave up would begin from nothing again.
func (t *rotation) read(ctx context.Context, revision uint64) (keyring, error) {
	e, err := t.v.Fetch(ctx, keysKey)
	if err == nil {
		err = t.v.reached(ctx, max(revision, e.Revision))
	}
	t.v.mu.RLock()
	defer t.v.mu.RUnlock()
	ring := t.v.mem.keys
	switch unread := t.v.mem.unread[keysKey]; {
	case err != nil:
	case unread != nil:
		err = unread
	case ring.revision == 0:
		err = fmt.Errorf("%w: the vault has no keys yet", ErrRetry)
	}
	return ring, err
}

// step takes the turn on from where the record of the keys stands.
func (t *rotation) step(ctx context.Context, ring keyring) error {
	if len(ring.living) == 1 {
		next, err := keydir.Create(t.v.Keys, ring.newest().Number+1)
		if errors.Is(err, keydir.ErrSuperseded) {
			return ErrConflict
		}
		if err == nil {
			err = t.v.putKeys(ctx, ring, []keydir.ID{ring.newest(), next.ID}, ring.sealing)
		}
		return err
	}
	if ring.sealing == ring.oldest().Number {
		if err := t.v.markErased(ctx); err != nil {
			return err
		}
		if err := t.await(ctx, ring); err != nil {
			return err
		}
		return t.v.putKeys(ctx, ring, ring.living, ring.newest().Number)
	}
	if err := t.reencrypt(ctx, ring.newest()); err != nil {
		return err
	}
	return t.v.putKeys(ctx, ring, ring.living[1:], ring.sealing)
}

// finish destroys the keys that live no longer, once no gateway holds one. What a gateway wrote under them last, and did not live to see,
// is sealed anew before.
func (t *rotation) finish(ctx context.Context, ring keyring) error {
	if err := t.await(ctx, ring); err != nil {
		return err
	}
	if _, err := t.read(ctx, 0); err != nil {
		return err
	}
	if err := t.reencrypt(ctx, ring.newest()); err != nil {
		return err
	}
	// The new key is durable in the key copy before a backup depends on it, and before the old key is destroyed.
	copyErr := keydir.SyncCopy(ctx, t.v.Keys)
	if t.replaced != nil {
		if copyErr != nil && !keydir.RotationDue(t.v.Keys) {
			return copyErr
		}
		if err := t.replaced(ring.sealing); err != nil {
			return err
		}
	}
	if copyErr != nil && ctx.Err() != nil { // interrupted, not unavailable: the next turn copies the key first
		return copyErr
	}
	if err := keydir.DestroyBelow(t.v.Keys, ring.oldest().Number); err != nil {
		return err
	}
	if copyErr == nil {
		copyErr = keydir.SyncCopy(ctx, t.v.Keys)
	}
	if copyErr != nil {
		t.v.Logger.Error("the vault key was rotated, but its copy is out of date", "error", copyErr)
	}
	return nil
}

// await returns when every gateway that lives holds exactly the keys of this record or a later one. ErrConflict: there is a later one.
func (t *rotation) await(ctx context.Context, ring keyring) error {
	for began := t.v.now(); ; {
		t.v.mu.RLock()
		moved, now := t.v.moved, t.v.mem.keys.revision
		waits := map[string]Entry{}
		for key, e := range t.v.mem.tables[gatewayPrefix].live {
			if r, err := decodeGateway(key, e); err != nil || !r.GetStopped() && r.GetApplied() < ring.revision {
				waits[key] = e
			}
		}
		t.v.mu.RUnlock()
		switch {
		case now > ring.revision:
			return ErrConflict
		case len(waits) == 0:
			return nil
		}
		if err := t.passOver(ctx, waits, began); err != nil {
			return err
		}
		select {
		case <-moved:
		case <-time.After(reportEvery):
		case <-ctx.Done():
			return fmt.Errorf("%w: these gateways do not have the new key: %s", ErrRetry, names(waits))
		}
	}
}

// passOver gives up the gateways whose records do not change any more, and names those that it still waits for a while after it
// began to.
func (t *rotation) passOver(ctx context.Context, waits map[string]Entry, began moment) error {
	now := t.v.now()
	for key, e := range waits {
		s := t.seen[key]
		if s.revision != e.Revision {
			s.revision, s.since = e.Revision, now
		}
		if now.since(s.since) > silence {
			if err := t.v.giveUp(ctx, key, e); err != nil && !errors.Is(err, ErrConflict) {
				return err
			}
		}
		if now.since(began) > named && !s.told {
			s.told = true
			t.v.Logger.Info("key rotation is waiting for a gateway that is unresponsive or cannot see the new key", "record", key)
		}
		t.seen[key] = s
	}
	return nil
}

func names(waits map[string]Entry) string {
	var all []string
	for key := range waits {
		all = append(all, key)
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// reencrypt moves the records that use an older daily key to this one, until none is left.
func (t *rotation) reencrypt(ctx context.Context, id keydir.ID) error {
	to, err := keydir.Read(t.v.Keys, id.Number)
	if err != nil {
		return err
	}
	if to.ID != id {
		return ErrConflict // another run has gone further
	}
	w := t.v.rewrapper(to)
	w.missing = func(id keydir.ID) {
		t.v.Logger.Warn("a card, note or design uses a destroyed key: its write came too late and was never confirmed, "+
			"or an older release rotated the keys", "key", id.Number)
	}
	for writes := t.outdated(w); len(writes) > 0; writes = t.outdated(w) {
		for some := range slices.Chunk(writes, batchSize) {
			revision, err := t.v.putAll(ctx, some)
			if err != nil {
				return err
			}
			for _, one := range some {
				t.done.Reencrypted[prefixOf(one.Key)]++
			}
			if err := t.v.reached(ctx, revision); err != nil {
				return err
			}
		}
	}
	return nil
}

// outdated returns the writes that move records to the new key. It skips the records that cannot be decrypted.
func (t *rotation) outdated(w *rewrapper) (writes []Write) {
	for _, k := range t.v.kinds.ordered {
		if k.Bind == nil {
			continue
		}
		for key, e := range t.v.All(k.Prefix) {
			r, id, err := decodeEncrypted(e.Value)
			if err != nil || id == w.to.ID || id.Number > w.to.Number {
				continue
			}
			if value := w.rewrap(key, r); value != nil {
				writes = append(writes, Write{key, value, e.Revision})
			}
		}
	}
	return writes
}
