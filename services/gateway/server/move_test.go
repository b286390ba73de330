package server

import (
	"context"
	"sync"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
	"pinfold/internal/vault/accountmove"
	"pinfold/internal/vault/codestore"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/attendee/account"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/pinorigin"
	"pinfold/services/gateway/internal/gatewaytest"
)

var (
	onlyJoined   = client.SpentCode{Joined: true}
	stillMovable = client.SpentCode{Joined: true, Movable: true}
)

// joinMovable invites someone, who joins and puts the name on their card.
func (f *accounts) joinMovable(name string) (*gatewayv1.NewInvitation, *device) {
	f.t.Helper()
	i, d := newInvitation(name), newDevice()
	i.SetMovable(true)
	f.wantOutcomes("CREATED", false, i)
	f.must(d.redeem(f.t.Context(), f.direct, i.GetCode()))
	f.setCardName(d, name)
	return i, d
}

func (f *accounts) setCardName(d *device, name string) {
	f.t.Helper()
	mine, err := d.MyCard(f.t.Context())
	f.must(err)
	_, err = d.SetCard(f.t.Context(), cardv1.Card_builder{Name: cardv1.Field_builder{Text: name}.Build()}.Build(), mine.GetVersion())
	f.must(err)
}

func (f *accounts) wantCardName(d *device, want string) {
	f.t.Helper()
	for range f.gateways {
		if mine, err := d.MyCard(f.t.Context()); err != nil || mine.GetCard().GetName().GetText() != want {
			f.t.Fatalf("got card %v, %v, want the name %q", mine, err, want)
		}
	}
}

func (f *accounts) moveCode(i *gatewayv1.NewInvitation) string {
	f.t.Helper()
	code := client.NewCode()
	f.must(f.direct.MoveAccount(f.t.Context(), i.GetCode(), code))
	return code
}

func (f *accounts) wantSpent(err error, want client.SpentCode) {
	f.t.Helper()
	if f.fails(err, codeSpent); client.SpentCodeOf(err) != want {
		f.t.Fatalf("got %+v, want %+v", client.SpentCodeOf(err), want)
	}
}

func (f *accounts) wantInspection(code string, want client.SpentCode) {
	f.t.Helper()
	_, err := f.direct.InspectCode(f.t.Context(), code)
	f.wantSpent(err, want)
}

func TestMove(t *testing.T) {
	f := startAccounts(t, 0)
	ctx, code, second := t.Context(), client.NewCode(), newDevice()
	ana, first := f.joinMovable("Ana")
	f.advance(account.Window - time.Minute)
	f.wantInspection(ana.GetCode(), stillMovable)
	f.wantSpent(second.redeem(ctx, f.direct, ana.GetCode()), stillMovable)
	f.must(f.repeating.MoveAccount(ctx, ana.GetCode(), code))
	f.must(second.redeem(ctx, f.repeating, code))
	f.wantCardName(second, "")
	f.setCardName(second, "Ana Silva")
	if pins := f.wantPins(second, "JOIN retired", "JOIN").GetPins(); pins[0].GetMoved() || !pins[1].GetMoved() || second.Wearer() != first.Wearer() {
		t.Errorf("got %v of wearer %v", pins, second.Wearer())
	}
	mine, err := gatewayv1.NewInvitationServiceClient(second).GetMyInvitation(ctx, &gatewayv1.GetMyInvitationRequest{})
	if err != nil || mine.GetAttendee().GetName() != "Ana" {
		t.Errorf("GetMyInvitation: got %v, %v", mine, err)
	}
	_, _, err = second.InspectCode(ctx, ana.GetCode())
	f.wantSpent(err, client.SpentCode{Joined: true, Own: true})

	t.Log("the first browser is told")
	_, err = first.MyCard(ctx)
	f.fails(err, gatewayv1.Reason_REASON_SESSION_ENDED)
	g, pin, key := f.gateways[0], first.Pin().String(), access.NewSigner(first.app.Secret()).JWK()
	_, opening := g.BeginSession(ctx, gatewayv1.BeginSessionRequest_builder{Pin: pin, AppKey: key}.Build())
	_, pairing := g.BeginPairing(ctx, gatewayv1.BeginPairingRequest_builder{Pin: pin, AppKey: key}.Build())
	for _, err := range []error{opening, pairing, first.redeem(ctx, f.direct, ana.GetCode())} {
		if f.fails(err, gatewayv1.Reason_REASON_RETIRED_PIN); !client.MovedAway(err) {
			t.Errorf("%v lacks the metadata moved", err)
		}
	}

	t.Log("repeating everything keeps the new card, and a new session does not escape the wait")
	f.must(second.End(ctx))
	f.must(f.direct.MoveAccount(ctx, ana.GetCode(), code))
	f.must(second.redeem(ctx, f.direct, code))
	f.wantCardName(second, "Ana Silva")
	f.advance(auth.GracePeriod - time.Minute)
	_, err = second.RecoveryCode(ctx)
	f.fails(err, gatewayv1.Reason_REASON_YOUNG_SESSION)
	f.advance(time.Minute)
	f.recoveryCode(second)
}

