package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var (
	signMedian  = tradingFigure("one sign, response median", millis, synced)
	signP99     = tradingFigure("one sign, response p99", millis, synced)
	signSlowest = tradingFigure("one sign, slowest response", millis, synced)
	signIssued  = tradingFigure("one sign, copies issued", "", nothing)
	signVisits  = tradingFigure("one sign, visits counted", "", nothing)
	signErrors  = tradingFigure("one sign, errors", "", nothing)
)

// visitors and signCopies are 5,000 and 200 at the full size.
func (k *market) visitors() int   { return len(k.venue.apps) / 2 }
func (k *market) signCopies() int { return k.visitors() / 25 }

// measureSign has the visitors scan one sign, spread evenly over a steady window. All apps share one address.
func (k *market) measureSign(ctx context.Context) error {
	setup, err := k.organiser.GetTrading(ctx, &gatewayv1.GetTradingRequest{})
	if err != nil {
		return err
	}
	k.countErrors("before the sign")
	code, began := setup.GetSigns()[0].GetCode(), time.Now()
	times, numbers := make(spread, k.visitors()), make([]uint32, k.visitors())
	var scans errgroup.Group
	for i, app := range k.venue.apps[:k.visitors()] {
		due := began.Add(k.steady * time.Duration(i) / time.Duration(k.visitors()))
		retry.Sleep(ctx, time.Until(due))
		scans.Go(func() error {
			var r gatewayv1.VisitPlaceResponse
			err := app.insist(ctx, "TradingService/VisitPlace", &r, `{"code":%q}`, code)
			times[i], numbers[i] = time.Since(due), r.GetNumber()
			return err
		})
	}
	if err := scans.Wait(); err != nil {
		return err
	}
	k.found[signErrors] = float64(k.countErrors("at the sign").errors)
	k.found[signMedian], k.found[signP99], k.found[signSlowest] = times.at(0.5), times.at(0.99), times.at(1)
	if setup, err = k.organiser.GetTrading(ctx, &gatewayv1.GetTradingRequest{}); err != nil {
		return err
	}
	issued, visits := setup.GetEditions().GetPlaces()[0].GetIssued(), setup.GetSigns()[0].GetVisits()
	k.found[signIssued], k.found[signVisits] = float64(issued), float64(visits)
	return checkSign(numbers, k.signCopies(), int(issued), int(visits))
}

// checkSign returns an error unless the visitors received each number up to the limit once, and the board's counts agree. A visitor
// who came too late has number 0.
func checkSign(numbers []uint32, limit, issued, visits int) error {
	if issued != limit || visits != len(numbers) {
		return fmt.Errorf("the sign counts %d copies and %d visits, want %d and %d", issued, visits, limit, len(numbers))
	}
	got, want := slices.DeleteFunc(slices.Sorted(slices.Values(numbers)), func(n uint32) bool { return n == 0 }), make([]uint32, limit)
	for i := range want {
		want[i] = uint32(i + 1)
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("the sign gave the numbers %v, want 1 to %d", got, limit)
	}
	return nil
}
