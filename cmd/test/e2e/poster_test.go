package e2e

import (
	"path/filepath"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestPosterRestore(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	start := func(data string) eventtest.Poster {
		e.Start(data)
		return eventtest.NewPoster(t, e.Apps, e.GRPC)
	}
	restore := func(flags ...string) eventtest.Poster {
		e.Stop()
		data, _ := e.Restore(backups, lost, flags...)
		return start(data)
	}
	code := start(lost).Set(eventtest.OpenPoster, 3)
	e.RedeemOnNewPhone(code)
	e.Stop()
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	start(lost)
	ben := e.RedeemOnNewPhone(code)
	list := filepath.Join(lost, "withdrawals")

	t.Log("The poster is paused, and Ben keeps his account and his place")
	d := restore("--withdrawals", list)
	d.Set(eventtest.KeepPoster, 3)
	d.Want(gatewayv1.PosterState_POSTER_STATE_RESTORED, 2)
	d.Refuses(code, "paused")
	e.Returns("Ben", ben)
	d.Set(eventtest.OpenPoster, 0)
	e.RedeemOnNewPhone(code)
	d.Refuses(code, "full")

	t.Log("A revocation since the backup holds")
	e.Stop()
	start(lost).Set(eventtest.RevokePoster, 0)
	d = restore("--withdrawals", list)
	d.Want(gatewayv1.PosterState_POSTER_STATE_OFF, 2)
	d.Set(eventtest.OpenPoster, 0)
	d.Refuses(code, "revoked")
	restore("--without-withdrawals").Refuses(code, "paused")
}
