// Package actstore stores acts in the vault, as the records act.<id>. An act is a sensitive account action, such as an erasure, that a new
// session has requested. Most acts wait, so that an older session can refuse them. Backups leave acts out.
package actstore

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/sessionstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix starts the key of an act.
const Prefix = "act."

var (
	// ErrNotDue means that an act's waiting time has not passed yet.
	ErrNotDue = errors.New("not due yet")
	// ErrRefused means that an act cannot start because it was refused.
	ErrRefused = errors.New("already refused")
	// ErrTooLate means that an act has already started or finished.
	ErrTooLate = errors.New("already started")
)

// Kind registers acts with the vault. Clear keeps them, because an act ends with its session.
var Kind = &vault.Kind{
	Name:   "acts",
	Prefix: Prefix,
	Owner: func(key string, value []byte) (o vault.Owner) {
		if a, _, err := Decode(key, value); err == nil {
			o.Wearer = a.Wearer
		}
		return o
	},
	Changes: vault.Reports(vault.AccountChanged),
	Backup:  vault.BackupRules{Skip: true},
	Clear:   vault.ClearRules{Keep: true},
}

// ActKind is what a session asked for.
type ActKind int32

// The kinds of acts. Their numbers are those of the records.
const (
	ActPair       ActKind = 1
	ActExport     ActKind = 2
	ActErase      ActKind = 3
	ActReportLost ActKind = 4
	ActEndSession ActKind = 5
	// What a young session does at once.
	ActUnfriend ActKind = 6
	ActBlock    ActKind = 7
	ActUnblock  ActKind = 8
	ActSetCard  ActKind = 9
	// ActCreateCode waits like ActPair. Its target is the text "device" or "recovery".
	ActCreateCode ActKind = 10
)

// ActState is what has become of an act.
type ActState int32

// The states of acts. Their numbers are those of the records.
const (
	ActWaiting ActState = 1
	ActRefused ActState = 2
	ActDoing   ActState = 3
	ActDone    ActState = 4 // it did not have to wait, and is there for older sessions to know
)

// ActID names an act. Who asks again for the same names the same one.
type ActID [16]byte

// maxTarget is how long a target may be, in bytes: the longest is a session.
const maxTarget = 16

// leastTarget is what an act of the kind cannot be done without, in bytes: a pin or a session.
var leastTarget = map[ActKind]int{ActPair: len(fact.PinID{}), ActReportLost: len(fact.PinID{}), ActEndSession: len(fact.SessionID{})}

// Act is what a young session asked for, and what waits until an older one could refuse it; or what it did.
type Act struct {
	ID      ActID
	Wearer  fact.WearerID
	Session fact.SessionID // that asked
	Kind    ActKind
	Target  []byte         // what it is about, a pin or a session; at most 16 bytes
	Due     fact.UnixMilli // it may be started then, or was done
	State   ActState
}

func Key(id ActID) string { return Prefix + vault.Hex(id) }

// Ask lets the act wait, unless it is ActDone, and returns it as it stands, where it was asked for before. ErrEnded: it is over, or its wearer
// was erased. ErrOther: another act has the id. ErrRetry.
func Ask(ctx context.Context, v *vault.Vault, a Act) (Act, error) {
	if a.State != ActDone {
		a.State = ActWaiting
	}
	if err := a.check(); err != nil {
		return Act{}, fmt.Errorf("vault: act: %w", err)
	}
	key := Key(a.ID)
	value, err := proto.Marshal(vaultv1.Act_builder{
		Wearer: a.Wearer[:], Session: a.Session[:], Kind: vaultv1.ActKind(a.Kind), Target: a.Target, Due: int64(a.Due), State: vaultv1.ActState(a.State),
	}.Build())
	if err != nil {
		return Act{}, err
	}
	if err := v.Admit(key, value); err != nil {
		return Act{}, err
	}
	if _, err = v.Put(ctx, key, value, 0); err == nil {
		return a, nil
	}
	if !errors.Is(err, vault.ErrConflict) {
		return Act{}, err
	}
	var stands Act
	_, err = v.Update(ctx, key, func(value []byte) (_ []byte, err error) {
		stands, _, err = Decode(key, value)
		if err == nil && (stands.Wearer != a.Wearer || stands.Session != a.Session || stands.Kind != a.Kind || !bytes.Equal(stands.Target, a.Target)) {
			err = vault.ErrOther
		}
		return nil, err
	})
	return stands, err
}

// Refuse keeps the act from being started, for ever. Refusing and starting are updates of one revision: one of them wins.
// ErrTooLate: it was started. ErrEnded: it is over. ErrRetry.
func Refuse(ctx context.Context, v *vault.Vault, id ActID) error {
	_, _, err := decide(ctx, v, id, func(a Act) (ActState, error) {
		if a.State == ActDoing || a.State == ActDone {
			return 0, ErrTooLate
		}
		return ActRefused, nil
	})
	return err
}

