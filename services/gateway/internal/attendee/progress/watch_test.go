package progress

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/serve/servetest"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/watch"
	"pinfold/services/gateway/internal/gatewaytest"
	rewardsserver "pinfold/services/rewards/server"
	stepsserver "pinfold/services/steps/server"
)

// watchedGames is a log with the rewards and the steps service, and a gateway where a wearer's face is watched.
type watchedGames struct {
	*servetest.Service
	read  chan struct{} // holds a token if a face was read
	shown chan *gatewayv1.Face
	last  *gatewayv1.Face // taken of these
}

func startWatched(t *testing.T, wearer fact.WearerID, facts ...fact.Fact) *watchedGames {
	t.Helper()
	g := &watchedGames{Service: servetest.Start(t, rewardsserver.Run), read: make(chan struct{}, 1), shown: make(chan *gatewayv1.Face, 100)}
	g.write(t, facts...)
	s, err := backend.Dial(nil, nil, "127.0.0.1:1", g.Address, g.Join(t, stepsserver.Run))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	var now atomic.Int64
	runner := gatewaytest.StartFold(t, g.Log, gateway.Core{})
	a := &Handler{App: &core.App{
		Runner: runner, Services: s, Hub: watch.NewHub(g.Log, eventlog.Position{Epoch: 1}, runner, s.Today, gatewaytest.Logger),
		Now: func() fact.UnixMilli { // each face tells it
			select {
			case g.read <- struct{}{}:
			default:
			}
			return fact.UnixMilli(now.Add(1000))
		},
	}}
	gatewaytest.Go(t, a.Hub.Run, context.Canceled)
	gatewaytest.Go(t, a.Hub.RunDayChanges)
	gatewaytest.Go(t, func(ctx context.Context) error {
		err := a.WatchFace(gatewayv1.GetFaceRequest_builder{Wearer: wearer.String()}.Build(), &faces{ctx: ctx, sent: g.shown})
		if status.Code(err) == codes.Canceled {
			return nil
		}
		return err
	})
	return g
}

func (g *watchedGames) write(t *testing.T, facts ...fact.Fact) {
	t.Helper()
	g.Append(t, servetest.Reported(facts...)...)
}

// await waits for a face that is as it must be. On the way to it no face comes that shows what the one before did.
func (g *watchedGames) await(t *testing.T, what string, ok func(*gatewayv1.Face) bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for g.last == nil || !ok(g.last) {
		select {
		case face := <-g.shown:
			if g.last != nil && proto.Equal(picture(g.last), picture(face)) {
				t.Errorf("%s: %v came, and then %v", what, g.last, face)
			}
			g.last = face
		case <-ctx.Done():
			t.Fatalf("%s: never shown, the last face was %v", what, g.last)
		}
	}
}

// picture is what of a face a pin shows, or its phone tells it.
func picture(face *gatewayv1.Face) *gatewayv1.Face {
	face = proto.CloneOf(face)
	face.ClearReflected()
	face.SetSeq(0)
	face.SetTimeMs(0)
	return face
}

// TestWatchRules watches a face while the clocks of the Games are changed, and while rules are adopted that change but a
// threshold, the goal, the zone, or the name of a sport: each comes without being asked for. That time passes is not worth a
// face.
func TestWatchRules(t *testing.T) {
	wearer, key := fact.WearerID{1}, fact.PublicKey{1}
	change := fact.Slot(gatewaytest.Now()/fact.UnixMilli(24*time.Hour.Milliseconds())-1)*96 + 48 // yesterday, noon UTC
	r := rules.Tokyo2020()
	r.StarterBackgrounds = 1
	r.Zone = []fact.ZoneOffset{{Quarters: 4}, {From: change, Quarters: 8}, {From: change + 8, Quarters: 4}}
	g := startWatched(t, wearer, fact.RulesAdopted{Rules: r}, fact.TimePassed{Time: change.Start() - 1},
		fact.PinRegistered{Key: key}, fact.PinPaired{Wearer: wearer, Proof: fact.Proof{Pin: key.PinID()}})
	zone := func(offset int32, next fact.Slot, then int32) func(*gatewayv1.Face) bool {
		want := stepsv1.Zone_builder{OffsetQuarters: offset, NextSlot: uint32(next), NextOffsetQuarters: then}.Build()
		return func(f *gatewayv1.Face) bool { return proto.Equal(f.GetZone(), want) }
	}
	adopt := func(edit func(*fact.Rules)) {
		edit(&r)
		g.write(t, fact.RulesAdopted{Rules: r})
	}

	g.await(t, "the first zone", zone(4, change, 8))
	thresholds := rewardsv1.Thresholds_builder{FriendsPerBackground: 5, Bronze: 50, Silver: 100, Gold: 151}.Build()
	g.await(t, "the starter background", func(f *gatewayv1.Face) bool {
		return f.GetBackgrounds() == 1 && f.GetNextBackground().GetName() == "Archery" && f.GetBackgroundName() == "" &&
			proto.Equal(f.GetThresholds(), thresholds) && f.GetTimeMs() > 0
	})
	g.write(t, fact.TimePassed{Time: change.Start()})
	g.await(t, "the clocks put forward", zone(8, change+8, 4))
	g.write(t, fact.TimePassed{Time: (change + 8).Start()})
	g.await(t, "and back", zone(4, 0, 0))
	adopt(func(r *fact.Rules) { r.Zone = []fact.ZoneOffset{{Quarters: 6}} })
	g.await(t, "another zone", zone(6, 0, 0))

	g.write(t, fact.BackgroundChosen{Wearer: wearer, Background: "aquatics"})
	g.await(t, "a choice", func(f *gatewayv1.Face) bool {
		return f.GetBackground() == "aquatics" && f.GetBackgroundName() == "Aquatics"
	})
	for range 3 {
		select {
		case <-g.read:
		default:
		}
		g.write(t, fact.BackgroundChosen{Wearer: wearer, Background: "judo"}) // which is not held
		<-g.read
	}
	adopt(func(r *fact.Rules) { r.FriendsPerBackground = 2 })
	g.await(t, "a lower threshold", func(f *gatewayv1.Face) bool {
		return f.GetThresholds().GetFriendsPerBackground() == 2 && f.GetNextBackground().GetFriendsMore() == 2
	})
	adopt(func(r *fact.Rules) { r.Medals.Gold = 150 })
	g.await(t, "gold for less", func(f *gatewayv1.Face) bool { return f.GetThresholds().GetGold() == 150 })
	adopt(func(r *fact.Rules) { r.StepGoal = 8000 })
	g.await(t, "another goal", func(f *gatewayv1.Face) bool { return f.GetStepGoal() == 8000 })
	adopt(func(r *fact.Rules) { r.Sports[0].English, r.Sports[1].English = "Swimming", "Bows" })
	g.await(t, "other names", func(f *gatewayv1.Face) bool {
		return f.GetBackgroundName() == "Swimming" && f.GetNextBackground().GetName() == "Bows"
	})
	adopt(func(r *fact.Rules) { r.Sports = r.Sports[1:] })
	g.await(t, "no name", func(f *gatewayv1.Face) bool { return f.GetBackground() == "aquatics" && f.GetBackgroundName() == "" })
}
