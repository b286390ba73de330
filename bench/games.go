package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/platform/retry"
)

const (
	gamesName   = "games"
	gamesUpName = "games-up"
)

// afterWindow is how long the load continues unchanged after the steady window, so that its last taps complete like the others.
const afterWindow = tapLead + 2*time.Second

// gamesScale is the size of a Games day.
type gamesScale struct {
	wearers, apps int           // apps is a multiple of four
	taps          int           // per second, of two halves each
	warm, steady  time.Duration // before the steady window, and of it
	after         time.Duration // the minimum time under load after a disruption
	outage        time.Duration // of the Wi-Fi
}

var (
	wholeGames = gamesScale{wearers: 20_000, apps: 10_000, taps: 165, warm: 5 * time.Second, steady: 30 * time.Second, after: 10 * time.Second, outage: time.Minute}
	shortGames = gamesScale{wearers: 1000, apps: 500, taps: 20, warm: time.Second, steady: 4 * time.Second, after: 2 * time.Second, outage: 3 * time.Second}
)

// withApps scales the wearers and taps to about that many open apps.
func (s gamesScale) withApps(apps int) gamesScale {
	apps = max(apps, shortGames.apps) &^ 3
	s.wearers, s.taps, s.apps = s.wearers*apps/s.apps, s.taps*apps/s.apps, apps
	return s
}

func gamesFigure(label string, u unit, c class) figure {
	return figure{"Games day: " + label, "games: " + label, gamesName, u, c}
}

var (
	gamesMedian   = gamesFigure("last half to both faces, median", millis, synced)
	gamesP99      = gamesFigure("last half to both faces, p99", millis, synced)
	gamesQRMedian = gamesFigure("QR Connect to both faces, median", millis, synced)
	gamesQRP99    = gamesFigure("QR Connect to both faces, p99", millis, synced)
	gamesErrors   = gamesFigure("errors", "", nothing)
	gamesRequests = gamesFigure("requests", perSecond, nothing)
	gamesMemory   = gamesFigure("memory of the larger gateway", mebibytes, nothing)
)

// gamesCPU is the CPU use of a group of processes in the steady window. Two busy cores are 200%.
func gamesCPU(group string) figure { return gamesFigure("CPU, "+group, percent, nothing) }

// gamesMemoryOf is the memory of the largest process in a group, at the end of the steady window.
func gamesMemoryOf(group string) figure {
	if group == "gateways" {
		return gamesMemory
	}
	return gamesFigure("memory, "+group, mebibytes, nothing)
}

// groupOf returns the group of a process: "gateways", "NATS" or the name of a service.
func groupOf(process string) string {
	switch {
	case strings.HasPrefix(process, "gateway"):
		return "gateways"
	case strings.HasPrefix(process, "nats"):
		return "NATS"
	}
	return process
}

// onOneServer returns the same Games day figure as measured on one `pinfold up`.
func (f figure) onOneServer() figure {
	rename := strings.NewReplacer("Games day:", "Games day, one server:", "games:", "games-up:", " of the larger gateway", "", "gateways", "server").Replace
	f.label, f.key, f.by = rename(f.label), rename(f.key), gamesUpName
	return f
}

// gamesDay is a deployment under the load of a venue.
type gamesDay struct {
	name string // of the measurement
	gamesScale
	*deployment
	*venue
	market          *market // nil without trading
	found           figures
	planned, played []meeting
}

// games measures a Games day on a cluster with two gateways, and then the loss of a gateway under the same load.
func (b *bench) games(ctx context.Context) (figures, error) {
	return b.gamesOn(ctx, gamesName, func(ctx context.Context, flags ...string) (*deployment, error) { return b.deploy(ctx, 2, flags...) })
}

// gamesUp measures a Games day on one `pinfold up`, and then restarts and a Wi-Fi outage under the same load.
func (b *bench) gamesUp(ctx context.Context) (figures, error) {
	found, err := b.gamesOn(ctx, gamesUpName, b.deployUp)
	return found.renamed(figure.onOneServer), err
}

