package watch

import (
	"slices"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

// Topics is a set of the parts of a wearer's data that an update stream carries.
type Topics uint32

// The topics. Every subscription includes Session, which means that its session may have ended.
const (
	Face Topics = 1 << iota
	Awards
	Days
	Friends
	Requests
	Card
	Account
	Games
	Brand
	Design
	Scans
	Announcements
	Editions
	Holdings
	// Packs is for a new friend, which changes the holdings only if the wearer has room for a pack.
	Packs
	Session
	// BadgePhone carries no data. It is due until the session's pin is recorded as the one that receives badge requests.
	BadgePhone

	// heldRequests is for changes that cannot add a request. It counts as Requests unless the stream's list is empty.
	heldRequests
)

// RequestState describes a stream's list of tap requests.
type RequestState uint8

// The values of RequestState.
const (
	NoRequests RequestState = iota
	HasRequests
	ReadingRequests // the stream may not follow all of their authors yet
)

// Subscriptions records which topics each update stream must read again. It stores none of their data.
type Subscriptions struct {
	onFirst func() // called when a subscription becomes the only one; it must not block

	mu        sync.Mutex
	all       map[*Subscription]struct{}
	byWearer  index[fact.WearerID]
	byPin     index[fact.PinID]
	followers index[fact.WearerID]     // the streams that list the wearer as a friend or in a request, once for each list
	scanners  index[fact.WearerID]     // the streams that list a scan of the wearer
	postponed map[*Subscription]Topics // until the vault is available

	// Profiles is invalidated before the followers are marked.
	Profiles Digests
}

type index[K comparable] map[K][]*Subscription

func (x index[K]) add(key K, s *Subscription) { x[key] = append(x[key], s) }

// remove removes one occurrence of s.
func (x index[K]) remove(key K, s *Subscription) {
	if i := slices.Index(x[key], s); i >= 0 {
		x[key] = slices.Delete(x[key], i, i+1)
	}
	if len(x[key]) == 0 {
		delete(x, key)
	}
}

func (x index[K]) mark(key K, topics Topics, seq fact.Seq) {
	for _, s := range x[key] {
		s.mark(topics, seq)
	}
}

func newSubscriptions() *Subscriptions {
	return &Subscriptions{
		onFirst: func() {},
		all:     map[*Subscription]struct{}{}, byWearer: index[fact.WearerID]{}, byPin: index[fact.PinID]{},
		followers: index[fact.WearerID]{}, scanners: index[fact.WearerID]{}, postponed: map[*Subscription]Topics{},
	}
}

// People is a set of wearers whose entries in a stream's lists must be read again.
type People struct {
	all  bool
	some map[fact.WearerID]struct{}
}

// Has reports whether the wearer is in the set.
func (p People) Has(w fact.WearerID) bool {
	_, listed := p.some[w]
	return listed || p.all
}

// Subscription collects the changes for one stream. Changes that arrive before Take are merged.
type Subscription struct {
	owner  *Subscriptions
	token  *access.Token
	topics Topics
	wake   chan struct{}

	// owner.mu guards the remaining fields.
	changed  Topics
	urgent   Topics // the changed topics that concern this stream in particular
	unread   Topics // never taken
	seq      fact.Seq
	people   People
	requests RequestState
}

// Add subscribes a session to topics, all of which start as changed. Read them at the hub's position after Add, or later.
func (u *Subscriptions) Add(token *access.Token, topics Topics) *Subscription {
	u.mu.Lock()
	defer u.mu.Unlock()
	s := &Subscription{owner: u, token: token, topics: topics | Session, wake: make(chan struct{}, 1), changed: topics, unread: topics}
	s.urgent = topics & (Face | Requests) // they show the taps that the app has missed
	if u.all[s] = struct{}{}; len(u.all) == 1 {
		u.onFirst()
	}
	u.byWearer.add(token.Wearer, s)
	u.byPin.add(token.Pin, s)
	return s
}

// Len returns the number of subscriptions.
func (u *Subscriptions) Len() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.all)
}

