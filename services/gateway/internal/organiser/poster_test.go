package organiser_test

import (
	"encoding/base64"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

// TestPosterCap lets a queue that is longer than the cap join at two gateways at once. Each phone sends its join to both.
func TestPosterCap(t *testing.T) {
	t.Parallel()
	const limit, queue = 150, 200
	g := apitest.Start(t, guestPins(160))
	second := g.Another()
	doors := []eventtest.Poster{eventtest.NewPoster(t, g.Apps, g.GRPC), eventtest.NewPoster(t, second.Apps, second.GRPC)}
	a, b := doors[0], doors[1]
	code := a.Set(eventtest.OpenPoster, limit)
	_, err := b.Try(0, eventtest.OpenPoster, 5)
	eventtest.WantRefused(t, "the second organiser", err, codes.FailedPrecondition, "STALE")

	var joined atomic.Int32
	var phones sync.WaitGroup
	start := time.Now()
	for range queue {
		phones.Go(func() {
			pin, errs := client.NewPin(), make(chan error)
			for _, d := range doors {
				go func() { _, err := d.Join(pin, code); errs <- err }()
			}
			switch one, other := <-errs, <-errs; {
			case one == nil && other == nil:
				joined.Add(1)
			case eventtest.PosterRefusal(one) != "full" || eventtest.PosterRefusal(other) != "full":
				t.Errorf("got %v and %v, want two sessions or two refusals as full", one, other)
			}
		})
	}
	phones.Wait()
	t.Logf("%d phones took %v", queue, time.Since(start))
	if joined.Load() != limit {
		t.Fatalf("%d joined, want %d", joined.Load(), limit)
	}
	for _, d := range doors {
		d.Want(gatewayv1.PosterState_POSTER_STATE_ON, limit)
		d.Refuses(code, "full")
	}

	t.Log("The server's own limit applies under a higher cap")
	b.Set(eventtest.KeepPoster, 500)
	for range b.Get().GetRoom() {
		if _, err := b.Join(client.NewPin(), code); err != nil {
			t.Fatal(err)
		}
	}
	b.Want(gatewayv1.PosterState_POSTER_STATE_ON, 160)
	b.Refuses(code, "full")

	b.Set(eventtest.RevokePoster, 0)
	eventtest.Await(t, "the revocation at the other gateway", func() bool { return eventtest.PosterRefusal(a.Inspect(code)) == "revoked" })
}

func TestPosterLife(t *testing.T) {
	t.Parallel()
	e := apitest.Start(t)
	d := eventtest.NewPoster(t, e.Apps, e.GRPC)
	d.Want(gatewayv1.PosterState_POSTER_STATE_OFF, 0)
	for _, limit := range []uint32{0, 100_001} {
		_, err := d.Try(0, eventtest.OpenPoster, limit)
		eventtest.WantRefused(t, "a bad cap", err, codes.InvalidArgument, "MALFORMED")
	}
	code := d.Set(eventtest.OpenPoster, 2)

	t.Log("Opening the link, or leaving before the proof, takes no place")
	for range 3 {
		e.Must(d.Inspect(strings.ToUpper(code)))
		key := client.NewPin().Key()
		app := fmt.Sprintf(`{"kty":"OKP","crv":"Ed25519","x":%q}`, base64.RawURLEncoding.EncodeToString(key[:]))
		request := gatewayv1.BeginRedemptionRequest_builder{Code: code, PublicKey: key[:], AppKey: app}
		_, err := gatewayv1.NewAccountServiceClient(e.GRPC).BeginRedemption(t.Context(), request.Build())
		e.Must(err)
	}
	ana := e.RedeemOnNewPhone(code)
	app, err := client.Join(t.Context(), filepath.Join(t.TempDir(), "account"), "http://"+e.At.HTTP+"/#pin="+code)
	e.Must(err)
	e.Must(app.Close())
	d.Refuses(code, "full")
	d.Set(eventtest.PausePoster, 3)

	e.Restart()
	d.Want(gatewayv1.PosterState_POSTER_STATE_PAUSED, 2)
	d.Refuses(code, "paused")
	if resumed := d.Set(eventtest.OpenPoster, 0); resumed != code {
		t.Errorf("resuming changed the code from %s to %s", code, resumed)
	}

	t.Log("A new poster continues the count, and those who joined stay")
	d.Set(eventtest.RevokePoster, 0)
	next := d.Set(eventtest.OpenPoster, 0)
	d.Refuses(code, "revoked")
	e.Returns("after the revocation", ana)
	e.RedeemOnNewPhone(next)
	d.Refuses(next, "full")
}

func TestPosterEnd(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t, guestPins(5))
	d := eventtest.NewPoster(t, w.Apps, w.GRPC)
	code := d.Set(eventtest.OpenPoster, 5)
	w.SetClosing(t, client.Now().Add(-30*24*time.Hour), time.Hour)
	d.Refuses(code, "closed")
	_, _, err := w.OperatorWith(t, "direct").Finish(t.Context())
	w.Must(err)
	d.Want(gatewayv1.PosterState_POSTER_STATE_OFF, 0)
	_, err = d.Try(d.Get().GetVersion(), eventtest.OpenPoster, 0)
	eventtest.WantRefused(t, "a new poster", err, codes.FailedPrecondition, "CLOSED")
}
