package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

const (
	halvesLoad = 2000   // a second, each in a call of its own
	readsLoad  = 10_000 // a second
	page       = 50     // friends
)

// steady measures how long answers, faces and reads take while halves come in at a steady pace.
func (b *bench) steady(ctx context.Context) (figures, error) {
	warm, lasts := b.scale.steady/3, b.scale.steady
	befriended := (page + 2) * b.scale.watching / 2 // taps, until everybody has a page of friends
	begun := befriended + tapsIn(warm)
	people := newCrew(b.scale.watching, begun+2*tapsIn(lasts))
	s, err := b.openWithFriends(ctx, people, befriended)
	if err != nil {
		return nil, err
	}
	faces, leave := s.watch(ctx)
	found := figures{}
	if _, _, err := s.load(ctx, people.taps[befriended:begun]); err != nil {
		return nil, err
	}

	quiet := people.taps[begun : begun+tapsIn(lasts)]
	var answers spread
	var due []time.Time
	if err := b.profiles.ofProcess(ctx, s.at.Admin, "steady", func() (err error) {
		answers, due, err = s.load(ctx, quiet)
		return err
	}); err != nil {
		return nil, err
	}
	shown, err := faces.since(ctx, people.taps[:begun], quiet, due)
	if err != nil {
		return nil, err
	}
	found[answerMedian], found[answerLast] = answers.at(0.5), answers.at(0.99)
	found[facesMedian], found[facesLast] = shown.at(0.5), shown.at(0.99)
	if err := leave(); err != nil { // who reads does not watch
		return nil, err
	}

	var reads spread
	both, reading := errgroup.WithContext(ctx)
	both.Go(func() error {
		_, _, err := s.load(reading, people.taps[begun+len(quiet):])
		return err
	})
	both.Go(func() (err error) {
		reads, err = paced(reading, time.Now(), readsLoad, int(readsLoad*lasts.Seconds()), s.read)
		return err
	})
	if err := b.profiles.ofProcess(ctx, s.at.Admin, "reads", both.Wait); err != nil {
		return nil, err
	}
	found[readLast] = reads.at(0.99)
	return found, errors.Join(friendsOf(ctx, s, len(people.pins), people.taps), s.close())
}

// tapsIn is how many taps come in that time.
func tapsIn(d time.Duration) int { return int(halvesLoad / 2 * d.Seconds()) }

// load delivers the taps at the steady pace, and returns how long the answers took, and when the second half of each was due.
func (s *service) load(ctx context.Context, taps []tap) (answers spread, due []time.Time, err error) {
	halves, began := delivered(taps), time.Now()
	for i, h := range halves {
		if h.side == 1 {
			due = append(due, dueAt(began, halvesLoad, i))
		}
	}
	answers, err = paced(ctx, began, halvesLoad, len(halves), func(ctx context.Context, i int) error { return s.deliver(ctx, i, halves[i:i+1]) })
	return answers, due, err
}

// read makes one of the reads that apps make most.
func (s *service) read(ctx context.Context, i int) error {
	ctx, err := s.as(ctx, i%len(s.sessions))
	if err != nil {
		return err
	}
	app := gatewayv1.NewGatewayServiceClient(s.phones[i%len(s.phones)])
	switch i % 3 {
	case 0:
		_, err = app.GetFace(ctx, &gatewayv1.GetFaceRequest{})
	case 1:
		var friends *tapv1.ListFriendsResponse
		friends, err = app.ListFriends(ctx, tapv1.ListFriendsRequest_builder{PageSize: page}.Build())
		if err == nil && len(friends.GetFriends()) != page {
			err = fmt.Errorf("a page of %d friends", len(friends.GetFriends()))
		}
	default:
		_, err = app.GetStanding(ctx, rewardsv1.GetStandingRequest_builder{Neighbours: 5}.Build())
	}
	return err
}

// dueAt returns when the i-th of so many a second is due.
func dueAt(began time.Time, perSecond, i int) time.Time {
	return began.Add(time.Duration(i) * time.Second / time.Duration(perSecond))
}

