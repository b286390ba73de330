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

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var beforeTrading = flag.String("before-trading", "", "the pinfold program of 571d9c1, for TestUpgradeToTrading")

// TestUpgradeToTrading upgrades a released cluster while people tap, and then turns trading on. It upgrades the rewards service last, against
// the documented order. Old processes that were forgotten must stop without harm.
func TestUpgradeToTrading(t *testing.T) {
	if *beforeTrading == "" {
		t.Skip("needs -before-trading: run make upgrade")
	}
	newer := harness.BuildBinary(t)
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	eventtest.NoError(t, err)
	defer embedded.Stop()
	old := func(service string, args ...string) harness.Replica {
		return harness.NewReplica(t, *beforeTrading, embedded.URL(), service, args...)
	}
	serves := func(r harness.Replica) { eventtest.NoError(t, cmdutil.AwaitServing(t.Context(), r.Address)) }
	startNewer := func(r harness.Replica) { r.Binary = newer; r.Start(t); serves(r) }
	upgrade := func(r harness.Replica) { r.Stop(t); startNewer(r) }

	tap, rewards, steps := old("tap"), old("rewards"), old("steps")
	services := []string{"--tap", tap.Address, "--rewards", rewards.Address, "--steps", steps.Address}
	gateway := old("gateway", append([]string{"--begin"}, services...)...)
	serves(gateway)
	forgotten := []harness.Replica{old("tap"), old("rewards"), old("steps"), old("gateway", append([]string{"--join"}, services...)...)}
	for _, f := range forgotten {
		serves(f)
	}
	conn, err := cmdutil.DialLocal(gateway.Address)
	eventtest.NoError(t, err)
	defer conn.Close()
	w, people := harness.FixtureAt(t, conn), eventtest.People(1001, 1002)
	w.Enrol(t, people...)
	w.Befriend(t, people[0], people[1])
	load := harness.StartLoad(t, w)
	for _, r := range []harness.Replica{tap, steps, gateway} {
		load.Measure(t, func() { upgrade(r) })
	}

	ann, ben := eventtest.AppOf(t, people[0]).Trader(), eventtest.AppOf(t, people[1]).Trader()
	bens := ben.WatchTopics("awards", "editions", "holdings")
	if u := bens("all topics", func(u *gatewayv1.Update) bool { return len(u.GetVersions()) == 3 }); u.GetEditions().GetOn() || u.GetHoldings().GetPacks() != 0 {
		t.Errorf("got %v, want trading off", u)
	}
	_, err = ben.ExportMe(t.Context())
	eventtest.NoError(t, err)
	board := eventtest.NewTradingBoard(t, w.Organiser(t))
	turnOn := board.Edit(eventtest.AddPlaces(0, "Booth"))
	_, err = board.SaveTrading(t.Context(), turnOn)
	eventtest.WantRefused(t, "with an old rewards service", err, codes.FailedPrecondition, "NOT_CONFIGURED")
	if !strings.Contains(fmt.Sprint(err), "upgrade every service first") {
		t.Errorf("got %v, want the remedy", err)
	}

	load.Measure(t, func() { upgrade(rewards) })
	load.Measure(t, func() {
		setup, err := board.SaveTrading(t.Context(), turnOn)
		eventtest.NoError(t, err)
		bens("a pack", func(u *gatewayv1.Update) bool { return u.GetEditions().GetOn() && u.GetHoldings().GetPacks() == 1 })
		pack, place := ann.Pack(1), ben.Visit(setup.GetSigns()[0])
		eventtest.NoError(t, ben.Answer(ann.Offer(ben, pack[0], place.Edition), true))
		bens("the trade", func(u *gatewayv1.Update) bool { return len(u.GetHoldings().GetTrades()) == 1 })
		ann.WantPins(0, pack[1], pack[2], place)
		ben.WantPins(0, pack[0])
	})
	for _, f := range forgotten {
		if f.Service == "tap" || f.Service == "steps" { // they do not read wearers' commands
			serves(f)
			continue
		}
		const want = "written by a newer version"
		eventtest.Await(t, "the old "+f.Service+" to stop", func() bool { return strings.Contains(harness.ReadText(t, f.Log.Name()), want) })
		if err := f.Cmd.Wait(); f.Cmd.ProcessState.ExitCode() != cmdutil.ExitFailed {
			t.Errorf("the old %s: got %v, want exit code %d", f.Service, err, cmdutil.ExitFailed)
		}
		startNewer(f)
	}
	receipts := load.Stop()

	nc, err := nats.Connect(embedded.URL())
	eventtest.NoError(t, err)
	defer nc.Close()
	var left harness.StoredState
	for _, r := range append(forgotten, gateway, tap, rewards, steps) {
		r.Stop(t)
		left.Add(t, r.Data, r.Service)
	}
	slices.SortFunc(left.Checkpoints, func(a, b merkle.Checkpoint) int { return cmp.Compare(a.Size, b.Size) })
	left.Checkpoints = slices.Compact(left.Checkpoints) // both gateways sign the same trees
	harness.VerifyLog(t, harness.OpenGames(t, nc), receipts, left)
}
