package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const tradingName = "trading"

const (
	// lateSeries is how many default series a Games of 17 days has.
	lateSeries = 5
	// lateCopies is the collection of a wearer who opens the default three packs on each of those days.
	lateCopies = 153
	// maxCopies needs no more packs than the earlier taps earn for every app.
	maxCopies = 25 * rules.MaxPackSize
)

var defaultPacks = rules.DefaultEditions(fact.Rules{}, 0).Packs

func tradingFigure(label string, u unit, c class) figure {
	return figure{"Trading: " + label, "trading: " + label, tradingName, u, c}
}

// withTrading returns the same Games day figure as measured on one server with trading.
func (f figure) withTrading() figure {
	if f.by == tradingName {
		return f
	}
	f = f.onOneServer()
	rename := strings.NewReplacer("Games day, one server:", "Trading:", "games-up:", "trading:").Replace
	f.label, f.key, f.by = rename(f.label), rename(f.key), tradingName
	return f
}

// market adds trading to a Games day.
type market struct {
	*gamesDay
	packs     int                // that each app opens beforehand
	opened    map[*companion]int // packs since then
	organiser gatewayv1.OrganiserServiceClient
	deals     []*deal // by tap
}

// trading measures the load of games-up with packs and trades, and then the list of spares and a crowd at one sign under that load.
func (b *bench) trading(ctx context.Context) (figures, error) {
	found, err := b.gamesOn(ctx, tradingName, b.deployUp)
	return found.renamed(figure.withTrading), err
}

// openMarket turns trading on, with the largest packs. Call it before the earlier taps, so that they earn packs.
func (b *bench) openMarket(ctx context.Context, g *gamesDay, s *service) (*market, error) {
	create := exec.CommandContext(ctx, b.pinfold, "admin", "token", "--data", filepath.Join(g.dir, "data"), "--role", "register", "--organiser", "--name", "bench")
	var log strings.Builder
	create.Stderr = &log
	token, err := create.Output()
	if err != nil {
		return nil, fmt.Errorf("pinfold admin token: %w: %s", err, &log)
	}
	operator := client.New(s.phones[0]).Operator(func() (string, error) { return strings.TrimSpace(string(token)), nil })
	k := &market{
		gamesDay: g, packs: (b.copies + rules.MaxPackSize - 1) / rules.MaxPackSize, opened: map[*companion]int{},
		organiser: gatewayv1.NewOrganiserServiceClient(operator),
	}
	for _, app := range g.venue.apps {
		app.album = &album{}
	}
	g.onTap = k.deal
	editions := gatewayv1.Editions_builder{
		On: true, PackSize: rules.MaxPackSize, WaitingPacks: uint32(k.packs) + defaultPacks.Waiting, PacksPerDay: rules.MaxPacks,
		Places: []*gatewayv1.Edition{gatewayv1.Edition_builder{Name: "Main gate", Limit: uint32(k.signCopies())}.Build()},
	}
	for range lateSeries {
		editions.Series = append(editions.Series, &gatewayv1.Series{}) // the gateway fills it
	}
	return k, k.changeEditions(ctx, func(*gatewayv1.Editions) *gatewayv1.Editions { return editions.Build() })
}

func (k *market) changeEditions(ctx context.Context, change func(*gatewayv1.Editions) *gatewayv1.Editions) error {
	setup, err := k.organiser.GetTrading(ctx, &gatewayv1.GetTradingRequest{})
	if err != nil {
		return err
	}
	_, err = k.organiser.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{
		Version: setup.GetVersion(), Editions: change(setup.GetEditions()), Attendees: uint32(k.wearers),
	}.Build())
	return err
}

// collect has every app open its packs, and then restores the default size and number of waiting packs. The apps take turns, so that
// the limited editions are spread evenly.
func (k *market) collect(ctx context.Context) error {
	for pack := 1; pack <= k.packs; pack++ {
		opening, calls := errgroup.WithContext(ctx)
		opening.SetLimit(setupCalls)
		for _, app := range k.venue.apps {
			opening.Go(func() error {
				return persist(calls, func(ctx context.Context) error {
					_, err := gatewayv1.NewTradingServiceClient(app.session).OpenPack(ctx, gatewayv1.OpenPackRequest_builder{Pack: uint32(pack)}.Build())
					return err
				})
			})
		}
		if err := opening.Wait(); err != nil {
			return fmt.Errorf("open pack %d: %w", pack, err)
		}
	}
	return k.changeEditions(ctx, func(e *gatewayv1.Editions) *gatewayv1.Editions {
		e.SetPackSize(defaultPacks.Size)
		e.SetWaitingPacks(defaultPacks.Waiting)
		return e
	})
}

// measure evaluates the deals of the steady window, and then makes the other measurements under the same load.
func (k *market) measure(ctx context.Context) error {
	if err := k.measureDeals(k.deals[k.tapsIn(k.warm):k.tapsIn(k.warm+k.steady)]); err != nil {
		return err
	}
	_, err := k.underLoad(ctx, func() error { return errors.Join(k.measureSpares(ctx), k.measureSign(ctx)) })
	return err
}

// sparesCalls is how often each popular wearer lists the spares. It stays below the rate limit's burst.
const sparesCalls = 20

var (
	sparesMedian  = tradingFigure("friends with a spare, median", millis, nothing)
	sparesSlowest = tradingFigure("friends with a spare, slowest", millis, nothing)
	sparesFriends = tradingFigure("friends with a spare, friends compared", "", nothing)
	sparesListed  = tradingFigure("friends with a spare, friends listed", "", nothing)
)

// measureSpares times ListSpares for the popular wearers, one call at a time.
func (k *market) measureSpares(ctx context.Context) error {
	var times spread
	for range sparesCalls {
		for _, app := range k.venue.apps[:popularWearers] {
			var r gatewayv1.ListSparesResponse
			began := time.Now()
			if err := app.insist(ctx, "TradingService/ListSpares", &r, "{}"); err != nil {
				return err
			}
			times = append(times, time.Since(began))
			k.found[sparesListed] += float64(len(r.GetFriends())) / (sparesCalls * popularWearers)
		}
	}
	first := k.venue.apps[0]
	first.mu.Lock()
	defer first.mu.Unlock()
	k.found[sparesMedian], k.found[sparesSlowest], k.found[sparesFriends] = times.at(0.5), times.at(1), float64(first.face.Friends)
	return nil
}
