//go:build browser

package browser

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// pacedEvent is a new event with the default trading settings and one place. Its clock runs in the past, because the log's time cannot
// pass the real one.
type pacedEvent struct {
	*harness.Fixture
	t             *testing.T
	browser       context.Context //nolint:containedctx // it is the browser
	host, sign    string
	days          int
	opens, closes time.Time
	behind        atomic.Int64       // how far the clock is behind, as a duration
	crowd         []*client.Attendee // the people who use the API
}

// startPacedEvent starts an hour before the opening. The event opens at 18:00, and closes at 23:00 on its last day.
func startPacedEvent(t *testing.T, people, days int) *pacedEvent {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 8*harness.Timeout)
	t.Cleanup(cancel)
	e := &pacedEvent{t: t, host: harness.FreeAddress(t), days: days}
	year, month, day := time.Now().Date()
	e.opens = time.Date(year, month, day-days-1, 18, 0, 0, 0, time.FixedZone("Tokyo", 9*3600))
	e.closes = e.opens.AddDate(0, 0, days-1).Add(5 * time.Hour)
	e.behind.Store(int64(time.Since(e.opens) + time.Hour))
	now := func() time.Time { return time.Now().Add(-time.Duration(e.behind.Load())) }
	rules := qrRules(t, fmt.Sprintf(`, "opens": %q, "closes": %q`, e.opens.Format(time.RFC3339), e.closes.Format(time.RFC3339)))
	harness.WriteFile(t, rules, strings.Replace(harness.ReadText(t, rules), `"friends_per_background": 1`, `"friends_per_background": 5`, 1))
	e.Fixture = harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) {
		c.HTTP, c.GuestPins, c.Rules, c.Trading = e.host, 1000, cmdutil.RulesFile(rules), servecmd.Trading(fmt.Sprint(people))
		c.Now = func() client.UnixMilli { return client.UnixMilli(now().UnixMilli()) }
	})
	e.Now = now
	e.Desk = e.OperatorWith(t, "register")
	e.addPlace()
	for i := range people - 2 {
		person, err := client.Join(ctx, filepath.Join(t.TempDir(), "account"), "http://"+e.host+"/"+pinLink(ctx, e.Fixture, t))
		eventtest.NoError(t, err)
		t.Cleanup(func() { _ = person.Close() })
		eventtest.NoError(t, person.ShareName(ctx, fmt.Sprint("Guest ", i+1)))
		e.crowd = append(e.crowd, person)
	}
	e.browser = startBrowser(ctx, t)
	return e
}

func (e *pacedEvent) addPlace() {
	e.t.Helper()
	organiser := gatewayv1.NewOrganiserServiceClient(e.Organiser(e.t))
	setup, err := organiser.GetTrading(e.t.Context(), &gatewayv1.GetTradingRequest{})
	eventtest.NoError(e.t, err)
	setup.GetEditions().SetPlaces([]*gatewayv1.Edition{gatewayv1.Edition_builder{Name: "Robot booth"}.Build()})
	setup, err = organiser.SaveTrading(e.t.Context(), gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build())
	eventtest.NoError(e.t, err)
	e.sign = "#place=" + setup.GetSigns()[0].GetCode()
}

// advance moves the gateway's clock and the log's time forward, and reopens the pages.
func (e *pacedEvent) advance(to time.Time, players ...player) {
	e.t.Helper()
	e.behind.Store(int64(time.Since(to)))
	_, _, err := e.OperatorWith(e.t, "direct").CorrectTime(e.t.Context(), client.UnixMilli(to.UnixMilli()))
	eventtest.NoError(e.t, err)
	for _, p := range players {
		p.open("#tap")
	}
}

// mingle has each person of the crowd meet another one, and open their packs.
func (e *pacedEvent) mingle(distance int) {
	e.t.Helper()
	ctx := e.browser
	for i, person := range e.crowd {
		other := e.crowd[(i+distance)%len(e.crowd)]
		eventtest.NoError(e.t, person.Connect(ctx, other.QRLink()))
		for state, err := range other.Updates(ctx) {
			eventtest.NoError(e.t, err)
			if len(state.Requests) > 0 {
				eventtest.NoError(e.t, other.AcceptAll(ctx, state))
				break
			}
		}
	}
	for _, person := range e.crowd {
		holdings, err := person.Holdings(ctx)
		eventtest.NoError(e.t, err)
		for i := range min(holdings.GetPacks(), holdings.GetPacksLeftToday()) {
			_, err := person.OpenPack(ctx, holdings.GetNextPack()+i)
			eventtest.NoError(e.t, err)
		}
	}
}

// offerGift has someone of the crowd meet the player, and offer a copy of an edition. It reports whether anyone had one.
func (e *pacedEvent) offerGift(p player, edition uint32) bool {
	e.t.Helper()
	for _, person := range e.crowd {
		holdings, err := person.Holdings(e.browser)
		eventtest.NoError(e.t, err)
		at := slices.IndexFunc(holdings.GetCopies(), func(c *logv1.Copy) bool { return c.GetEdition() == edition })
		if at < 0 || len(holdings.GetOffers()) > 0 {
			continue
		}
		e.meet(p, person)
		_, err = person.MakeOffer(e.browser, p.wearer, holdings.GetCopies()[at], 0)
		eventtest.NoError(e.t, err)
		return true
	}
	return false
}

// meet has someone of the crowd scan the player's code, unless they are friends.
func (e *pacedEvent) meet(p player, person *client.Attendee) {
	e.t.Helper()
	if !p.friends[person] {
		p.friends[person] = true
		eventtest.NoError(e.t, person.Connect(e.browser, p.scan()))
		p.hasFriends(len(p.friends))
	}
}

// player is an attendee with a browser profile on a small phone.
type player struct {
	guest
	prefix  string // of screenshots
	wearer  client.WearerID
	friends map[any]bool
	screens map[string][]byte // with -pictures
}

func (e *pacedEvent) newPlayer(lang, name string) player {
	e.t.Helper()
	p := player{prefix: fmt.Sprintf("%dd-%s-", e.days, name), friends: map[any]bool{}, screens: map[string][]byte{}}
	p.guest = look{lang, 360, "light"}.visit(e.browser, e.t, e.host, pinLink(e.browser, e.Fixture, e.t))
	eventtest.NoError(e.t, chromedp.Do(p.ctx, chromedp.EmulateViewport(360, 640)))
	p.press("redeem.CODE_KIND_JOIN.action")
	p.introduce(name, strings.ToLower(name)+"@example.org")
	p.until(usable(`nav [href="#collection"][data-badge]`, "true"))
	var err error
	p.wearer, err = fact.ParseWearerID(poll[string](p.visitor, `import("/web/companion/model/keepsakes.js").then(m => m.keepsakesIn(0)).then(all => all[0]?.wearer)`))
	eventtest.NoError(e.t, err)
	return p
}

// check checks a screen's layout, and saves a screenshot with -shots.
func (p player) check(screen string) {
	p.Helper()
	p.finishAnimations()
	p.checkLayout(p.prefix + screen)
	if *pictures != "" {
		p.screens[screen] = p.screenshot()
	}
}
