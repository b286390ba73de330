package vault

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	turnKey = "turn"
	// silence is for how long a gateway's record does not change until it is given up: its keys are gone by then, see KeepKeys.
	silence = 30 * time.Second
	// named is for how long a gateway is waited for until it is named.
	named = 5 * time.Second
)

// putKeysInForce writes the first record of the keys, unless there is one.
func (v *Vault) putKeysInForce(ctx context.Context) error {
	e, err := v.look(ctx, keysKey)
	if err != nil || e.revision != 0 {
		return err
	}
	if err := MakeKey(v.Keys); err != nil {
		return fmt.Errorf("%w: if gateways cannot write to this directory, create the key with `pinfold admin secrets`", err)
	}
	numbers, err := keyNumbers(v.Keys)
	if err != nil {
		return err
	}
	k, err := readKey(v.Keys, numbers[len(numbers)-1])
	if err != nil {
		return err
	}
	if err = v.putKeys(ctx, keyring{message: &vaultv1.Keys{}}, []keyID{k.keyID}, k.number); errors.Is(err, errConflict) {
		err = nil
	}
	return err
}

// putKeys writes which keys live and which one seals, over the record as it was read.
func (v *Vault) putKeys(ctx context.Context, was keyring, living []keyID, sealing uint32) error {
	r := proto.CloneOf(was.message) // with the fields of a newer version
	keys := make([]*vaultv1.Key, len(living))
	for i, id := range living {
		keys[i] = id.message()
	}
	r.SetLiving(keys)
	r.SetSealing(sealing)
	value, err := proto.Marshal(r)
	if err == nil {
		_, err = v.put(ctx, keysKey, value, was.revision)
	}
	return err
}

func decodeKeys(e entry) (keyring, error) {
	ring := keyring{revision: e.revision, message: &vaultv1.Keys{}}
	if err := proto.Unmarshal(e.value, ring.message); err != nil {
		return ring, fmt.Errorf("vault: %s: %w", keysKey, unreadable(err))
	}
	ring.sealing = ring.message.GetSealing()
	for _, m := range ring.message.GetLiving() {
		id, err := idOfKey(m)
		if err != nil {
			return ring, fmt.Errorf("vault: %s: %w", keysKey, err)
		}
		ring.living = append(ring.living, id)
	}
	if !slices.ContainsFunc(ring.living, func(id keyID) bool { return id.number == ring.sealing }) {
		return ring, fmt.Errorf("vault: %s: the record cannot be read: encryption key %d is not among the live keys", keysKey, ring.sealing)
	}
	return ring, nil
}

// Turned is what a turn of the keys has done.
type Turned struct {
	Key   uint32 // the number of the one that seals now
	Cards int    // that were sealed anew
	Notes int    // that were re-encrypted

	Invitations int // that were re-encrypted
	Designs     int // that were re-encrypted
}

func (t *Turned) count(written []update) {
	for _, u := range written {
		switch r := (Record{Key: u.key, Value: u.value}); {
		case r.IsCard():
			t.Cards++
		case r.IsNote():
			t.Notes++
		case r.IsInvitation():
			t.Invitations++
		case r.IsDesign():
			t.Designs++
		}
	}
}

// Turn has every key go that lives when it begins, with all that is sealed under it and was removed: an erasure that was answered
// before is beyond reach then. It takes seconds, while gateways go on serving, and up to half a minute more for a gateway that is
// gone. Any number of turns may run at once, each may end anywhere, and the next one goes on. It needs Run, or Watch.
//
// An unavailable key copy does not stop it, because erasure comes first. SyncKeyCopy reports that failure.
func (v *Vault) Turn(ctx context.Context) (Turned, error) { return v.turn(ctx, nil) }

// turn is Turn. For a backup, it destroys the old keys only once replaced has returned nil, which is told the number of the new one.
func (v *Vault) turn(ctx context.Context, replaced func(key uint32) error) (Turned, error) {
	t := turn{v: v, replaced: replaced, seen: map[string]sighting{}}
	ring, err := t.begin(ctx)
	if err != nil {
		return t.done, err
	}
	goal := ring.newest().number
	for ended := false; err == nil && !ended; {
		next := t.step
		if ended = ring.oldest().number > goal; ended {
			next = t.finish
		}
		if err = next(ctx, ring); errors.Is(err, errConflict) { // another turn, or the writer of a card, was first
			ended, err = false, nil
		}
		if err == nil && !ended {
			ring, err = t.read(ctx, 0)
		}
	}
	t.done.Key = ring.sealing
	return t.done, err
}

