package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"pinfold/internal/platform/retry"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// tapLead is the time from a tap's first action, which is the scan or the first half, to Connect or the second half.
	tapLead = 500 * time.Millisecond
	// setupCalls limits the concurrent calls and connection attempts during setup.
	setupCalls = 256
	// longestWait is how long apps may take to reconnect, and taps to show, before the measurement fails.
	longestWait = 5 * time.Minute
)

// venue is the wearers who have the companion page open. Those with even numbers use phone pins, show their QR code, and tap
// by QR. The others use hardware pins, and are spread evenly over the four tabs.
type venue struct {
	apps      []*companion
	wearerIDs []string // by app
	tally     tally
	friends   []int // by app, after the taps that are planned so far
	// onTap, if set, is called as each tap starts.
	onTap func(context.Context, meeting)
}

// detectPage returns the constructor for the page that a gateway serves. Its probe has an invalid Pinfold-Poll header, which only a
// gateway that supports polls rejects.
func detectPage(ctx context.Context, s *service) (func(*companion) pageModel, error) {
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(ctx, pollHeader, "0"), pageCallTimeout)
	defer cancel()
	ctx, err := s.as(ctx, 0)
	if err != nil {
		return nil, err
	}
	stream, err := gatewayv1.NewUpdateServiceClient(s.phones[0]).WatchUpdates(ctx, &gatewayv1.WatchUpdatesRequest{})
	if err == nil {
		_, err = stream.Recv()
	}
	switch status.Code(err) {
	case codes.OK:
		return newStreamingPage, nil
	case codes.InvalidArgument:
		return func(c *companion) pageModel {
			c.polls.enabled = true
			return newStreamingPage(c)
		}, nil
	case codes.Unimplemented:
		fmt.Fprintln(os.Stderr, "games: this build has no UpdateService, so its apps poll")
		return newPollingPage, nil
	default:
		return nil, fmt.Errorf("detect UpdateService: %w", err)
	}
}

// newVenue creates apps for the first wearers of a service, each on a random gateway.
func newVenue(ctx context.Context, d *deployment, s *service, people *crew, apps int) (*venue, error) {
	newPage, err := detectPage(ctx, s)
	if err != nil {
		return nil, err
	}
	ca, err := os.ReadFile(d.ca())
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), NextProtos: []string{"h2"}}
	config.RootCAs.AppendCertsFromPEM(ca)
	v, rng := &venue{friends: make([]int, apps)}, rand.New(rand.NewPCG(1, 1))
	for i := range apps {
		token, err := s.sessions[i].AccessToken(ctx)
		if err != nil {
			return nil, err
		}
		first := rng.IntN(d.gateways)
		app := &companion{
			session: s.sessions[i], pin: people.pins[i], authorization: "Bearer " + token, phonePin: i%2 == 0,
			courierWake: make(chan struct{}, 1), accepted: map[string]time.Time{},
		}
		for n := range d.gateways {
			app.gateways = append(app.gateways, net.JoinHostPort(gatewayHost((first+n)%d.gateways), pagePort))
		}
		app.tls, app.tally, app.page = config, &v.tally, newPage(app)
		if !app.phonePin {
			app.tab = tab(rng.IntN(int(stepsTab) + 1))
		}
		v.apps, v.wearerIDs = append(v.apps, app), append(v.wearerIDs, app.session.Wearer().String())
	}
	return v, nil
}

func cardName(app int) string { return fmt.Sprint("Wearer ", app) }

// writeCards gives every wearer a card.
func (v *venue) writeCards(ctx context.Context) error {
	writing, calls := errgroup.WithContext(ctx)
	writing.SetLimit(setupCalls)
	for i, app := range v.apps {
		field := func(text string) *cardv1.Field {
			return cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()
		}
		writing.Go(func() error {
			return persist(calls, func(ctx context.Context) error {
				_, err := app.session.ChangeCard(ctx, func(card *cardv1.Card) {
					card.SetName(field(cardName(i)))
					card.SetOrganisation(field(fmt.Sprint("Team ", i)))
				})
				return err
			})
		})
	}
	return writing.Wait()
}