// paced does something n times, so many a second, each when it is due, whatever has become of those before. It returns how long each
// took from then on: who waits because others do is counted, and so is a driver that comes late.
func paced(ctx context.Context, began time.Time, perSecond, n int, do func(ctx context.Context, i int) error) (spread, error) {
	took := make(spread, n)
	group, ctx := errgroup.WithContext(ctx)
	for i := range n {
		due := dueAt(began, perSecond, i)
		for left := time.Until(due); left > 0 && ctx.Err() == nil; left = time.Until(due) {
			// A timer of Go is up to a millisecond late, which is what is measured here.
			wait := syscall.NsecToTimespec(min(left, 10*time.Millisecond).Nanoseconds())
			_ = syscall.Nanosleep(&wait, nil) // a signal ends it early
		}
		if ctx.Err() != nil {
			break
		}
		group.Go(func() error {
			err := do(ctx, i)
			for status.Code(err) == codes.DeadlineExceeded && ctx.Err() == nil { // apps ask again, and people wait on
				err = do(ctx, i)
			}
			took[i] = time.Since(due)
			return err
		})
	}
	return took, group.Wait()
}

// spread is how long calls took.
type spread []time.Duration

// at returns the time within which that share of them was over, in milliseconds.
func (s spread) at(share float64) float64 {
	sorted := slices.Sorted(slices.Values(s))
	return float64(sorted[int(math.Ceil(share*float64(len(sorted))))-1].Microseconds()) / 1000
}

// faces are what the pins of all show.
type faces struct {
	mu    sync.Mutex
	shown [][]time.Time // by person: when the face first showed one friend, two, and so on
	news  chan struct{} // closed, and made anew, when a face has changed
}

// watch watches the face of everybody until leave is called, which returns why a watch ended before.
func (s *service) watch(ctx context.Context) (all *faces, leave func() error) {
	all = &faces{shown: make([][]time.Time, len(s.sessions)), news: make(chan struct{})}
	ctx, cancel := context.WithCancel(ctx)
	watches, watching := errgroup.WithContext(ctx)
	for person := range s.sessions {
		watches.Go(func() error {
			if err := s.watchOne(watching, person, all); ctx.Err() == nil {
				return fmt.Errorf("a watch ended: %w", err)
			}
			return nil
		})
	}
	return all, func() error { cancel(); return watches.Wait() }
}

func (s *service) watchOne(ctx context.Context, person int, all *faces) error {
	ctx, err := s.as(ctx, person)
	if err != nil {
		return err
	}
	stream, err := gatewayv1.NewGatewayServiceClient(s.phones[person%len(s.phones)]).WatchFace(ctx, &gatewayv1.GetFaceRequest{})
	for err == nil {
		var face *gatewayv1.Face
		if face, err = stream.Recv(); err == nil {
			all.show(person, int(face.GetFriends()))
		}
	}
	return err
}

func (f *faces) show(person, friends int) {
	now := time.Now()
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(f.shown[person]) < friends {
		f.shown[person] = append(f.shown[person], now)
	}
	close(f.news)
	f.news = make(chan struct{})
}

// since returns how long it took from when the second half of each tap was due until both faces showed the friendship. It waits for the last.
func (f *faces) since(ctx context.Context, before, taps []tap, due []time.Time) (took spread, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // a watch that has ended shows nothing more
	defer cancel()
	met := make([]int, len(f.shown))
	for _, t := range before {
		met[t.people[0]]++
		met[t.people[1]]++
	}
	for i, t := range taps {
		var last time.Time
		for _, person := range t.people {
			met[person]++
			at, err := f.when(ctx, person, met[person])
			if err != nil {
				return nil, err
			}
			if at.After(last) {
				last = at
			}
		}
		took = append(took, last.Sub(due[i]))
	}
	return took, nil
}

// when returns when the face of a person first showed so many friends.
func (f *faces) when(ctx context.Context, person, friends int) (time.Time, error) {
	for {
		f.mu.Lock()
		shown, news := f.shown[person], f.news
		f.mu.Unlock()
		if len(shown) >= friends {
			return shown[friends-1], nil
		}
		select {
		case <-news:
		case <-ctx.Done():
			return time.Time{}, ctx.Err()
		}
	}
}
