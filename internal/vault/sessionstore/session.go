// Package sessionstore stores the apps' sessions in the vault. Each is an unencrypted record named "session.<id>". A session ends when its
// record is removed, its wearer is erased or its pin is retired.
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
	// MaxRenewals is how many times one session may renew its access token within 15 minutes. The session's record lists the recent
	// renewals, so this limits the record's size. An app needs far fewer renewals, because each token lasts 15 minutes.
	MaxRenewals = 64
	// maxRenewing is how long a renewal may take. One that is granted much later than its time was looked at, as by a process
	// that was frozen, may have been granted before, and be forgotten.
	maxRenewing = time.Minute
)

// Prefix is the prefix of the record keys of sessions.
const Prefix = "session."

// Used is the kind of [vault.Change] that is reported when a session is opened or its token is renewed. [vault.Change.Session] identifies
// the session.
const Used vault.ChangeKind = "session used"

var (
	// ErrReplayed means that a request to renew a session's token is a replay. [Renew] has accepted a request with the same random value in
	// the last 15 minutes.
	ErrReplayed = errors.New("this renewal was already granted")
	// ErrTooOften means that a session has reached its limit of renewals in 15 minutes.
	ErrTooOften = fmt.Errorf("more than %d renewals in %v", MaxRenewals, renewalMemory)
)

// Kind describes session records to the vault. Sessions are not encrypted. Erasing the wearer or retiring the session's pin removes the
// record.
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
	// After the finish, a wearer still needs a session to get a certificate, export their data or erase their account.
	Clear: vault.ClearRules{AllowNew: true, Withdrawal: func(key string) (vault.Withdrawal, bool) {
		w := vault.Withdrawal{Kind: vault.SessionEnded}
		err := vault.ParseKey(w.Session[:], key, Prefix)
		return w, err == nil && w.Session != fact.SessionID{}
	}},
}

// Session is one app's login to a wearer's account.
type Session struct {
	// ID identifies the session.
	ID fact.SessionID
	// Wearer is the wearer who is logged in.
	Wearer fact.WearerID
	// Pin is the pin with which the app authenticated. It never changes.
	Pin fact.PinID
	// Thumbprint is the hash of the app's public key.
	Thumbprint access.Thumbprint
	// Made is when the session was created, and Used is when it was last opened or renewed.
	Made, Used fact.UnixMilli
	// TradingAllowed is whether the session may trade every pin although it is young.
	TradingAllowed bool
}

// Key returns the record key under which the vault stores the session.
func Key(id fact.SessionID) string { return Prefix + vault.Hex(id) }

// Open stores s as a new session and returns the stored session. The caller may then issue an access token for it. If the same app has
// already created the session, Open returns the existing one, so a call can be retried after a lost response.
//
// All fields of s except Used and TradingAllowed are required. Set s.Made to the current time before the call, and use the same time as the access token's
// issue time.
//
// Open fails with [vault.ErrEnded] if the session has ended, its wearer was erased or its pin was retired. It fails with [vault.ErrOther]
// if s.ID belongs to another app, pin or wearer. It may also fail with [vault.ErrRetry].
func Open(ctx context.Context, v *vault.Vault, s Session) (Session, error) {
	if s.ID == (fact.SessionID{}) || s.Wearer == (fact.WearerID{}) || s.Pin == (fact.PinID{}) ||
		s.Thumbprint == (access.Thumbprint{}) || s.Made <= 0 {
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

// Renew records that a session gets a new access token, and returns the updated session. The argument "random" comes from the app's
// request, and is used to detect replays. The argument "at" is the new token's issue time. The caller must read that time from the clock
// before the call.
//
// Renew fails with:
//   - [ErrReplayed] if it accepted the same random value in the last 15 minutes
//   - [ErrTooOften] if the session had [MaxRenewals] renewals in the last 15 minutes
//   - [vault.ErrEnded] if the session has ended, its wearer was erased or its pin was retired
//   - [vault.ErrRetry] after a transient failure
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

// Find returns the session with the given id. If this gateway has not seen the session yet, Find first catches up with the other gateways'
// writes.
//
// Find fails with [vault.ErrEnded] if the session has ended, its wearer was erased or its pin was retired. It fails with [vault.ErrNone] if
// the session did not exist when the call began, for example because a restore left it out. It may also fail with [vault.ErrRetry].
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

// End permanently ends a session. It adds an entry to the withdrawals list, removes the session's record, and returns once the removal is
// visible on this gateway. Ending a session again is not an error. If the id is unknown, End stores nothing and fails with
// [vault.ErrNotThere], because the session's creation may still be in flight. End may also fail with [vault.ErrRetry].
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
	if err := v.Withdraw(ctx, vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.SessionEnded, Session: id}); err != nil {
		return err
	}
	revision, err := v.Remove(ctx, key)
	if err != nil {
		return err
	}
	return v.Await(ctx, revision) // who is told so finds it ended here
}

// Get returns a session from this gateway's copy of the vault. It returns false if the session is unknown, removed or corrupt. It does no
// I/O, and does not check whether the wearer was erased or the pin retired.
func Get(v *vault.Vault, id fact.SessionID) (Session, bool) {
	e := v.Get(Key(id))
	if e.Revision == 0 || e.Gone {
		return Session{}, false
	}
	s, _, err := Decode(Key(id), e.Value)
	return s, err == nil
}

// Of returns the wearer's sessions from this gateway's copy of the vault, oldest first. It does no I/O.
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

// Decode parses a session's record. It also returns the protobuf message, so that an update can preserve the fields that a newer release
// has added.
func Decode(key string, value []byte) (Session, *vaultv1.Session, error) {
	r := &vaultv1.Session{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Session{}, nil, vault.Unreadable(err)
	}
	s := Session{Made: fact.UnixMilli(r.GetMade()), Used: fact.UnixMilli(r.GetUsed()), TradingAllowed: r.GetTradingAllowed()}
	err := errors.Join(
		vault.ParseKey(s.ID[:], key, Prefix),
		vault.CopyField(s.Wearer[:], r.GetWearer(), "wearer"), vault.CopyField(s.Pin[:], r.GetPin(), "pin"),
		vault.CopyField(s.Thumbprint[:], r.GetThumbprint(), "thumbprint"),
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

// HasEnded reports whether this gateway has seen the removal of the session. A removal is permanent, so a true result is reliable even if
// [vault.Vault.Ready] fails.
func HasEnded(v *vault.Vault, id fact.SessionID) bool { return v.Get(Key(id)).Gone }