// open opens all apps, a few at a time, and returns when each is live. They stay open until the context ends.
func (v *venue) open(ctx context.Context) error {
	for apps := range slices.Chunk(v.apps, setupCalls) {
		for _, app := range apps {
			go app.watch(ctx)
		}
		if _, err := lastOf(ctx, apps, (*companion).live); err != nil {
			return fmt.Errorf("open the apps: %w; failed requests: %v", err, v.tally.take().examples)
		}
	}
	return nil
}

// lastOf waits until the time of every item is set, and returns the latest.
func lastOf[T any](ctx context.Context, items []T, timeOf func(T) time.Time) (last time.Time, err error) {
	ctx, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	for i, item := range items {
		at := timeOf(item)
		for ; at.IsZero(); at = timeOf(item) {
			if !retry.Sleep(ctx, 20*time.Millisecond) {
				return last, fmt.Errorf("wait for number %d of %d: %w", i+1, len(items), ctx.Err())
			}
		}
		if at.After(last) {
			last = at
		}
	}
	return last, nil
}

// poll fires the timers of all apps, spread evenly over time, until the context ends.
func (v *venue) poll(ctx context.Context) {
	began, order := time.Now(), rand.New(rand.NewPCG(3, 3)).Perm(len(v.apps))
	for n := 0; retry.Sleep(ctx, time.Until(began.Add(time.Duration(n)*refreshEvery/time.Duration(len(order))))); n++ {
		place, round := n%len(order), n/len(order)
		go v.apps[order[place]].page.tick(ctx, place+round)
	}
}

// play starts taps at a fixed rate, whatever becomes of them, until stop is closed. It returns those that it started.
func (v *venue) play(ctx context.Context, meetings []meeting, began time.Time, perSecond int, stop <-chan struct{}) []meeting {
	for i := range meetings {
		m, at := &meetings[i], dueAt(began, perSecond, i)
		select {
		case <-time.After(time.Until(at)):
		case <-stop:
			return meetings[:i]
		}
		m.due = at.Add(tapLead)
		if v.onTap != nil {
			v.onTap(ctx, *m)
		}
		a, b := v.apps[m.people[0]], v.apps[m.people[1]]
		if m.qr {
			go a.page.scan(ctx, b.session.Pin())
			time.AfterFunc(time.Until(m.due), func() { a.page.connect(ctx, b.session.Pin(), m.halves[0]) })
		} else {
			go a.deliver(ctx, m.halves[0])
			time.AfterFunc(time.Until(m.due), func() { b.deliver(ctx, m.halves[1]) })
		}
	}
	return meetings
}

// shown returns when both faces had shown a tap's friendship, or the zero time.
func (v *venue) shown(m meeting) time.Time {
	a, b := v.apps[m.people[0]].showed(m.friends[0]), v.apps[m.people[1]].showed(m.friends[1])
	if a.IsZero() || !b.IsZero() && a.After(b) {
		return a
	}
	return b
}

// lastHalfDue returns when a finished tap's second half was due. In a QR tap, that is when the issuer's page received the request.
func (v *venue) lastHalfDue(m meeting) time.Time {
	if !m.qr {
		return m.due
	}
	issuer := v.apps[m.people[1]]
	issuer.mu.Lock()
	defer issuer.mu.Unlock()
	return issuer.accepted[v.apps[m.people[0]].session.Pin().String()]
}

// settle repeats check until it passes or longestWait is over, because a list can arrive after its face.
func (v *venue) settle(ctx context.Context, taps []tap) error {
	ctx, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	for {
		if err := v.check(taps); err == nil || !retry.Sleep(ctx, time.Second) {
			return err
		}
	}
}

// check returns an error unless every app shows exactly the friends of the taps, and never received a wrong message.
func (v *venue) check(taps []tap) error {
	want := make([]map[string]string, len(v.wearerIDs))
	for i := range want {
		want[i] = map[string]string{}
	}
	for _, t := range taps {
		a, b := t.people[0], t.people[1]
		want[a][v.wearerIDs[b]], want[b][v.wearerIDs[a]] = cardName(b), cardName(a)
	}
	for i, app := range v.apps {
		app.mu.Lock()
		got, err := app.face.Friends, errors.Join(app.wrong, app.page.checkLists(want[i]))
		app.mu.Unlock()
		if err == nil && got != len(want[i]) {
			err = fmt.Errorf("it shows %d friends, want %d", got, len(want[i]))
		}
		if err != nil {
			return fmt.Errorf("app %d: %w", i, err)
		}
	}
	return nil
}