// gamesOn measures a busy period of a Games day. It fails if a tap is lost. Each build gets the requests of its own page.
func (b *bench) gamesOn(ctx context.Context, name string, deploy func(context.Context, ...string) (*deployment, error)) (figures, error) {
	g := &gamesDay{name: name, gamesScale: b.scale.games, found: figures{}}
	flags, err := b.enableQRTaps(ctx)
	if err != nil {
		return nil, err
	}
	if g.deployment, err = deploy(ctx, append(flags, "--venue", "127.0.0.0/8")...); err != nil {
		return nil, err
	}
	defer g.close()
	people := newCrew(g.wearers, 0)
	s, err := g.deployment.open(ctx, people)
	if err != nil {
		return nil, err
	}
	defer hangUp(s.phones)
	if g.venue, err = newVenue(ctx, g.deployment, s, people, g.gamesScale.apps); err != nil {
		return nil, err
	}
	if name == tradingName {
		if g.market, err = b.openMarket(ctx, g, s); err != nil {
			return nil, fmt.Errorf("turn trading on: %w", err)
		}
	}
	pairs, next := earlierPairs(len(g.venue.apps))
	taps, err := g.befriend(ctx, s, pairs)
	if err := errors.Join(err, g.writeCards(ctx)); err != nil {
		return nil, err
	}
	chosen := slices.DeleteFunc(slices.Clone(b.disruptions), func(d disruption) bool { return d.cluster != (g.gateways > 1) })
	later := g.outage + time.Duration(len(chosen))*longestWait
	if g.market != nil {
		if err := g.market.collect(ctx); err != nil {
			return nil, err
		}
		chosen, later = nil, 2*(g.warm+g.steady)
	}
	pairs = make([][2]int, g.tapsIn(g.warm+g.steady+2*afterWindow+later))
	for i := range pairs {
		pairs[i] = pairing(len(g.venue.apps), next+i)
	}
	if g.planned, err = g.plan(pairs, true); err != nil {
		return nil, err
	}

	ctx, leave := context.WithCancel(ctx)
	defer leave()
	if err := g.venue.open(ctx); err != nil {
		return nil, err
	}
	if err := g.run(ctx, chosen, b.profiles); err != nil {
		for f, value := range g.found { // the CPU use shows whether the machine was overloaded
			fmt.Fprintf(os.Stderr, "%s: %s\n", f.key, f.unit.text(value))
		}
		return nil, err
	}
	taps = append(taps, tapsOf(g.played)...)
	return g.found, errors.Join(g.settle(ctx, taps), friendsOf(ctx, s, len(g.venue.apps), taps))
}

// enableQRTaps returns the gateway flags for the default rules with QR taps.
func (b *bench) enableQRTaps(ctx context.Context) ([]string, error) {
	text, err := exec.CommandContext(ctx, b.pinfold, "rules", "show", "--output", "json").Output()
	if err != nil {
		return nil, fmt.Errorf("pinfold rules show: %w", err)
	}
	var rules map[string]any
	if err := json.Unmarshal(text, &rules); err != nil {
		return nil, err
	}
	rules["qr_taps"] = true
	if text, err = json.Marshal(rules); err != nil {
		return nil, err
	}
	file := filepath.Join(b.dir, "rules.json")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return nil, err
	}
	if out, err := exec.CommandContext(ctx, b.pinfold, "rules", "check", file).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("enable QR taps, which need release 5f59c00 or later: %w: %s", err, out)
	}
	return []string{"--rules", file}, nil
}

func (g *gamesDay) tapsIn(d time.Duration) int { return int(d.Seconds() * float64(g.taps)) }

// run measures the steady window, and then the recovery from each disruption.
func (g *gamesDay) run(ctx context.Context, chosen []disruption, to profiles) error {
	// Real phones do not pause together, so the generator collects garbage under load only if it reaches 4 GiB.
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(4 << 30))
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	go g.poll(ctx)
	meetings, err := g.underLoad(ctx, func() error {
		defer retry.Sleep(ctx, afterWindow)
		return g.measureSteady(ctx, to)
	})
	if err != nil {
		return err
	}
	g.countErrors("after the steady window")
	g.latencies(meetings[g.tapsIn(g.warm):g.tapsIn(g.warm+g.steady)])
	if g.market != nil {
		return g.market.measure(ctx)
	}
	for _, d := range chosen {
		if err := g.measureRecovery(ctx, d, to); err != nil {
			return err
		}
	}
	return nil
}

