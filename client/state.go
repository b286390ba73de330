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

// Topic names one part of a [State], such as the friend list. Pass topics to [Session.Updates] to subscribe to only those parts.
type Topic string

// These are the topics to which [Session.Updates] can subscribe. Each corresponds to the [State] field of the same name, except TopicBrand.
// TopicBrand carries no data: it signals that the app must reload the event's branding with [Gateway.Look].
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

// These topics carry trading pins. [Session.Updates] subscribes to them only if they are named. A gateway from before trading never sends
// them.
const (
	TopicEditions Topic = "editions"
	TopicHoldings Topic = "holdings"
)

// State is a snapshot of a wearer's data from [Session.Updates]. The field for a [Topic] is nil until that topic first arrives. Do not
// modify a State, because consecutive snapshots share their unchanged parts.
type State struct {
	Face    *gatewayv1.Face              // data that the pin displays
	Awards  *rewardsv1.GetAwardsResponse // medals and backgrounds earned
	Days    *stepsv1.ListDaysResponse    // daily step totals
	Card    *gatewayv1.MyCard            // wearer's own card
	Design  *gatewayv1.MyDesign          // design of the wearer's enamel pin
	Account *gatewayv1.AccountState      // state of the wearer's account
	Games   *gatewayv1.GetGamesResponse  // id and schedule of the Games
	// Editions holds the event's series and places of trading pins, without the counts of issued copies.
	Editions *gatewayv1.Editions
	// Holdings holds the wearer's packs, trading pins and open offers.
	Holdings *rewardsv1.Holdings
	// Friends holds the wearer's friends, keyed by wearer id.
	Friends map[string]*tapv1.Friend
	// Requests holds the pending tap requests, keyed by the sender's wearer id. Anyone can forge a request. Show a request only if its
	// badge field is set or [Pin.Issued] recognises its peer_nonce field.
	Requests map[string]*gatewayv1.TapRequest

	// Changed lists what differs from the previous snapshot. After a reconnect, it is empty if nothing changed during the interruption.
	Changed Changes

	// Versions, Seq and Epoch record each topic's version and the snapshot's position in the log. [Session.Updates] uses them to resume
	// from this snapshot.
	Versions map[string]string
	Seq      uint64
	Epoch    uint32
}

// Changes lists the differences between two consecutive [State] snapshots. Each list is sorted.
type Changes struct {
	// Topics holds the topics that changed.
	Topics []Topic
	// Friends and Requests hold the wearer ids whose entries in State.Friends and State.Requests were added, changed or removed.
	Friends, Requests []string
}

// with returns the state after a complete update.
func (s State) with(u *gatewayv1.Update) State {
	next := State{
		Face: cmp.Or(u.GetFace(), s.Face), Awards: cmp.Or(u.GetAwards(), s.Awards), Days: cmp.Or(u.GetDays(), s.Days),
		Card: cmp.Or(u.GetCard(), s.Card), Account: cmp.Or(u.GetAccount(), s.Account), Games: cmp.Or(u.GetGames(), s.Games),
		Design: cmp.Or(u.GetDesign(), s.Design), Friends: s.Friends, Requests: s.Requests,
		Editions: cmp.Or(u.GetEditions(), s.Editions), Holdings: cmp.Or(u.GetHoldings(), s.Holdings),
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
			f.SetWorn(stored.GetWorn())
			f.SetTeam(stored.GetTeam())
			f.SetErased(stored.GetErased())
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