// MarkAll marks topics as changed at seq for every stream.
func (u *Subscriptions) MarkAll(topics Topics, seq fact.Seq) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.markAll(topics, seq)
}

func (u *Subscriptions) markAll(topics Topics, seq fact.Seq) {
	for s := range u.all {
		s.markLater(topics, seq)
	}
}

// TeamsChanged marks every friend in every stream.
func (u *Subscriptions) TeamsChanged() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.Profiles.clear()
	for s := range u.all {
		s.people.all = true
		s.markLater(Friends|Account, 0)
	}
}

// Resume marks all postponed topics as changed.
func (u *Subscriptions) Resume() {
	u.mu.Lock()
	defer u.mu.Unlock()
	for s, topics := range u.postponed {
		s.markLater(topics, 0)
	}
	clear(u.postponed)
}

// Close ends the subscription. The caller must also undo each Follow.
func (s *Subscription) Close() {
	u := s.owner
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.all, s)
	delete(u.postponed, s)
	u.byWearer.remove(s.token.Wearer, s)
	u.byPin.remove(s.token.Pin, s)
}

// Woken receives a value after a topic has changed.
func (s *Subscription) Woken() <-chan struct{} { return s.wake }

// Pending returns the changed topics, and those among them that are urgent. Catching up and changes for every stream are not urgent,
// because thousands can be due at once.
func (s *Subscription) Pending() (changed, urgent Topics) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	return s.changed, s.urgent &^ (s.unread & (Friends | Awards | Scans | Packs))
}

// Take returns and clears the changed topics, except for the busy ones. Read them at seq or later.
func (s *Subscription) Take(busy Topics) (changed Topics, seq fact.Seq) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	changed = s.changed &^ busy
	s.changed, s.urgent, s.unread = s.changed&busy, s.urgent&busy, s.unread&busy
	return changed, s.seq
}

// TakePeople returns and clears the wearers whose card, design or team changed, or about whom the subscriber's note changed.
func (s *Subscription) TakePeople() People {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	people := s.people
	s.people = People{}
	return people
}

// Follow subscribes to changes of another wearer's card and pins. Call it before reading the card.
func (s *Subscription) Follow(w fact.WearerID) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.owner.followers.add(w, s)
}

// Unfollow undoes one Follow.
func (s *Subscription) Unfollow(w fact.WearerID) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.owner.followers.remove(w, s)
}

// FollowScanned is like Follow, for the owner of a scan. A change marks Scans, as does a change of the owner's relation or badges.
func (s *Subscription) FollowScanned(w fact.WearerID) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.owner.scanners.add(w, s)
}

// UnfollowScanned undoes FollowScanned.
func (s *Subscription) UnfollowScanned(w fact.WearerID) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.owner.scanners.remove(w, s)
}

// SetRequests records the state of the stream's request list.
func (s *Subscription) SetRequests(state RequestState) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.requests = state
}

// Postpone marks topics as changed at the next Resume.
func (s *Subscription) Postpone(topics Topics) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.owner.postponed[s] |= topics
}

// Mark marks topics as changed.
func (s *Subscription) Mark(topics Topics) {
	s.owner.mu.Lock()
	defer s.owner.mu.Unlock()
	s.mark(topics, 0)
}

func (s *Subscription) mark(topics Topics, seq fact.Seq) { s.urgent |= s.markLater(topics, seq) }

// markLater marks topics as changed without making them urgent. It returns those that apply to the stream.
func (s *Subscription) markLater(topics Topics, seq fact.Seq) Topics {
	if topics&heldRequests != 0 && s.requests != NoRequests {
		topics |= Requests
	}
	if topics &= s.topics; topics == 0 {
		return 0
	}
	s.changed, s.seq = s.changed|topics, max(s.seq, seq)
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return topics
}

func (s *Subscription) markPerson(w fact.WearerID, topics Topics, seq fact.Seq) {
	if s.people.some == nil {
		s.people.some = map[fact.WearerID]struct{}{}
	}
	s.people.some[w] = struct{}{}
	s.mark(topics, seq)
}
