// Package sessionstore stores the apps' sessions in the vault, as the unencrypted records session.<id>. A session ends when its record is
// removed, its wearer is erased or its pin is retired.
package sessionstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	// renewalMemory is for how long a renewal is known if it comes again: longer than its own time may be off, either way.
	renewalMemory = 15 * time.Minute
	// MaxRenewals bounds a session's record. An app renews a token that lasts for as long as renewalMemory.
	MaxRenewals = 64
	// maxRenewing is how long a renewal may take. One that is granted much later than its time was looked at, as by a process
	// that was frozen, may have been granted before, and be forgotten.
	maxRenewing = time.Minute
)

// Prefix starts the key of a session.
const Prefix = "session."

// Used means that a session was opened or renewed. The change's Session is its id.
const Used vault.ChangeKind = "session used"

var (
	// ErrReplayed means that a renewal with the same random value was granted in the last 15 minutes.
	ErrReplayed = errors.New("this renewal was already granted")
	// ErrTooOften means that a session has reached its limit of renewals in 15 minutes.
	ErrTooOften = fmt.Errorf("more than %d renewals in %v", MaxRenewals, renewalMemory)
)

// Kind registers sessions with the vault.
var Kind = &vault.Kind{
	Name:   "sessions",
	Prefix: Prefix,
	Owner: func(key string, value []byte) vault.Owner {
		s, _, err := Decode(key, value)
		if err != nil {
			return vault.Owner{}
		}
		return vault.Owner{Wearer: s.Wearer, Session: s.ID, Pin: s.Pin}
	},
	Changes: func(key string, _, after vault.Entry) []vault.Change {
		if s, _, err := Decode(key, after.Value); err == nil {
			return []vault.Change{{Kind: Used, Session: s.ID}}
		}
		return []vault.Change{{Kind: vault.AccountChanged}}
	},
	Restore: vault.RestoreRules{
		RemovedBy: func(w vault.Withdrawal) string {
			if w.Kind != vault.SessionEnded {
				return ""
			}
			return Key(w.Session)
		},
		Revise:   revise,
		Counters: func(r *vault.Restored) (restored, lost *int) { return &r.Sessions, nil },
	},
	Clear: vault.ClearRules{Withdrawal: func(key string) (vault.Withdrawal, bool) {
		w := vault.Withdrawal{Kind: vault.SessionEnded}
		err := vault.ParseKey(w.Session[:], key, Prefix)
		return w, err == nil && w.Session != fact.SessionID{}
	}},
}

// Session is what an app was let in with. Its pin never changes.
type Session struct {
	ID         fact.SessionID
	Wearer     fact.WearerID
	Pin        fact.PinID
	Thumbprint access.Thumbprint // of the app's key
	Made, Used fact.UnixMilli    // Used: when it was opened or renewed last
}

func Key(id fact.SessionID) string { return Prefix + vault.Hex(id) }

// Open makes the session, or goes on with it where the same app made it before and did not hear of that: it returns
// the session as it stands, for which a token may then be given. The time is that of the token, taken before the call.
//
// ErrEnded: the session ended, or the roster forbids it, for good. ErrOther: another app, pin or wearer has it. ErrRetry.
func Open(ctx context.Context, v *vault.Vault, s Session) (Session, error) {
	if s.ID == (fact.SessionID{}) || s.Wearer == (fact.WearerID{}) || s.Pin == (fact.PinID{}) || s.Thumbprint == (access.Thumbprint{}) || s.Made <= 0 {
		return Session{}, errors.New("vault: session: want a nonzero id, wearer, pin, thumbprint and creation time")
	}
	key := Key(s.ID)
	s.Used = s.Made
	value, err := encode(s)
	if err != nil {
		return Session{}, err
	}
	if err := v.Admit(key, value); err != nil {
		return Session{}, err
	}
	if _, err = v.Put(ctx, key, value, 0); errors.Is(err, vault.ErrConflict) {
		s, err = goOn(ctx, v, key, s)
	}
	if err != nil {
		return Session{}, err
	}
	return s, v.Admit(key, value) // what was folded meanwhile
}

// goOn takes up a session that stands. Only a write that names its revision shows that it still does.
func goOn(ctx context.Context, v *vault.Vault, key string, s Session) (Session, error) {
	var stands Session
	_, err := v.Update(ctx, key, func(value []byte) ([]byte, error) {
		was, r, err := Decode(key, value)
		if err != nil {
			return nil, err
		}
		if was.Wearer != s.Wearer || was.Pin != s.Pin || was.Thumbprint != s.Thumbprint {
			return nil, vault.ErrOther
		}
		stands = was
		stands.Used = max(was.Used, s.Used)
		r.SetUsed(int64(stands.Used))
		return proto.Marshal(r)
	})
	return stands, err
}

