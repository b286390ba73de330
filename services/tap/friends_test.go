package tap

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
)

// TestRuns holds lists of many runs, of which any stretch may end, against plain slices.
func TestRuns(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_ = view.NewMemory().Update(func(tx kv.Tx) error {
			lists := map[fact.WearerID][]Friend{}
			wearers := rapid.SampledFrom([]fact.WearerID{{1}, {2}})
			var seq fact.Seq
			end := func(w fact.WearerID, from, to int) {
				for _, f := range lists[w][from:to] {
					removeFriend(tx, w, f.Friendship)
				}
				lists[w] = slices.Delete(lists[w], from, to)
			}
			t.Repeat(map[string]func(*rapid.T){
				"form": func(t *rapid.T) {
					w := wearers.Draw(t, "wearer")
					for range rapid.IntRange(1, 40).Draw(t, "friends") {
						seq++
						f := Friend{fact.WearerID{3, byte(seq)}, seq}
						addFriend(tx, w, f)
						lists[w] = slices.Insert(lists[w], 0, f)
					}
				},
				"end": func(t *rapid.T) {
					w := wearers.Draw(t, "wearer")
					from := rapid.IntRange(0, len(lists[w])).Draw(t, "from")
					end(w, from, rapid.IntRange(from, len(lists[w])).Draw(t, "to"))
				},
				"": func(t *rapid.T) {
					after, limit := fact.Seq(rapid.IntRange(0, int(seq)+1).Draw(t, "after")), rapid.IntRange(0, 500).Draw(t, "limit")
					for w, list := range lists {
						want := slices.DeleteFunc(slices.Clone(list), func(f Friend) bool { return after != 0 && f.Friendship >= after })
						want = want[:min(limit, len(want))]
						if got := Friends(tx, w, after, limit); !slices.Equal(got, want) || int(FriendCount(tx, w)) != len(list) {
							t.Fatalf("of %d friends: %v\nwant of %d: %v", FriendCount(tx, w), got, len(list), want)
						}
					}
				},
			})
			for w, list := range lists {
				end(w, 0, len(list))
			}
			for key := range tx.Scan(bucketFriend, nil, nil) {
				t.Fatalf("nobody has friends, and key %x is left", key)
			}
			return nil
		})
	})
}
