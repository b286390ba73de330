package main

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// busyMinute is the halves per second of 20,000 wearers who each tap once in a minute.
	busyMinute = 330
	// readLimit is the p99, in milliseconds, that a read rate must stay under.
	readLimit = 50
	// firstReadRate is where the search starts, in reads per second.
	firstReadRate = 2000
	// bisections narrows a doubling down to about 3%.
	bisections = 5
	// readTrials bounds the trials of one search, and so the taps that are signed for it.
	readTrials = 40
)

// reads finds the highest rate of face, friends page and neighbours reads whose p99 is under readLimit, during a busy minute's writes.
func (b *bench) reads(ctx context.Context) (figures, error) {
	window := b.scale.steady / 5
	befriended, perTrial := (page+2)*b.scale.watching/2, int(busyMinute*window.Seconds()/2)
	people := newCrew(b.scale.watching, befriended+readTrials*perTrial)
	s, err := b.openWithFriends(ctx, people, befriended)
	if err != nil {
		return nil, err
	}
	used := befriended
	sustains := func(rate int) (bool, error) {
		if used == len(people.taps) {
			return false, errors.New("the search for the highest read rate did not converge")
		}
		used += perTrial
		took, err := s.readDuring(ctx, people.taps[used-perTrial:used], rate, window)
		return err == nil && took.at(0.99) < readLimit, err
	}
	var rate int
	if err := b.profiles.ofProcess(ctx, s.at.Admin, "read-rate", func() (err error) {
		rate, err = highestRate(firstReadRate, sustains)
		return err
	}); err != nil {
		return nil, err
	}
	return figures{readRate: float64(rate)}, errors.Join(friendsOf(ctx, s, len(people.pins), people.taps[:used]), s.close())
}

// readDuring reads at a fixed rate for the window while it delivers the taps, and returns how long each read took.
func (s *service) readDuring(ctx context.Context, taps []tap, rate int, window time.Duration) (took spread, err error) {
	halves, began := delivered(taps), time.Now()
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error {
		_, err := paced(ctx, began, busyMinute, len(halves), func(ctx context.Context, i int) error { return s.deliver(ctx, i, halves[i:i+1]) })
		return err
	})
	both.Go(func() (err error) {
		took, err = paced(ctx, began, rate, int(float64(rate)*window.Seconds()), s.read)
		return err
	})
	err = both.Wait()
	return took, err
}

// highestRate doubles the rate until it fails, and then bisects. A rate fails only if two trials in a row fail, because one stall
// of the machine is enough to fail a trial.
func highestRate(first int, sustains func(rate int) (bool, error)) (int, error) {
	good, bad := 0, 0
	for left := bisections; left > 0; {
		rate := max(first, 2*good)
		if bad > 0 {
			rate = (good + bad) / 2
			left--
		}
		ok, err := sustains(rate)
		if !ok && err == nil {
			ok, err = sustains(rate)
		}
		switch {
		case err != nil:
			return 0, err
		case ok:
			good = rate
		default:
			bad = rate
		}
	}
	return good, nil
}
