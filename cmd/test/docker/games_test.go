//go:build docker

package docker

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

var (
	gamesWearers = flag.Int("wearers", 400, "wearers of TestGames")
	gamesDay     = flag.Duration("day", 0, "least duration of a day of TestGames, so that a small crowd outlasts the failures")
	released     = flag.String("released", "", "tag of the images from which TestGames upgrades")
)

// TestGames plays a whole Games through the Compose cluster while it upgrades, breaks, backs up and restores that cluster. It compares the
// services' totals and the audit with an independent count, and prints each step's time, memory and disk use. It needs root,
// and saves the containers' logs in build/games.log.
func TestGames(t *testing.T) {
	if *released == "" {
		t.Skip("run make games")
	}
	environment := []string{"COMPOSE_FILE=docker-compose.yml:deploy/games.yml", "TAG=" + *released, "PATIENCE=1200"}
	if *gamesDay == 0 { // on two cores, the default checks would take a fifth of the CPU time
		environment = append(environment, "HEALTH_INTERVAL=20s")
	}
	c := startContainers(t, "pinfold-games", environment...)
	c.environment = append(c.environment, "TAG="+cmp.Or(os.Getenv("TAG"), "latest"))
	g := newGames(t, c)
	t.Cleanup(func() {
		t.Logf("peak memory in MiB / disk use in MB, of the largest replica\n%s", harness.Table(g.table))
		check(t, os.WriteFile("../../../build/games.log", []byte(c.script(t, "compose", "logs", "--no-color")), 0o644))
	})

	g.step("pair the pins", 0, func() { check(t, g.people.LetIn(t.Context())) })
	g.step("turn trading on", 0, g.turnTradingOn)
	g.step("first backup, on the last release", 1, g.backUp)
	g.step("rolling upgrade", 3, g.upgrade)
	g.step("no failure", 2, nil)
	g.step("kill a gateway", 2, func() { g.kill("gateway-1") })
	g.step("kill each NATS server in turn", 3, func() { g.kill("nats-1", "nats-2", "nats-3") })
	g.step("rebuild a tap replica", 3, g.rebuild)
	g.step("backup", 2, g.backUp)
	g.step("last backup", 0, g.backUp)
	g.step("lose the log, restore it and start", 0, g.restore)
	g.step("after the restore", 1, nil)
	g.step("compare the totals", 0, g.compare)
	g.step("audit", 0, g.audit)
}

// games is the state of TestGames.
type games struct {
	*containers
	t        *testing.T
	contacts crowd.Contacts
	people   *crowd.Crowd
	ledger   *harness.Ledger
	meter    *meter

	answered atomic.Int64
	days     int           // played so far
	summary  crowd.Summary // after the last of them
	table    [][]string
}

func newGames(t *testing.T, c *containers) *games {
	g := &games{containers: c, t: t, contacts: gamesContacts(*gamesWearers, testseed.Default()), meter: startMeter(t, c)}
	g.table = [][]string{append([]string{"step", "took", "days", "with them", "facts"}, meteredKinds...)}
	gateways, token := c.dial(t)
	config := crowd.Config{
		Gateway: gateways.Conn(), Operator: client.TokenFile(token), Contacts: g.contacts, Seed: testseed.Default(), Cards: true,
		Batch: 24, Shares: &crowd.Shares{Packs: 0.1, Trades: 0.05}, Progress: func(int, int) { g.answered.Add(1) },
	}
	if *gamesDay > 0 {
		config.Speed = float64(wakingHours) / float64(*gamesDay)
	}
	g.ledger = harness.NewLedger(t, &config)
	g.people = crowd.New(config)
	return g
}

// step plays some days, and runs do once their uploads have begun. It adds a row to the table when both have finished.
func (g *games) step(name string, days int, do func()) {
	began, before, played := time.Now(), g.answered.Load(), make(chan error, 1)
	go func() { played <- g.play(days) }()
	took, span := "", ""
	for g.answered.Load() == before && len(played) == 0 {
		<-time.After(10 * time.Millisecond)
	}
	if do != nil {
		start := time.Now()
		do()
		took = harness.Seconds(time.Since(start))
	}
	check(g.t, <-played)
	if days > 0 {
		span = fmt.Sprintf("%d-%d", g.days-days+1, g.days)
	}
	row := append([]string{name, took, span, harness.Seconds(time.Since(began)), fmt.Sprint(g.facts())}, g.meter.read(g.t)...)
	g.t.Log(strings.Join(row, " | "))
	g.table = append(g.table, row)
}

func (g *games) play(days int) (err error) {
	for range days {
		if g.summary, err = g.people.PlayDay(g.t.Context(), g.days); err != nil {
			return fmt.Errorf("day %d: %w", g.days+1, err)
		}
		if g.days++; g.summary.NotAdmitted > 0 {
			return fmt.Errorf("day %d: the gateways refused %d statements", g.days, g.summary.NotAdmitted)
		}
	}
	return nil
}

