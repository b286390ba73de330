package vault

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
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	// renewalMemory is for how long a renewal is known if it comes again: longer than its own time may be off, either way.
	renewalMemory = 15 * time.Minute
	// maxRenewals bounds a session's record. An app renews a token that lasts for as long as renewalMemory.
	maxRenewals = 64
	// maxRenewing is how long a renewal may take. One that is granted much later than its time was looked at, as by a process
	// that was frozen, may have been granted before, and be forgotten.
	maxRenewing = time.Minute
)

// Session is what an app was let in with. Its pin never changes.
type Session struct {
	ID         fact.SessionID
	Wearer     fact.WearerID
	Pin        fact.PinID
	Thumbprint access.Thumbprint // of the app's key
	Made, Used fact.UnixMilli    // Used: when it was opened or renewed last
}

func sessionKey(id fact.SessionID) string { return sessionPrefix + idText(id) }

// OpenSession makes the session, or goes on with it where the same app made it before and did not hear of that: it returns
// the session as it stands, for which a token may then be given. The time is that of the token, taken before the call.
//
// ErrEnded: the session ended, or the roster forbids it, for good. ErrOther: another app, pin or wearer has it. ErrRetry.
func (v *Vault) OpenSession(ctx context.Context, s Session) (Session, error) {
	if s.ID == (fact.SessionID{}) || s.Wearer == (fact.WearerID{}) || s.Pin == (fact.PinID{}) || s.Thumbprint == (access.Thumbprint{}) || s.Made <= 0 {
		return Session{}, errors.New("vault: session: want a nonzero id, wearer, pin, thumbprint and creation time")
	}
	key := sessionKey(s.ID)
	s.Used = s.Made
	value, err := encodeSession(s)
	if err != nil {
		return Session{}, err
	}
	if err := v.admit(key, value); err != nil {
		return Session{}, err
	}
	if _, err = v.put(ctx, key, value, 0); errors.Is(err, errConflict) {
		s, err = v.goOn(ctx, key, s)
	}
	if err != nil {
		return Session{}, err
	}
	return s, v.admit(key, value) // what was folded meanwhile
}

// goOn takes up a session that stands. Only a write that names its revision shows that it still does.
func (v *Vault) goOn(ctx context.Context, key string, s Session) (Session, error) {
	var stands Session
	_, err := v.change(ctx, key, func(value []byte) ([]byte, error) {
		was, r, err := decodeSession(key, value)
		if err != nil {
			return nil, err
		}
		if was.Wearer != s.Wearer || was.Pin != s.Pin || was.Thumbprint != s.Thumbprint {
			return nil, ErrOther
		}
		stands = was
		stands.Used = max(was.Used, s.Used)
		r.SetUsed(int64(stands.Used))
		return proto.Marshal(r)
	})
	return stands, err
}

// admit returns nil if this gateway may speak, and its roster does not forbid the record.
func (v *Vault) admit(key string, value []byte) error {
	if err := v.Ready(); err != nil {
		return err
	}
	if v.forbids(key, value) {
		return fmt.Errorf("vault: %s: not allowed by the roster: %w", key, ErrEnded)
	}
	return nil
}