func TestDeskUndoesMove(t *testing.T) {
	f := startAccounts(t, 0)
	ana, first := f.joinMovable("Ana")
	finder := f.redeem(f.moveCode(ana))
	f.fails(finder.EraseMe(t.Context()), gatewayv1.Reason_REASON_YOUNG_SESSION)
	owner := f.redeem(f.deskCode(first))
	f.recoveryCode(owner)
	f.advance(auth.GracePeriod)
	f.must(f.gateways[0].PerformDue(t.Context()))
	f.wantPins(owner, "JOIN retired", "JOIN retired", "DESK")
	_, err := f.direct.Begin(t.Context(), finder.app, finder.Pin())
	if f.fails(err, gatewayv1.Reason_REASON_RETIRED_PIN); client.MovedAway(err) {
		t.Error("a desk recovery is reported as a move")
	}
}

// TestMoveConditions ends each condition between MoveAccount and the redemption. TestRestoreMoves in cmd/test/fault covers taps.
func TestMoveConditions(t *testing.T) {
	f := startAccounts(t, 0)
	ctx := t.Context()
	var i *gatewayv1.NewInvitation
	var d *device
	for _, c := range []struct {
		name   string
		change func()
		want   client.SpentCode
		kept   bool // the first browser stays signed in
	}{
		{"second pin", func() { f.redeem(f.deviceCode(d)) }, onlyJoined, true},
		{"recovery link", func() { f.recoveryCode(d) }, onlyJoined, true},
		{"reissued", func() { _, err := f.reissue(f.findOne("reissued").GetId()); f.must(err) }, onlyJoined, true},
		{"imported by an old client", func() { i.SetMovable(false); f.wantOutcomes("UNCHANGED", false, i) }, onlyJoined, true},
		{"lost", func() { f.must(d.ReportLost(ctx, d.Pin())) }, onlyJoined, false},
		{"erased", func() { f.must(d.EraseMe(ctx)); f.settle() }, client.SpentCode{}, false},
		{"revoked", func() {
			_, err := f.desk().RevokeInvitation(gatewaytest.AsOperator(ctx), gatewayv1.RevokeInvitationRequest_builder{Id: f.findOne("revoked").GetId()}.Build())
			f.must(err)
		}, client.SpentCode{}, true},
		{"late", func() { f.advance(account.Window) }, onlyJoined, true},
	} {
		t.Log(c.name)
		i, d = f.joinMovable(c.name)
		code := f.moveCode(i)
		c.change()
		f.wantSpent(f.direct.MoveAccount(ctx, i.GetCode(), code), c.want)
		f.refuses(code, codeSpent)
		if c.kept {
			f.wantCardName(d, c.name)
		}
	}
}

func TestWhichCodesMove(t *testing.T) {
	f := startAccounts(t, 2)
	ctx, old, replaced, fresh := t.Context(), newInvitation("old"), newInvitation("replaced"), newInvitation("fresh")
	f.wantOutcomes("CREATED", false, old)
	for _, i := range []*gatewayv1.NewInvitation{old, replaced, fresh} {
		i.SetMovable(true)
	}
	f.wantOutcomes("UNCHANGED CREATED CREATED", false, old, replaced, fresh)
	f.wantOutcomes("OTHER_CODE", false, newInvitation("fresh"))
	reissued, err := f.reissue(f.findOne("replaced").GetId())
	f.must(err)
	f.wantSpent(f.direct.MoveAccount(ctx, fresh.GetCode(), client.NewCode()), client.SpentCode{})
	plain := f.joinCode()
	var d *device
	for _, code := range []string{old.GetCode(), reissued.GetCode(), fresh.GetCode(), plain} {
		movable := code == fresh.GetCode()
		r, err := f.gateways[0].InspectCode(ctx, gatewayv1.InspectCodeRequest_builder{Code: code}.Build())
		if err != nil || r.GetMovable() != movable {
			t.Errorf("got %v, %v, want movable=%v", r, err, movable)
		}
		d = newDevice()
		f.must(d.redeem(ctx, f.direct, code))
		_, _, err = d.InspectCode(ctx, code)
		f.wantSpent(err, client.SpentCode{Joined: true, Own: true, Movable: movable})
	}
	_, _, err = d.InspectCode(ctx, fresh.GetCode())
	f.wantSpent(err, stillMovable)
	f.must(d.EraseMe(ctx))
	f.wantInspection(plain, client.SpentCode{})

	t.Log("bad input")
	for _, code := range []string{"", "short", fresh.GetCode(), plain} {
		f.fails(f.direct.MoveAccount(ctx, fresh.GetCode(), code), gatewayv1.Reason_REASON_MALFORMED)
	}
	code, registered := f.moveCode(fresh), newDevice()
	f.must(f.direct.RegisterSoftwarePin(ctx, registered.pin.Key(), f.joinCode()))
	f.fails(registered.redeem(ctx, f.direct, code), gatewayv1.Reason_REASON_MALFORMED)
	_, err = f.direct.BeginWithCode(ctx, registered.app, registered.pin.ID(), code)
	f.fails(err, gatewayv1.Reason_REASON_NOT_ALLOWED)
	var calls sync.WaitGroup
	for range account.MaxCodes - 1 {
		calls.Go(func() {
			if err := f.direct.MoveAccount(ctx, fresh.GetCode(), client.NewCode()); err != nil {
				t.Error(err)
			}
		})
	}
	calls.Wait()
	f.fails(f.direct.MoveAccount(ctx, fresh.GetCode(), client.NewCode()), gatewayv1.Reason_REASON_RATE_LIMITED)
	f.must(f.direct.MoveAccount(ctx, fresh.GetCode(), code))
}

