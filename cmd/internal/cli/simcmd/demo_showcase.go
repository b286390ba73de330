package simcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/crowd"
	"pinfold/internal/platform/retry"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// demoTeams is the team list of a demo without --branding. None of them exists.
const demoTeams = `Atlantis
Lilliput
Oz
Utopia
El Dorado
Avalon
Laputa
Ruritania
Shangri-La
Erewhon
Moonbeam TV
Teapot Air
`

// showcaseFriends is one short of the next background under the Tokyo 2020 rules, and enough for the bronze medal.
const showcaseFriends = 59

// writeDemoBranding creates a branding directory with the demo's teams, and returns its path.
func writeDemoBranding(data string) (string, error) {
	dir := filepath.Join(data, "demo-branding")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	return dir, os.WriteFile(filepath.Join(dir, "teams.csv"), []byte(demoTeams), 0o600)
}

// attendee is a simulated person with a pin.
type attendee struct {
	*client.Session
	name string
	pin  *client.Pin
}

// showcase is an account with a board full of pins for the visitor to take over, and two people whom it has not met.
type showcase struct {
	host, asker, greeter    attendee
	hostBadge, greeterBadge client.BadgeID
	// code is a desk code for the host's account.
	code string
	// friends are the host's friends, as of the sequence seq.
	friends []attendee
	seq     uint64
}

