package notify

import (
	"errors"
	"iter"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/emailstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// subscriber is a wearer's choices and what they have been mailed. It has no address.
type subscriber struct {
	mailbox  string // its id
	notices  string // the grant, or empty
	contacts bool
	mailed   *vaultv1.Mailed
}

func (s subscriber) isRejected() bool {
	return s.mailbox != "" && string(s.mailed.GetRejected()) == s.mailbox
}

// readSubscriber fails only with [vault.ErrRetry]. A wearer whose records are removed or unreadable has chosen nothing.
func readSubscriber(v *vault.Vault, w fact.WearerID) (subscriber, *vaultv1.Mailbox, error) {
	e, emailErr := emailstore.Get(v, w)
	mailed, mailedErr := emailstore.Mailed(v, w)
	if err := errors.Join(emailErr, mailedErr); errors.Is(err, vault.ErrRetry) {
		return subscriber{}, nil, err
	} else if err != nil {
		return subscriber{}, nil, nil //nolint:nilerr // as documented
	}
	m := e.GetConfirmed()
	return subscriber{mailbox: string(m.GetId()), notices: string(m.GetRequests()), contacts: len(m.GetContacts()) > 0, mailed: mailed}, m, nil
}

// subscribers caches the wearers who have chosen notices or contacts. It decrypts a record again only after a change.
type subscribers struct {
	mu       sync.Mutex
	known    map[fact.WearerID]subscriber
	changed  map[fact.WearerID]bool // since the last call of takeChanged; true if the wearer has newly chosen notices
	revision uint64
}

func (x *subscribers) refresh(v *vault.Vault) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	var wearers []fact.WearerID
	var revision uint64
	v.Read(func(view vault.View) {
		for _, kind := range []*vault.Kind{emailstore.Kind, emailstore.MailedKind} {
			revision = max(revision, view.LastRevision(kind.Prefix))
			for _, key := range view.ChangedAfter(kind.Prefix, x.revision) {
				wearers = append(wearers, kind.Owner(key, nil).Wearer)
			}
		}
	})
	if x.known == nil {
		x.known, x.changed = map[fact.WearerID]subscriber{}, map[fact.WearerID]bool{}
	}
	for _, w := range wearers {
		s, _, err := readSubscriber(v, w)
		switch {
		case err != nil:
			return err
		case s.notices == "" && !s.contacts:
			delete(x.known, w)
		default:
			x.changed[w] = x.changed[w] || s.notices != "" && s.notices != x.known[w].notices
			x.known[w] = s
		}
	}
	x.revision = revision
	return nil
}

func (x *subscribers) takeChanged() (changed map[fact.WearerID]bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	changed, x.changed = x.changed, map[fact.WearerID]bool{}
	return changed
}

func (x *subscribers) get(w fact.WearerID) subscriber {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.known[w]
}

func (x *subscribers) isEmpty() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.known) == 0
}

// all holds the lock during the loop.
func (x *subscribers) all() iter.Seq2[fact.WearerID, subscriber] {
	return func(yield func(fact.WearerID, subscriber) bool) {
		x.mu.Lock()
		defer x.mu.Unlock()
		for w, s := range x.known {
			if !yield(w, s) {
				return
			}
		}
	}
}
