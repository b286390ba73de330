package updates

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/testkit/testseed"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

type followCounts map[fact.WearerID]int

func (f followCounts) Follow(w fact.WearerID)   { f[w]++ }
func (f followCounts) Unfollow(w fact.WearerID) { f[w]-- }

// TestListConverges makes random changes, with vault outages. Whenever the vault is available, the app's copy must be correct and
// have the version that a new stream computes.
func TestListConverges(t *testing.T) {
	random := rand.New(rand.NewPCG(testseed.Default(), 0))
	truth, app := map[string]*tapv1.Friend{}, map[string]*tapv1.Friend{}
	extended, resumed := 0, 0
	find := func(l *list, f follower, withCards bool) (candidates []friendCandidate, removed []string) {
		var items []*tapv1.Friend
		for id := range truth {
			items = append(items, tapv1.Friend_builder{Wearer: id, Friendship: truth[id].GetFriendship()}.Build())
		}
		slices.SortFunc(items, func(a, b *tapv1.Friend) int { return cmp.Compare(b.GetFriendship(), a.GetFriendship()) })
		candidates, ok := extend(l, f, items[:min(2, len(items))], len(items), (*tapv1.Friend).GetFriendship)
		if ok {
			candidates = append(candidates, staleFriends(l.entries[len(candidates):])...)
			extended++
		} else {
			var err error
			if candidates, removed, err = reconcile(l, f, items, (*tapv1.Friend).GetFriendship); err != nil {
				t.Fatal(err)
			}
		}
		for i, c := range candidates {
			if withCards {
				c.item.SetPrivateNote(truth[c.item.GetWearer()].GetPrivateNote())
				candidates[i].content = messageDigest(c.item)
			}
		}
		return candidates, removed
	}
	read := func(l *list, f follower, withCards bool) (changed []*tapv1.Friend, removed []string, decrypted int) {
		candidates, removed := find(l, f, withCards)
		return settle(candidates, withCards), removed, len(candidates)
	}
	var l list
	follows, pending := followCounts{}, 0
	for step := range uint64(2000) {
		w := fact.WearerID{byte(1 + random.IntN(12))}
		switch id, action := w.String(), random.IntN(4); {
		case action == 0:
			delete(truth, id)
		case action == 1 || truth[id] == nil:
			truth[id] = tapv1.Friend_builder{Wearer: id, Friendship: step + 1, PrivateNote: "0"}.Build()
		default:
			truth[id].SetPrivateNote(strconv.Itoa(random.IntN(2)))
			l.invalidate(func(other fact.WearerID) bool { return other == w })
		}
		pending++
		if random.IntN(3) == 0 { // several changes arrive together
			continue
		}
		var other list
		all, _ := find(&other, followCounts{}, true)
		if missing, ok := resume(all, l.digest().String(), len(all)); ok {
			resumed++
			copied := maps.Clone(app)
			for _, f := range settle(all[:missing], true) {
				copied[f.GetWearer()] = f
			}
			if !maps.EqualFunc(copied, truth, func(a, b *tapv1.Friend) bool { return proto.Equal(a, b) }) {
				t.Fatalf("step %d: resumed to %v, want %v", step, copied, truth)
			}
		}
		withCards, before := random.IntN(3) > 0, l.digest()
		changed, removed, decrypted := read(&l, follows, withCards)
		if (l.digest() == before) != (len(changed)+len(removed) == 0) || decrypted > pending {
			t.Fatalf("step %d: version %v to %v for %v and %v; %d cards read for %d changes", step, before, l.digest(), changed, removed, decrypted, pending)
		}
		for _, id := range removed {
			delete(app, id)
		}
		for _, f := range changed {
			app[f.GetWearer()] = f
		}
		if !withCards {
			continue
		}
		pending = 0
		var fresh list
		read(&fresh, followCounts{}, true)
		if !maps.EqualFunc(app, truth, func(a, b *tapv1.Friend) bool { return proto.Equal(a, b) }) || fresh.digest() != l.digest() {
			t.Fatalf("step %d: got %v at version %v, want %v at %v", step, app, l.digest(), truth, fresh.digest())
		}
	}
	if extended < 100 || resumed < 100 {
		t.Errorf("only %d reads used the head, and %d reconnects resumed", extended, resumed)
	}
	l.close(follows)
	for w, n := range follows {
		if n != 0 {
			t.Errorf("wearer %v is still followed %d times", w, n)
		}
	}
}
