package simcmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/crowd"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The sample guests, by their row in the list Attendees. Those from firstMailed on have been mailed.
const (
	guestCancelled = iota
	guestRefunded
	guestDoubtful
	guestUnconfirmed
	guestReissued
	guestNoAddress
	guestRejected
	guestFailed
	firstNotMailed
	firstMailed  = firstNotMailed + 6
	firstSpeaker = sampleGuests - 6
	firstJoined  = sampleGuests - 3
	sampleGuests = 40
)

// defaultURL returns the address that the demo prints, if the guests' links can use it too.
func (c *DemoCommand) defaultURL() serve.Origin {
	var url serve.Origin
	_, port, err := net.SplitHostPort(c.HTTP)
	if err != nil || port == "0" || serve.BeyondLoopback(c.HTTP) || len(c.WebOrigin) > 0 || url.UnmarshalText([]byte("http://"+c.HTTP)) != nil {
		return ""
	}
	return url
}

// guestSeeder puts guests into each state through the public API.
type guestSeeder struct {
	gateway         *client.Gateway
	organiser, desk *client.Operator
	url             string
	people          [sampleGuests]*gatewayv1.Attendee
	links           [sampleGuests]*gatewayv1.DirectoryLink
}

// staff returns a member of the help desk, or an organiser, for an hour.
func (c *DemoCommand) staff(g *client.Gateway, at servecmd.Addresses, organiser bool) *client.Operator {
	return g.Operator(sync.OnceValues(func() (string, error) {
		key, err := access.ReadOperatorKey(filepath.Join(filepath.Dir(at.Token), access.OperatorKeyFile))
		if err != nil {
			return "", err
		}
		now := time.Now()
		return key.Sign(access.Operator{
			ID: access.NewTokenID(), Name: "demo", Roles: []access.Role{access.Register, access.Support}, Organiser: organiser,
			Ends: now.Add(time.Hour).Truncate(time.Second),
		}, c.Games, now)
	}))
}

// addGuests gives the console guests in every state, unless the event already has a list.
func (c *DemoCommand) addGuests(ctx context.Context, g *client.Gateway, at servecmd.Addresses) error {
	s := &guestSeeder{gateway: g, organiser: c.staff(g, at, true), desk: c.staff(g, at, false), url: at.URL}
	if lists, err := s.organiser.GuestLists(ctx); err != nil || len(lists) > 0 {
		return err
	}
	for _, step := range []func(context.Context) error{s.importLists, s.findLinks, s.recordMail, s.changeGuests, s.join} {
		if err := step(ctx); err != nil {
			return fmt.Errorf("add the sample guests: %w", err)
		}
	}
	return nil
}

func (s *guestSeeder) importLists(ctx context.Context) error {
	const header = "Name,Email,Organisation,Status\n"
	teams := strings.Split(strings.TrimSpace(demoTeams), "\n")
	var rows [sampleGuests]string
	for i := range s.people {
		p := gatewayv1.Attendee_builder{Name: crowd.Name(firstGuestName + i), Email: fmt.Sprintf("guest%d@example.org", i), Organisation: teams[i%len(teams)]}
		switch i {
		case guestNoAddress:
			p.Email = ""
		case guestDoubtful:
			p.Name = "Maria Rossi"
		}
		s.people[i], rows[i] = p.Build(), fmt.Sprintf("%s,%s,%s,Paid\n", p.Name, p.Email, p.Organisation)
	}
	// The later file has a refund, and a namesake who may be a known guest with another address.
	later := strings.Replace(rows[guestRefunded], "Paid", "Refunded", 1) + "Maria Rossi,mrossi@example.org,,Paid\n"
	for _, one := range [][2]string{{"Attendees", strings.Join(rows[:], "")}, {"Speakers", strings.Join(rows[firstSpeaker:], "")}, {"Attendees", later}} {
		file, options := []byte(header+one[1]), gatewayv1.ImportOptions_builder{List: one[0]}.Build()
		preview, err := s.organiser.PreviewImport(ctx, file, options)
		if err == nil {
			_, err = s.organiser.ApplyImport(ctx, file, options, preview.GetToken())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *guestSeeder) findLinks(ctx context.Context) error {
	r, err := gatewayv1.NewDirectoryServiceClient(s.organiser).ExportLinks(ctx, gatewayv1.ExportLinksRequest_builder{List: "Attendees"}.Build())
	for _, link := range r.GetLinks() {
		if i := slices.IndexFunc(s.people[:], func(p *gatewayv1.Attendee) bool { return p.GetEmail() == link.GetAttendee().GetEmail() }); i >= 0 {
			s.links[i] = link
		}
	}
	return err
}

// recordMail reports the results of a simulated mailing, as "pinfold admin send" reports a real one. Nothing is sent.
func (s *guestSeeder) recordMail(ctx context.Context) error {
	var b gatewayv1.ShareMailRequest_builder
	record := func(i int, result mailing.Result, reason string) {
		link := s.links[i]
		key := mailing.Key(mailing.Link(s.url, link.GetCode()), s.people[i].GetEmail())
		b.Links = append(b.Links, gatewayv1.DirectoryLink_builder{Id: link.GetId(), Code: link.GetCode(), Mail: mailing.Round{}.After(nil, key, result, reason)}.Build())
	}
	record(guestRejected, mailing.Rejected, "550 no such mailbox (simulated)")
	record(guestFailed, mailing.Failed, "452 mailbox full (simulated)")
	for i := firstMailed; i < sampleGuests; i++ {
		record(i, mailing.Sent, "")
	}
	_, err := gatewayv1.NewDirectoryServiceClient(s.organiser).ShareMail(ctx, b.Build())
	return err
}

func (s *guestSeeder) changeGuests(ctx context.Context) error {
	cancelled := gatewayv1.GuestSelection_builder{Ids: []string{s.links[guestCancelled].GetId()}}.Build()
	_, cancelErr := s.organiser.ChangeGuests(ctx, cancelled, gatewayv1.GuestAction_GUEST_ACTION_CANCEL)

	s.people[guestUnconfirmed].SetEmail("new.address@example.org")
	change := gatewayv1.InvitationChange_builder{Id: s.links[guestUnconfirmed].GetId(), Attendee: s.people[guestUnconfirmed]}.Build()
	_, changeErr := gatewayv1.NewImportServiceClient(s.desk).UpdateInvitations(ctx,
		gatewayv1.UpdateInvitationsRequest_builder{Changes: []*gatewayv1.InvitationChange{change}}.Build())

	_, reissueErr := gatewayv1.NewInvitationServiceClient(s.desk).ReissueInvitation(ctx,
		gatewayv1.ReissueInvitationRequest_builder{Id: s.links[guestReissued].GetId()}.Build())
	return cmp.Or(cancelErr, changeErr, reissueErr)
}

func (s *guestSeeder) join(ctx context.Context) error {
	for _, link := range s.links[firstJoined:] {
		pin := client.NewPin()
		if _, err := s.gateway.Redeem(ctx, client.NewApp(), client.Redemption{
			Code: link.GetCode(), Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
		}); err != nil {
			return err
		}
	}
	return nil
}
