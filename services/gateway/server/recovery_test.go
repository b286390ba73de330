package server

import (
	"testing"

	"pinfold/client"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/gatewaytest"
)

// A session that reports its own pin lost can still pair, export and erase. On a stolen phone it must not survive desk recovery.
func TestDeskRecoveryEndsSessionOfRetiredPhone(t *testing.T) {
	f := startAccounts(t, 1)
	ctx, stolen := t.Context(), f.redeem(f.joinCode())
	f.must(stolen.ReportLost(ctx, stolen.Pin()))

	phone := f.redeem(f.deskCode(stolen))
	f.fails(stolen.EraseMe(ctx), gatewayv1.Reason_REASON_SESSION_ENDED)
	f.recoveryCode(phone) // without a wait
}

func TestDeskRecoveryKeepsSessionThatReportedPhone(t *testing.T) {
	f := startAccounts(t, 0)
	owner := f.hardware(func(d *device) (client.Begun, error) { return f.direct.Begin(t.Context(), d.app, d.pin.ID()) })
	f.must(owner.ReportLost(t.Context(), f.redeem(f.deviceCode(owner)).Pin()))
	f.redeem(f.deskCode(owner))
	f.wantPins(owner, "UNSPECIFIED hardware", "DEVICE retired", "DESK")
	f.recoveryCode(owner) // needs a live session
}

// A spent code never expires for its key, so an abandoned desk recovery could otherwise resume later and retire the current phone.
func TestDeskRecoveryVoidsAbandonedRecovery(t *testing.T) {
	f := startAccounts(t, 1)
	lost, abandoned := f.redeem(f.joinCode()), newDevice()
	first, forHardware := f.deskCode(lost), f.deskCode(lost)
	f.interrupt(abandoned, first)
	phone := f.redeem(f.deskCode(lost))
	f.hardware(func(d *device) (client.Begun, error) {
		return f.direct.BeginWithCode(t.Context(), d.app, d.pin.ID(), forHardware)
	})

	f.advance(auth.GracePeriod)
	f.fails(abandoned.redeem(t.Context(), f.direct, first), codeSpent)
	f.wantPins(phone, "JOIN retired", "DESK", "DESK hardware")
}

// Released gateways count every phone pin. They cannot fold rules that enable QR taps, so only from then on may the count differ.
func TestAddedPinsLeaveGuestPlaces(t *testing.T) {
	f := startAccounts(t, 3)
	ana := f.redeem(f.joinCode())
	f.redeem(f.deviceCode(ana)) // takes the second place

	withQR, first := rules.Tokyo2020(), gatewaytest.Entries(t, f.log)[0]
	withQR.QRTaps = true
	_, err := f.gateways[0].AdoptRules(gatewaytest.AsOperator(t.Context()),
		gatewayv1.AdoptRulesRequest_builder{Rules: eventlog.RulesToProto(withQR), After: uint64(first.Seq)}.Build())
	f.must(err)
	f.redeem(f.deviceCode(ana))
	f.redeem(f.recoveryCode(ana))
	f.redeem(f.deskCode(ana))

	f.redeem(f.joinCode())
	f.refuses(f.joinCode(), gatewayv1.Reason_REASON_TOO_MANY_PINS)
}
