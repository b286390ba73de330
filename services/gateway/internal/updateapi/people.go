package updateapi

import (
	"cmp"
	"context"
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/notestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/collectionapi"
	"pinfold/services/gateway/internal/qrapi"
	"pinfold/services/gateway/internal/watch"
)

// people reads the requests and then the friends, so that an accepted request does not disappear before the friend appears.
func (r *reading) people(ctx context.Context) error {
	changed := r.changes.TakePeople()
	r.friends.invalidate(changed.Has)
	r.requests.invalidate(changed.Has)
	// As in the read calls, cards need a ready vault and lists that reflect every confirmed withdrawal.
	ready := r.Vault.Ready() == nil
	if ready {
		r.seq = max(r.seq, uint64(r.Vault.Answered()))
	}
	var err error
	if r.due&watch.Requests != 0 {
		if err = r.readRequests(ctx, ready); err != nil && !errors.Is(err, errNoVault) {
			return err
		}
	}
	if len(r.update.GetRequests().GetRemoved()) > 0 {
		r.due |= r.topics & watch.Friends
	}
	if r.due&watch.Friends != 0 {
		err = cmp.Or(r.readFriends(ctx, ready), err)
	}
	return err
}

func (r *reading) readRequests(ctx context.Context, ready bool) error {
	r.changes.SetRequests(watch.ReadingRequests)
	all, err := allPages(r, (*gatewayv1.ListTapRequestsResponse).GetRequests, func(token string) (*gatewayv1.ListTapRequestsResponse, error) {
		return r.QR.ListWithoutNames(ctx, gatewayv1.ListTapRequestsRequest_builder{MinSeq: r.seq, PageSize: pageSize, PageToken: token}.Build())
	})
	if err != nil {
		return err
	}
	var badges []badgestore.Badge
	if len(all) > 0 {
		badges = r.readBadges()
	}
	replace := !r.requests.loaded
	candidates, removed, err := reconcile(&r.requests, r.changes, all, (*gatewayv1.TapRequest).GetSeq)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		r.changes.SetRequests(watch.NoRequests)
	} else {
		r.changes.SetRequests(watch.HasRequests)
	}
	contacts, err := readContacts(r, candidates, ready)
	for i, c := range contacts {
		request := candidates[i].item
		if r.QR.NamesRequestsOf(candidates[i].wearer) {
			request.SetName(c.Card.GetName())
			request.SetOrganisation(c.Card.GetOrganisation())
		}
		request.SetBadge(qrapi.FromBadge(badges, candidates[i].wearer, request.GetPeerNonce()))
	}
	changed := settle(candidates, err == nil)
	if r.differs("requests", r.requests.digest()) {
		r.update.SetRequests(gatewayv1.RequestChanges_builder{Replace: replace, Changed: changed, Removed: removed}.Build())
	}
	return err
}

// readBadges returns the subscriber's enabled badges. If they have changed, every request must be verified again.
func (r *reading) readBadges() []badgestore.Badge {
	badges := badgestore.Of(r.Vault, r.token.Wearer)
	var ids []byte
	for _, b := range badges {
		ids = append(ids, b.ID[:]...)
	}
	if current := digestOf(ids); current != r.badges {
		r.badges = current
		r.requests.invalidate(func(fact.WearerID) bool { return true })
	}
	return badges
}

func (r *reading) readFriends(ctx context.Context, ready bool) error {
	all, err := allPages(r, (*tapv1.ListFriendsResponse).GetFriends, func(token string) (*tapv1.ListFriendsResponse, error) {
		return r.Friends.Tap.ListFriends(ctx, tapv1.ListFriendsRequest_builder{
			Wearer: r.token.Wearer.String(), MinSeq: r.seq, PageSize: pageSize, PageToken: token,
		}.Build())
	})
	if err != nil {
		return err
	}
	replace := !r.friends.loaded
	candidates, removed, err := reconcile(&r.friends, r.changes, all, (*tapv1.Friend).GetFriendship)
	if err != nil {
		return err
	}
	contacts, err := readContacts(r, candidates, ready)
	for i, c := range contacts {
		c.AddTo(candidates[i].item)
		candidates[i].item.SetPrivateNote(c.note)
	}
	friends := make([]*tapv1.Friend, len(candidates))
	for i, c := range candidates {
		friends[i] = c.item
	}
	r.Friends.AddMeetingTimes(ctx, friends)
	changed := settle(candidates, err == nil)
	if r.differs("friends", r.friends.digest()) {
		r.update.SetFriends(gatewayv1.FriendChanges_builder{Replace: replace, Changed: changed, Removed: removed, WithoutCards: err != nil}.Build())
	}
	for _, c := range candidates {
		if c.item.GetMetMs() == 0 {
			c.stale, err = true, cmp.Or(err, errIncomplete)
		}
	}
	return err
}

// contact is what the vault holds for the subscriber about another wearer.
type contact struct {
	collectionapi.Profile
	note string
}

// readContacts returns one contact for each candidate, or errNoVault. A corrupt record counts as empty, so that it does not hold
// back changes to other cards.
func readContacts[M item](r *reading, candidates []candidate[M], ready bool) ([]contact, error) {
	if len(candidates) == 0 {
		return nil, nil
	}
	if !ready || r.Vault.Fresh(0) != nil {
		return nil, errNoVault
	}
	contacts, event := make([]contact, len(candidates)), r.Brand.Event()
	for i, c := range candidates {
		profile, profileErr := collectionapi.ProfileOf(r.Vault, event, c.wearer)
		note, noteErr := notestore.Get(r.Vault, r.token.Wearer, c.wearer)
		if errors.Is(errors.Join(profileErr, noteErr), vault.ErrRetry) {
			return nil, errNoVault
		}
		contacts[i] = contact{profile, note}
	}
	return contacts, nil
}
