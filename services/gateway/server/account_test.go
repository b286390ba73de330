package server

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/security/limits"
	"pinfold/internal/vault"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/attendee/account"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/desk"
	"pinfold/services/gateway/internal/gatewaytest"
)

const codeSpent = gatewayv1.Reason_REASON_CODE_SPENT

func TestJoin(t *testing.T) {
	f := startAccounts(t, 3)
	ctx, code := t.Context(), f.joinCode()
	for range 2 {
		if kind, err := f.direct.InspectCode(ctx, "https://event.example/#pin="+code); err != nil || kind != gatewayv1.CodeKind_CODE_KIND_JOIN {
			t.Fatalf("InspectCode: got %v, %v", kind, err)
		}
	}
	ana := f.redeem(strings.ToUpper(code[:8] + "- " + code[8:]))
	wearer := ana.Wearer()
	if f.must(ana.redeem(ctx, f.direct, code)); ana.Wearer() != wearer {
		t.Error("after a reload, the same key got another wearer")
	}
	f.wantPins(ana, "JOIN")
	_, err := f.direct.InspectCode(ctx, code)
	f.fails(err, codeSpent)
	f.refuses(code, codeSpent)
	f.refuses("not a code", codeSpent)

	t.Log("a key that spent its code through RegisterSoftwarePin")
	ben, spare := newDevice(), f.joinCode()
	code = f.joinCode()
	f.must(f.direct.RegisterSoftwarePin(ctx, ben.pin.Key(), strings.ToUpper(code)))

	t.Log("an interrupted redemption continues after its code has expired")
	cleo, late := newDevice(), f.joinCode()
	f.interrupt(cleo, late)
	f.refuses(late, codeSpent)
	f.advance(desk.PinCodeLife)
	f.refuses(spare, codeSpent)
	f.must(cleo.redeem(ctx, f.repeating, late))

	t.Log("with --guest-pins used up, only the registered key gets in")
	f.must(ben.redeem(ctx, f.repeating, code))
	f.wantPins(ben, "JOIN")
	code = f.joinCode()
	f.refuses(code, gatewayv1.Reason_REASON_TOO_MANY_PINS)
	_, err = f.direct.InspectCode(ctx, code)
	f.must(err)
	if registered, paired := gatewaytest.Count[fact.PinRegistered](t, f.log), gatewaytest.Count[fact.PinPaired](t, f.log); registered != 3 || paired != 3 {
		t.Errorf("got %d registrations and %d pairings, want 3 of each", registered, paired)
	}
}

func TestPhonesRaceForOneCode(t *testing.T) {
	f := startAccounts(t, 10)
	code, errs := f.joinCode(), make([]error, 6)
	var group sync.WaitGroup
	for i := range errs {
		group.Go(func() { errs[i] = newDevice().redeem(t.Context(), f.direct, code) })
	}
	group.Wait()
	losers := slices.DeleteFunc(slices.Clone(errs), func(err error) bool { return err == nil })
	if len(losers) != len(errs)-1 || gatewaytest.Count[fact.PinRegistered](t, f.log) != 1 {
		t.Fatalf("got %v, want one winner and one registration", errs)
	}
	for _, err := range losers {
		f.fails(err, codeSpent)
	}
}

