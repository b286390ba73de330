package updates

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/watch"
)

const (
	latestDays = 14
	pageSize   = 500
)

var (
	errNoVault    = errors.New("the vault is unavailable")
	errIncomplete = errors.New("part of the topic is unavailable")
)

// readers lists the functions that read topics. If one returns an error, the stream sends what it has read and runs it again later.
var readers = [...]struct {
	topics watch.Topics
	read   func(*reading, context.Context) error
}{
	{watch.Face, (*reading).face},
	{watch.Awards, (*reading).awards},
	{watch.Days, (*reading).days},
	{watch.Card, (*reading).card},
	{watch.Design, (*reading).design},
	{watch.BadgePhone, (*reading).badgePhone},
	{watch.Account, (*reading).account},
	{watch.Games, (*reading).games},
	{watch.Brand, (*reading).brand},
	{watch.Announcements, (*reading).announcements},
	{watch.Editions, (*reading).editions},
	{watch.Holdings | watch.Packs, (*reading).holdings},
	{watch.Friends | watch.Requests | watch.Scans, (*reading).people},
}

// subscriber is the part of a stream that its readers use.
type subscriber struct {
	token   *access.Token
	topics  watch.Topics
	changes *watch.Subscription

	resumeFriends bool // as in the request

	friends, requests list          // owned by the people reader
	owners            scanOwners    // owned by the people reader
	badges            digest        // owned by the people reader; of the badges with which the requests were verified
	zone              *stepsv1.Zone // owned by the games reader
	packs             uint32        // owned by the holdings reader; unopened at its last read
}

// reading is one run of a reader.
type reading struct {
	*Handler
	*subscriber
	reader int               // index in readers
	due    watch.Topics      // to read
	known  map[string]string // the app's versions
	seq    uint64            // the minimum to read at, raised to what each response reflects

	update   gatewayv1.Update // the topics that differ
	err      error
	panicked string
}

// differs reports whether the app has another version of a topic. If so, it adds the new version to the update.
func (r *reading) differs(topic string, content digest) bool {
	version := content.String()
	if version == r.known[topic] {
		return false
	}
	if r.update.GetVersions() == nil {
		r.update.SetVersions(map[string]string{})
	}
	r.update.GetVersions()[topic] = version
	return true
}

type sequenced interface {
	proto.Message
	GetSeq() uint64
	SetSeq(seq uint64)
}

// responseDiffers is like differs, for a response whose only volatile field is seq.
func (r *reading) responseDiffers(topic string, response sequenced) bool {
	r.seq = max(r.seq, response.GetSeq())
	defer response.SetSeq(response.GetSeq())
	response.SetSeq(0)
	return r.differs(topic, messageDigest(response))
}

func (r *reading) face(ctx context.Context) error {
	face, imprint, err := r.Progress.FaceAt(ctx, r.token.Wearer, r.seq)
	if err != nil {
		return err
	}
	r.seq = max(r.seq, face.GetReflected().GetAwards(), face.GetReflected().GetSteps())
	if r.differs("face", digest(imprint[:])) {
		r.update.SetFace(face)
	}
	return nil
}

func (r *reading) awards(ctx context.Context) error {
	awards, err := r.Progress.AwardsAt(ctx, r.token.Wearer, r.seq)
	if err == nil && r.responseDiffers("awards", awards) {
		r.update.SetAwards(awards)
	}
	return err
}

func (r *reading) days(ctx context.Context) error {
	days, err := r.Progress.ListDays(ctx, stepsv1.ListDaysRequest_builder{Wearer: r.token.Wearer.String(), MinSeq: r.seq, PageSize: latestDays}.Build())
	if err == nil && r.responseDiffers("days", days) {
		r.update.SetDays(days)
	}
	return err
}

func (r *reading) card(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	card, err := r.Social.GetMyCard(ctx, nil)
	if err == nil && r.differs("card", messageDigest(card)) {
		r.update.SetCard(card)
	}
	return err
}

func (r *reading) design(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	design, err := r.Social.GetDesign(ctx, nil)
	if err == nil && r.differs("design", messageDigest(design)) {
		r.update.SetDesign(design)
	}
	return err
}

