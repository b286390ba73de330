package updates

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/choicestore"
	"pinfold/internal/vault/notestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/watch"
)

// headSize is how many friends a stream reads to find the new ones. If there are more, or a friendship has ended, it reads the whole list.
const headSize = 4

type friendCandidate = candidate[*tapv1.Friend]

func (r *reading) readFriends(ctx context.Context, ready bool) error {
	replace := !r.friends.loaded
	candidates, removed, err := r.findFriends(ctx)
	if err != nil {
		return err
	}
	unverified := ready && r.addWorn(ctx, candidates) != nil
	read := candidates
	if replace && ready {
		if missing, ok := r.missingFriends(candidates); ok {
			candidates, replace = candidates[:missing], false
		}
	}
	contacts, err := readContacts(r, candidates, ready)
	for i, contact := range contacts {
		c := &candidates[i]
		contact.AddTo(c.item)
		c.item.SetPrivateNote(contact.note)
		c.content = friendDigest(profileDigest(contact.Profile), contact.note, c.item.GetWorn())
	}
	incomplete := r.addMeetingTimes(ctx, candidates)
	if unverified { // they show their own designs until a retry succeeds
		for _, c := range read {
			if chosen, err := choicestore.Get(r.Vault, c.wearer); err != nil || chosen.HasWorn() {
				incomplete = append(incomplete, c.entry)
			}
		}
	}
	changed := settle(candidates, err == nil)
	if r.differs("friends", r.friends.digest()) {
		r.update.SetFriends(gatewayv1.FriendChanges_builder{Replace: replace, Changed: changed, Removed: removed, WithoutCards: err != nil}.Build())
	}
	for _, e := range incomplete {
		e.stale, err = true, cmp.Or(err, errIncomplete)
	}
	return err
}

// addWorn adds the trading pins that the friends wear.
func (r *reading) addWorn(ctx context.Context, candidates []friendCandidate) error {
	worn, err := r.Choices.ShownToFriends(ctx, func(yield func(fact.WearerID) bool) {
		for _, c := range candidates {
			if !yield(c.wearer) {
				return
			}
		}
	})
	for _, c := range candidates {
		c.item.SetWorn(eventlog.CopyToProto(worn[c.wearer].Copy))
	}
	return err
}

// findFriends updates the list's members. It returns the new and stale friends, and the ids of the removed ones.
func (r *reading) findFriends(ctx context.Context) (candidates []friendCandidate, removed []string, err error) {
	if r.friends.loaded {
		head, err := r.listFriends(ctx, headSize, "", true)
		if err != nil {
			return nil, nil, err
		}
		r.seq = max(r.seq, head.GetSeq())
		if added, ok := extend(&r.friends, r.changes, head.GetFriends(), int(head.GetTotal()), (*tapv1.Friend).GetFriendship); ok {
			return append(added, staleFriends(r.friends.entries[len(added):])...), nil, nil
		}
	}
	all, err := r.allFriends(ctx, !r.friends.loaded && r.known["friends"] == "") // otherwise the app probably has their times
	if err != nil {
		return nil, nil, err
	}
	return reconcile(&r.friends, r.changes, all, (*tapv1.Friend).GetFriendship)
}

func (r *reading) allFriends(ctx context.Context, withTimes bool) ([]*tapv1.Friend, error) {
	return allPages(r, (*tapv1.ListFriendsResponse).GetFriends, func(token string) (*tapv1.ListFriendsResponse, error) {
		return r.listFriends(ctx, pageSize, token, withTimes)
	})
}

func (r *reading) listFriends(ctx context.Context, size int32, token string, withTimes bool) (*tapv1.ListFriendsResponse, error) {
	return r.Services.Tap.ListFriends(ctx, tapv1.ListFriendsRequest_builder{
		Wearer: r.token.Wearer.String(), MinSeq: r.seq, PageSize: size, PageToken: token, WithDetails: withTimes,
	}.Build())
}

func staleFriends(entries []entry) (stale []friendCandidate) {
	for i := range entries {
		if e := &entries[i]; e.stale {
			stale = append(stale, friendCandidate{entry: e, item: tapv1.Friend_builder{Wearer: e.wearer.String(), Friendship: e.id}.Build()})
		}
	}
	return stale
}

// missingFriends checks the app's version against the first read of the list, with cached digests instead of cards. It returns how many
// of the newest friends the app lacks, or false if the app needs the whole list.
func (r *reading) missingFriends(all []friendCandidate) (missing int, ok bool) {
	version := r.known["friends"]
	if version == "" {
		return 0, false
	}
	written, err := notestore.Of(r.Vault, r.token.Wearer)
	if err != nil {
		return 0, false
	}
	notes := make(map[fact.WearerID]string, len(written))
	for _, note := range written {
		notes[note.About] = note.Text
	}
	for i, c := range all {
		profile, err := r.Hub.Updates.Profiles.Get(c.wearer, func() (watch.Digest, error) {
			profile, err := r.profileOf(c.wearer)
			return watch.Digest(profileDigest(profile)), err
		})
		if err != nil {
			return 0, false
		}
		all[i].content = friendDigest(digest(profile), notes[c.wearer], c.item.GetWorn())
	}
	if r.resumeFriends {
		return resume(all, version, len(all))
	}
	return resume(all, version, 0)
}

// addMeetingTimes completes the friends who will be sent, and returns those whose time is unavailable. They get another digest, so that
// they are sent again with their time.
func (r *reading) addMeetingTimes(ctx context.Context, candidates []friendCandidate) (untimed []*entry) {
	sending := func(c *friendCandidate) bool { return c.added || c.content != c.sent && c.content != digest{} }
	friends := map[uint64]*tapv1.Friend{}
	for i := range candidates {
		if c := &candidates[i]; sending(c) && c.item.GetMetMs() == 0 {
			friends[c.id] = c.item
		}
	}
	if len(friends) > headSize { // reading the list again is cheaper than a call for each
		all, _ := r.allFriends(ctx, true) // after an error, the times are read one by one
		for _, f := range all {
			if item := friends[f.GetFriendship()]; item != nil {
				item.SetMetMs(f.GetMetMs())
			}
		}
	}
	r.Social.AddMeetingTimes(ctx, slices.Collect(maps.Values(friends)))
	for i := range candidates {
		if c := &candidates[i]; sending(c) && c.item.GetMetMs() == 0 {
			c.content, untimed = digestOf(c.content[:]), append(untimed, c.entry)
		}
	}
	return untimed
}

func profileDigest(p profile.Profile) digest {
	f := &tapv1.Friend{}
	p.AddTo(f)
	return messageDigest(f)
}

// friendDigest omits the meeting time, which never changes within a friendship.
func friendDigest(profile digest, note string, worn *logv1.Copy) digest {
	if worn != nil {
		profile = digestOf(fmt.Appendf(nil, "%d %d %v", worn.GetEdition(), worn.GetNumber(), profile))
	}
	if note == "" {
		return profile
	}
	return digestOf(append(profile[:], note...))
}
