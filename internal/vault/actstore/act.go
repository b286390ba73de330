// Package actstore stores acts in the vault. Each is a record named "act.<id>". An act is a sensitive account action, such as an erasure,
// that a young session has requested. Most acts are delayed, so that an older session of the same wearer has time to refuse them. Backups
// do not include acts.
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

// Prefix is the prefix of the record keys of acts.
const Prefix = "act."

var (
	// ErrNotDue means that an act's waiting time has not passed yet.
	ErrNotDue = errors.New("not due yet")
	// ErrRefused means that an act cannot start because another session of the wearer has refused it.
	ErrRefused = errors.New("already refused")
	// ErrTooLate means that an act has already started or finished.
	ErrTooLate = errors.New("already started")
)

// Kind describes act records to the vault. Backups do not include acts. [vault.Vault.Clear] leaves acts in place. They are harmless then,
// because Clear ends all sessions, and an act cannot start once its session has ended.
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

// ActKind is the type of account action that a session requested.
type ActKind int32

// The kinds of acts. The numbers are stored in the records and must not change.
const (
	// ActPair pairs another pin with the wearer. [Act.Target] is the pin's id.
	ActPair ActKind = 1
	// ActExport exports the wearer's data.
	ActExport ActKind = 2
	// ActErase erases the wearer's account.
	ActErase ActKind = 3
	// ActReportLost reports a pin lost. [Act.Target] is the pin's id. One more byte follows the id if the pins that were paired through the
	// lost pin must not be retired with it.
	ActReportLost ActKind = 4
	// ActEndSession ends another session of the wearer. [Act.Target] is the id of the session to end.
	ActEndSession ActKind = 5
	// ActUnfriend ends a friendship. The action is not delayed. Its record lets the wearer's other devices see what a young session did.
	ActUnfriend ActKind = 6
	// ActBlock blocks another wearer. The action is not delayed. Its record lets the wearer's other devices see what a young session did.
	ActBlock ActKind = 7
	// ActUnblock lifts a block. The action is not delayed. Its record lets the wearer's other devices see what a young session did.
	ActUnblock ActKind = 8
	// ActSetCard changes the wearer's card. The action is not delayed. Its record lets the wearer's other devices see what a young session
	// did.
	ActSetCard ActKind = 9
	// ActCreateCode creates a device code or a recovery code. The act is delayed, so that an older session can refuse it. [Act.Target] is
	// the text "device" or "recovery".
	ActCreateCode ActKind = 10
)

// ActState is the progress of an act: waiting, refused, in progress or done.
type ActState int32

// The states of acts. The numbers are stored in the records and must not change.
const (
	// ActWaiting means that the act has not started. It may start at its due time, unless an older session refuses it first.
	ActWaiting ActState = 1
	// ActRefused means that an older session has refused the act, so it can never start.
	ActRefused ActState = 2
	// ActDoing means that a gateway has started the act and has not finished it yet.
	ActDoing ActState = 3
	// ActDone means that the act was performed immediately, because its kind has no delay. The act is stored only to inform the wearer's
	// older sessions.
	ActDone ActState = 4
)

// ActID identifies an act. A session that repeats a request uses the same id, so the request finds the existing act.
type ActID [16]byte

// maxTarget is how long a target may be, in bytes: the longest is a session.
const maxTarget = 16

// leastTarget is what an act of the kind cannot be done without, in bytes: a pin or a session.
var leastTarget = map[ActKind]int{ActPair: len(fact.PinID{}), ActReportLost: len(fact.PinID{}), ActEndSession: len(fact.SessionID{})}

// Act is an account action that a young session requested. Most acts are delayed, so that an older session can refuse them. The others are
// performed at once, and are stored only to inform the older sessions.
type Act struct {
	// ID identifies the act.
	ID ActID
	// Wearer is the wearer whose account the act affects.
	Wearer fact.WearerID
	// Session is the session that requested the act.
	Session fact.SessionID
	// Kind is the type of the action.
	Kind ActKind
	// Target identifies what the action applies to, in at most 16 bytes. Depending on Kind, it holds the id of a pin, session or wearer, or
	// the type of a one-time code, or is empty.
	Target []byte
	// Due is the earliest time at which the act may start. If State is ActDone, it is when the act was performed.
	Due fact.UnixMilli
	// State is the progress of the act.
	State ActState
}

// Key returns the record key under which the vault stores the act.
func Key(id ActID) string { return Prefix + vault.Hex(id) }

