package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinfold/internal/platform/retry"
)

// disruption is an event after which many apps reconnect at once.
type disruption struct {
	name    string // in -disruptions and in the names of profiles
	label   string // in the figures
	cluster bool   // it needs a second gateway; the others run on one server
	// prepare marks the affected apps as down, and returns the action from which the recovery is timed.
	prepare func(*gamesDay, context.Context) (strike func() error)
}

var (
	gatewayKilled = disruption{"failover", "gateway killed", true, (*gamesDay).killGateway}
	serverKilled  = disruption{"kill", "killed", false, (*gamesDay).killServer}
	serverStopped = disruption{"restart", "graceful restart", false, (*gamesDay).restartServer}
	wifiReturns   = disruption{"wifi", "Wi-Fi returns", false, (*gamesDay).cutWiFi}

	disruptions = []disruption{gatewayKilled, serverKilled, serverStopped, wifiReturns}
)

// chooseDisruptions returns the disruptions in a comma-separated list, or all if it is empty.
func chooseDisruptions(names string) (chosen []disruption, err error) {
	if names == "" {
		return disruptions, nil
	}
	if names == "none" {
		return nil, nil
	}
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(disruptions, func(d disruption) bool { return d.name == name })
		if i < 0 {
			return nil, fmt.Errorf("-disruptions %s: want failover, kill, restart or wifi, or only none", name)
		}
		chosen = append(chosen, disruptions[i])
	}
	return chosen, nil
}

func (d disruption) figure(label string, u unit, c class) figure {
	return gamesFigure(d.label+", "+label, u, c)
}

func (d disruption) untilLive() figure    { return d.figure("until every app is live", " s", nothing) }
func (d disruption) slowestTap() figure   { return d.figure("slowest tap", " s", synced) }
func (d disruption) failures() figure     { return d.figure("failed attempts", "", nothing) }
func (d disruption) generatorCPU() figure { return d.figure("CPU, load generator", percent, nothing) }

func (d disruption) memory() figure {
	if d.cluster {
		return d.figure("memory of the other", mebibytes, nothing)
	}
	return d.figure("memory afterwards", mebibytes, nothing)
}

// measureRecovery causes a disruption under load. Taps continue until every app is live, and it returns when the faces show them all.
func (g *gamesDay) measureRecovery(ctx context.Context, d disruption, to profiles) error {
	var struck time.Time
	var workedBefore time.Duration
	meetings, err := g.underLoad(ctx, func() (err error) {
		g.countErrors("before " + d.name)
		strike := d.prepare(g, ctx)
		if workedBefore, err = self().worked(); err != nil {
			return err
		}
		struck = time.Now()
		if err := strike(); err != nil {
			return err
		}
		profiled := g.profileFor(ctx, to, d.name, g.after)
		retry.Sleep(ctx, g.after)
		last, err := lastOf(ctx, g.venue.apps, (*companion).live)
		if err != nil {
			return fmt.Errorf("an app is not live: %w; failed requests: %v", err, g.tally.take().examples)
		}
		g.found[d.untilLive()] = last.Sub(struck).Seconds()
		return profiled()
	})
	if err != nil {
		return fmt.Errorf("%s: %w", d.label, err)
	}
	worked, err := self().worked()
	if err != nil {
		return err
	}
	g.found[d.generatorCPU()] = 100 * (worked - workedBefore).Seconds() / time.Since(struck).Seconds()
	for _, m := range meetings { // a tap without a network is timed from the network's return
		shown := g.shown(m)
		g.found[d.slowestTap()] = max(g.found[d.slowestTap()], min(shown.Sub(m.due), shown.Sub(struck)).Seconds())
	}
	g.found[d.failures()] = float64(g.tally.take().errors)
	g.found[d.memory()], err = g.processes[gatewayName(0)].memory()
	return err
}

// markDown makes the apps of a gateway count as not live until they have reconnected.
func (g *gamesDay) markDown(gateway int) {
	for _, app := range g.venue.apps {
		if strings.HasPrefix(app.gateways[0], gatewayHost(gateway)+":") {
			app.markDown()
		}
	}
}

func (g *gamesDay) killGateway(context.Context) func() error {
	g.markDown(1)
	return func() error {
		g.kill(gatewayName(1))
		return nil
	}
}

func (g *gamesDay) killServer(context.Context) func() error {
	g.markDown(0)
	return func() error {
		g.kill(gatewayName(0))
		return g.startAgain()
	}
}

func (g *gamesDay) restartServer(context.Context) func() error {
	g.markDown(0)
	return func() error {
		if err := g.processes[gatewayName(0)].stop(); err != nil {
			return fmt.Errorf("stop pinfold up: %w", err)
		}
		return g.startAgain()
	}
}

// cutWiFi takes every app offline, and waits for the outage to pass. People keep tapping meanwhile.
func (g *gamesDay) cutWiFi(ctx context.Context) func() error {
	var restores []func()
	for _, app := range g.venue.apps {
		restores = append(restores, app.goOffline())
	}
	retry.Sleep(ctx, g.outage)
	g.markDown(0)
	return func() error {
		for _, restore := range restores {
			restore()
		}
		return nil
	}
}