// Start begins the act, or goes on with one that a gateway began and did not finish, and returns it to be done: what it
// does must bear to be done twice. Then comes Finish.
//
// ErrNotDue, ErrRefused; ErrEnded: it is over, as its session is, or its wearer was erased. ErrRetry.
func Start(ctx context.Context, v *vault.Vault, id ActID, at fact.UnixMilli) (Act, error) {
	a, revision, err := decide(ctx, v, id, func(a Act) (ActState, error) {
		switch {
		case a.State == ActRefused:
			return 0, ErrRefused
		case a.State == ActDone:
			return 0, ErrTooLate
		case a.State == ActWaiting && a.Due > at:
			return 0, ErrNotDue
		}
		return ActDoing, nil
	})
	if err != nil {
		return Act{}, err
	}
	// A session that was ended before the act began is known to have been once the watch has come so far.
	if err := v.Await(ctx, revision); err != nil {
		return Act{}, err
	}
	switch e := v.Get(sessionstore.Key(a.Session)); {
	case e.Gone, v.Forbids(sessionstore.Key(a.Session), e.Value):
		if err := Finish(ctx, v, id); err != nil {
			return Act{}, err
		}
		return Act{}, fmt.Errorf("vault: %s: session: %w", Key(id), vault.ErrEnded)
	case e.Revision == 0:
		return Act{}, fmt.Errorf("%w: %s, for act %s", vault.ErrNotThere, sessionstore.Key(a.Session), id)
	}
	return a, nil
}

// Finish removes an act that was done, or whose session is no more.
func Finish(ctx context.Context, v *vault.Vault, id ActID) error {
	_, err := v.Remove(ctx, Key(id))
	return err
}

// decide updates the state of the act to the one that next returns.
func decide(ctx context.Context, v *vault.Vault, id ActID, next func(Act) (ActState, error)) (a Act, revision uint64, err error) {
	key := Key(id)
	if err := v.Ready(); err != nil {
		return Act{}, 0, err
	}
	revision, err = v.Update(ctx, key, func(value []byte) (_ []byte, err error) {
		var r *vaultv1.Act
		if a, r, err = Decode(key, value); err != nil {
			return nil, err
		}
		if v.Forbids(key, value) {
			return nil, vault.ErrEnded
		}
		state, err := next(a)
		if err != nil || state == a.State {
			return nil, err
		}
		a.State = state
		r.SetState(vaultv1.ActState(state))
		return proto.Marshal(r)
	})
	return a, revision, err
}

// Of returns the wearer's acts as the watch has brought them, the first due first.
func Of(v *vault.Vault, wearer fact.WearerID) []Act { return decodeActs(v.Of(wearer, Prefix)) }

// Due returns the acts that are to be started, or gone on with, as the watch has brought them, the first due first.
func Due(v *vault.Vault, at fact.UnixMilli) []Act {
	return actsThat(v, func(a Act) bool { return a.State == ActDoing || a.State == ActWaiting && a.Due <= at })
}

// Past returns the acts that nobody needs any more: those that were done or not taken up and were due before, and of those that were
// refused the ones whose session has ended, since it may ask again.
func Past(v *vault.Vault, before fact.UnixMilli) []Act {
	return actsThat(v, func(a Act) bool {
		if a.State == ActRefused {
			_, lives := sessionstore.Get(v, a.Session)
			return !lives && a.Due < before
		}
		return a.State != ActDoing && a.Due < before
	})
}

func actsThat(v *vault.Vault, are func(Act) bool) []Act {
	return slices.DeleteFunc(decodeActs(v.All(Prefix)), func(a Act) bool { return !are(a) })
}

func decodeActs(records map[string]vault.Entry) []Act {
	var acts []Act
	for key, e := range records {
		if a, _, err := Decode(key, e.Value); err == nil {
			acts = append(acts, a)
		}
	}
	slices.SortFunc(acts, func(a, b Act) int {
		if a.Due != b.Due {
			return int(max(-1, min(1, a.Due-b.Due)))
		}
		return bytes.Compare(a.ID[:], b.ID[:])
	})
	return acts
}

func (id ActID) String() string { return hex.EncodeToString(id[:]) }

func (a Act) check() error {
	switch {
	case a.ID == ActID{}, a.Wearer == fact.WearerID{}, a.Session == fact.SessionID{}:
		return errors.New("want a nonzero id, wearer and session")
	case a.Kind < ActPair || a.Kind > ActCreateCode:
		return fmt.Errorf("kind %d: want %d to %d", a.Kind, ActPair, ActCreateCode)
	case a.State < ActWaiting || a.State > ActDone:
		return fmt.Errorf("state %d: want %d to %d", a.State, ActWaiting, ActDone)
	case len(a.Target) > maxTarget:
		return fmt.Errorf("target: %d bytes: want at most %d", len(a.Target), maxTarget)
	case len(a.Target) < leastTarget[a.Kind]:
		return fmt.Errorf("target: %d bytes: want at least %d", len(a.Target), leastTarget[a.Kind])
	case a.Due <= 0:
		return errors.New("due: want a time")
	}
	return nil
}

// Decode parses and validates an act. It also returns the record, which keeps the fields that a newer release has added.
func Decode(key string, value []byte) (Act, *vaultv1.Act, error) {
	r := &vaultv1.Act{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Act{}, nil, vault.Unreadable(err)
	}
	a := Act{Kind: ActKind(r.GetKind()), Target: r.GetTarget(), Due: fact.UnixMilli(r.GetDue()), State: ActState(r.GetState())}
	err := errors.Join(vault.ParseKey(a.ID[:], key, Prefix), vault.CopyField(a.Wearer[:], r.GetWearer(), "wearer"), vault.CopyField(a.Session[:], r.GetSession(), "session"))
	if err == nil {
		if err = a.check(); err != nil {
			err = vault.Unreadable(err)
		}
	}
	return a, r, err
}