// Ask stores a requested act and returns it. The act gets the state [ActWaiting], unless a.State is [ActDone]. If the same act was
// requested before, Ask changes nothing and returns the stored act in its current state.
//
// Ask fails with [vault.ErrEnded] if the act was already removed or its wearer was erased, with [vault.ErrOther] if a different act has the
// same id, or with [vault.ErrRetry].
func Ask(ctx context.Context, v *vault.Vault, a Act) (Act, error) {
	if a.State != ActDone {
		a.State = ActWaiting
	}
	if err := a.check(); err != nil {
		return Act{}, fmt.Errorf("vault: act: %w", err)
	}
	key := Key(a.ID)
	value, err := proto.Marshal(vaultv1.Act_builder{
		Wearer: a.Wearer[:], Session: a.Session[:], Kind: vaultv1.ActKind(a.Kind), Target: a.Target,
		Due: int64(a.Due), State: vaultv1.ActState(a.State),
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
		if err == nil &&
			(stands.Wearer != a.Wearer || stands.Session != a.Session || stands.Kind != a.Kind || !bytes.Equal(stands.Target, a.Target)) {
			err = vault.ErrOther
		}
		return nil, err
	})
	return stands, err
}

// Refuse permanently prevents a waiting act from starting. It is idempotent. Refuse and [Start] both use a conditional write, so only one
// of them wins a race.
//
// Refuse fails with [ErrTooLate] if the act has started or is done, with [vault.ErrEnded] if the act was removed or its wearer was erased,
// or with [vault.ErrRetry].
func Refuse(ctx context.Context, v *vault.Vault, id ActID) error {
	_, _, err := decide(ctx, v, id, func(a Act) (ActState, error) {
		if a.State == ActDoing || a.State == ActDone {
			return 0, ErrTooLate
		}
		return ActRefused, nil
	})
	return err
}

// Start marks an act as in progress and returns it. The caller must then perform the act and call [Finish]. Start also succeeds for an act
// that a gateway started and did not finish, so performing an act must be idempotent.
//
// Start fails with [ErrNotDue] if the act is still waiting and not due yet, with [ErrRefused] if the act was refused, and with [ErrTooLate]
// if its state is [ActDone]. It fails with [vault.ErrEnded] if the act was removed, its session has ended or its wearer was erased, or with
// [vault.ErrRetry].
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

// Finish permanently removes an act's record. Call Finish after performing the act. Also call it for an act that is no longer needed, for
// example because the requesting session has ended. It may fail with [vault.ErrRetry].
func Finish(ctx context.Context, v *vault.Vault, id ActID) error {
	_, err := v.Remove(ctx, Key(id))
	return err
}

// Reschedule gives a new due time to the waiting acts that are due after the limit. It may fail with [vault.ErrRetry].
func Reschedule(ctx context.Context, v *vault.Vault, limit, due fact.UnixMilli) error {
	for _, a := range actsThat(v, func(a Act) bool { return a.State == ActWaiting && a.Due > limit }) {
		_, err := v.Update(ctx, Key(a.ID), func(value []byte) ([]byte, error) {
			_, r, err := Decode(Key(a.ID), value)
			if err != nil {
				return nil, err
			}
			r.SetDue(int64(due))
			return proto.Marshal(r)
		})
		if err != nil && !errors.Is(err, vault.ErrEnded) {
			return err
		}
	}
	return nil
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

// Of returns the wearer's acts from this gateway's copy of the vault, sorted by due time. It does no I/O.
func Of(v *vault.Vault, wearer fact.WearerID) []Act { return decodeActs(v.Of(wearer, Prefix)) }

// Due returns the waiting acts that may start at the given time, and the acts that were started but not finished. The result is sorted by
// due time. Due reads this gateway's copy of the vault and does no I/O.
func Due(v *vault.Vault, at fact.UnixMilli) []Act {
	return actsThat(v, func(a Act) bool { return a.State == ActDoing || a.State == ActWaiting && a.Due <= at })
}

// Past returns the acts whose due time is earlier than the given time and that the caller can remove with [Finish]. It omits acts that are
// in progress. It also omits a refused act while the requesting session exists, because removing the act would let that session request it
// again.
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

// String returns the act's id as 32 lower-case hex digits.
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

// Decode parses and validates an act's record. It also returns the protobuf message, so that an update can preserve the fields that a newer
// release has added.
func Decode(key string, value []byte) (Act, *vaultv1.Act, error) {
	r := &vaultv1.Act{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Act{}, nil, vault.Unreadable(err)
	}
	a := Act{Kind: ActKind(r.GetKind()), Target: r.GetTarget(), Due: fact.UnixMilli(r.GetDue()), State: ActState(r.GetState())}
	err := errors.Join(
		vault.ParseKey(a.ID[:], key, Prefix),
		vault.CopyField(a.Wearer[:], r.GetWearer(), "wearer"), vault.CopyField(a.Session[:], r.GetSession(), "session"),
	)
	if err == nil {
		if err = a.check(); err != nil {
			err = vault.Unreadable(err)
		}
	}
	return a, r, err
}
