package lifecycle

import (
	"context"
	"errors"
	"slices"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/sessionstore"
	"pinfold/internal/vault/settingstore"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// An Observer reports whether the event is finished, and which sessions the finish ended. Apps keep their data only after such an end.
type Observer struct {
	runner    *fold.Runner
	vault     *vault.Vault
	now       func() fact.UnixMilli
	publicURL serve.Origin

	mu       sync.Mutex
	revision uint64 // of the settings from which sessions was read
	sessions sessionSet
}

// NewObserver returns an Observer. The public URL may be empty.
func NewObserver(runner *fold.Runner, v *vault.Vault, now func() fact.UnixMilli, publicURL serve.Origin) *Observer {
	return &Observer{runner: runner, vault: v, now: now, publicURL: publicURL}
}

// Finished reports whether a finish has begun, and the event has not been reopened.
func (o *Observer) Finished() (bool, error) {
	closes, due, err := o.schedule()
	if err != nil {
		return false, err
	}
	finish, err := settingstore.Get(o.vault, finishSetting)
	if finish.Saved || err != nil {
		return hasBegun(finish, closes), err
	}
	return due && wasCleared(o.vault), nil
}

// schedule returns the closing time, and whether it is late enough for a finish.
func (o *Observer) schedule() (closes fact.UnixMilli, due bool, err error) {
	err = o.runner.Query(func(_ fact.Seq, r view.Reader) error {
		_, closes = gateway.Schedule(r)
		due = closes != 0 && o.now() >= gateway.EarliestFinish(r)
		return nil
	})
	return closes, due, err
}

// endedByFinish reports whether a finish ended the session. If that is not recorded, it assumes so for a finished event.
func (o *Observer) endedByFinish(ctx context.Context, id fact.SessionID) (bool, error) {
	_, due, err := o.schedule()
	if err != nil {
		return false, err
	}
	if _, live := sessionstore.Get(o.vault, id); live && due { // a write can meet the removal before this gateway has seen the finish
		if err := o.vault.Sync(ctx); err != nil {
			return false, rpcerr.FromVault(err)
		}
	}
	sessions, err := o.recorded()
	if err != nil {
		return false, err
	}
	if lost := o.vault.Get(sessionstore.Key(id)).Revision == 0; sessions == nil || lost { // by a restore
		return o.Finished()
	}
	return sessions[id], nil
}

// recorded is readSessions with a cache, because a finish ends all streams at once.
func (o *Observer) recorded() (sessionSet, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if revision := settingstore.Revision(o.vault); revision != o.revision {
		sessions, err := readSessions(o.vault)
		if err != nil {
			return nil, err
		}
		o.revision, o.sessions = revision, sessions
	}
	return o.sessions, nil
}

type sessionSet map[fact.SessionID]bool

// readSessions returns the sessions that were valid when a finish began, or nil if no finish has recorded any.
func readSessions(v *vault.Vault) (sessionSet, error) {
	if begun, err := FinishBegun(v); !begun || err != nil {
		return nil, err
	}
	s, err := settingstore.Get(v, sessionsSetting)
	if len(s.Value) == 0 || err != nil {
		return nil, err
	}
	sessions := sessionSet{}
	for part := range slices.Chunk(s.Value, len(fact.SessionID{})) {
		var id fact.SessionID
		copy(id[:], part)
		sessions[id] = true
	}
	return sessions, nil
}

// recordSessions adds the valid sessions to those of earlier finishes. It must run before the finish removes any.
func recordSessions(ctx context.Context, v *vault.Vault, by string, now fact.UnixMilli) error {
	if err := v.CatchUp(ctx); err != nil {
		return err
	}
	earlier, err := readSessions(v)
	if err != nil || earlier == nil && wasCleared(v) { // a list would lack the sessions that an earlier release's finish ended
		return err
	}
	var ids []byte
	for id := range earlier {
		ids = append(ids, id[:]...)
	}
	records := map[string][]byte{}
	v.Read(func(view vault.View) {
		for key, e := range view.All(sessionstore.Prefix) {
			records[key] = e.Value
		}
	})
	for key, value := range records {
		if s, _, err := sessionstore.Decode(key, value); err == nil && !earlier[s.ID] && !v.Forbids(key, value) {
			ids = append(ids, s.ID[:]...)
		}
	}
	err = replace(ctx, v, settingstore.Setting{Name: sessionsSetting, Value: ids, By: by, At: now})
	if errors.Is(err, settingstore.ErrFull) { // too many pictures must not prevent the erasure
		return nil
	}
	return err
}

// wasCleared detects a finish by a release that did not record it. Only a finish removes the invitations' secret.
func wasCleared(v *vault.Vault) bool { return v.Get(invitationstore.SecretKind.Prefix).Gone }