// Renew grants one renewal of the session, which returns as it stands then. The time is that of the token, taken before
// the call.
//
// ErrReplayed: the random was granted in the last 15 minutes. ErrTooOften: so many were. ErrEnded: the session ended, or
// the roster forbids it. ErrRetry.
func (v *Vault) Renew(ctx context.Context, id fact.SessionID, random [16]byte, at fact.UnixMilli) (Session, error) {
	key := sessionKey(id)
	if err := v.Ready(); err != nil {
		return Session{}, err
	}
	began := v.now()
	var s Session
	var written []byte
	_, err := v.change(ctx, key, func(value []byte) (_ []byte, err error) {
		var r *vaultv1.Session
		if s, r, err = decodeSession(key, value); err != nil {
			return nil, err
		}
		if v.forbids(key, value) {
			return nil, ErrEnded
		}
		renewals := slices.DeleteFunc(r.GetRenewals(), func(n *vaultv1.Renewal) bool {
			return n.GetTime() <= int64(at)-renewalMemory.Milliseconds()
		})
		if slices.ContainsFunc(renewals, func(n *vaultv1.Renewal) bool { return string(n.GetRandom()) == string(random[:]) }) {
			return nil, ErrReplayed
		}
		if len(renewals) >= maxRenewals {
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
	if took := v.now().since(began); took > maxRenewing {
		return Session{}, fmt.Errorf("%w: %s: the renewal took %v", ErrRetry, key, took)
	}
	return s, v.admit(key, written) // what was folded meanwhile
}

// Find returns the session, also where the watch has not brought it yet. ErrEnded: it has ended, or the roster forbids it.
// ErrNone: there was none when it was asked for, as after a restore that has left it out. ErrRetry.
func (v *Vault) Find(ctx context.Context, id fact.SessionID) (Session, error) {
	key := sessionKey(id)
	if err := v.Ready(); err != nil {
		return Session{}, err
	}
	e := v.held(key)
	if e.revision == 0 {
		var err error
		if e, err = v.lookBehind(ctx, key); err != nil {
			return Session{}, err
		}
	}
	switch {
	case e.gone || e.revision > 0 && v.forbids(key, e.value):
		return Session{}, fmt.Errorf("vault: %s: %w", key, ErrEnded)
	case e.revision == 0:
		return Session{}, fmt.Errorf("vault: %s: %w", key, ErrNone)
	}
	s, _, err := decodeSession(key, e.value)
	return s, err
}

// lookBehind returns the record as it stands behind a report that this gateway sends from now on: who is asked alone may not know of the
// last writes. Where the watch has brought that report, it has brought all that was written before. Anybody can have it look, so all
// who wait do so for the same report.
func (v *Vault) lookBehind(ctx context.Context, key string) (entry, error) {
	ctx, cancel := context.WithTimeout(ctx, freshFor) // by then this gateway does not speak anyway
	defer cancel()
	asked := v.now()
	v.hurry()
	if err := v.watched(ctx, func() bool { return v.own.proven.monotonic > asked.monotonic }); err != nil {
		return entry{}, fmt.Errorf("%w: no status report has been confirmed: %w", ErrRetry, err)
	}
	return v.held(key), nil
}

// EndSession ends the session for ever, once it stands in the list of withdrawals. One that has ended is no error.
// ErrNotThere where there is none yet: what was never made leaves nothing behind.
func (v *Vault) EndSession(ctx context.Context, id fact.SessionID, at fact.UnixMilli) error {
	key := sessionKey(id)
	if err := v.Ready(); err != nil {
		return err
	}
	e, err := v.look(ctx, key)
	switch {
	case err != nil:
		return err
	case e.gone:
		return nil
	case e.revision == 0:
		return fmt.Errorf("%w: %s", ErrNotThere, key)
	}
	if err := v.Withdrawals.Append(Withdrawal{At: at, Epoch: v.Epoch, Kind: SessionEnded, Session: id}); err != nil {
		return err
	}
	revision, err := v.bury(ctx, key)
	if err != nil {
		return err
	}
	return v.brought(ctx, revision) // who is told so finds it ended here
}

// Session returns the session as the watch has brought it, and whether it lives.
func (v *Vault) Session(id fact.SessionID) (Session, bool) {
	e := v.held(sessionKey(id))
	if e.revision == 0 || e.gone {
		return Session{}, false
	}
	s, _, err := decodeSession(sessionKey(id), e.value)
	return s, err == nil
}

// Sessions returns the wearer's sessions as the watch has brought them, the oldest first.
func (v *Vault) Sessions(wearer fact.WearerID) []Session {
	var found []Session
	for key, e := range v.heldOf(wearer) {
		if !strings.HasPrefix(key, sessionPrefix) {
			continue
		}
		if s, _, err := decodeSession(key, e.value); err == nil {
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

func encodeSession(s Session) ([]byte, error) {
	return proto.Marshal(vaultv1.Session_builder{
		Wearer: s.Wearer[:], Pin: s.Pin[:], Thumbprint: s.Thumbprint[:], Made: int64(s.Made), Used: int64(s.Used),
	}.Build())
}

// decodeSession returns the record, and its message, with which fields of a newer version are kept.
func decodeSession(key string, value []byte) (Session, *vaultv1.Session, error) {
	r := &vaultv1.Session{}
	if err := proto.Unmarshal(value, r); err != nil {
		return Session{}, nil, unreadable(err)
	}
	s := Session{Made: fact.UnixMilli(r.GetMade()), Used: fact.UnixMilli(r.GetUsed())}
	err := errors.Join(
		idOf(s.ID[:], key, sessionPrefix),
		sized(s.Wearer[:], r.GetWearer(), "wearer"), sized(s.Pin[:], r.GetPin(), "pin"), sized(s.Thumbprint[:], r.GetThumbprint(), "thumbprint"),
	)
	return s, r, err
}