// begin writes the turn record, reads the bucket past it and returns the record of the keys.
func (t *turn) begin(ctx context.Context) (keyring, error) {
	var run [16]byte
	_, _ = rand.Read(run[:]) // never fails
	value, err := proto.Marshal(vaultv1.Turn_builder{Run: run[:]}.Build())
	if err != nil {
		return keyring{}, err
	}
	revision, err := t.v.write(ctx, turnKey, value)
	if err != nil {
		return keyring{}, err
	}
	return t.read(ctx, revision)
}

// turn is one run.
type turn struct {
	v        *Vault
	replaced func(key uint32) error // nil unless the turn is part of a backup
	seen     map[string]sighting    // of the gateways' records
	done     Turned
}

type sighting struct {
	revision uint64
	since    moment
	told     bool
}

// read returns the record of the keys as it stands, once the watch has brought that, and the revision. A watch that has just begun may take
// long to bring a large bucket, and a turn that gave up would begin from nothing again.
func (t *turn) read(ctx context.Context, revision uint64) (keyring, error) {
	e, err := t.v.look(ctx, keysKey)
	if err == nil {
		err = t.v.reached(ctx, max(revision, e.revision))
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
func (t *turn) step(ctx context.Context, ring keyring) error {
	if len(ring.living) == 1 {
		next, err := makeKey(t.v.Keys, ring.newest().number+1)
		if err == nil {
			err = t.v.putKeys(ctx, ring, []keyID{ring.newest(), next.keyID}, ring.sealing)
		}
		return err
	}
	if ring.sealing == ring.oldest().number {
		if err := t.buryErased(ctx); err != nil {
			return err
		}
		if err := t.await(ctx, ring); err != nil {
			return err
		}
		return t.v.putKeys(ctx, ring, ring.living, ring.newest().number)
	}
	if err := t.sealAnew(ctx, ring.newest()); err != nil {
		return err
	}
	return t.v.putKeys(ctx, ring, ring.living[1:], ring.sealing)
}

// finish destroys the keys that live no longer, once no gateway holds one. What a gateway wrote under them last, and did not live to see,
// is sealed anew before.
func (t *turn) finish(ctx context.Context, ring keyring) error {
	if err := t.await(ctx, ring); err != nil {
		return err
	}
	if _, err := t.read(ctx, 0); err != nil {
		return err
	}
	if err := t.sealAnew(ctx, ring.newest()); err != nil {
		return err
	}
	// The new key is durable in the key copy before a backup depends on it, and before the old key is destroyed.
	copyErr := SyncKeyCopy(ctx, t.v.Keys)
	if t.replaced != nil {
		if copyErr != nil && !RotationDue(t.v.Keys) {
			return copyErr
		}
		if err := t.replaced(ring.sealing); err != nil {
			return err
		}
	}
	if copyErr != nil && ctx.Err() != nil { // interrupted, not unavailable: the next turn copies the key first
		return copyErr
	}
	if err := destroyKeys(t.v.Keys, ring.oldest().number); err != nil {
		return err
	}
	if copyErr == nil {
		copyErr = SyncKeyCopy(ctx, t.v.Keys)
	}
	if copyErr != nil {
		t.v.Logger.Error("the vault key was rotated, but its copy is out of date", "error", copyErr)
	}
	return nil
}

// buryErased leaves a tombstone where the card of an erased wearer is or could be, for all whom any gateway had folded.
func (t *turn) buryErased(ctx context.Context) error {
	if err := t.v.Roster.Wait(ctx, t.v.Need()); err != nil {
		return fmt.Errorf("%w: wait for the roster: %w", ErrRetry, err)
	}
	for _, w := range t.v.Roster.AllErased() {
		if key := cardKey(w); !t.v.held(key).gone {
			if err := t.v.remove(ctx, key); err != nil {
				return err
			}
		}
		if key, ok := t.v.invitationKeyOf(w); ok { // it must not be encrypted under the next key
			if err := t.v.remove(ctx, key); err != nil {
				return err
			}
		}
	}
	return nil
}

// await returns when every gateway that lives holds exactly the keys of this record or a later one. errConflict: there is a later one.
func (t *turn) await(ctx context.Context, ring keyring) error {
	for began := t.v.now(); ; {
		t.v.mu.RLock()
		moved, now := t.v.moved, t.v.mem.keys.revision
		waits := map[string]entry{}
		for key := range t.v.mem.gateways {
			e := t.v.mem.entries[key]
			if r, err := decodeGateway(key, e); !e.gone && (err != nil || !r.GetStopped() && r.GetApplied() < ring.revision) {
				waits[key] = e
			}
		}
		t.v.mu.RUnlock()
		switch {
		case now > ring.revision:
			return errConflict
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
func (t *turn) passOver(ctx context.Context, waits map[string]entry, began moment) error {
	now := t.v.now()
	for key, e := range waits {
		s := t.seen[key]
		if s.revision != e.revision {
			s.revision, s.since = e.revision, now
		}
		if now.since(s.since) > silence {
			if err := t.v.giveUp(ctx, key, e); err != nil && !errors.Is(err, errConflict) {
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

func names(waits map[string]entry) string {
	var all []string
	for key := range waits {
		all = append(all, key)
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// sealAnew seals each card and note under the key that is under another one, until there is none.
func (t *turn) sealAnew(ctx context.Context, under keyID) error {
	to, err := readKey(t.v.Keys, under.number)
	if err != nil {
		return err
	}
	if to.keyID != under {
		return errConflict // another run has gone further
	}
	from := map[keyID]*dayKey{}
	for {
		anew := t.sealed(from, to)
		if len(anew) == 0 {
			return nil
		}
		for some := range slices.Chunk(anew, batchOfCards) {
			revision, err := t.v.putAll(ctx, some)
			if err == nil {
				t.done.count(some)
				err = t.v.reached(ctx, revision)
			}
			if err != nil {
				return err
			}
		}
	}
}

// sealed returns the cards and notes as they are to be, but for those whose key nobody has any more.
func (t *turn) sealed(from map[keyID]*dayKey, to dayKey) []update {
	t.v.mu.RLock()
	cards := make(map[string]entry, len(t.v.mem.cards)+len(t.v.mem.notes))
	for _, key := range t.v.mem.encrypted() {
		cards[key] = t.v.mem.entries[key]
	}
	t.v.mu.RUnlock()
	var anew []update
	for key, e := range cards {
		r, id, err := decodeCard(e.value)
		if err != nil || id == to.keyID || id.number > to.number {
			continue // what cannot be read is shown to nobody either
		}
		if from[id] == nil {
			from[id] = &dayKey{}
			if k, err := readKey(t.v.Keys, id.number); err == nil && k.keyID == id {
				from[id] = &k
			} else {
				t.v.Logger.Warn("a card, note or design uses a destroyed key: its write came too late and was never confirmed, "+
					"or an older release rotated the keys", "key", id.number)
			}
		}
		if from[id].aead == nil {
			continue
		}
		if value := t.v.reseal(key, r, *from[id], to); value != nil {
			anew = append(anew, update{key, value, e.revision})
		}
	}
	return anew
}

// reseal returns the record of the card or note with its own key sealed under another key of the day, nil where it does not open or
// is orphaned.
func (v *Vault) reseal(key string, r *vaultv1.Card, from, to dayKey) []byte {
	at, err := slotOf(key)
	if err != nil || v.orphaned(at) || v.orphanedComplaint(r) {
		return nil
	}
	own, err := v.openKey(at, r, from)
	if err != nil {
		v.Logger.Error("a card or note cannot be decrypted and is lost", "record", key, "error", err)
		return nil
	}
	v.sealKey(at, r, own, to)
	value, err := proto.Marshal(r)
	if err != nil {
		return nil
	}
	return value
}

// Watch watches the bucket for a turn where no gateway runs, until the context ends. Its only error is ErrReplaced.
func (v *Vault) Watch(ctx context.Context) error {
	v.mu.Lock()
	v.alone = true
	v.mu.Unlock()
	return v.watch(ctx)
}

// Clear ends all sessions, and removes all cards, notes, designs, invitations, badges, restrictions and complaints: with the next turn of
// the keys nobody can open one again.
func (v *Vault) Clear(ctx context.Context, at fact.UnixMilli) (sessions, cards int, err error) {
	if _, err := v.lookBehind(ctx, keysKey); err != nil { // so that the watch has brought what there is
		return 0, 0, err
	}
	if err := v.saveInvitationCounts(ctx); err != nil {
		return 0, 0, err
	}
	v.mu.RLock()
	all, removed := v.mem.badgeRemovals(at, v.Epoch) // before their invitations, or every gateway would remove them one by one
	all = append(all, v.mem.encrypted()...)
	cards = len(v.mem.cards)
	var ended []Withdrawal
	for key, e := range v.mem.entries {
		if s, _, err := decodeSession(key, e.value); err == nil && !e.gone {
			ended = append(ended, Withdrawal{At: at, Epoch: v.Epoch, Kind: SessionEnded, Session: s.ID})
			all = append(all, key)
		} else if strings.HasPrefix(key, restrictionPrefix) && !e.gone {
			all = append(all, key)
		}
	}
	v.mu.RUnlock()
	if err := v.Withdrawals.Append(append(removed, ended...)...); err != nil {
		return 0, 0, err
	}
	for some := range slices.Chunk(all, batchOfCards) {
		revision, err := v.buryAll(ctx, some)
		if err == nil {
			err = v.reached(ctx, revision)
		}
		if err != nil {
			return 0, 0, err
		}
	}
	return len(ended), cards, nil
}
