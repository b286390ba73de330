// Package backend calls the tap, rewards and steps services, with health checks, load balancing and failover between replicas.
package backend

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/keepalive"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/trace"
	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// Services holds a client for each backend service. Each client spreads its calls over that service's replicas.
type Services struct {
	Tap       tapv1.TapServiceClient
	Requests  tapv1.RequestServiceClient
	Rewards   rewardsv1.RewardsServiceClient
	Ownership rewardsv1.OwnershipServiceClient
	Steps     stepsv1.StepsServiceClient

	all   []*replicas
	conns []*grpc.ClientConn
	line  atomic.Uint64 // what this gateway had folded behindAfter ago
}

// New returns clients that use existing connections, one per replica.
func New(tap, rewards, steps []grpc.ClientConnInterface) *Services {
	s := &Services{}
	for _, service := range []struct {
		name  string
		conns []grpc.ClientConnInterface
	}{{"tap", tap}, {"rewards", rewards}, {"steps", steps}} {
		r := &replicas{service: service.name, line: &s.line}
		for _, conn := range service.conns {
			r.add(service.name, conn)
		}
		s.all = append(s.all, r)
	}
	s.connect()
	return s
}

// Dial connects to the replicas of each service. tap, rewards and steps are comma-separated addresses. An address in within uses
// that in-process connection. If as is nil, connections are unencrypted and must be to loopback addresses.
func Dial(as *certs.Identity, within map[string]grpc.ClientConnInterface, tap, rewards, steps string, reach ...grpc.DialOption) (*Services, error) {
	s := &Services{}
	for _, service := range []struct{ name, addresses string }{{"tap", tap}, {"rewards", rewards}, {"steps", steps}} {
		r := &replicas{service: service.name, line: &s.line}
		s.all = append(s.all, r)
		for address := range strings.SplitSeq(service.addresses, ",") {
			address = strings.TrimSpace(address)
			if conn, ok := within[address]; ok {
				r.add(address, conn)
				continue
			}
			if as == nil && serve.BeyondLoopback(address) {
				s.Close()
				return nil, fmt.Errorf("service %s at %.80q: use a loopback address, or configure TLS with --tls-ca", service.name, address)
			}
			secured := grpc.WithTransportCredentials(as.To(service.name))
			conn, err := grpc.NewClient("passthrough:///"+address, slices.Concat(dialOptions(), []grpc.DialOption{secured}, reach)...)
			if err != nil {
				s.Close()
				return nil, fmt.Errorf("service %s at %.80q: %w", service.name, address, err)
			}
			s.conns = append(s.conns, conn)
			r.add(address, conn)
		}
	}
	s.connect()
	return s, nil
}

// connect lets the reads go to the replicas.
func (s *Services) connect() {
	s.Tap = tapv1.NewTapServiceClient(s.all[0])
	s.Requests = tapv1.NewRequestServiceClient(s.all[0])
	s.Rewards = rewardsv1.NewRewardsServiceClient(s.all[1])
	s.Ownership = rewardsv1.NewOwnershipServiceClient(s.all[1])
	s.Steps = stepsv1.NewStepsServiceClient(s.all[2])
}

// answersWindow is how much of answers may be on its way in a connection to a service, in bytes. Without one of its own, gRPC measures the
// connection by a ping behind each answer.
const answersWindow = 4 << 20

// dialOptions make a connection that is there again soon after its replica is: one that was left is asked each second.
func dialOptions() []grpc.DialOption {
	again := backoff.DefaultConfig
	again.BaseDelay, again.MaxDelay = maxReadPause, healthEvery
	return []grpc.DialOption{
		trace.Calls(),
		grpc.WithStaticStreamWindowSize(answersWindow), grpc.WithStaticConnWindowSize(answersWindow),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: again, MinConnectTimeout: 2 * time.Second}),
		// Behind a cut that was long, TCP itself may wait for minutes before it tries again.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 2 * time.Second}),
	}
}

// Run checks the health of all replicas until the context ends. folded returns how far this gateway has folded the log, which
// decides whether a replica is behind.
func (s *Services) Run(ctx context.Context, folded func() fact.Seq, logger *slog.Logger) error {
	var group errgroup.Group
	for _, r := range s.all {
		for _, one := range r.list {
			group.Go(func() error { r.keepAsking(ctx, one, logger); return nil })
		}
	}
	group.Go(func() error { s.keepLine(ctx, folded); return nil })
	return group.Wait()
}

// keepLine notes each second how far this gateway is, and keeps the line where it was behindAfter ago.
func (s *Services) keepLine(ctx context.Context, folded func() fact.Seq) {
	var past [behindAfter / time.Second]fact.Seq // a ring
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for i := 0; ; i = (i + 1) % len(past) {
		s.line.Store(uint64(past[i]))
		past[i] = folded()
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// Close closes the connections that Dial opened.
func (s *Services) Close() {
	for _, c := range s.conns {
		_ = c.Close() // nothing is sent any more
	}
}

// Reasons lists the replicas that are behind or unavailable, for /readyz.
func (s *Services) Reasons() []string {
	var list []string
	for _, r := range s.all {
		list = append(list, r.reasons()...)
	}
	return list
}

// Settle raises the request's min_seq to include the facts that the tap service derived up to that sequence. Use it before calling
// a service that reads only those derived facts.
func (s *Services) Settle(ctx context.Context, req interface {
	GetMinSeq() uint64
	SetMinSeq(seq uint64)
},
) error {
	if req.GetMinSeq() == 0 {
		return nil
	}
	settled, err := s.Tap.Settle(ctx, tapv1.SettleRequest_builder{Seq: req.GetMinSeq()}.Build())
	if err != nil {
		return err
	}
	req.SetMinSeq(settled.GetSeq())
	return nil
}

// LocalTime is the date and time zone at the Games, as all faces show them.
type LocalTime struct {
	Day        string
	Offset     int32 // of the local time, in quarter hours
	NextSlot   uint32
	NextOffset int32
	// PackDay is the day of the limit on packs. It follows the rules, whereas the other fields keep the zone of the first steps.
	PackDay fact.Day
}

// Today returns the local time according to the steps service, at minSeq or later.
func (s *Services) Today(ctx context.Context, minSeq fact.Seq) (LocalTime, error) {
	// It is the same for every wearer: this one is nobody.
	req := stepsv1.GetDayRequest_builder{Wearer: fact.WearerID{}.String(), MinSeq: uint64(minSeq)}.Build()
	r, err := s.Steps.GetDay(ctx, req)
	z := r.GetZone()
	return LocalTime{Day: r.GetDay().GetDay(), Offset: z.GetOffsetQuarters(), NextSlot: z.GetNextSlot(), NextOffset: z.GetNextOffsetQuarters()}, err
}

// HasBackground reports whether the awards include the background and it is not revoked.
func HasBackground(awards *rewardsv1.GetAwardsResponse, background string) bool {
	for _, b := range awards.GetBackgrounds() {
		if b.GetBackground() == background && !b.GetRevoked() {
			return true
		}
	}
	return false
}
