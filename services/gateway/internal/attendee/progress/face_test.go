package progress

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/servetest"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/watch"
	"pinfold/services/gateway/internal/gatewaytest"
)

// rewardsAway does not answer until the caller gives up.
type rewardsAway struct {
	rewardsv1.RewardsServiceClient
	asked chan struct{}
}

func (s rewardsAway) GetAwards(ctx context.Context, _ *rewardsv1.GetAwardsRequest, _ ...grpc.CallOption) (*rewardsv1.GetAwardsResponse, error) {
	close(s.asked)
	<-ctx.Done()
	return nil, status.FromContextError(ctx.Err()).Err()
}

// handlerOf returns a Handler for the services and the hub, with the default rules in force.
func handlerOf(t *testing.T, s *backend.Services, h *watch.Hub) *Handler {
	t.Helper()
	return &Handler{App: &core.App{Now: gatewaytest.Now, Runner: gatewaytest.StartFold(t, gatewaytest.NewLog(t, eventlog.Faults{}), gateway.Core{}), Services: s, Hub: h}}
}

// TestWatchEndsWithTheGateway: a watcher whose face is being read when the gateway stops is told at once, though the
// services do not answer.
func TestWatchEndsWithTheGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rewards := rewardsAway{asked: make(chan struct{})}
		a := handlerOf(t, &backend.Services{Rewards: rewards}, watch.NewHub(nil, eventlog.Position{}, nil, nil, nil))
		ended := make(chan error, 1)
		go func() {
			_, err := a.readFace(t.Context(), "", nil, false)
			ended <- err
		}()
		<-rewards.asked
		begin := time.Now()
		a.Hub.Stop()
		if err := <-ended; status.Code(err) != codes.Unavailable || time.Since(begin) > 0 {
			t.Errorf("after %v: %v, want that the gateway stops, at once", time.Since(begin), err)
		}
	})
}

// Services that answer with what they are told, and say what they were asked for.
type (
	rewardsSay struct {
		rewardsv1.RewardsServiceClient
		seq   uint64 // of the answer
		asked []uint64
	}
	stepsSay struct {
		stepsv1.StepsServiceClient
		seq   uint64
		asked []uint64
	}
	tapSays struct {
		tapv1.TapServiceClient
		settled uint64
	}
)

func (s *rewardsSay) GetAwards(_ context.Context, req *rewardsv1.GetAwardsRequest, _ ...grpc.CallOption) (*rewardsv1.GetAwardsResponse, error) {
	s.asked = append(s.asked, req.GetMinSeq())
	return rewardsv1.GetAwardsResponse_builder{Seq: max(s.seq, req.GetMinSeq()), Friends: uint32(len(s.asked))}.Build(), nil
}

func (s *stepsSay) GetDay(_ context.Context, req *stepsv1.GetDayRequest, _ ...grpc.CallOption) (*stepsv1.GetDayResponse, error) {
	s.asked = append(s.asked, req.GetMinSeq())
	return stepsv1.GetDayResponse_builder{Seq: max(s.seq, req.GetMinSeq())}.Build(), nil
}

func (s *tapSays) Settle(context.Context, *tapv1.SettleRequest, ...grpc.CallOption) (*tapv1.SettleResponse, error) {
	return tapv1.SettleResponse_builder{Seq: s.settled}.Build(), nil
}

// TestFaceSeq: a face is read of where tap has settled what followed from the caller's sequence, and reflects no more of
// the log than the one of its parts that reflects less.
func TestFaceSeq(t *testing.T) {
	const now fact.UnixMilli = 1_627_000_000_123
	for _, tt := range []struct {
		minSeq, rewards, steps uint64 // asked for, and where the services are
		asked, want            uint64
	}{
		{0, 12, 10, 0, 10},
		{0, 10, 12, 0, 10},
		{5, 12, 10, 9, 10},
		{5, 3, 4, 9, 9},
		{5, 3, 12, 9, 9},
	} {
		rewards, steps := &rewardsSay{seq: tt.rewards}, &stepsSay{seq: tt.steps}
		a := handlerOf(t, &backend.Services{Tap: &tapSays{settled: 9}, Rewards: rewards, Steps: steps}, nil)
		a.Now = func() fact.UnixMilli { return now }
		face, err := a.GetFace(t.Context(), gatewayv1.GetFaceRequest_builder{Wearer: "w", MinSeq: tt.minSeq}.Build())
		if err != nil {
			t.Fatal(err)
		}
		if face.GetSeq() != tt.want || !slices.Equal(rewards.asked, []uint64{tt.asked}) || !slices.Equal(steps.asked, []uint64{tt.asked}) {
			t.Errorf("%+v: got the sequence %d, rewards asked for %d and steps for %d", tt, face.GetSeq(), rewards.asked, steps.asked)
		}
		if face.HasThresholds() || face.HasZone() || face.GetTimeMs() != int64(now) {
			t.Errorf("got %v, want the time %d, and nothing that services of an earlier version do not say", face, now)
		}
	}
}