// underLoad plays the next taps during a warm-up and the work. It returns them once all faces show them.
func (g *gamesDay) underLoad(ctx context.Context, work func() error) (meetings []meeting, err error) {
	runtime.GC()
	stop := make(chan struct{})
	var playing sync.WaitGroup
	playing.Go(func() { meetings = g.play(ctx, g.planned, time.Now(), g.taps, stop) })
	retry.Sleep(ctx, g.warm)
	err = work()
	close(stop)
	playing.Wait()
	if err != nil {
		return nil, err
	}
	g.planned, g.played = g.planned[len(meetings):], append(g.played, meetings...)
	if _, err := lastOf(ctx, meetings, g.shown); err != nil {
		return nil, fmt.Errorf("a tap did not reach both faces: %w; failed requests: %v", err, g.tally.take().examples)
	}
	return meetings, nil
}

// countErrors resets the tally, adds its errors to gamesErrors, and prints examples of them.
func (g *gamesDay) countErrors(when string) traffic {
	counted := g.tally.take()
	for path, err := range counted.examples {
		fmt.Fprintf(os.Stderr, "games: %s, %s failed: %v\n", when, path, err)
	}
	g.found[gamesErrors] += float64(counted.errors)
	return counted
}

// measureSteady records the errors, CPU use and memory of the steady window.
func (g *gamesDay) measureSteady(ctx context.Context, to profiles) error {
	g.countErrors("before the steady window")
	before, err := g.worked()
	if err != nil {
		return err
	}
	began, profiled := time.Now(), g.profileFor(ctx, to, g.name, g.steady)
	if err := to.ofSelf(g.name+"-generator", func() error { retry.Sleep(ctx, g.steady); return ctx.Err() }); err != nil {
		return err
	}
	after, err := g.worked()
	if err != nil {
		return err
	}
	elapsed := time.Since(began).Seconds()
	for group := range after {
		g.found[gamesCPU(group)] = 100 * (after[group] - before[group]).Seconds() / elapsed
	}
	g.found[gamesRequests] = float64(g.countErrors("in the steady window").requests) / elapsed
	for name, p := range g.processes {
		memory, err := p.memory()
		if err != nil {
			return err
		}
		largest := gamesMemoryOf(groupOf(name))
		g.found[largest] = max(g.found[largest], memory)
	}
	return profiled()
}

// latencies records how long the taps of the steady window took.
func (g *gamesDay) latencies(meetings []meeting) {
	var all, qr spread
	for _, m := range meetings {
		all = append(all, g.shown(m).Sub(g.lastHalfDue(m)))
		if m.qr {
			qr = append(qr, g.shown(m).Sub(m.due))
		}
	}
	g.found[gamesMedian], g.found[gamesP99] = all.at(0.5), all.at(0.99)
	g.found[gamesQRMedian], g.found[gamesQRP99] = qr.at(0.5), qr.at(0.99)
}

// worked returns the CPU time so far of each group of processes.
func (g *gamesDay) worked() (map[string]time.Duration, error) {
	own, err := self().worked()
	groups := map[string]time.Duration{"load generator": own}
	for name, p := range g.processes {
		group := groupOf(name)
		worked, failed := p.worked()
		groups[group], err = groups[group]+worked, errors.Join(err, failed)
	}
	return groups, err
}

// profileFor starts one CPU profile of every process, and returns a function that waits for them.
func (g *gamesDay) profileFor(ctx context.Context, to profiles, name string, d time.Duration) (wait func() error) {
	var all errgroup.Group
	if to == "" {
		return all.Wait
	}
	for process, p := range g.processes {
		all.Go(func() error {
			return to.write(name+"-"+process, func(file io.Writer) error {
				return fetch(ctx, p.at.Admin, fmt.Sprintf("/debug/pprof/profile?seconds=%.0f", d.Seconds()), file)
			})
		})
	}
	return all.Wait
}
