package e2e

import (
	"errors"
	"path/filepath"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	keepPoster   = gatewayv1.PosterAction_POSTER_ACTION_UNSPECIFIED
	openPoster   = gatewayv1.PosterAction_POSTER_ACTION_OPEN
	revokePoster = gatewayv1.PosterAction_POSTER_ACTION_REVOKE
)

// posterDoor is one gateway, with an organiser.
type posterDoor struct {
	*harness.Fixture
	t   *testing.T
	api gatewayv1.PosterServiceClient
}

func posterAt(t *testing.T, w *harness.Fixture) posterDoor {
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

// set returns the poster's code.
func (d posterDoor) set(action gatewayv1.PosterAction, limit uint32) string {
	d.t.Helper()
	p, err := d.api.SetPoster(d.t.Context(), gatewayv1.SetPosterRequest_builder{Version: d.get().GetVersion(), Action: action, Cap: limit}.Build())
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

// refuses checks why both opening the link and joining fail.
func (d posterDoor) refuses(code, why string) {
	d.t.Helper()
	pin := client.NewPin()
	_, opening := gatewayv1.NewAccountServiceClient(d.GRPC).InspectCode(d.t.Context(), gatewayv1.InspectCodeRequest_builder{Code: code}.Build())
	_, joining := d.Redeem(d.t.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
	for _, err := range []error{opening, joining} {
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

func TestPosterRestore(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	start := func(data string) posterDoor {
		e.Start(data)
		return posterAt(t, e.Fixture)
	}
	restore := func(flags ...string) posterDoor {
		e.Stop()
		data, _ := e.Restore(backups, lost, flags...)
		return start(data)
	}
	code := start(lost).set(openPoster, 3)
	e.RedeemOnNewPhone(code)
	e.Stop()
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	start(lost)
	ben := e.RedeemOnNewPhone(code)
	list := filepath.Join(lost, "withdrawals")

	t.Log("The poster is paused, and Ben keeps his account and his place")
	d := restore("--withdrawals", list)
	d.set(keepPoster, 3)
	d.want(gatewayv1.PosterState_POSTER_STATE_RESTORED, 2)
	d.refuses(code, "paused")
	e.Returns("Ben", ben)
	d.set(openPoster, 0)
	e.RedeemOnNewPhone(code)
	d.refuses(code, "full")

	t.Log("A revocation since the backup holds")
	e.Stop()
	start(lost).set(revokePoster, 0)
	d = restore("--withdrawals", list)
	d.want(gatewayv1.PosterState_POSTER_STATE_OFF, 2)
	d.set(openPoster, 0)
	d.refuses(code, "revoked")
	restore("--without-withdrawals").refuses(code, "paused")
}
