// Package simcmd implements the commands that simulate wearers, pins and phones: demo, try, crowd, pin and bridge.
package simcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/crowd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// DemoCommand is "pinfold demo".
type DemoCommand struct {
	Data  string `help:"Data directory. The default is a temporary directory that is removed on exit." type:"path" placeholder:"DIR"`
	Games string `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
	Exit  bool   `help:"Exit when the simulation has finished. Without this flag, --trading is on by default."`
	Admin string `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this address. Disabled by default."`

	Pins       bool   `help:"Also run two emulated pins, and open a page with their displays and buttons. 'make pins' builds the firmware and runs the demo with this flag."`
	PinsListen string `help:"Loopback address of the page for --pins, such as 127.0.0.1:7481. Port 0 chooses a free port." default:"127.0.0.1:0"`
	Firmware   string `help:"Native firmware file for --pins. The default is the firmware that you built in the Pinfold repository." type:"path" placeholder:"FILE"`

	servecmd.GatewayFlags
	crowdFlags
}

// demoGuests is how many software pins a demo takes.
const demoGuests = 100

// The showcase, the sample guests and the crowd use different ranges of [crowd.Name], so that the guest list has no accidental namesakes.
const firstGuestName, firstCrowdName = 100, 200

// errDone ends up when the demo is over.
var errDone = errors.New("the demo is over")

// Validate implements kong.Validatable.
func (c *DemoCommand) Validate() error {
	if c.Pins && (c.Exit || c.HTTP == "") {
		return errors.New("--pins needs the demo's pages to stay open: omit --exit, and do not pass an empty --http")
	}
	return c.crowdFlags.Validate()
}

func (c *DemoCommand) Run(s *cmdutil.Env) (err error) {
	contacts, err := c.contacts()
	if err != nil {
		return err
	}
	var pins *demoPins
	if c.Pins { // first, so that missing firmware or a busy port is reported before the simulation
		if pins, err = startPins(s.Ctx, c.Firmware, c.PinsListen); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, pins.stop()) }()
	}
	up := servecmd.UpCommand{
		StoreFlags: servecmd.StoreFlags{Data: c.Data, Games: c.Games}, GatewayFlags: c.GatewayFlags,
		Admin: c.Admin,
	}
	if up.GuestPins == 0 {
		up.GuestPins = demoGuests
	}
	if up.Trading == "" && !c.Exit {
		up.Trading = servecmd.Trading(strconv.Itoa(demoAttendees(contacts.People)))
	}
	if up.PublicURL == "" {
		up.PublicURL = c.defaultURL()
	}
	if up.Data == "" {
		if up.Data, err = os.MkdirTemp("", "pinfold-demo-"); err != nil {
			return err
		}
		defer os.RemoveAll(up.Data)
	}
	if up.Branding == "" && !c.Exit {
		if up.Branding, err = writeDemoBranding(up.Data); err != nil {
			return err
		}
	}
	log := &heldLog{to: s.Stderr}
	defer log.release()
	err = up.Serve(s.Ctx, cmdutil.WarningLogger(log), func(ctx context.Context, at servecmd.Addresses) error {
		if !c.Exit {
			if err := c.printLinks(ctx, s, at); err != nil {
				return err
			}
			if err := c.prepareCrowd(ctx, at); err != nil {
				return err
			}
		}
		summary, err := c.show(ctx, s, at, contacts)
		log.release()
		if err != nil {
			return err
		}
		if err := printSummary(s, summary); err != nil {
			return err
		}
		if c.Exit {
			return errDone
		}
		return c.stay(ctx, s, at, pins)
	})
	if errors.Is(err, errDone) {
		return nil
	}
	return err
}

// prepareCrowd makes the crowd part of the event that the visitor sees: its people are guests and team members, and met recently.
func (c *DemoCommand) prepareCrowd(ctx context.Context, at servecmd.Addresses) error {
	c.invited, c.firstName = !c.Nameless, firstCrowdName
	if c.Data != "" || c.Contacts != "" { // with other dates, each day's run would add another crowd to the directory
		return nil
	}
	g, err := cmdutil.CAFlag{}.Dial(at.Gateway)
	if err != nil {
		return err
	}
	defer g.Close()
	now, err := eventTime(ctx, g)
	c.start = crowd.RecentStart(now, c.Days)
	return err
}

