//go:build long

package fault

import (
	"cmp"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var (
	beforeTrading = flag.String("before-trading", "", "the pinfold program of 571d9c1, for TestUpgradeToTrading")
	beforePacing  = flag.String("before-pacing", "", "the pinfold program of 7c49fcf, for TestUpgradeToPacing")
)

// releasedCluster runs two of each service from a release, while people tap. The operator forgets to upgrade the second ones.
type releasedCluster struct {
	*harness.Fixture
	t                            *testing.T
	newer, natsURL               string
	tap, rewards, steps, gateway harness.Replica
	forgotten                    []harness.Replica
	traders                      func() (ann, ben eventtest.Trader) // two friends
	load                         *harness.Load
}

func startReleased(t *testing.T, binary string, gatewayFlags ...string) *releasedCluster {
	if binary == "" {
		t.Skip("needs a released program: run make upgrade")
	}
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	eventtest.NoError(t, err)
	t.Cleanup(embedded.Stop)
	c := &releasedCluster{t: t, newer: harness.BuildBinary(t), natsURL: embedded.URL()}
	old := func(service string, args ...string) harness.Replica {
		return harness.NewReplica(t, binary, c.natsURL, service, args...)
	}
	c.tap, c.rewards, c.steps = old("tap"), old("rewards"), old("steps")
	services := []string{"--tap", c.tap.Address, "--rewards", c.rewards.Address, "--steps", c.steps.Address}
	c.gateway = old("gateway", slices.Concat([]string{"--begin"}, gatewayFlags, services)...)
	c.await(c.gateway)
	c.forgotten = []harness.Replica{old("tap"), old("rewards"), old("steps"), old("gateway", append([]string{"--join"}, services...)...)}
	c.await(c.forgotten...)
	conn, err := cmdutil.DialLocal(c.gateway.Address)
	eventtest.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	c.Fixture = harness.FixtureAt(t, conn)
	people := eventtest.People(1001, 1002)
	c.Enrol(t, people...)
	c.Befriend(t, people[0], people[1])
	c.traders = func() (ann, ben eventtest.Trader) {
		return eventtest.AppOf(t, people[0]).Trader(), eventtest.AppOf(t, people[1]).Trader()
	}
	c.load = harness.StartLoad(t, c.Fixture)
	return c
}

func (c *releasedCluster) await(replicas ...harness.Replica) {
	for _, r := range replicas {
		eventtest.NoError(c.t, cmdutil.AwaitServing(c.t.Context(), r.Address))
	}
}

func (c *releasedCluster) startNewer(r harness.Replica) {
	r.Binary = c.newer
	r.Start(c.t)
	c.await(r)
}

func (c *releasedCluster) upgrade(replicas ...harness.Replica) {
	for _, r := range replicas {
		c.load.Measure(c.t, func() {
			r.Stop(c.t)
			c.startNewer(r)
		})
	}
}

// finish checks that the forgotten processes have stopped without harm. It upgrades them, and audits the log and every view.
func (c *releasedCluster) finish() {
	t := c.t
	for _, f := range c.forgotten {
		if f.Service == "tap" || f.Service == "steps" { // they do not read wearers' commands
			c.await(f)
			continue
		}
		const want = "written by a newer version"
		eventtest.Await(t, "the old "+f.Service+" to stop", func() bool { return strings.Contains(harness.ReadText(t, f.Log.Name()), want) })
		if err := f.Cmd.Wait(); f.Cmd.ProcessState.ExitCode() != cmdutil.ExitFailed {
			t.Errorf("the old %s: got %v, want exit code %d", f.Service, err, cmdutil.ExitFailed)
		}
		c.startNewer(f)
	}
	receipts := c.load.Stop()

	nc, err := nats.Connect(c.natsURL)
	eventtest.NoError(t, err)
	defer nc.Close()
	var left harness.StoredState
	for _, r := range append(c.forgotten, c.gateway, c.tap, c.rewards, c.steps) {
		r.Stop(t)
		left.Add(t, r.Data, r.Service)
	}
	slices.SortFunc(left.Checkpoints, func(a, b merkle.Checkpoint) int { return cmp.Compare(a.Size, b.Size) })
	left.Checkpoints = slices.Compact(left.Checkpoints) // both gateways sign the same trees
	harness.VerifyLog(t, harness.OpenGames(t, nc), receipts, left)
}

// TestUpgradeToTrading upgrades a released cluster, and then turns trading on. It upgrades the rewards service last, against the documented
// order.
func TestUpgradeToTrading(t *testing.T) {
	c := startReleased(t, *beforeTrading)
	c.upgrade(c.tap, c.steps, c.gateway)
	ann, ben := c.traders()
	bens := ben.WatchTopics("awards", "editions", "holdings")
	if u := bens("all topics", func(u *gatewayv1.Update) bool { return len(u.GetVersions()) == 3 }); u.GetEditions().GetOn() || u.GetHoldings().GetPacks() != 0 {
		t.Errorf("got %v, want trading off", u)
	}
	_, err := ben.ExportMe(t.Context())
	eventtest.NoError(t, err)
	board := eventtest.NewTradingBoard(t, c.Organiser(t))
	turnOn := board.Edit(eventtest.AddPlaces(0, "Booth"))
	_, err = board.SaveTrading(t.Context(), turnOn)
	eventtest.WantRefused(t, "with an old rewards service", err, codes.FailedPrecondition, "NOT_CONFIGURED")
	if !strings.Contains(fmt.Sprint(err), "upgrade every service first") {
		t.Errorf("got %v, want the remedy", err)
	}

	c.upgrade(c.rewards)
	c.load.Measure(t, func() {
		setup, err := board.SaveTrading(t.Context(), turnOn)
		eventtest.NoError(t, err)
		bens("a pack", func(u *gatewayv1.Update) bool { return u.GetEditions().GetOn() && u.GetHoldings().GetPacks() == 1 })
		pack, place := ann.Pack(1), ben.Visit(setup.GetSigns()[0])
		eventtest.NoError(t, ben.Answer(ann.Offer(ben, pack[0], place.Edition), true))
		bens("the trade", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetTrades()) == 1 })
		ann.WantPins(0, pack[1], pack[2], place)
		ben.WantPins(0, pack[0])
	})
	c.finish()
}