func TestAddDevice(t *testing.T) {
	f := startAccounts(t, 1)
	ctx, phone := t.Context(), f.redeem(f.joinCode())
	code, expiring := f.deviceCode(phone), f.deviceCode(phone)
	if kind, own, err := phone.InspectCode(ctx, code); err != nil || !own || kind != gatewayv1.CodeKind_CODE_KIND_DEVICE {
		t.Fatalf("InspectCode: got %v, %t, %v", kind, own, err)
	}
	laptop := f.redeem(code)
	f.wantPins(phone, "JOIN", "DEVICE")
	f.refuses(code, codeSpent)
	f.refuses(laptop.next, codeSpent) // only a recovery code is replaced

	_, err := laptop.RecoveryCode(ctx)
	f.fails(err, gatewayv1.Reason_REASON_YOUNG_SESSION)
	f.settle()
	calls := gatewayv1.NewGatewayServiceClient(phone)
	list, err := calls.ListActs(ctx, &gatewayv1.ListActsRequest{})
	f.must(err)
	acts := list.GetActs()
	if len(acts) != 2 || acts[0].GetKind() != gatewayv1.ActKind_ACT_KIND_PAIR || acts[0].GetState() != gatewayv1.ActState_ACT_STATE_DONE ||
		acts[0].GetTarget() != laptop.Pin().String() || acts[1].GetKind() != gatewayv1.ActKind_ACT_KIND_CREATE_CODE || acts[1].GetTarget() != "recovery" {
		t.Fatalf("got acts %v, want the new pin and its waiting request", acts)
	}
	_, err = calls.RefuseAct(ctx, gatewayv1.RefuseActRequest_builder{Id: acts[1].GetId()}.Build())
	f.must(err)
	f.advance(account.DeviceCodeLife)
	f.refuses(expiring, codeSpent)

	f.advance(auth.GracePeriod)
	f.settle()
	_, err = laptop.RecoveryCode(ctx)
	f.fails(err, gatewayv1.Reason_REASON_ACT_REFUSED)
	f.deviceCode(laptop)
	_, err = gatewayv1.NewAccountServiceClient(phone).CreateCode(ctx, gatewayv1.CreateCodeRequest_builder{Kind: gatewayv1.CodeKind_CODE_KIND_DEVICE}.Build())
	f.fails(err, gatewayv1.Reason_REASON_MALFORMED) // no consent
}

// TestRecoveryLink follows a wearer whose storage is cleared twice, while the old sessions still exist.
func TestRecoveryLink(t *testing.T) {
	f := startAccounts(t, 1)
	ctx, first := t.Context(), f.redeem(f.joinCode())
	if f.wantPins(first, "JOIN").GetRecoveryCodeMs() != 0 {
		t.Error("a new account has a recovery code")
	}
	replaced, saved := f.recoveryCode(first), f.recoveryCode(first)
	f.refuses(replaced, codeSpent)
	f.advance(60 * 24 * time.Hour)
	f.must(f.gateways[0].PerformDue(ctx))

	second := newDevice()
	second.next = saved
	f.fails(second.redeem(ctx, f.direct, saved), gatewayv1.Reason_REASON_MALFORMED)
	abandoned := client.NewRecoveryCode()
	second.next = abandoned
	f.interrupt(second, saved)
	f.refuses(abandoned, codeSpent) // its pin is not paired yet
	second.next = client.NewRecoveryCode()
	f.must(second.redeem(ctx, f.repeating, saved))
	f.refuses(saved, codeSpent)
	f.refuses(abandoned, codeSpent)
	third := f.redeem(second.next)

	f.fails(third.ReportLost(ctx, first.Pin()), gatewayv1.Reason_REASON_YOUNG_SESSION)
	f.advance(auth.GracePeriod)
	f.settle()
	f.must(f.gateways[1].PerformDue(ctx))
	if f.wantPins(third, "JOIN retired", "RECOVERY retired", "RECOVERY").GetRecoveryCodeMs() == 0 {
		t.Error("the replacement is not reported")
	}
	if fourth := f.redeem(third.next); fourth.Wearer() != first.Wearer() {
		t.Error("recovery led to another wearer")
	}
}

func TestReportLostVoidsCodes(t *testing.T) {
	f := startAccounts(t, 2)
	ctx, owner := t.Context(), f.redeem(f.joinCode())
	stolen := f.redeem(f.deviceCode(owner))
	f.advance(auth.GracePeriod)
	f.redeem(f.deviceCode(stolen))
	recovery, started, pending := f.recoveryCode(stolen), f.deviceCode(stolen), newDevice()
	f.interrupt(pending, started)
	f.must(owner.ReportLost(ctx, stolen.Pin()))
	if f.wantPins(owner, "JOIN", "DEVICE retired", "DEVICE retired").GetRecoveryCodeMs() != 0 {
		t.Error("a void recovery code is reported")
	}
	f.refuses(recovery, codeSpent)
	f.fails(pending.redeem(ctx, f.direct, started), codeSpent)

	t.Log("an old phone that reports itself keeps the new phone")
	next := f.redeem(f.deviceCode(owner))
	f.must(owner.ReportLost(ctx, owner.Pin()))
	f.wantPins(next, "JOIN retired", "DEVICE retired", "DEVICE retired", "DEVICE")

	t.Log("erasure")
	f.advance(auth.GracePeriod)
	recovery = f.recoveryCode(next)
	_, err := f.gateways[0].Withdrawals.Erase(ctx, next.Wearer(), fact.Order{Operator: "desk-1"})
	f.must(err)
	f.refuses(recovery, codeSpent)
}