// stay prints what to try next, and plays the showcase's other attendees until the context ends. The showcase follows the crowd, so
// the summary counts only the crowd. It also serves the emulated pins, unless pins is nil.
func (c *DemoCommand) stay(ctx context.Context, s *cmdutil.Env, at servecmd.Addresses, pins *demoPins) error {
	g, err := cmdutil.CAFlag{}.Dial(at.Gateway)
	if err != nil {
		return err
	}
	defer g.Close()
	report := func(err error) {
		if err != nil && ctx.Err() == nil { // custom rules may forbid taps, but the rest of the demo works
			fmt.Fprintf(s.Stderr, "\nThe sample attendees are unavailable: %v\n", err)
		}
	}
	origin, desk := cmp.Or(at.URL, "http://"+at.HTTP), g.Operator(sync.OnceValues(func() (string, error) { return c.boardToken(at) }))
	var sample *showcase
	if at.HTTP != "" {
		sample, err = newShowcase(ctx, g, desk)
		report(err)
	}
	if sample != nil {
		sign, err := addPlaces(ctx, c.staff(g, at, true))
		if sign != "" {
			err = sample.deal(ctx)
		}
		if err != nil && ctx.Err() == nil {
			fmt.Fprintf(s.Stderr, "\nThe sample trading pins are unavailable: %v\n", err)
		}
		fmt.Fprintf(s.Stderr, showcaseLinks, origin, sample.code, sample.greeterBadge.Link(origin), sample.host.name, showcaseFriends, sample.greeter.name)
		if sign != "" && err == nil {
			fmt.Fprintf(s.Stderr, tradingLinks, origin, sample.host.name, sign)
		}
	}
	fmt.Fprintf(s.Stderr, whatNext, at.Gateway, at.Token)
	group, ctx := errgroup.WithContext(ctx)
	if pins != nil {
		pins.origin = origin
		group.Go(func() error { return pins.serve(ctx, s, g, desk, sample) })
	}
	if sample != nil {
		var others errgroup.Group
		others.Go(func() error { report(c.addGuests(ctx, g, at)); return nil })
		others.Go(func() error { return sample.ask(ctx) })
		others.Go(func() error { return sample.greet(ctx) })
		for _, a := range sample.others() {
			others.Go(func() error { a.answerOffers(ctx); return nil })
		}
		report(others.Wait())
	}
	return group.Wait()
}

// whatNext tells a newcomer what to try once the crowd has gone home.
const whatNext = `
The gateway is listening at %[1]s until you press Ctrl-C. In another terminal, try:

  export PINFOLD_TOKEN=%[2]s
  pinfold try --gateway %[1]s                  tap two new pins and show the results
  pinfold crowd --gateway %[1]s --phones real  simulate a crowd with unreliable phones
  grpcurl -plaintext %[1]s list                list the API services (see docs/guides/apps.md)

If pinfold is not installed, use go run ./cmd/pinfold instead.
`

// show lets the crowd meet and shows how.
func (c *DemoCommand) show(ctx context.Context, s *cmdutil.Env, at servecmd.Addresses, contacts crowd.Contacts) (crowd.Summary, error) {
	conn, err := cmdutil.DialLocal(at.Gateway)
	if err != nil {
		return crowd.Summary{}, err
	}
	defer conn.Close()
	fmt.Fprintf(s.Stderr, "All services are running. Simulating %d people with pins.\n\n", contacts.People)
	picture := &show{gateway: gatewayv1.NewGatewayServiceClient(conn), w: s.Stderr, began: time.Now(), start: c.start}
	picture.people.Store(int64(contacts.People))
	if s.IsTerminal() && s.Output == "table" && os.Getenv("TERM") != "dumb" {
		picture.size, picture.w = s.TerminalSize, s.Screen
	}
	showing, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() { defer close(ended); picture.run(showing) }()
	summary, err := play(ctx, s, at.Gateway, cmdutil.CAFlag{}, at.Token, contacts, c.crowdFlags, picture, nil)
	cancel()
	<-ended
	if err == nil {
		picture.end(ctx)
		fmt.Fprintln(s.Stderr)
	}
	return summary, err
}