// badgePhone is a write, but runs as a reader so that it is retried in the same way.
func (r *reading) badgePhone(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	return r.Social.UsePhone(ctx)
}

func (r *reading) games(ctx context.Context) error {
	if err := serve.WaitSeq(ctx, r.Runner, r.seq); err != nil {
		return err
	}
	games, err := r.Progress.GamesAt(ctx, r.seq)
	if err != nil {
		return err
	}
	if !games.HasZone() { // the steps service is unavailable
		games.SetZone(r.zone)
		err = errIncomplete
	}
	r.zone = games.GetZone()
	games.SetTimeMs(0)
	if r.differs("games", messageDigest(games)) {
		games.SetTimeMs(int64(r.Now()))
		r.update.SetGames(games)
	}
	return err
}

func (r *reading) brand(context.Context) error {
	version, err := r.brandVersion.of(r.Brand.Event())
	if err != nil || !r.differs("brand", version) {
		return err
	}
	r.update.SetBrand(&gatewayv1.BrandChange{})
	return r.Runner.Query(func(_ fact.Seq, state view.Reader) error {
		r.seq = max(r.seq, uint64(gateway.LastAdoption(state))) // the look includes the rules, and the fold may be ahead of the hub
		return nil
	})
}

func (r *reading) account(ctx context.Context) error {
	if r.Vault.Fresh(0) != nil {
		return errNoVault
	}
	invitation, err := r.Account.GetMyInvitation(ctx, nil) // first, because it waits for a session that was just opened
	if err != nil {
		return err
	}
	blocked, err := allPages(r, (*gatewayv1.ListBlockedResponse).GetBlocked, func(token string) (*gatewayv1.ListBlockedResponse, error) {
		return r.Social.ListBlocked(ctx, gatewayv1.ListBlockedRequest_builder{MinSeq: r.seq, PageSize: pageSize, PageToken: token}.Build())
	})
	if err != nil {
		return err
	}
	account, err := r.Account.GetAccount(ctx, nil)
	if err != nil {
		return err
	}
	acts, err := r.Account.ListActs(ctx, nil)
	if err != nil {
		return err
	}
	badges, err := r.Social.ListMyBadges(ctx, nil)
	if err != nil {
		return err
	}
	sessions := r.Sessions(ctx, r.token.Wearer, r.token.Session)
	state := gatewayv1.AccountState_builder{
		Pins: account.GetPins(), RecoveryCodeMs: account.GetRecoveryCodeMs(), Sessions: sessions, Acts: acts.GetActs(),
		Blocked: blocked, Attendee: invitation.GetAttendee(), YoungUntilMs: int64(r.Auth.YoungUntil(r.token.Session)),
		Badges: badges.GetBadges(), Team: r.Brand.Event().TeamOf(invitation.GetAttendee().GetOrganisation()),
	}.Build()
	email, err := r.Email.GetEmail(ctx, nil)
	if err != nil {
		return err
	}
	if proto.Size(email) > 0 {
		state.SetEmail(email)
	}
	if restriction := restrictionstore.Get(r.Vault, r.token.Wearer); restriction != vault.Unrestricted {
		state.SetRestriction(profile.RestrictionOf(restriction))
	}
	if r.differs("account", accountDigest(state)) {
		r.update.SetAccount(state)
	}
	return nil
}

// accountDigest ignores log positions and the current session's renewals.
func accountDigest(state *gatewayv1.AccountState) digest {
	state = proto.CloneOf(state)
	for _, pair := range state.GetBlocked() {
		pair.SetSeq(0)
	}
	for _, s := range state.GetSessions() {
		if s.GetCurrent() {
			s.SetUsedMs(0)
		}
	}
	return messageDigest(state)
}

type page interface {
	GetSeq() uint64
	GetNextPageToken() string
}

// allPages returns the items of every page of a list.
func allPages[P page, M any](r *reading, itemsOf func(P) []M, read func(token string) (P, error)) (items []M, err error) {
	for token := ""; ; {
		p, err := read(token)
		if err != nil {
			return nil, err
		}
		items, r.seq = append(items, itemsOf(p)...), max(r.seq, p.GetSeq())
		if token = p.GetNextPageToken(); token == "" {
			return items, nil
		}
	}
}
