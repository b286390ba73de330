package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pinfold/client"
	"pinfold/internal/platform/retry"
)

const (
	everyday = "everyday" // the measurement's name
	idleTaps = 61
	// idleGap separates the halves of idle taps. It is longer than any pause that the server makes under load.
	idleGap  = 50 * time.Millisecond
	restarts = 5
)

func everydayFigure(label string, u unit, c class) figure {
	return figure{"Everyday: " + label, "everyday: " + label, everyday, u, c}
}

var (
	idleTap     = everydayFigure("idle tap, last half to both faces", millis, synced)
	mixedCalls  = everydayFigure("single calls, halves and step reports", perSecond, synced)
	coldList    = everydayFigure("first friends list after a restart", millis, nothing)
	restartTime = everydayFigure("restart", millis, nothing)
	rebuildTime = everydayFigure("restart without views", millis, cache)
)

// everyday measures the operations that tuning for throughput could slow down. They share one log, in which one popular wearer has
// met all others.
func (b *bench) everyday(ctx context.Context) (figures, error) {
	earlier, mixed := b.scale.taps, b.scale.taps/6
	people := newCrew(b.scale.watching, earlier+mixed+idleTaps)
	popular := len(people.pins)
	if err := people.addPopular(earlier); err != nil {
		return nil, err
	}
	earlier += popular
	s, err := b.openWithFriends(ctx, people, earlier)
	if err != nil {
		return nil, err
	}
	found := figures{}
	if err := b.profiles.ofProcess(ctx, s.at.Admin, "mixed", func() (err error) {
		found[mixedCalls], err = s.mixedPerSecond(ctx, people, people.taps[earlier:earlier+mixed])
		return err
	}); err != nil {
		return nil, err
	}
	if found[idleTap], err = s.tapWhileIdle(ctx, people.taps[:earlier+mixed], people.taps[earlier+mixed:]); err != nil {
		return nil, err
	}

	starts, lists := make(spread, restarts), make(spread, restarts)
	for i := range restarts {
		if starts[i], err = b.restart(ctx, s, false); err != nil {
			return nil, err
		}
		if lists[i], err = s.timeFriendsList(ctx, popular, popular); err != nil {
			return nil, err
		}
	}
	rebuild, err := b.restart(ctx, s, true)
	if err != nil {
		return nil, err
	}
	found[restartTime], found[coldList], found[rebuildTime] = starts.at(0.5), lists.at(0.5), float64(rebuild.Milliseconds())
	return found, errors.Join(friendsOf(ctx, s, len(people.pins), people.taps), s.close())
}

// addPopular adds a person who meets all others. Those taps are spread evenly among the first taps of the crew.
func (c *crew) addPopular(among int) error {
	popular, others := client.RestorePin(sha256.Sum256([]byte("bench popular")), 0), len(c.pins)
	for i, pin := range c.pins {
		met, now := tap{people: [2]int{i, others}}, client.Now()
		var err error
		if met.halves[0], met.halves[1], err = client.Tap(pin.Approach(), popular.Approach(), now, now); err != nil {
			return err
		}
		c.taps = slices.Insert(c.taps, i+i*among/others, met)
	}
	c.pins = append(c.pins, popular)
	return nil
}

// mixedPerSecond returns the rate of single calls, which alternate between the halves of the taps and step reports.
func (s *service) mixedPerSecond(ctx context.Context, people *crew, taps []tap) (float64, error) {
	var calls []half
	now := client.SlotAt(client.Now())
	for i, h := range delivered(taps) {
		person, age := i%len(people.pins), 1+i/len(people.pins)
		report := people.pins[person].Count(now-client.Slot(age), []uint16{500})
		// Delivery uses only the author and the signed statement, so a report can take the place of a half.
		calls = append(calls, h, half{tap: &tap{people: [2]int{person}, halves: [2]client.Signed{report}}})
	}
	began := time.Now()
	err := bringInOrder(ctx, s, calls, phones, 1)
	return float64(len(calls)) / time.Since(began).Seconds(), err
}

// tapWhileIdle delivers one half at a time. It returns the median time from a tap's second half to both faces, in milliseconds.
func (s *service) tapWhileIdle(ctx context.Context, before, taps []tap) (float64, error) {
	faces, leave := s.watch(ctx)
	for person := range s.sessions { // everybody has a friend already
		if _, err := faces.when(ctx, person, 1); err != nil {
			return 0, errors.Join(err, leave())
		}
	}
	due := make([]time.Time, len(taps))
	for i := range taps {
		for side := range 2 {
			retry.Sleep(ctx, idleGap)
			due[i] = time.Now()
			if err := s.deliver(ctx, side, []half{{&taps[i], side}}); err != nil {
				return 0, errors.Join(err, leave())
			}
		}
	}
	took, err := faces.since(ctx, before, taps, due)
	if err := errors.Join(err, leave()); err != nil {
		return 0, err
	}
	return took.at(0.5), nil
}

// restart stops `pinfold up` and starts it again. It returns the time from the start until an up-to-date face has been read.
func (b *bench) restart(ctx context.Context, s *service, withoutViews bool) (took time.Duration, err error) {
	if err = s.close(); err == nil && withoutViews {
		err = os.RemoveAll(filepath.Join(s.data, "views"))
	}
	if err != nil {
		return 0, err
	}
	began := time.Now()
	if s.process, err = b.startUp(ctx, s.data); err != nil {
		return 0, err
	}
	if s.phones, err = s.process.phones(1); err != nil {
		return 0, err
	}
	err = s.settle(ctx)
	return time.Since(began), err
}

// timeFriendsList reads all pages of a person's friends. It fails unless the list has that many friends, each with a meeting time.
func (s *service) timeFriendsList(ctx context.Context, person, want int) (time.Duration, error) {
	session := s.sessions[person].Over(client.New(s.phones[0]))
	s.sessions[person] = session
	if _, err := session.AccessToken(ctx); err != nil {
		return 0, err
	}
	began, got := time.Now(), 0
	for friend, err := range session.FriendsWithDetails(ctx, s.last.Load()) {
		if err != nil {
			return 0, err
		}
		if friend.GetMetMs() != 0 {
			got++
		}
	}
	if got != want {
		return 0, fmt.Errorf("the list has %d friends with a meeting time, want %d", got, want)
	}
	return time.Since(began), nil
}
