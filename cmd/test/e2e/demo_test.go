package e2e

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/testkit/eventtest"
)

// TestDemoLinks uses every link that the demo prints: two attendees join and connect, and the board's token finds them.
func TestDemoLinks(t *testing.T) {
	const proxy = "https://pins.example"
	ctx, stop := context.WithCancel(t.Context())
	gateway, exited := harness.FreeAddress(t), make(chan struct{})
	var output harness.Buffer
	go func() {
		defer close(exited)
		cli.Run(ctx, []string{"demo", "--people", "2", "--days", "1", "--listen", gateway, "--http", "127.0.0.1:0", "--web-origin", proxy}, &output, &output)
	}()
	defer func() { stop(); <-exited }()
	harness.Await(t, "the demo's last message", func() bool {
		select {
		case <-exited:
			t.Fatalf("the demo exited: %s", output.String())
		default:
		}
		return strings.Contains(output.String(), "Ctrl-C")
	})
	links := regexp.MustCompile(`https?://\S+`).FindAllString(output.String(), -1)
	if len(links) != 8 {
		t.Fatalf("got links %q, want two attendees, the wall, the board, the board behind the proxy, the sample attendee, a badge and a sign", links)
	}
	wall, err := url.Parse(links[2])
	if err != nil {
		t.Fatal(err)
	}
	for _, link := range links {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, link, http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		request.URL.Scheme, request.URL.Host = wall.Scheme, wall.Host // as a proxy would, keeping the Host header
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		page, err := io.ReadAll(response.Body)
		if _ = response.Body.Close(); err != nil || response.StatusCode != http.StatusOK || !strings.Contains(string(page), "<title>") {
			t.Errorf("%s: got %s, %v, want a page", link, response.Status, err)
		}
	}

	g, err := cmdutil.CAFlag{}.Dial(gateway)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	var attendees [2]eventtest.App
	for i := range attendees {
		pin := client.NewPin()
		session, err := g.Redeem(ctx, client.NewApp(), client.Redemption{
			Code: links[i], Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
		})
		if err != nil {
			t.Fatalf("%s: %v", links[i], err)
		}
		attendees[i] = eventtest.App{T: t, Device: pin, Session: session}
	}
	ana, ben := attendees[0], attendees[1]
	ana.Accept(ana.WantRequests(ben.Scan(ana.Device.Offer(client.Now())), 1)[0])

	desk := g.Operator(harness.EnrolStaff(t, g.Conn(), links[3]).Bearer)
	harness.Await(t, "the friendship on the board", func() bool {
		found, err := desk.Find(ctx, ben.Device.ID().String())
		if err != nil {
			t.Fatal(err)
		}
		return found.GetFriends() == 1
	})
	if _, err := desk.PinCode(ctx, 0); err != nil {
		t.Errorf("the board cannot issue a join code: %v", err)
	}
	tradeInDemo(t, g, links[5], links[7])
}

// tradeInDemo takes over the sample attendee, who accepts the waiting offer, opens a pack, visits the place and sends offers.
func tradeInDemo(t *testing.T, g *client.Gateway, account, sign string) {
	t.Helper()
	ctx, pin := t.Context(), client.NewPin()
	s, err := g.Redeem(ctx, client.NewApp(), client.Redemption{
		Code: account, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
	eventtest.NoError(t, err)
	h, err := s.Holdings(ctx, s.Seq())
	if err != nil || len(h.GetOffers()) != 1 {
		t.Fatalf("got %v, %v, want one offer", h, err)
	}
	swap, err := s.AcceptOffer(ctx, h.GetOffers()[0].GetId())
	eventtest.NoError(t, err)
	spares, err := s.Spares(ctx, 0)
	if err != nil || len(spares) == 0 {
		t.Fatalf("got %v, %v, want friends with spares", spares, err)
	}
	pins, err := s.OpenPack(ctx, h.GetNextPack())
	eventtest.NoError(t, err)
	visit, err := s.VisitPlace(ctx, sign)
	eventtest.NoError(t, err)

	friend, _ := client.ParseWearerID(spares[0].GetWearer())
	offer, err := s.MakeOffer(ctx, friend, pins[0], spares[0].GetHas()[0])
	eventtest.NoError(t, err)
	other, _ := client.ParseWearerID(spares[len(spares)-1].GetWearer())
	_, err = s.MakeOffer(ctx, other, swap.GetCopy(), visit.GetEdition()) // which no friend has
	eventtest.NoError(t, err)
	harness.Await(t, "the friends' answers", func() bool {
		h, err = s.Holdings(ctx, offer.GetId())
		return err == nil && len(h.GetOffers()) == 0
	})
	if last := h.GetTrades()[len(h.GetTrades())-1]; last.GetId() != offer.GetId() {
		t.Errorf("got the last trade %v, want only the possible swap %v accepted", last, offer)
	}
}

func TestDemo(t *testing.T) {
	code, stdout, stderr := harness.Run(t, "demo", "--exit", "--people", "40", "--listen", "127.0.0.1:0", "--http", "", "--output", "json")
	if code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	if got, want := harness.WithoutTimings(harness.ParseSummary(t, stdout)), harness.Expect(crowd.Synthetic(40, 2, 1)); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if code, _, stderr = harness.Run(t, "demo", "--exit", "--people", "2", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"); code != cmdutil.ExitOK || strings.Contains(stderr, "/#pin=") {
		t.Errorf("exit code %d and %s, want no links to pins that end with it", code, stderr)
	}
}