// newShowcase creates the accounts and friendships through the public API.
func newShowcase(ctx context.Context, g *client.Gateway, desk *client.Operator) (*showcase, error) {
	var s showcase
	var err error
	if s.host, err = join(ctx, g, desk, client.NewPin(), 0, "Pinfold"); err != nil {
		return nil, err
	}
	teams, err := s.host.Album(ctx, 0)
	if err != nil {
		return nil, err
	}
	// The friends belong to the first two thirds of the teams, so the two strangers each bring a new team pin.
	organisation := func(team int) string {
		if team < 0 || team >= len(teams) {
			return ""
		}
		return teams[team].GetName()
	}
	// A key that an operator has registered is a hardware pin, even if it then redeems an invitation.
	hardware, friends := client.NewPin(), make([]attendee, showcaseFriends)
	keys := []client.PublicKey{hardware.Key()}
	for i := range friends {
		friends[i].pin = client.NewPin()
		keys = append(keys, friends[i].pin.Key())
	}
	if err := desk.Register(ctx, keys...); err != nil {
		return nil, err
	}
	group, joining := errgroup.WithContext(ctx)
	group.SetLimit(8)
	for i := range friends {
		group.Go(func() (err error) {
			friends[i], err = join(joining, g, desk, friends[i].pin, 3+i, organisation(i%max(1, 2*len(teams)/3)))
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	now, err := eventTime(ctx, g)
	if err != nil {
		return nil, err
	}
	seq, err := s.host.tap(ctx, friends, now)
	if err != nil {
		return nil, err
	}
	s.friends, s.seq = friends, seq
	if err := s.host.chooseBackground(ctx, seq, 0); err != nil {
		return nil, fmt.Errorf("choose a background: %w", err)
	}
	prove := func(c client.Challenge) (client.Signed, error) { return hardware.Prove(c, client.Now()), nil }
	if err := s.host.pairHardware(ctx, hardware.ID(), prove); err != nil {
		return nil, fmt.Errorf("pair a hardware pin: %w", err)
	}
	if _, err := s.host.deliver(ctx, stepReports(hardware, friends, now)...); err != nil {
		return nil, fmt.Errorf("report steps: %w", err)
	}
	if s.asker, err = join(ctx, g, desk, client.NewPin(), 1, organisation(len(teams)-1)); err != nil {
		return nil, err
	}
	if s.greeter, err = join(ctx, g, desk, client.NewPin(), 2, organisation(len(teams)-2)); err != nil {
		return nil, err
	}
	if s.hostBadge, err = s.host.CreateBadge(ctx); err != nil {
		return nil, err
	}
	if s.greeterBadge, err = s.greeter.CreateBadge(ctx); err != nil {
		return nil, err
	}
	if s.code, err = desk.PairingCode(ctx, s.host.Wearer(), 24*time.Hour); err != nil {
		return nil, err
	}
	return &s, nil
}

// join invites a synthetic person, joins with the invitation and shares a card.
func join(ctx context.Context, g *client.Gateway, desk *client.Operator, pin *client.Pin, person int, organisation string) (attendee, error) {
	a, app, code := attendee{name: crowd.Name(person), pin: pin}, client.NewApp(), client.NewCode()
	invitation := gatewayv1.NewInvitation_builder{
		Identity: code, Code: code, Attendee: gatewayv1.Attendee_builder{Name: a.name, Email: crowd.Email(person), Organisation: organisation}.Build(),
	}.Build()
	if _, err := gatewayv1.NewInvitationServiceClient(desk).CreateInvitations(ctx, gatewayv1.CreateInvitationsRequest_builder{
		Invitations: []*gatewayv1.NewInvitation{invitation},
	}.Build()); err != nil {
		return a, fmt.Errorf("invite %s: %w", a.name, err)
	}
	public := func(text string) *cardv1.Field {
		return cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()
	}
	email := cardv1.Handle_builder{Text: crowd.Email(person), Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()
	return a, client.Persist(ctx, func(ctx context.Context) (err error) {
		if a.Session, err = g.Redeem(ctx, app, client.Redemption{
			Code: code, Key: a.pin.Key(), Prove: func(c client.Challenge) client.Signed { return a.pin.Prove(c, client.Now()) },
		}); err != nil {
			return err
		}
		_, err = a.SetCard(ctx, cardv1.Card_builder{
			Name: public(a.name), Organisation: public(organisation), Handles: []*cardv1.Handle{email}, OnWall: true, PinOnWall: true,
			NameWithCode: new(true),
		}.Build(), 0)
		return err
	}, nil)
}

// tap makes the attendee a friend of each of the others, in the daytime of the days before today. It returns the last sequence.
func (a attendee) tap(ctx context.Context, others []attendee, now time.Time) (uint64, error) {
	const perDay, minutesApart = 15, 37
	var halves []client.Signed
	for i, other := range others {
		day := now.Day() - 1 - (len(others)-1)/perDay + i/perDay
		at := client.UnixMilli(time.Date(now.Year(), now.Month(), day, 9, i%perDay*minutesApart, 0, 0, now.Location()).UnixMilli())
		mine, theirs, err := client.Tap(a.pin.Approach(), other.pin.Approach(), at, at)
		if err != nil {
			return 0, err
		}
		halves = append(halves, mine, theirs)
	}
	return a.deliver(ctx, halves...)
}

// deliver returns the highest sequence of the statements.
func (a attendee) deliver(ctx context.Context, statements ...client.Signed) (seq uint64, err error) {
	response, err := a.Deliver(ctx, statements...)
	for _, answer := range response.GetAnswers() {
		seq, err = max(seq, answer.GetSeq()), errors.Join(err, client.Refusal(answer))
	}
	return seq, err
}

// chooseBackground puts the attendee's background with this index on their pin, if the rules have awarded it by this sequence.
func (a attendee) chooseBackground(ctx context.Context, seq uint64, index int) error {
	awards, err := a.Awards(ctx, seq)
	if err != nil || len(awards.GetBackgrounds()) <= index {
		return err
	}
	_, err = gatewayv1.NewGatewayServiceClient(a.Session).ChooseBackground(ctx,
		gatewayv1.ChooseBackgroundRequest_builder{Background: awards.GetBackgrounds()[index].GetBackground(), MinSeq: seq}.Build())
	return err
}

// greet accepts everyone who scans the greeter's badge, until the context ends.
func (s *showcase) greet(ctx context.Context) error {
	for state, err := range s.greeter.UpdatesWithBadges(ctx, client.State{}, client.TopicRequests) {
		if err != nil && !client.Passes(err) {
			return err
		}
		for _, wearer := range state.Changed.Requests {
			if half, err := s.greeter.pin.AcceptBadge(state.Requests[wearer], client.Now()); err == nil { // the others are not badge requests
				if _, err := s.greeter.deliver(ctx, half); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// ask scans the host's badge once the visitor has taken over the account, so that a request is waiting for them.
func (s *showcase) ask(ctx context.Context) error {
	for _, err := range s.host.Updates(ctx, client.State{}, client.TopicAccount) {
		if err != nil && !client.Passes(err) { // redeeming the desk code ends this session
			break
		}
	}
	for retry.Sleep(ctx, time.Second) {
		badge, err := s.asker.ResolveBadge(ctx, s.hostBadge)
		if client.Passes(err) || badge.GetState() == gatewayv1.BadgeState_BADGE_STATE_WAITING {
			continue
		} else if err != nil {
			return err
		}
		half, err := s.asker.pin.ConnectBadge(badge, client.Now())
		if err != nil {
			return err
		}
		_, err = s.asker.deliver(ctx, half)
		return err
	}
	return nil
}