func TestMoveRace(t *testing.T) {
	f := startAccounts(t, 0)
	ana, _ := f.joinMovable("Ana")
	codes, winners := []string{f.moveCode(ana), f.moveCode(ana), f.moveCode(ana)}, make(chan *device, 3)
	var movers sync.WaitGroup
	for _, code := range codes {
		movers.Go(func() {
			d := newDevice()
			if err := client.Persist(t.Context(), func(ctx context.Context) error { return d.redeem(ctx, f.direct, code) }, nil); err == nil {
				winners <- d
			} else if client.ReasonOf(err) != codeSpent {
				t.Error(err)
			}
		})
	}
	if movers.Wait(); len(winners) != 1 {
		t.Fatalf("%d movers won, want 1", len(winners))
	}
	winner := <-winners
	f.wantCardName(winner, "")
	f.setCardName(winner, "Winner")
	f.must(accountmove.ClearCard(t.Context(), f.gateways[0].Vault, winner.Wearer())) // as a slow loser does
	f.wantPins(winner, "JOIN retired", "JOIN")
	f.wantCardName(winner, "Winner")
	for _, c := range codestore.Of(f.gateways[0].Vault, winner.Wearer()) {
		if c.Revoked == (c.Spender == winner.Pin()) {
			t.Errorf("got %+v, want only the losers' codes revoked", c)
		}
	}
}

func TestInterruptedMove(t *testing.T) {
	f := startAccounts(t, 0)
	ctx := t.Context()
	t.Log("the log has the move, but the call fails before it opens a session")
	ana, first := f.joinMovable("Ana")
	code, second := f.moveCode(ana), newDevice()
	f.interrupt(second, code)
	f.settle()
	f.setCardName(first, "typed meanwhile")
	by, random := fact.Order{Session: fact.SessionID{7}}, [16]byte{7}
	signed := second.prove(statement.Challenge(gatewaytest.Games, first.Wearer(), random))
	proof, err := statement.ParseProof(signed.Statement)
	f.must(err)
	_, _, err = f.gateways[0].Roster.Write(ctx, func(kv.Reader) ([]fact.Fact, error) {
		return []fact.Fact{
			fact.PinRegistered{Key: second.pin.Key(), Kind: fact.SoftwarePin, Order: by},
			fact.PinPaired{Wearer: first.Wearer(), Proof: proof, Signature: signed.Signature, Random: random, Order: by},
			pinorigin.MoveRetirement(first.Pin(), by.Session),
		}, nil
	})
	f.must(err)
	f.must(second.redeem(ctx, f.direct, code))
	f.wantCardName(second, "")
	f.fails(second.EraseMe(ctx), gatewayv1.Reason_REASON_YOUNG_SESSION)

	t.Log("a move that is not in the log resumes within the hour")
	ben, _ := f.joinMovable("Ben")
	code, second = f.moveCode(ben), newDevice()
	f.interrupt(second, code)
	f.must(second.redeem(ctx, f.direct, code))
	f.wantPins(second, "JOIN retired", "JOIN")

	t.Log("after the hour it does not, and its key can become an ordinary device")
	cho, first := f.joinMovable("Cho")
	code, second = f.moveCode(cho), newDevice()
	f.interrupt(second, code)
	f.advance(account.Window)
	f.wantSpent(second.redeem(ctx, f.direct, code), onlyJoined)
	f.setCardName(first, "Cho")
	f.must(second.redeem(ctx, f.direct, f.deviceCode(first)))
	f.wantPins(second, "JOIN", "DEVICE")
	f.wantCardName(second, "Cho")
}
