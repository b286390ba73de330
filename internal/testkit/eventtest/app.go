package eventtest

import (
	"context"
	"iter"
	"testing"

	"pinfold/client"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// App is a wearer's app, connected to one gateway.
type App struct {
	*client.Session
	T      *testing.T
	Device *client.Pin
}

// AppOf returns the person's app.
func AppOf(t *testing.T, p *Person) App { return App{p.Session, t, p.Pin} }

// ID returns the wearer id as text.
func (a App) ID() string { return a.Wearer().String() }

// Send delivers a newly signed half and returns its sequence.
func (a App) Send(half client.Signed, err error) uint64 {
	a.T.Helper()
	NoError(a.T, err)
	return a.Carry(half)
}

// Carry delivers statements, checks that none is refused, and returns the sequence.
func (a App) Carry(statements ...client.Signed) uint64 {
	a.T.Helper()
	r, err := a.Deliver(a.T.Context(), statements...)
	NoError(a.T, err)
	for i := range statements {
		NoError(a.T, client.Refusal(r.GetAnswers()[i]))
	}
	return r.GetSeq()
}

// CarryTap taps two people's pins, delivers both halves, and returns the sequence.
func (a App) CarryTap(p, q *Person) uint64 {
	a.T.Helper()
	return a.Carry(TapPins(a.T, p, q))
}

// Scan connects to an offer, and returns the sequence of the half.
func (a App) Scan(o client.Offer) uint64 { return a.Send(a.Device.Connect(o, client.Now())) }

// Accept accepts a request, and returns the sequence of the half.
func (a App) Accept(r *gatewayv1.TapRequest) uint64 { return a.Send(a.Device.Accept(r, client.Now())) }

// WantRequests returns the app's requests, of which there must be n.
func (a App) WantRequests(minSeq uint64, n int) (list []*gatewayv1.TapRequest) {
	a.T.Helper()
	for r, err := range a.TapRequests(a.T.Context(), minSeq) {
		if err != nil {
			a.T.Fatal(err)
		}
		list = append(list, r)
	}
	if len(list) != n {
		a.T.Fatalf("got the requests %v, want %d", list, n)
	}
	return list
}

// WantPreview checks the relation and name, and returns the response without its sequence.
func (a App) WantPreview(o client.Offer, minSeq uint64, relation gatewayv1.Relation, name string) *gatewayv1.PreviewTapResponse {
	a.T.Helper()
	var p *gatewayv1.PreviewTapResponse
	var err error
	Await(a.T, "a name, which needs an up-to-date vault", func() bool {
		p, err = a.PreviewTap(a.T.Context(), o, minSeq)
		return err != nil || name == "" || p.GetName() != ""
	})
	if err != nil || p.GetRelation() != relation || p.GetName() != name {
		a.T.Fatalf("got the preview %v, %v, want %v and name %q", p, err, relation, name)
	}
	p.SetSeq(0)
	return p
}

// Meet makes the two friends with a QR tap, and returns the friendship's sequence.
func (a App) Meet(other App) uint64 {
	a.T.Helper()
	return a.Accept(a.WantRequests(other.Scan(a.Device.Offer(client.Now())), 1)[0])
}

// EditCard changes the wearer's card.
func (a App) EditCard(change func(*cardv1.Card)) {
	a.T.Helper()
	if _, err := a.ChangeCard(a.T.Context(), change); err != nil {
		a.T.Fatal(err)
	}
}

// Rename shares a name with friends.
func (a App) Rename(name string) {
	a.T.Helper()
	a.EditCard(func(c *cardv1.Card) { c.SetName(Field(name, cardv1.Audience_AUDIENCE_FRIENDS)) })
}

// Publish shows a name to everyone, also on the wall.
func (a App) Publish(name string) {
	a.T.Helper()
	a.EditCard(func(c *cardv1.Card) { c.SetName(Field(name, cardv1.Audience_AUDIENCE_EVERYONE)); c.SetOnWall(true) })
}

// Field returns a field of a card.
func Field(text string, to cardv1.Audience) *cardv1.Field {
	return cardv1.Field_builder{Text: text, Audience: to}.Build()
}

// Follow follows all topics as an app that supports badges, and returns once each has arrived.
func (a App) Follow() *Follower {
	a.T.Helper()
	ctx, cancel := context.WithTimeout(a.T.Context(), Timeout)
	next, stop := iter.Pull2(a.UpdatesWithBadges(ctx, client.State{}))
	a.T.Cleanup(func() { cancel(); stop() })
	app := &Follower{t: a.T, next: next}
	app.Await("all topics", func() bool { return len(app.Versions) == TopicCount })
	return app
}

// AwaitBadge resolves a badge until the response meets the condition.
func (a App) AwaitBadge(id client.BadgeID, what string, holds func(*gatewayv1.ResolveBadgeResponse) bool) (r *gatewayv1.ResolveBadgeResponse) {
	a.T.Helper()
	Await(a.T, what, func() bool {
		var err error
		if r, err = a.ResolveBadge(a.T.Context(), id); !client.Passes(err) {
			NoError(a.T, err)
		}
		return err == nil && holds(r)
	})
	return r
}

// AwaitVaultOutage waits until the app's gateway cannot resolve the badge because its vault is unavailable.
func (a App) AwaitVaultOutage(id client.BadgeID) {
	a.T.Helper()
	Await(a.T, "the vault to be unavailable", func() bool {
		_, err := a.ResolveBadge(WithoutRetries(a.T.Context()), id)
		return client.ReasonOf(err) == gatewayv1.Reason_REASON_LOG_UNAVAILABLE
	})
}

// OfferOf resolves a badge until it leads to the owner's phone.
func (a App) OfferOf(id client.BadgeID, owner App) *gatewayv1.ResolveBadgeResponse {
	a.T.Helper()
	return a.AwaitBadge(id, "the owner's phone", func(r *gatewayv1.ResolveBadgeResponse) bool {
		return r.GetState() == gatewayv1.BadgeState_BADGE_STATE_READY && r.GetPin() == owner.Device.ID().String()
	})
}

// ScanBadge connects to the owner's badge, and returns the sequence of the half.
func (a App) ScanBadge(id client.BadgeID, owner App) uint64 {
	a.T.Helper()
	return a.Send(a.Device.ConnectBadge(a.OfferOf(id, owner), client.Now()))
}

// NewBadge creates a badge for the wearer.
func (a App) NewBadge() client.BadgeID {
	a.T.Helper()
	id, err := a.CreateBadge(a.T.Context())
	NoError(a.T, err)
	return id
}

// Retried repeats a call while it fails with a transient error.
func Retried(t *testing.T, call func(context.Context) error) {
	t.Helper()
	if err := client.Persist(t.Context(), call, nil); err != nil {
		t.Fatal(err)
	}
}

// WriteNote sets a private note, and returns the stored text.
func WriteNote(t *testing.T, s *client.Session, about *Person, text string) (stored string) {
	t.Helper()
	Retried(t, func(ctx context.Context) (err error) { stored, err = s.SetNote(ctx, about.Wearer, text); return err })
	return stored
}

// FriendDetails returns the session's friends by wearer id.
func FriendDetails(t *testing.T, s *client.Session, minSeq uint64) map[string]*tapv1.Friend {
	t.Helper()
	all := map[string]*tapv1.Friend{}
	Retried(t, func(ctx context.Context) error {
		for f, err := range s.FriendsWithDetails(ctx, minSeq) {
			if err != nil {
				return err
			}
			all[f.GetWearer()] = f
		}
		return nil
	})
	return all
}