// faces is the stream of a watcher.
type faces struct {
	grpc.ServerStream
	ctx  context.Context //nolint:containedctx // of the stream
	sent chan *gatewayv1.Face
}

func (f *faces) Context() context.Context { return f.ctx }

func (f *faces) Send(face *gatewayv1.Face) error {
	f.sent <- face
	return nil
}

// TestWatchDoesNotGoBack: each part of a watched face is read of where it was last shown of, or of what woke the watcher,
// whichever is later: replicas differ, and so do the services.
func TestWatchDoesNotGoBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wearer := fact.WearerID{1}
		rewards, steps := &rewardsSay{seq: 20}, &stepsSay{seq: 10}
		log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{})
		var last fact.Seq
		// changeAt writes a change of the wearer's face at the sequence, after changes of another wearer's.
		changeAt := func(seq fact.Seq) {
			facts := slices.Repeat([]fact.Fact{fact.BackgroundChosen{Wearer: fact.WearerID{2}, Background: "judo"}}, int(seq-last-1))
			var err error
			if last, err = log.Append(t.Context(), gatewaytest.Batch(append(facts, fact.BackgroundChosen{Wearer: wearer, Background: "judo"}))); err != nil {
				t.Fatal(err)
			}
		}
		changeAt(7)
		h := watch.NewHub(log, eventlog.Position{Epoch: 1}, nil, nil, gatewaytest.Logger)
		gatewaytest.Go(t, h.Run, context.Canceled)
		synctest.Wait()
		a := handlerOf(t, &backend.Services{Rewards: rewards, Steps: steps}, h)
		ctx, cancel := context.WithCancel(t.Context())
		stream := &faces{ctx: ctx, sent: make(chan *gatewayv1.Face, 9)}
		ended := make(chan error, 1)
		go func() {
			ended <- a.WatchFace(gatewayv1.GetFaceRequest_builder{Wearer: wearer.String()}.Build(), stream)
		}()
		for _, tt := range []struct {
			woken         fact.Seq // by what
			awards, steps uint64   // asked for
			seq           uint64   // shown
		}{
			{0, 7, 7, 10},
			{15, 20, 15, 15},
			{25, 25, 25, 25},
		} {
			if tt.woken > 0 {
				changeAt(tt.woken)
			}
			synctest.Wait()
			if face := <-stream.sent; face.GetSeq() != tt.seq || rewards.asked[len(rewards.asked)-1] != tt.awards || steps.asked[len(steps.asked)-1] != tt.steps {
				t.Errorf("woken by %d: got %v, rewards asked for %d, steps for %d, want %d, %d and %d",
					tt.woken, face, rewards.asked, steps.asked, tt.seq, tt.awards, tt.steps)
			}
		}
		cancel()
		if err := <-ended; status.Code(err) != codes.Canceled {
			t.Errorf("the watch ended with %v", err)
		}
	})
}

// Replicas of rewards and of steps that have folded the log up to a sequence, and do not go on. A wearer has as many friends,
// and as many steps, as that is.
type (
	stuckRewards struct {
		rewardsv1.UnimplementedRewardsServiceServer
		seq uint64
	}
	stuckSteps struct {
		stepsv1.UnimplementedStepsServiceServer
		seq uint64
	}
)

func (s *stuckRewards) GetAwards(_ context.Context, req *rewardsv1.GetAwardsRequest) (*rewardsv1.GetAwardsResponse, error) {
	return rewardsv1.GetAwardsResponse_builder{Seq: s.seq, Friends: uint32(s.seq)}.Build(), reach(s.seq, req.GetMinSeq())
}

func (s *stuckSteps) GetDay(_ context.Context, req *stepsv1.GetDayRequest) (*stepsv1.GetDayResponse, error) {
	day := stepsv1.Day_builder{Steps: uint32(s.seq)}.Build()
	return stepsv1.GetDayResponse_builder{Seq: s.seq, Day: day}.Build(), reach(s.seq, req.GetMinSeq())
}

func reach(seq, minSeq uint64) error {
	if minSeq > seq {
		return serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_SEQ_NOT_REACHED, "min_seq %d: at %d", minSeq, seq)
	}
	return nil
}