// TestUpgradeToPacing upgrades a cluster whose attendees trade. Old processes keep running until the organiser opts in to pacing.
func TestUpgradeToPacing(t *testing.T) {
	c := startReleased(t, *beforePacing, "--trading", "300")
	ann, ben := c.traders()
	board := eventtest.NewTradingBoard(t, c.Organiser(t))
	sign := board.Save(eventtest.AddPlaces(5, "Booth")).GetSigns()[0]
	pack, place := ann.Pack(1), ben.Visit(sign)
	offer := ann.Offer(ben, pack[0], place.Edition)
	released := board.Get(0).GetEditions()

	c.upgrade(c.tap, c.rewards, c.steps, c.gateway)
	if got := board.Get(0).GetEditions(); !proto.Equal(got, released) {
		t.Errorf("got the editions %v, want the released %v", got, released)
	}
	eventtest.NoError(t, ben.Answer(offer, true))
	edit := board.Edit(eventtest.AddPlaces(5, "Lounge"))
	edit.SetDraw(gatewayv1.Draw_DRAW_WEIGHTED)
	edit.SetReplaceCodes([]uint32{sign.GetEdition()})
	_, err := board.SaveTrading(t.Context(), edit)
	eventtest.NoError(t, err)
	eventtest.NoError(t, ann.WearCopy(t.Context(), eventlog.CopyToProto(place)))
	bens := append(ben.Pack(1), pack[0])
	conn, err := cmdutil.DialLocal(c.forgotten[3].Address)
	eventtest.NoError(t, err)
	defer conn.Close()
	end, _ := c.LogEnd(t)
	ben.At(client.New(conn)).WantPins(end, bens...)
	c.await(c.forgotten...)

	for _, r := range []harness.Replica{c.gateway, c.rewards} { // a rollback is still possible
		r.Stop(t)
		r.Binary = *beforePacing
		r.Start(t)
		c.await(r)
	}
	c.upgrade(c.rewards, c.gateway)
	if worn := ann.Has(end).GetWorn(); eventlog.CopyFromProto(worn) != place {
		t.Errorf("Ann wears %v, want %v", worn, place)
	}

	optIn := board.Edit(func(*gatewayv1.Editions) {})
	optIn.SetDraw(gatewayv1.Draw_DRAW_PACED)
	optIn.SetAttendees(1) // so that an earned pack is sure to hold a rare pin
	c.load.Measure(t, func() {
		setup, err := board.SaveTrading(t.Context(), optIn)
		eventtest.NoError(t, err)
		if booth := setup.GetEditions().GetPlaces()[0]; !booth.GetCertified() || !proto.Equal(booth.GetDesign(), released.GetPlaces()[0].GetDesign()) {
			t.Errorf("got %v, want a certified pin with its released design", booth)
		}
		earned := ann.Pack(2)
		if earned[2].Edition < 110 {
			t.Errorf("got the pack %v, want a rare pin last", earned)
		}
		ann.WantPins(0, append(earned, pack[1], pack[2], place)...)
	})
	c.finish()
}
