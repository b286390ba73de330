package updateapi

import (
	"encoding/binary"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
)

// list summarises the app's copy of the friends or the requests, in 40 bytes per item. It holds no cards.
type list struct {
	loaded  bool
	entries []entry // newest first
}

type entry struct {
	wearer fact.WearerID
	id     uint64 // the sequence of the friendship or request
	sent   digest // zero if the item was sent without its card
	stale  bool   // its data from the vault must be read again
}

type item interface {
	proto.Message
	GetWearer() string
}

// follower subscribes to the cards of a list's wearers.
type follower interface {
	Follow(w fact.WearerID)
	Unfollow(w fact.WearerID)
}

// candidate is an item that may have to be sent.
type candidate[M item] struct {
	*entry
	item  M
	added bool
}

// invalidate marks the entries of the changed wearers as stale.
func (l *list) invalidate(changed func(fact.WearerID) bool) {
	for i := range l.entries {
		if changed(l.entries[i].wearer) {
			l.entries[i].stale = true
		}
	}
}

// reconcile makes the list's members match items. It returns the new and stale items, and the ids of the removed wearers.
func reconcile[M item](l *list, f follower, items []M, idOf func(M) uint64) (candidates []candidate[M], removed []string, err error) {
	entries := make([]entry, len(items))
	for i, m := range items {
		w, err := fact.ParseWearerID(m.GetWearer())
		if err != nil {
			return nil, nil, err
		}
		entries[i] = entry{wearer: w, id: idOf(m), stale: true}
	}
	old := make(map[fact.WearerID]entry, len(l.entries))
	for _, e := range l.entries {
		old[e.wearer] = e
	}
	for i := range entries {
		e := &entries[i]
		before, listed := old[e.wearer]
		delete(old, e.wearer)
		if !listed {
			f.Follow(e.wearer)
		} else if before.id == e.id {
			*e = before
		}
		if e.stale {
			candidates = append(candidates, candidate[M]{entry: e, item: items[i], added: before.id != e.id})
		}
	}
	for w := range old {
		f.Unfollow(w)
		removed = append(removed, w.String())
	}
	l.entries, l.loaded = entries, true
	return candidates, removed, nil
}

// settle records the candidates as sent, and returns those that the app lacks. Without cards, all candidates stay stale.
func settle[M item](candidates []candidate[M], withCards bool) (changed []M) {
	for _, c := range candidates {
		before := c.sent
		if withCards {
			c.sent, c.stale = messageDigest(c.item), false
		}
		if c.added || c.sent != before {
			changed = append(changed, c.item)
		}
	}
	return changed
}

func (l *list) digest() digest {
	content := make([]byte, 0, len(l.entries)*(len(fact.WearerID{})+8+len(digest{})))
	for _, e := range l.entries {
		content = append(binary.BigEndian.AppendUint64(append(content, e.wearer[:]...), e.id), e.sent[:]...)
	}
	return digestOf(content)
}

func (l *list) close(f follower) {
	for _, e := range l.entries {
		f.Unfollow(e.wearer)
	}
}