// TestLostHardwarePin: whoever finds a hardware pin can add a phone with it, so that phone is retired with the pin.
func TestLostHardwarePin(t *testing.T) {
	f := startAccounts(t, 0)
	ctx := t.Context()
	owner := f.hardware(func(d *device) (client.Begun, error) { return f.direct.Begin(ctx, d.app, d.pin.ID()) })
	phone := f.redeem(f.deviceCode(owner))
	f.wantPins(phone, "UNSPECIFIED hardware", "DEVICE")
	f.must(owner.ReportLost(ctx, owner.Pin()))
	f.settle()
	_, err := phone.Account(ctx)
	f.fails(err, gatewayv1.Reason_REASON_SESSION_ENDED)
}

func TestDeskRecovery(t *testing.T) {
	f := startAccounts(t, 1)
	ctx, lost, join := t.Context(), newDevice(), f.joinCode()
	f.must(f.direct.RegisterSoftwarePin(ctx, lost.pin.Key(), join))
	_, err := gatewaytest.Register(ctx, f.gateways[0], gatewaytest.NewPerson("registered in between"))
	f.must(errors.Join(err, lost.redeem(ctx, f.direct, join)))
	laptop := f.redeem(f.deviceCode(lost))
	hardware := f.hardware(func(d *device) (client.Begun, error) {
		return f.direct.BeginWithCode(ctx, d.app, d.pin.ID(), strings.ToUpper(f.deskCode(lost)))
	})
	f.wantPins(lost, "JOIN", "DEVICE", "DESK hardware")
	f.advance(auth.GracePeriod)
	voided := []string{f.deviceCode(lost), f.recoveryCode(hardware)}

	code, phone := f.deskCode(lost), newDevice()
	f.interrupt(phone, code)
	f.must(phone.redeem(ctx, f.repeating, code))
	f.wantPins(hardware, "JOIN retired", "DEVICE retired", "DESK hardware", "DESK")
	for _, code := range append(voided, code) {
		f.refuses(code, codeSpent)
	}
	listed, err := vault.ReadWithdrawals(f.gateways[0].config.Sessions.Withdrawals, f.gateways[1].config.Sessions.Withdrawals)
	f.must(err)
	for _, old := range []*device{lost, laptop} {
		_, err := old.Account(ctx)
		f.fails(err, gatewayv1.Reason_REASON_SESSION_ENDED)
		if !slices.ContainsFunc(listed, func(w vault.Withdrawal) bool { return w.Kind == vault.PinRetired && w.Pin == old.Pin() }) {
			t.Errorf("pin %v is not in the withdrawals list", old.Pin())
		}
	}
	if sessions := sessionstore.Of(f.gateways[0].Vault, phone.Wearer()); len(sessions) != 2 {
		t.Errorf("got sessions %v, want those of the hardware pin and the new phone", sessions)
	}

	t.Log("repeating the recovery later retires nothing")
	f.redeem(f.deviceCode(hardware))
	f.must(phone.redeem(ctx, f.repeating, code))
	f.wantPins(phone, "JOIN retired", "DEVICE retired", "DESK hardware", "DESK", "DEVICE")
}

