package e2e

import (
	"context"
	"iter"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// pinEvent is an event with two gateways, at which invited attendees join with phones. One friend earns a bronze medal.
type pinEvent struct {
	t              *testing.T
	nats, branding string
	at             []*harness.LocalGateway
	desk, director *client.Operator // the desk has the roles of a desk link
	redeemed       int
}

func startPinEvent(t *testing.T) *pinEvent {
	t.Helper()
	e := &pinEvent{t: t, nats: harness.StartNATS(t, t.TempDir()).URL(), branding: t.TempDir()}
	flags := append(harness.StartServices(t, e.nats), "--guest-pins", "2000", "--branding", e.branding)
	for _, first := range []string{"--begin", "--join"} {
		e.at = append(e.at, harness.StartGateway(t, e.nats, t.TempDir(), append(flags, first)...))
	}
	e.at[0].At.Token = harness.TokenOf(t)
	e.desk, e.director = e.at[0].OperatorWith(t, "register", "support"), e.at[0].OperatorWith(t, "direct")
	e.setQRTaps(true, 0)
	return e
}

// setQRTaps returns once both gateways apply the new rules.
func (e *pinEvent) setQRTaps(on bool, closes client.UnixMilli) {
	e.t.Helper()
	setQRTaps(e.t, e.director, on, closes)
	for _, g := range e.at {
		harness.Await(e.t, "the rules", func() bool {
			games, err := g.Games(e.t.Context())
			return err == nil && games.GetQrTaps() == on && games.GetClosesMs() == int64(closes)
		})
	}
}

// invite creates an invitation, or finds the one with this name.
func (e *pinEvent) invite(name, organisation string) (id, code string) {
	e.t.Helper()
	code = client.NewCode()
	attendee := gatewayv1.Attendee_builder{Name: name, Organisation: organisation, Email: "private@example.org"}.Build()
	request := gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{
		gatewayv1.NewInvitation_builder{Identity: name, Attendee: attendee, Code: code, Movable: true}.Build(),
	}}
	r, err := gatewayv1.NewInvitationServiceClient(e.desk).CreateInvitations(e.t.Context(), request.Build())
	noError(e.t, err)
	return r.GetResults()[0].GetId(), code
}

// redeem spends a code on a new phone. Successive phones use different gateways.
func (e *pinEvent) redeem(code string) qrApp {
	e.t.Helper()
	a, g := qrApp{t: e.t, pin: client.NewPin()}, e.at[e.redeemed%len(e.at)]
	e.redeemed++
	noError(e.t, client.Persist(e.t.Context(), func(ctx context.Context) (err error) {
		a.Session, err = g.Redeem(ctx, client.NewApp(), client.Redemption{
			Code: code, Key: a.pin.Key(), Prove: func(c client.Challenge) client.Signed { return a.pin.Prove(c, client.Now()) },
		})
		return err
	}, nil))
	return a
}

func (e *pinEvent) join(name, organisation string) qrApp {
	e.t.Helper()
	_, code := e.invite(name, organisation)
	return e.redeem(code)
}

func (e *pinEvent) wantCleanAudit() {
	e.t.Helper()
	if code, stdout, stderr := harness.Run(e.t, "audit", "verify", "--nats", e.nats); code != cmdutil.ExitOK || !strings.Contains(stdout, "clean") {
		e.t.Errorf("audit verify exits with code %d:\n%s%s", code, stdout, stderr)
	}
}

// open follows all topics as an app that supports badges, and returns once each has arrived.
func (a qrApp) open() *updatedApp {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), harness.Timeout)
	next, stop := iter.Pull2(a.UpdatesWithBadges(ctx, client.State{}))
	a.t.Cleanup(func() { cancel(); stop() })
	app := &updatedApp{t: a.t, next: next}
	app.await("all topics", func() bool { return len(app.Versions) == topicCount })
	return app
}

// meet makes the two friends with a QR tap, and returns the friendship's sequence.
func (a qrApp) meet(other qrApp) uint64 {
	a.t.Helper()
	return a.accept(a.requests(other.scan(a.pin.Offer(client.Now())), 1)[0])
}

// resolve resolves a badge until the response meets the condition.
func (a qrApp) resolve(id client.BadgeID, what string, holds func(*gatewayv1.ResolveBadgeResponse) bool) (r *gatewayv1.ResolveBadgeResponse) {
	a.t.Helper()
	harness.Await(a.t, what, func() bool {
		var err error
		if r, err = a.ResolveBadge(a.t.Context(), id); !client.Passes(err) {
			noError(a.t, err)
		}
		return err == nil && holds(r)
	})
	return r
}

// awaitVaultOutage waits until the app's gateway cannot resolve the badge because its vault is unavailable.
func (a qrApp) awaitVaultOutage(id client.BadgeID) {
	a.t.Helper()
	harness.Await(a.t, "the vault to be unavailable", func() bool {
		_, err := a.ResolveBadge(harness.WithoutRetries(a.t.Context()), id)
		return client.ReasonOf(err) == gatewayv1.Reason_REASON_LOG_UNAVAILABLE
	})
}

// offerOf resolves a badge until it leads to the owner's phone.
func (a qrApp) offerOf(id client.BadgeID, owner qrApp) *gatewayv1.ResolveBadgeResponse {
	a.t.Helper()
	return a.resolve(id, "the owner's phone", func(r *gatewayv1.ResolveBadgeResponse) bool {
		return r.GetState() == gatewayv1.BadgeState_BADGE_STATE_READY && r.GetPin() == owner.pin.ID().String()
	})
}

func (a qrApp) scanBadge(id client.BadgeID, owner qrApp) uint64 {
	a.t.Helper()
	return a.send(a.pin.ConnectBadge(a.offerOf(id, owner), client.Now()))
}

func (a qrApp) createBadge() client.BadgeID {
	a.t.Helper()
	id, err := a.CreateBadge(a.t.Context())
	noError(a.t, err)
	return id
}

func wantReason(t *testing.T, what string, err error, reason string) {
	t.Helper()
	if client.ReasonOf(err).String() != "REASON_"+reason {
		t.Errorf("%s: got %v, want %s", what, err, reason)
	}
}
