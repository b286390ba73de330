package guestlist

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/services/gateway/internal/core/invitation"
)

// cacheLife is how long the cache is kept after its last use.
const cacheLife = 15 * time.Minute

// cache holds the decrypted rows while an organiser works, because decrypting everyone for each search would be too slow. A refresh
// replaces the slice and the rows that have changed, so callers may keep both.
type cache struct {
	mu       sync.Mutex
	rows     []*cachedRow // by name
	revision uint64       // of the vault, at the last refresh
	denials  access.Denials
	used     time.Time
	people   *people // nil unless an organiser lists everyone
}

type cachedRow struct {
	Row
	sortName string
	searched string
	keys     [3]string // of the invitation, the guest record and the code
}

func compareRows(a, b *cachedRow) int {
	return cmp.Or(strings.Compare(a.sortName, b.sortName), bytes.Compare(a.ID[:], b.ID[:]))
}

// rows returns every guest, ordered by name. It may fail with [vault.ErrRetry].
func (l *List) rows() ([]*cachedRow, error) {
	c := &l.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	c.used = time.Now()
	err := l.refresh()
	return c.rows, err
}

// maintainCache removes erased details from the cache. It drops the cache if that is idle, or if the vault may have dropped its keys.
func (l *List) maintainCache(ctx context.Context) {
	c := &l.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rows != nil && (time.Since(c.used) > cacheLife || l.Vault.ReadyNow() != nil || l.refresh() != nil) {
		c.rows, c.revision = nil, 0
	}
	if c.people != nil && (time.Since(c.people.used) > cacheLife || l.Vault.ReadyNow() != nil || l.refresh() != nil || l.refreshPeople(ctx) != nil) {
		c.people = nil
	}
}

// refresh decrypts the guests whose records have changed. The caller holds the cache's lock.
func (l *List) refresh() error {
	c, v := &l.cache, l.Vault
	if denials := codestore.Denials(v); !reflect.DeepEqual(denials, c.denials) { // a denial can void codes without a write
		c.rows, c.revision, c.people, c.denials = nil, 0, nil, denials
	}
	var revision uint64
	var invitations []string // that were written, and so may be new or renamed
	changed := map[string]bool{}
	v.Read(func(view vault.View) {
		for _, prefix := range []string{invitationstore.Prefix, gueststore.Prefix, codestore.Prefix} {
			revision = max(revision, view.LastRevision(prefix))
			if c.rows == nil && prefix != invitationstore.Prefix {
				continue
			}
			keys := view.ChangedAfter(prefix, c.revision)
			for _, key := range keys {
				changed[key] = true
			}
			if prefix == invitationstore.Prefix {
				invitations = keys
			}
		}
	})
	if revision == c.revision {
		return nil
	}
	rows := make([]*cachedRow, 0, len(c.rows)+len(invitations))
	for _, r := range c.rows {
		switch {
		case changed[r.keys[0]]: // read below
		case changed[r.keys[1]] || changed[r.keys[2]]:
			if err := l.appendRow(&rows, r.keys[0]); err != nil {
				return err
			}
		default:
			rows = append(rows, r)
		}
	}
	for _, key := range invitations {
		if err := l.appendRow(&rows, key); err != nil {
			return err
		}
	}
	if len(invitations) > 0 {
		slices.SortFunc(rows, compareRows)
	}
	c.rows, c.revision = rows, revision
	return nil
}

// appendRow reads the guest of an invitation's record key, unless they are removed or corrupt. It may fail with [vault.ErrRetry].
func (l *List) appendRow(rows *[]*cachedRow, key string) error {
	claim, _, err := codestore.DecodeClaim(key, l.Vault.Get(key).Value)
	var g gueststore.Guest
	if err == nil {
		g, err = gueststore.Get(l.Vault, claim.ID)
	}
	if errors.Is(err, vault.ErrRetry) {
		return err
	} else if err == nil {
		r := &cachedRow{Row: rowOf(l.Vault, g, l.URL), keys: [3]string{key, gueststore.Key(g.ID), g.CodeKey}}
		r.sortName, r.searched = invitation.SortName(cmp.Or(r.Name, r.Email)), invitation.SearchText(r.Details.Proto())
		*rows = append(*rows, r)
	}
	return nil
}
