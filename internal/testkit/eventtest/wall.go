package eventtest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Screen holds what a wall shows.
type Screen struct {
	people  map[uint32]string
	friends map[[2]uint32]bool
}

// Take applies a message.
func (s *Screen) Take(m *gatewayv1.WatchWallResponse) {
	if m.GetAnew() {
		s.people, s.friends = map[uint32]string{}, map[[2]uint32]bool{}
	}
	for _, p := range m.GetPeople() {
		s.people[p.GetNumber()] = p.GetName()
	}
	for _, number := range m.GetGone() {
		delete(s.people, number)
	}
	for _, f := range m.GetFriendships() {
		s.friends[[2]uint32{f.GetA(), f.GetB()}] = true
	}
	for _, f := range m.GetEnded() {
		delete(s.friends, [2]uint32{f.GetA(), f.GetB()})
		delete(s.friends, [2]uint32{f.GetB(), f.GetA()})
	}
}

// String returns the sorted names of the people and of each pair of friends.
func (s *Screen) String() string {
	var all []string
	for _, name := range s.people {
		all = append(all, name)
	}
	for f := range s.friends {
		if a, here := s.people[f[0]]; here {
			if b, here := s.people[f[1]]; here {
				all = append(all, min(a, b)+"-"+max(a, b))
			}
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// LookAt watches the wall without a token, and sends its contents after each change.
func LookAt(t *testing.T, conn grpc.ClientConnInterface) <-chan string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	seen, ended := make(chan string, 1000), make(chan struct{})
	t.Cleanup(func() { cancel(); <-ended })
	go func() {
		defer close(ended)
		stream, err := gatewayv1.NewWallServiceClient(conn).WatchWall(ctx, &gatewayv1.WatchWallRequest{})
		for s, last := (&Screen{}), "nothing"; err == nil; {
			var m *gatewayv1.WatchWallResponse
			if m, err = stream.Recv(); err != nil {
				break
			}
			if s.Take(m); s.String() != last {
				last = s.String()
				seen <- last
			}
		}
		if ctx.Err() == nil {
			t.Errorf("the watch ended: %v", err)
		}
	}()
	return seen
}

// AwaitScreens waits until every screen from [LookAt] has these contents. None may show the hidden name meanwhile.
func AwaitScreens(t *testing.T, screens []<-chan string, what, want, hidden string) {
	t.Helper()
	end := time.After(Timeout)
	for i, seen := range screens {
		for got := ""; got != want; {
			select {
			case got = <-seen:
			case <-end:
				t.Fatalf("%s: screen %d shows %q, want %q", what, i, got, want)
			}
			if strings.Contains(got, hidden) {
				t.Fatalf("%s: screen %d shows %q", what, i, got)
			}
		}
	}
}