func TestAccountLimits(t *testing.T) {
	f := startAccounts(t, 1)
	ctx, phone := t.Context(), f.redeem(f.joinCode())
	codes := make([]string, account.DailyCodes-1)
	for i := range codes {
		codes[i] = f.deviceCode(phone)
	}
	recovery := f.recoveryCode(phone)
	f.settle()
	_, err := phone.RecoveryCode(ctx)
	f.fails(err, gatewayv1.Reason_REASON_RATE_LIMITED)
	recovered := f.redeem(recovery) // the daily limit does not prevent a recovery

	errs := make([]error, account.MaxActivePins)
	var group sync.WaitGroup
	for i := range errs {
		group.Go(func() { errs[i] = newDevice().redeem(ctx, f.direct, codes[i]) })
	}
	group.Wait()
	if paired := gatewaytest.Count[fact.PinPaired](t, f.log); paired != account.MaxActivePins {
		t.Fatalf("got %d pins, want %d: %v", paired, account.MaxActivePins, errs)
	}
	f.refuses(recovered.next, gatewayv1.Reason_REASON_TOO_MANY_DEVICES)
	_, err = f.direct.InspectCode(ctx, recovered.next)
	f.must(err)
	f.advance(auth.GracePeriod)
	_, _, err = phone.DeviceCode(ctx)
	f.fails(err, gatewayv1.Reason_REASON_TOO_MANY_DEVICES)
	f.recoveryCode(f.redeem(f.deskCode(phone)))
}

// TestRedemptionTicket: a ticket is useless without the code that it was issued for.
func TestRedemptionTicket(t *testing.T) {
	f := startAccounts(t, 4)
	ctx, ana, ben := t.Context(), f.redeem(f.joinCode()), f.redeem(f.joinCode())
	d, signer, code := newDevice(), access.NewSigner([32]byte{1}), f.deviceCode(ana)
	key, calls := d.pin.Key(), gatewayv1.NewAccountServiceClient(f.direct.Conn())
	f.must(f.direct.RegisterSoftwarePin(ctx, key, f.joinCode()))
	begun, err := calls.BeginRedemption(ctx, gatewayv1.BeginRedemptionRequest_builder{Code: code, PublicKey: key[:], AppKey: signer.JWK()}.Build())
	f.must(err)
	challenge := client.Challenge(begun.GetChallenge())
	open, err := signer.Open(gatewaytest.Games, challenge)
	f.must(err)
	signed := d.prove(challenge)
	proof := gatewayv1.ProveRequest_builder{Statement: signed.Statement, Signature: signed.Signature[:], Ticket: begun.GetTicket(), Open: open}.Build()
	redeem := func(code string, key client.PublicKey) error {
		_, err := calls.Redeem(ctx, gatewayv1.RedeemRequest_builder{Code: code, PublicKey: key[:], Proof: proof}.Build())
		return err
	}
	_, err = f.gateways[0].PairPin(ctx, proof)
	f.fails(err, gatewayv1.Reason_REASON_NOT_ALLOWED)
	f.fails(redeem(f.joinCode(), key), gatewayv1.Reason_REASON_NOT_ALLOWED)
	f.fails(redeem(f.deviceCode(ben), key), gatewayv1.Reason_REASON_NOT_ALLOWED)
	f.fails(redeem(code, client.NewPin().Key()), gatewayv1.Reason_REASON_KEY_MISMATCH)
	proof.GetSignature()[0] ^= 1
	f.fails(redeem(code, key), gatewayv1.Reason_REASON_BAD_SIGNATURE)
	proof.GetSignature()[0] ^= 1
	f.must(redeem(code, key))
}

func TestGuessingCodes(t *testing.T) {
	f := startAccounts(t, 1)
	for _, a := range f.gateways {
		a.Callers.Calls = limits.NewCallsWithClock(func() time.Duration { return 0 })
	}
	code := f.joinCode()
	f.settle()
	for _, a := range f.gateways {
		guess := func() error {
			_, _, err := auth.NewCodes(a.Vault, a.Callers, a.config.Now).Find(t.Context(), client.NewRecoveryCode())
			return err
		}
		guesses, allowed := a.Callers.Guesses(t.Context()), 0
		f.fails(guess(), codeSpent)
		for ; guesses.Allowed(); allowed++ {
			guesses.Failed()
		}
		fresh := (&auth.Callers{Calls: limits.NewCallsWithClock(func() time.Duration { return 0 })}).Guesses(t.Context())
		for range allowed {
			fresh.Failed()
		}
		if !fresh.Allowed() {
			t.Error("the unknown code was not counted")
		}
		f.fails(guess(), gatewayv1.Reason_REASON_RATE_LIMITED)
	}
	f.wantPins(f.redeem(code), "JOIN") // from the same address
}