// facts returns the length of the log.
func (g *games) facts() uint64 {
	var outcomes *tapv1.GetOutcomesResponse
	check(g.t, client.Persist(g.t.Context(), func(ctx context.Context) (err error) {
		outcomes, err = gatewayv1.NewGatewayServiceClient(g.people.Session(0)).GetOutcomes(ctx, &tapv1.GetOutcomesRequest{})
		return err
	}, nil))
	return outcomes.GetSeq()
}

func (g *games) backUp() { g.script(g.t, "compose", "run", "-T", "--rm", "--no-deps", "backup") }

// upgrade replaces one container at a time, in the order of docs/operations/upgrade.md.
func (g *games) upgrade() {
	for _, service := range strings.Fields("turn-cards turn-tokens nats-1 nats-2 nats-3 tap-1 tap-2 rewards-1 rewards-2 steps-1 steps-2 gateway-1 gateway-2") {
		g.script(g.t, "compose", "up", "--detach", "--no-build", "--no-deps", service)
		g.script(g.t, "wait", service)
		if running := docker(g.t, "inspect", "--format", "{{.Config.Image}}", g.container(g.t, service)); strings.HasSuffix(running, *released) {
			g.t.Fatalf("%s still runs %s", service, running)
		}
	}
}

// turnTradingOn saves the default series. It lifts the daily limit on packs, which counts real days.
func (g *games) turnTradingOn() {
	board := eventtest.NewTradingBoard(g.t, g.organiser(g.t))
	setup := board.Get(uint32(g.contacts.People))
	setup.GetEditions().SetOn(true)
	setup.GetEditions().SetPacksPerDay(99)
	_, err := board.SaveTrading(g.t.Context(), gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build())
	check(g.t, err)
}

// kill kills one container after another, and starts each again.
func (g *games) kill(services ...string) {
	for _, service := range services {
		id := g.container(g.t, service)
		docker(g.t, "kill", id)
		<-time.After(held)
		docker(g.t, "start", id)
		g.script(g.t, "wait", service)
	}
}

func (g *games) rebuild() {
	replica := &target{service: "tap-2", id: g.container(g.t, "tap-2")}
	docker(g.t, "stop", replica.id)
	check(g.t, os.Remove(replica.view(g.t)))
	docker(g.t, "start", replica.id)
	g.script(g.t, "wait", replica.service)
}

// restore destroys the NATS servers with their volumes, and restores the last backup.
func (g *games) restore() {
	for _, server := range []string{"nats-1", "nats-2", "nats-3"} {
		docker(g.t, "rm", "--force", g.container(g.t, server))
		docker(g.t, "volume", "rm", g.name+"_"+server)
	}
	g.t.Log(g.script(g.t, "restore"))
	for _, replica := range strings.Fields("tap-1 tap-2 rewards-1 rewards-2 steps-1 steps-2") {
		if said := docker(g.t, "logs", g.container(g.t, replica)); strings.Contains(said, "the log was restored: rebuilding") {
			g.t.Errorf("%s rebuilt its view instead of using the restored one", replica)
		}
	}
}

// compare checks the services' friendships, awards, steps and trading pins.
func (g *games) compare() {
	got := g.summary
	got.Taps, got.Trading = len(g.contacts.Encounters), crowd.Trading{} // those cover only the last day
	harness.WantSummary(g.t, got, harness.Expect(g.contacts))
	checkSteps(g.t, g.people, g.contacts, g.facts())
	g.ledger.CheckHoldings(g.t, g.people)
}

func (g *games) audit() {
	var got audit.Report
	printed := g.script(g.t, "compose", "run", "-T", "--rm", "--no-deps", "--entrypoint", "pinfold", "backup",
		"audit", "verify", "--nats=nats://nats-1:4222,nats://nats-2:4222,nats://nats-3:4222", "--scratch=/data", "--output=json")
	check(g.t, json.Unmarshal([]byte(printed), &got))
	want, traded := harness.Expect(g.contacts), g.ledger.Counts()
	if got.Verdict != audit.Clean || got.Halves != want.Halves+g.summary.Duplicates || got.Friendships != want.Friendships ||
		got.Backgrounds != want.Backgrounds || got.Medals != want.Medals.Bronze+want.Medals.Silver+want.Medals.Gold ||
		traded.Trades == 0 || got.Trading == nil || *got.Trading != (audit.TradingTotals{Copies: uint64(traded.Copies), Trades: uint64(traded.Trades)}) {
		g.t.Errorf("got the audit %s, want a clean one with %+v and %+v", printed, want, traded)
	}
	g.t.Logf("%d facts: %d taps, %d step statements, %d friendships, %d medals, %d packs, %d trades",
		got.Facts, want.Taps, len(g.contacts.Walks), got.Friendships, got.Medals, traded.Packs, traded.Trades)
}