// Renew grants one renewal of the session, which returns as it stands then. The time is that of the token, taken before
// the call.
//
// ErrReplayed: the random was granted in the last 15 minutes. ErrTooOften: so many were. ErrEnded: the session ended, or
// the roster forbids it. ErrRetry.
func Renew(ctx context.Context, v *vault.Vault, id fact.SessionID, random [16]byte, at fact.UnixMilli) (Session, error) {
	key := Key(id)
	if err := v.Ready(); err != nil {
		return Session{}, err
	}
	elapsed := v.Stopwatch()
	var s Session
	var written []byte
	_, err := v.Update(ctx, key, func(value []byte) (_ []byte, err error) {
		var r *vaultv1.Session
		if s, r, err = Decode(key, value); err != nil {
			return nil, err
		}
		if v.Forbids(key, value) {
			return nil, vault.ErrEnded
		}
		renewals := slices.DeleteFunc(r.GetRenewals(), func(n *vaultv1.Renewal) bool {
			return n.GetTime() <= int64(at)-renewalMemory.Milliseconds()
		})
		if slices.ContainsFunc(renewals, func(n *vaultv1.Renewal) bool { return string(n.GetRandom()) == string(random[:]) }) {
			return nil, ErrReplayed
		}
		if len(renewals) >= MaxRenewals {
			return nil, ErrTooOften
		}
		r.SetRenewals(append(renewals, vaultv1.Renewal_builder{Random: random[:], Time: int64(at)}.Build()))
		s.Used = max(s.Used, at)
		r.SetUsed(int64(s.Used))
		written, err = proto.Marshal(r)
		return written, err
	})
	if err != nil {
		return Session{}, err
	}
	if took := elapsed(); took > maxRenewing {
		return Session{}, fmt.Errorf("%w: %s: the renewal took %v", vault.ErrRetry, key, took)
	}
	return s, v.Admit(key, written) // what was folded meanwhile
}

// Find returns the session, also where the watch has not brought it yet. ErrEnded: it has ended, or the roster forbids it.
// ErrNone: there was none when it was asked for, as after a restore that has left it out. ErrRetry.
func Find(ctx context.Context, v *vault.Vault, id fact.SessionID) (Session, error) {
	key := Key(id)
	if err := v.Ready(); err != nil {
		return Session{}, err
	}
	e := v.Get(key)
	if e.Revision == 0 {
		if err := v.Sync(ctx); err != nil {
			return Session{}, err
		}
		e = v.Get(key)
	}
	switch {
	case e.Gone || e.Revision > 0 && v.Forbids(key, e.Value):
		return Session{}, fmt.Errorf("vault: %s: %w", key, vault.ErrEnded)
	case e.Revision == 0:
		return Session{}, fmt.Errorf("vault: %s: %w", key, vault.ErrNone)
	}
	s, _, err := Decode(key, e.Value)
	return s, err
}

// End ends the session for ever, once it stands in the list of withdrawals. One that has ended is no error.
// ErrNotThere where there is none yet: what was never made leaves nothing behind.
func End(ctx context.Context, v *vault.Vault, id fact.SessionID, at fact.UnixMilli) error {
	key := Key(id)
	if err := v.Ready(); err != nil {
		return err
	}
	e, err := v.Fetch(ctx, key)
	switch {
	case err != nil:
		return err
	case e.Gone:
		return nil
	case e.Revision == 0:
		return fmt.Errorf("%w: %s", vault.ErrNotThere, key)
	}
	if err := v.Withdrawals.Append(vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.SessionEnded, Session: id}); err != nil {
		return err
	}
	revision, err := v.Remove(ctx, key)
	if err != nil {
		return err
	}
	return v.Await(ctx, revision) // who is told so finds it ended here
}

// Get returns the session as the watch has brought it, and whether it lives.
func Get(v *vault.Vault, id fact.SessionID) (Session, bool) {
	e := v.Get(Key(id))
	if e.Revision == 0 || e.Gone {
		return Session{}, false
	}
	s, _, err := Decode(Key(id), e.Value)
	return s, err == nil
}

// Of returns the wearer's sessions as the watch has brought them, the oldest first.
func Of(v *vault.Vault, wearer fact.WearerID) []Session {
	var found []Session
	for key, e := range v.Of(wearer, Prefix) {
		if s, _, err := Decode(key, e.Value); err == nil {
			found = append(found, s)
		}
	}
	slices.SortFunc(found, func(a, b Session) int {
		if a.Made != b.Made {
			return int(max(-1, min(1, a.Made-b.Made)))
		}
		return strings.Compare(string(a.ID[:]), string(b.ID[:]))
	})
	return found
}

func encode(s Session) ([]byte, error) {
	return proto.Marshal(vaultv1.Session_builder{
		Wearer: s.Wearer[:], Pin: s.Pin[:], Thumbprint: s.Thumbprint[:], Made: int64(s.Made), Used: int64(s.Used),
	}.Build())
}

// Decode returns the record, and its message, with which fields of a newer version are kept.
func Decode(key string, value []byte) (Session, *vaultv1.Session, error) {
	r := &vaultv1.Session{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Session{}, nil, vault.Unreadable(err)
	}
	s := Session{Made: fact.UnixMilli(r.GetMade()), Used: fact.UnixMilli(r.GetUsed())}
	err := errors.Join(
		vault.ParseKey(s.ID[:], key, Prefix),
		vault.CopyField(s.Wearer[:], r.GetWearer(), "wearer"), vault.CopyField(s.Pin[:], r.GetPin(), "pin"), vault.CopyField(s.Thumbprint[:], r.GetThumbprint(), "thumbprint"),
	)
	return s, r, err
}

// revise leaves out a session whose pin the restored log does not pair with its wearer. It drops the renewals, which are of another epoch.
func revise(r *vault.Restoring, one vault.Record) ([]byte, error) {
	s, message, err := Decode(one.Key, one.Value)
	if err != nil || r.Pin(s.Pin).Wearer != s.Wearer {
		return nil, err
	}
	message.SetRenewals(nil)
	return proto.Marshal(message)
}

// HasEnded reports whether this gateway has seen the session's tombstone. A tombstone is final, so the vault need not be ready.
func HasEnded(v *vault.Vault, id fact.SessionID) bool { return v.Get(Key(id)).Gone }
