package updates

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"slices"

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
	item    M
	content digest // of the item with its card
	added   bool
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
			c.sent, c.stale = c.content, false
		}
		if c.added || c.sent != before {
			changed = append(changed, c.item)
		}
	}
	return changed
}

// extend adds the new items at the head of the list, if head and total show that nothing else has changed. Ids only grow, so the older
// items are the same if their number and their newest id are. It returns the new items.
func extend[M item](l *list, f follower, head []M, total int, idOf func(M) uint64) (added []candidate[M], ok bool) {
	n := total - len(l.entries)
	if !l.loaded || n < 0 || n > len(head) || len(l.entries) > 0 && (n == len(head) || idOf(head[n]) != l.entries[0].id) {
		return nil, false
	}
	if n == 0 {
		return nil, true
	}
	entries := slices.Concat(make([]entry, n), l.entries)
	for i, m := range head[:n] {
		w, err := fact.ParseWearerID(m.GetWearer())
		if err != nil {
			return nil, false // reconcile reports it
		}
		entries[i] = entry{wearer: w, id: idOf(m), stale: true}
		added = append(added, candidate[M]{entry: &entries[i], item: m, added: true})
	}
	for _, c := range added {
		f.Follow(c.wearer)
	}
	l.entries = entries
	return added, true
}

// resume compares a version with the list's first read, whose candidates must have their content. If the version's list lacks at most
// the newest "most" items, resume settles the others and returns the number of missing ones.
func resume[M item](candidates []candidate[M], version string, most int) (missing int, ok bool) {
	h := newListHash()
	for missing = len(candidates); missing > most || h.digest().String() != version; missing-- {
		if missing == 0 {
			return 0, false
		}
		c := candidates[missing-1]
		h.add(c.wearer, c.id, c.content)
	}
	settle(candidates[missing:], true)
	return missing, true
}

func (l *list) digest() digest {
	h := newListHash()
	for _, e := range slices.Backward(l.entries) {
		h.add(e.wearer, e.id, e.sent)
	}
	return h.digest()
}

// listHash hashes a list from its oldest item on, so it passes through the versions that the list had before each new item.
type listHash struct {
	hash   hash.Hash
	buffer []byte
}

func newListHash() *listHash {
	return &listHash{hash: sha256.New(), buffer: make([]byte, 0, sha256.BlockSize)}
}

func (h *listHash) add(w fact.WearerID, id uint64, content digest) {
	h.hash.Write(append(binary.BigEndian.AppendUint64(append(h.buffer, w[:]...), id), content[:]...))
}

func (h *listHash) digest() digest { return digest(h.hash.Sum(h.buffer)) }

func (l *list) close(f follower) {
	for _, e := range l.entries {
		f.Unfollow(e.wearer)
	}
}
