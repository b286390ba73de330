package eventtest

import (
	"errors"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Actions for [Poster.Set].
const (
	KeepPoster   = gatewayv1.PosterAction_POSTER_ACTION_UNSPECIFIED
	OpenPoster   = gatewayv1.PosterAction_POSTER_ACTION_OPEN
	PausePoster  = gatewayv1.PosterAction_POSTER_ACTION_PAUSE
	RevokePoster = gatewayv1.PosterAction_POSTER_ACTION_REVOKE
)

// Poster is the poster at one gateway, as an organiser and as phones see it.
type Poster struct {
	t    *testing.T
	apps *Apps
	conn grpc.ClientConnInterface
	api  gatewayv1.PosterServiceClient
}

// NewPoster returns a gateway's poster. The connection must send no token.
func NewPoster(t *testing.T, a *Apps, conn grpc.ClientConnInterface) Poster {
	t.Helper()
	return Poster{t, a, conn, gatewayv1.NewPosterServiceClient(a.Organiser(t))}
}

// Get returns the poster.
func (d Poster) Get() *gatewayv1.Poster {
	d.t.Helper()
	p, err := d.api.GetPoster(d.t.Context(), &gatewayv1.GetPosterRequest{})
	NoError(d.t, err)
	return p
}

// Try changes this version of the poster.
func (d Poster) Try(version uint64, action gatewayv1.PosterAction, limit uint32) (*gatewayv1.Poster, error) {
	return d.api.SetPoster(d.t.Context(), gatewayv1.SetPosterRequest_builder{Version: version, Action: action, Cap: limit}.Build())
}

// Set changes the poster, and returns its code.
func (d Poster) Set(action gatewayv1.PosterAction, limit uint32) string {
	d.t.Helper()
	p, err := d.Try(d.Get().GetVersion(), action, limit)
	NoError(d.t, err)
	return p.GetCode()
}

// Want checks the poster's state and how many have joined.
func (d Poster) Want(state gatewayv1.PosterState, joined uint32) {
	d.t.Helper()
	if p := d.Get(); p.GetState() != state || p.GetJoined() != joined {
		d.t.Fatalf("got %v, want %v with %d joined", p, state, joined)
	}
}

// Join redeems the code with a pin.
func (d Poster) Join(pin *client.Pin, code string) (*client.Session, error) {
	return d.apps.Redeem(d.t.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
}

// Inspect opens the link.
func (d Poster) Inspect(code string) error {
	_, err := gatewayv1.NewAccountServiceClient(d.conn).InspectCode(d.t.Context(), gatewayv1.InspectCodeRequest_builder{Code: code}.Build())
	return err
}

// Refuses checks why both opening the link and joining fail.
func (d Poster) Refuses(code, why string) {
	d.t.Helper()
	_, err := d.Join(client.NewPin(), code)
	for _, err := range []error{d.Inspect(code), err} {
		if PosterRefusal(err) != why {
			d.t.Errorf("got %v, want the poster to be %s", err, why)
		}
	}
}

// PosterRefusal returns why a poster refused a call, or "" for any other result.
func PosterRefusal(err error) string {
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
