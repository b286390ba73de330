package phone

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/client/clienttest"
	"pinfold/client/link/linktest"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// drawingGateway adds pictures and the update stream to fakeGateway, whose lock guards its fields.
type drawingGateway struct {
	*fakeGateway
	gatewayv1.UnimplementedUpdateServiceServer
	gatewayv1.UnimplementedParticipantServiceServer

	picture    []byte
	pictureErr error
	downloads  int
	update     *gatewayv1.Update
	updated    chan struct{} // closed and replaced when update changes
	lag        time.Duration // before a stream's first update
	updatesErr error
}

func (g *drawingGateway) GetWornPicture(_ context.Context, r *gatewayv1.GetWornPictureRequest) (*gatewayv1.GetWornPictureResponse, error) {
	sum := sha256.Sum256(g.picture)
	response := gatewayv1.GetWornPictureResponse_builder{Id: sum[:8]}
	if !bytes.Equal(r.GetKnownId(), response.Id) {
		response.Picture = g.picture
		g.downloads++
	}
	return response.Build(), g.pictureErr
}

func (g *drawingGateway) WatchUpdates(_ *gatewayv1.WatchUpdatesRequest, s grpc.ServerStreamingServer[gatewayv1.Update]) (err error) {
	var first <-chan time.Time
	var updated chan struct{}
	g.Look(func() { first, err = time.After(g.lag), g.updatesErr })
	for err == nil {
		select {
		case <-first:
		case <-updated:
		case <-s.Context().Done():
			return s.Context().Err()
		}
		var update *gatewayv1.Update
		g.Look(func() { update, updated = proto.CloneOf(g.update), g.updated })
		err = s.Send(update)
	}
	return err
}

func (g *drawingGateway) publish(change func(*gatewayv1.Update)) {
	g.Change(func() {
		change(g.update)
		close(g.updated)
		g.updated = make(chan struct{})
	})
}

const pictureSize = 10_001

func pictureOf(n byte) []byte { return bytes.Repeat([]byte{n}, pictureSize) }

// redesign makes the gateway draw picture n.
func (g *drawingGateway) redesign(n byte) {
	g.publish(func(u *gatewayv1.Update) { g.picture, u.GetVersions()["design"] = pictureOf(n), fmt.Sprint(n) })
}

// displayFixture has a gateway that draws picture 1, a pin that supports pictures, and the settings of a phone between them.
type displayFixture struct {
	*testing.T
	gateway  *drawingGateway
	pin      *linktest.Pin
	config   Config
	pictured []bool // guarded by the pin's lock
}

// withDisplay runs a test in virtual time.
func withDisplay(t *testing.T, test func(*displayFixture)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := &drawingGateway{fakeGateway: newGateway(t), picture: pictureOf(1), updated: make(chan struct{})}
		s := withMarks(client.WearerID{})
		g.update = gatewayv1.Update_builder{Versions: map[string]string{}, Games: s.Games, Editions: s.Editions, Holdings: s.Holdings}.Build()
		f := &displayFixture{T: t, gateway: g, pin: linktest.NewPin(t, newKey(1), linktest.InMemory, linktest.WithPictures)}
		f.config = configure(t, f.pin, g.fakeGateway)
		f.config.Gateway = client.New(clienttest.Serve(t, g))
		f.config.Entered = func(wearer client.WearerID) {
			g.publish(func(u *gatewayv1.Update) { u.SetHoldings(withMarks(wearer).Holdings) })
		}
		f.config.Pictured = func(upToDate bool) { f.pin.Change(func() { f.pictured = append(f.pictured, upToDate) }) }
		test(f)
	})
}

func (f *displayFixture) start() *running { return start(f.T, f.config) }

// elapse advances virtual time, and waits until the phone is idle.
func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// wantMarks checks the marks of each face since the last check.
func (f *displayFixture) wantMarks(want ...marks) {
	f.Helper()
	elapse(10 * time.Second)
	f.pin.Change(func() {
		var got []marks
		for _, face := range f.pin.Faces {
			got = append(got, marks{pack: face.GetPackWaiting(), offer: face.GetOfferWaiting()})
		}
		if f.pin.Faces = nil; !slices.Equal(got, want) {
			f.Errorf("got the marks %+v, want %+v", got, want)
		}
	})
}

var bothMarks = marks{pack: true, offer: true}

func TestMarksFollowHoldingsUntilClosing(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.start()
		f.wantMarks(bothMarks)
		f.gateway.publish(func(u *gatewayv1.Update) { u.GetHoldings().SetPacks(0) })
		f.wantMarks(marks{offer: true})
		f.gateway.publish(func(u *gatewayv1.Update) { u.GetGames().SetClosesMs(time.Now().Add(15 * time.Second).UnixMilli()) })
		f.wantMarks()
		f.wantMarks(marks{})
		f.wantPictureCalls(1)
	})
}

func TestMarksDoNotFlicker(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.gateway.lag = marksTimeout / 2
		f.start()
		f.wantMarks(bothMarks)
		f.gateway.Change(func() { f.gateway.lag = time.Hour })
		f.pin.HangUp()
		f.wantMarks(bothMarks)
	})
}

func TestMarksEndWithTheSession(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.start()
		f.wantMarks(bothMarks)
		f.gateway.Change(func() {
			f.gateway.ends = serve.Errorf(codes.Unauthenticated, gatewayv1.Reason_REASON_SESSION_ENDED, "finished")
		})
		f.gateway.leave()
		f.wantMarks(marks{})
	})
}

func TestMarksEndWithASessionThatEndedOutOfRange(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.start()
		f.wantMarks(bothMarks)
		f.gateway.Change(f.gateway.EndAll)
		f.pin.HangUp()
		f.wantMarks(marks{}, bothMarks) // the fake pin confirms the next sign-in
	})
}

func TestPictureFollowsSlowlyAtAFullGateway(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		full := serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED, "full")
		f.gateway.updatesErr = full
		f.start()
		elapse(time.Hour)
		f.gateway.Change(func() { f.gateway.picture, f.gateway.pictureErr = pictureOf(2), full })
		elapse(slowBackoff.Max + 2*time.Minute)
		f.gateway.Change(func() {
			if f.gateway.pictureErr = nil; f.gateway.downloads > 40 {
				t.Errorf("the phone made %d calls to a full gateway", f.gateway.downloads)
			}
		})
		elapse(slowBackoff.Max + time.Minute)
		f.pin.Change(func() {
			if !slices.Equal(f.pictured, []bool{true, false, true}) {
				t.Errorf("got the reports %v, want one update", f.pictured)
			}
		})
	})
}
