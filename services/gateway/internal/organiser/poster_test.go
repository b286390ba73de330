package organiser_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

const (
	keepPoster   = gatewayv1.PosterAction_POSTER_ACTION_UNSPECIFIED
	openPoster   = gatewayv1.PosterAction_POSTER_ACTION_OPEN
	pausePoster  = gatewayv1.PosterAction_POSTER_ACTION_PAUSE
	revokePoster = gatewayv1.PosterAction_POSTER_ACTION_REVOKE
)

// posterDoor is one gateway, with an organiser.
type posterDoor struct {
	*apitest.Gateway
	t   *testing.T
	api gatewayv1.PosterServiceClient
}

func posterAt(t *testing.T, w *apitest.Gateway) posterDoor {
	t.Helper()
	return posterDoor{w, t, gatewayv1.NewPosterServiceClient(w.Organiser(t))}
}

func (d posterDoor) get() *gatewayv1.Poster {
	d.t.Helper()
	p, err := d.api.GetPoster(d.t.Context(), &gatewayv1.GetPosterRequest{})
	if err != nil {
		d.t.Fatal(err)
	}
	return p
}

func (d posterDoor) try(version uint64, action gatewayv1.PosterAction, limit uint32) (*gatewayv1.Poster, error) {
	return d.api.SetPoster(d.t.Context(), gatewayv1.SetPosterRequest_builder{Version: version, Action: action, Cap: limit}.Build())
}

// set returns the poster's code.
func (d posterDoor) set(action gatewayv1.PosterAction, limit uint32) string {
	d.t.Helper()
	p, err := d.try(d.get().GetVersion(), action, limit)
	if err != nil {
		d.t.Fatal(err)
	}
	return p.GetCode()
}

func (d posterDoor) want(state gatewayv1.PosterState, joined uint32) {
	d.t.Helper()
	if p := d.get(); p.GetState() != state || p.GetJoined() != joined {
		d.t.Fatalf("got %v, want %v with %d joined", p, state, joined)
	}
}

func (d posterDoor) join(pin *client.Pin, code string) (*client.Session, error) {
	return d.Redeem(d.t.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
}

func (d posterDoor) inspect(code string) error {
	_, err := gatewayv1.NewAccountServiceClient(d.GRPC).InspectCode(d.t.Context(), gatewayv1.InspectCodeRequest_builder{Code: code}.Build())
	return err
}

// refuses checks why both opening the link and joining fail.
func (d posterDoor) refuses(code, why string) {
	d.t.Helper()
	_, err := d.join(client.NewPin(), code)
	for _, err := range []error{d.inspect(code), err} {
		if posterRefusal(err) != why {
			d.t.Errorf("got %v, want the poster to be %s", err, why)
		}
	}
}

func posterRefusal(err error) string {
	var refusal interface{ GRPCStatus() *status.Status }
	if errors.As(err, &refusal) {
		for _, detail := range refusal.GRPCStatus().Details() {
			if info, ok := detail.(*errdetails.ErrorInfo); ok {
				return info.GetMetadata()["poster"]
			}
		}
	}
	return ""
}

// TestPosterCap lets a queue that is longer than the cap join at two gateways at once. Each phone sends its join to both.
func TestPosterCap(t *testing.T) {
	t.Parallel()
	const limit, queue = 150, 200
	g := apitest.Start(t, guestPins(160))
	doors := []posterDoor{posterAt(t, g), posterAt(t, g.Another())}
	a, b := doors[0], doors[1]
	code := a.set(openPoster, limit)
	_, err := b.try(0, openPoster, 5)
	eventtest.WantRefused(t, "the second organiser", err, codes.FailedPrecondition, "STALE")

	var joined atomic.Int32
	var phones sync.WaitGroup
	start := time.Now()
	for range queue {
		phones.Go(func() {
			pin, errs := client.NewPin(), make(chan error)
			for _, d := range doors {
				go func() { _, err := d.join(pin, code); errs <- err }()
			}
			switch one, other := <-errs, <-errs; {
			case one == nil && other == nil:
				joined.Add(1)
			case posterRefusal(one) != "full" || posterRefusal(other) != "full":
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
		d.want(gatewayv1.PosterState_POSTER_STATE_ON, limit)
		d.refuses(code, "full")
	}

	t.Log("The server's own limit applies under a higher cap")
	b.set(keepPoster, 500)
	for range b.get().GetRoom() {
		if _, err := b.join(client.NewPin(), code); err != nil {
			t.Fatal(err)
		}
	}
	b.want(gatewayv1.PosterState_POSTER_STATE_ON, 160)
	b.refuses(code, "full")

	b.set(revokePoster, 0)
	eventtest.Await(t, "the revocation at the other gateway", func() bool { return posterRefusal(a.inspect(code)) == "revoked" })
}

func TestPosterLife(t *testing.T) {
	t.Parallel()
	e := apitest.Start(t)
	d := posterAt(t, e)
	d.want(gatewayv1.PosterState_POSTER_STATE_OFF, 0)
	for _, limit := range []uint32{0, 100_001} {
		_, err := d.try(0, openPoster, limit)
		eventtest.WantRefused(t, "a bad cap", err, codes.InvalidArgument, "MALFORMED")
	}
	code := d.set(openPoster, 2)

	t.Log("Opening the link, or leaving before the proof, takes no place")
	for range 3 {
		e.Must(d.inspect(strings.ToUpper(code)))
		key := client.NewPin().Key()
		app := fmt.Sprintf(`{"kty":"OKP","crv":"Ed25519","x":%q}`, base64.RawURLEncoding.EncodeToString(key[:]))
		request := gatewayv1.BeginRedemptionRequest_builder{Code: code, PublicKey: key[:], AppKey: app}
		_, err := gatewayv1.NewAccountServiceClient(d.GRPC).BeginRedemption(t.Context(), request.Build())
		e.Must(err)
	}
	ana := e.RedeemOnNewPhone(code)
	app, err := client.Join(t.Context(), filepath.Join(t.TempDir(), "account"), "http://"+e.At.HTTP+"/#pin="+code)
	e.Must(err)
	e.Must(app.Close())
	d.refuses(code, "full")
	d.set(pausePoster, 3)

	e.Restart()
	d.want(gatewayv1.PosterState_POSTER_STATE_PAUSED, 2)
	d.refuses(code, "paused")
	if resumed := d.set(openPoster, 0); resumed != code {
		t.Errorf("resuming changed the code from %s to %s", code, resumed)
	}

	t.Log("A new poster continues the count, and those who joined stay")
	d.set(revokePoster, 0)
	next := d.set(openPoster, 0)
	d.refuses(code, "revoked")
	e.Returns("after the revocation", ana)
	e.RedeemOnNewPhone(next)
	d.refuses(next, "full")
}

func TestPosterEnd(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t, guestPins(5))
	d := posterAt(t, w)
	code := d.set(openPoster, 5)
	w.SetClosing(t, client.Now().Add(-30*24*time.Hour), time.Hour)
	d.refuses(code, "closed")
	_, _, err := w.OperatorWith(t, "direct").Finish(t.Context())
	w.Must(err)
	d.want(gatewayv1.PosterState_POSTER_STATE_OFF, 0)
	_, err = d.try(d.get().GetVersion(), openPoster, 0)
	eventtest.WantRefused(t, "a new poster", err, codes.FailedPrecondition, "CLOSED")
}
