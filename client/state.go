package client

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// Topic names a part of a [State].
type Topic string

// The topics. TopicBrand has no data: it reports that the event's branding must be loaded again.
const (
	TopicFace     Topic = "face"
	TopicAwards   Topic = "awards"
	TopicDays     Topic = "days"
	TopicFriends  Topic = "friends"
	TopicRequests Topic = "requests"
	TopicCard     Topic = "card"
	TopicDesign   Topic = "design"
	TopicAccount  Topic = "account"
	TopicGames    Topic = "games"
	TopicBrand    Topic = "brand"
)

// State is a snapshot of a wearer's data from [Session.Updates]. A topic is nil until it has arrived. Snapshots share their
// unchanged parts, so do not modify them.
type State struct {
	Face    *gatewayv1.Face
	Awards  *rewardsv1.GetAwardsResponse
	Days    *stepsv1.ListDaysResponse
	Card    *gatewayv1.MyCard
	Design  *gatewayv1.MyDesign
	Account *gatewayv1.AccountState
	Games   *gatewayv1.GetGamesResponse
	// Friends is keyed by wearer id.
	Friends map[string]*tapv1.Friend
	// Requests is keyed by the author's wearer id. Anyone can invent a request: show only badge requests, and those whose
	// peer_nonce passes [Pin.Issued].
	Requests map[string]*gatewayv1.TapRequest

	// Changed is the difference from the previous snapshot. It is empty after a reconnect that missed nothing.
	Changed Changes

	// Versions, Seq and Epoch let a new stream continue from this snapshot.
	Versions map[string]string
	Seq      uint64
	Epoch    uint32
}

// Changes lists what differs between two states, in sorted order.
type Changes struct {
	Topics []Topic
	// Friends and Requests hold the keys that were added, changed or removed.
	Friends, Requests []string
}

// with returns the state after a complete update.
func (s State) with(u *gatewayv1.Update) State {
	next := State{
		Face: cmp.Or(u.GetFace(), s.Face), Awards: cmp.Or(u.GetAwards(), s.Awards), Days: cmp.Or(u.GetDays(), s.Days),
		Card: cmp.Or(u.GetCard(), s.Card), Account: cmp.Or(u.GetAccount(), s.Account), Games: cmp.Or(u.GetGames(), s.Games),
		Design: cmp.Or(u.GetDesign(), s.Design), Friends: s.Friends, Requests: s.Requests,
		Versions: map[string]string{}, Seq: u.GetSeq(), Epoch: u.GetEpoch(),
	}
	maps.Copy(next.Versions, s.Versions)
	maps.Copy(next.Versions, u.GetVersions())
	for _, name := range slices.Sorted(maps.Keys(u.GetVersions())) {
		next.Changed.Topics = append(next.Changed.Topics, Topic(name))
	}
	if u.GetFriends().GetWithoutCards() {
		for _, f := range u.GetFriends().GetChanged() {
			stored := s.Friends[f.GetWearer()]
			f.SetCard(stored.GetCard())
			f.SetPrivateNote(stored.GetPrivateNote())
			f.SetDesign(stored.GetDesign())
			f.SetTeam(stored.GetTeam())
		}
	}
	if u.HasFriends() {
		next.Friends, next.Changed.Friends = applyChanges(s.Friends, u.GetFriends())
	}
	if u.HasRequests() {
		next.Requests, next.Changed.Requests = applyChanges(s.Requests, u.GetRequests())
	}
	return next
}

type listItem interface {
	proto.Message
	GetWearer() string
}

type listChanges[M listItem] interface {
	GetReplace() bool
	GetChanged() []M
	GetRemoved() []string
}

// applyChanges returns a changed copy of a list, and the keys at which it differs.
func applyChanges[M listItem](old map[string]M, changes listChanges[M]) (list map[string]M, keys []string) {
	list = map[string]M{}
	if !changes.GetReplace() {
		maps.Copy(list, old)
	}
	for _, key := range changes.GetRemoved() {
		delete(list, key)
	}
	for _, item := range changes.GetChanged() {
		key := item.GetWearer()
		if list[key] = item; !proto.Equal(old[key], item) {
			keys = append(keys, key)
		}
	}
	for key := range old {
		if _, kept := list[key]; !kept {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return list, keys
}