// startStuck runs services each of which has one replica at each of its sequences, and an API that reads them.
func startStuck(t *testing.T, rewards, steps []uint64) *Handler {
	t.Helper()
	var addresses [2][]string
	listeners := map[string]*bufconn.Listener{} // in memory, so that callers can use virtual time
	for i, seqs := range [][]uint64{rewards, steps} {
		for _, seq := range seqs {
			l, address := bufconn.Listen(1<<16), fmt.Sprint("127.0.0.1:", 2+len(listeners))
			listeners[address] = l
			server := serve.New(gatewaytest.Logger, servetest.LetIn{})
			rewardsv1.RegisterRewardsServiceServer(server, &stuckRewards{seq: seq})
			stepsv1.RegisterStepsServiceServer(server, &stuckSteps{seq: seq})
			server.Serving(true)
			ctx, cancel := context.WithCancel(context.Background())
			ended := make(chan error, 1)
			go func() { ended <- server.Run(ctx, l) }()
			t.Cleanup(func() {
				cancel()
				if err := <-ended; err != nil {
					t.Error(err)
				}
			})
			addresses[i] = append(addresses[i], address)
		}
	}
	inMemory := grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		if l := listeners[address]; l != nil {
			return l.DialContext(ctx)
		}
		return nil, fmt.Errorf("no replica at %s", address)
	})
	s, err := backend.Dial(nil, nil, "127.0.0.1:1", strings.Join(addresses[0], ","), strings.Join(addresses[1], ","), inMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close) // before the servers, which wait for its connections
	return handlerOf(t, s, watch.NewHub(nil, eventlog.Position{}, nil, nil, nil))
}

// TestFaceDoesNotGoBack: two replicas of rewards, one of which is held back, and steps that lag behind both, or the other
// way round. Who hands back what the last face reflected gets nothing older, however often they ask or watch anew, and
// whatever replica answers. The seq of that face, as min_seq, cannot say it: it is that of the part that lags.
func TestFaceDoesNotGoBack(t *testing.T) {
	const behind, held, ahead = 3, 4, 5
	for name, at := range map[string]struct{ rewards, steps []uint64 }{
		"of rewards": {[]uint64{ahead, held}, []uint64{behind}},
		"of steps":   {[]uint64{behind}, []uint64{held, ahead}},
	} {
		t.Run(name, func(t *testing.T) {
			a := startStuck(t, at.rewards, at.steps)
			furthest := func(f *gatewayv1.Face) uint32 { return max(f.GetFriends(), f.GetToday().GetSteps()) }
			req := gatewayv1.GetFaceRequest_builder{Wearer: fact.WearerID{1}.String()}.Build()
			var seen *gatewayv1.Face
			for furthest(seen) < ahead {
				var err error
				if seen, err = a.GetFace(t.Context(), req); err != nil {
					t.Fatal(err)
				}
			}
			if seen.GetSeq() != behind {
				t.Errorf("the face has the sequence %d, want %d, the lower of its parts", seen.GetSeq(), behind)
			}
			req.SetSeen(seen.GetReflected())
			for range 4 {
				face, err := a.GetFace(t.Context(), req)
				if err != nil || furthest(face) != ahead {
					t.Errorf("after %v: got %v, %v", seen, face, err)
				}
				if face := firstOf(t, a, req); furthest(face) != ahead {
					t.Errorf("after %v: the next watch began with %v", seen, face)
				}
			}
		})
	}
}

// firstOf returns the face that a watch begins with.
func firstOf(t *testing.T, a *Handler, req *gatewayv1.GetFaceRequest) *gatewayv1.Face {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	stream := &faces{ctx: ctx, sent: make(chan *gatewayv1.Face, 1)}
	ended := make(chan error, 1)
	go func() { ended <- a.WatchFace(req, stream) }()
	face := <-stream.sent
	cancel()
	if err := <-ended; status.Code(err) != codes.Canceled {
		t.Errorf("the watch ended with %v", err)
	}
	return face
}

// TestFaceSeenOfAnotherLog: what was seen of a log that was cut since is never reached, and a watch says so instead of
// waiting for ever.
func TestFaceSeenOfAnotherLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := startStuck(t, []uint64{4}, []uint64{4})
		req := gatewayv1.GetFaceRequest_builder{Wearer: fact.WearerID{1}.String(), Seen: gatewayv1.Reflected_builder{Steps: 5}.Build()}.Build()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		err := a.WatchFace(req, &faces{ctx: ctx, sent: make(chan *gatewayv1.Face, 1)})
		gatewaytest.WantError(t, err, codes.Unavailable, gatewayv1.Reason_REASON_SEQ_NOT_REACHED)
	})
}
