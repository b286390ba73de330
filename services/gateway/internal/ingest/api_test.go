package ingest_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/apitest"
)

// TestBadStatements delivers what must not be taken, one by one: each has its own reason, and nothing is stored.
func TestBadStatements(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	unpaired, stranger := eventtest.NewPerson(3), eventtest.NewPerson(4)
	w.Enrol(t, alice, bob)
	registered, err := gatewayv1.NewOperatorServiceClient(w.Apps).RegisterPins(t.Context(),
		gatewayv1.RegisterPinsRequest_builder{Pins: []*gatewayv1.Registration{eventtest.Registration(unpaired.Pin)}}.Build())
	if err != nil {
		t.Fatal(err)
	}
	w.Seq = registered.GetSeq()
	good, _ := eventtest.TapPins(t, alice, bob)
	byUnpaired, withUnpaired := eventtest.TapPins(t, unpaired, alice)
	byStranger, withStranger := eventtest.TapPins(t, stranger, alice)
	edit := func(change func(b []byte) []byte) client.Signed {
		return alice.Pin.SignRaw(change(bytes.Clone(good.Statement)))
	}
	forged := good
	forged.Signature[0] ^= 1
	ahead := fact.UnixMilli(time.Now().Add(time.Hour).UnixMilli())
	report := func(slot fact.Slot, steps ...uint16) client.Signed {
		return alice.Pin.SignRaw(statement.AppendStepReport(nil, fact.StepReport{Pin: alice.Pin.ID(), Counter: 9, FirstSlot: slot, Steps: steps}))
	}

	before, _ := w.LogEnd(t)
	for name, tt := range map[string]struct {
		statement client.Signed
		reason    gatewayv1.Reason
		retry     bool
	}{
		"empty":               {client.Signed{}, gatewayv1.Reason_REASON_UNKNOWN_MAGIC, false},
		"unknown magic":       {edit(func(b []byte) []byte { b[3] = '9'; return b }), gatewayv1.Reason_REASON_UNKNOWN_MAGIC, false},
		"too short":           {edit(func(b []byte) []byte { return b[:71] }), gatewayv1.Reason_REASON_MALFORMED, false},
		"too long":            {edit(func(b []byte) []byte { return append(b, 0) }), gatewayv1.Reason_REASON_MALFORMED, false},
		"a proof":             {proofOf(alice), gatewayv1.Reason_REASON_MALFORMED, false},
		"reserved not zero":   {edit(func(b []byte) []byte { b[71] = 1; return b }), gatewayv1.Reason_REASON_RESERVED_NOT_ZERO, false},
		"met itself":          {edit(func(b []byte) []byte { copy(b[12:20], b[4:12]); return b }), gatewayv1.Reason_REASON_SELF_TAP, false},
		"unknown pin":         {byStranger, gatewayv1.Reason_REASON_UNKNOWN_PIN, true},
		"unpaired pin":        {byUnpaired, gatewayv1.Reason_REASON_UNPAIRED_PIN, true},
		"wrong signature":     {forged, gatewayv1.Reason_REASON_BAD_SIGNATURE, false},
		"unknown peer":        {withStranger, gatewayv1.Reason_REASON_UNKNOWN_PEER, true},
		"steps of the future": {report(fact.Slot(int64(ahead)/fact.SlotLength.Milliseconds()), 1), gatewayv1.Reason_REASON_FROM_FUTURE, true},
		"too many steps":      {report(1, 4500, 4501), gatewayv1.Reason_REASON_IMPLAUSIBLE_STEPS, false},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := w.Deliver(t.Context(), alice.Pin, tt.statement)
			if err != nil {
				t.Fatal(err)
			}
			a := r.GetAnswers()[0]
			if a.GetStatus() != gatewayv1.Status_STATUS_REFUSED || a.GetReason() != tt.reason || a.GetRetry() != tt.retry || a.GetDetail() == "" {
				t.Errorf("got %v, want refused with %v, retry %t, and a detail", a, tt.reason, tt.retry)
			}
		})
	}
	if after, halves := w.LogEnd(t); after != before || halves != 0 {
		t.Errorf("the log went from %d to %d and holds %d halves: nothing was to be stored", before, after, halves)
	}

	// Next to all that, a good one is taken; a half with an unpaired peer is good too, and one whose pin's clock is ahead.
	r, err := w.Deliver(t.Context(), alice.Pin, forged, good, good, withUnpaired, edit(func(b []byte) []byte { return eventtest.WithTime(b, ahead) }))
	if err != nil {
		t.Fatal(err)
	}
	want := []gatewayv1.Status{
		gatewayv1.Status_STATUS_REFUSED, gatewayv1.Status_STATUS_ACCEPTED,
		gatewayv1.Status_STATUS_ALREADY_ACCEPTED, gatewayv1.Status_STATUS_ACCEPTED, gatewayv1.Status_STATUS_ACCEPTED,
	}
	for i, a := range r.GetAnswers() {
		if a.GetStatus() != want[i] {
			t.Errorf("answer %d: %v, want %v", i, a, want[i])
		}
	}
}

func proofOf(p *eventtest.Person) client.Signed {
	return p.Pin.Prove(fact.Challenge{1}, client.Now())
}

// TestClockAhead: a pin whose clock is 60 days ahead makes friends like any other, and its phone hears of the clock.
func TestClockAhead(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	byAlice, byBob := eventtest.TapPins(t, alice, bob)
	const ahead = 60 * 24 * time.Hour
	byAlice = alice.Pin.SignRaw(eventtest.WithTime(byAlice.Statement, fact.UnixMilli(time.Now().Add(ahead).UnixMilli())))
	r, err := w.Deliver(t.Context(), alice.Pin, byAlice, byBob)
	if err != nil {
		t.Fatal(err)
	}
	for i, a := range r.GetAnswers() {
		told := time.Duration(a.GetClockAheadMs()) * time.Millisecond
		if right := told == 0; a.GetStatus() != gatewayv1.Status_STATUS_ACCEPTED || right != (i == 1) || !right && (told > ahead || told < ahead-time.Hour) {
			t.Errorf("answer %d: %v, want it accepted, and that the first one's clock was %v ahead", i, a, ahead)
		}
	}
	face, err := w.API.GetFace(t.Context(), gatewayv1.GetFaceRequest_builder{Wearer: alice.Wearer.String(), MinSeq: r.GetSeq()}.Build())
	if err != nil || face.GetFriends() != 1 {
		t.Errorf("got %v, %v, want one friend", face, err)
	}
}

// TestBadCalls makes calls that are refused as a whole: each has its own reason, and nothing is stored.
func TestBadCalls(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	operator := gatewayv1.NewOperatorServiceClient(w.Apps)
	begin := func(pin, key string) error {
		_, err := w.API.BeginPairing(t.Context(), gatewayv1.BeginPairingRequest_builder{Pin: pin, AppKey: key}.Build())
		return err
	}
	const key = `{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}` // RFC 8037, appendix A.2
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	half, _ := eventtest.TapPins(t, alice, bob)
	mallory := eventtest.Registration(eventtest.NewPerson(3).Pin)
	mallory.SetPin(alice.Pin.ID().String())
	before, _ := w.LogEnd(t)
	for name, tt := range map[string]struct {
		call   func() error
		code   codes.Code
		reason string
		detail string
	}{
		"an upload of 501": {func() error {
			_, err := w.Deliver(t.Context(), alice.Pin, slices.Repeat([]client.Signed{half}, 501)...)
			return err
		}, codes.InvalidArgument, "UPLOAD_TOO_LARGE", "the limit of 500"},
		"a pin of capitals":  {func() error { return begin("XYZ", key) }, codes.InvalidArgument, "MALFORMED", `pin: pin "XYZ"`},
		"a key that is none": {func() error { return begin(eventtest.NewPerson(5).Pin.ID().String(), "{}") }, codes.InvalidArgument, "MALFORMED", "app_key: "},
		"an id that is not the hash of its key": {func() error {
			_, err := operator.RegisterPins(t.Context(), gatewayv1.RegisterPinsRequest_builder{
				Pins: []*gatewayv1.Registration{eventtest.Registration(eventtest.NewPerson(4).Pin), mallory},
			}.Build())
			return err
		}, codes.InvalidArgument, "KEY_MISMATCH", "pins[1]"},
		"a key of small order": {func() error {
			key := fact.PublicKey{1}
			_, err := operator.RegisterPins(t.Context(), gatewayv1.RegisterPinsRequest_builder{
				Pins: []*gatewayv1.Registration{gatewayv1.Registration_builder{Pin: key.PinID().String(), PublicKey: key[:]}.Build()},
			}.Build())
			return err
		}, codes.InvalidArgument, "MALFORMED", "small order"},
		"a key that is too short": {func() error {
			_, err := operator.RegisterPins(t.Context(), gatewayv1.RegisterPinsRequest_builder{
				Pins: []*gatewayv1.Registration{gatewayv1.Registration_builder{Pin: alice.Pin.ID().String(), PublicKey: []byte{1}}.Build()},
			}.Build())
			return err
		}, codes.InvalidArgument, "MALFORMED", "pins[0].public_key: 1 bytes: want 32"},
		"too many pins": {func() error {
			_, err := operator.RegisterPins(t.Context(), gatewayv1.RegisterPinsRequest_builder{
				Pins: slices.Repeat([]*gatewayv1.Registration{eventtest.Registration(alice.Pin)}, 1001),
			}.Build())
			return err
		}, codes.InvalidArgument, "UPLOAD_TOO_LARGE", "the limit of 1000"},
		"a pin of another wearer": {func() error {
			_, err := bob.Session.BeginAnother(t.Context(), alice.Pin.ID())
			return errors.Unwrap(err)
		}, codes.AlreadyExists, "PAIRED_ELSEWHERE", alice.Pin.ID().String()},
		"a proof without a ticket": {func() error {
			p := proofOf(alice)
			_, err := w.API.PairPin(t.Context(), gatewayv1.ProveRequest_builder{Statement: p.Statement, Signature: p.Signature[:]}.Build())
			return err
		}, codes.InvalidArgument, "MALFORMED", "ticket: "},
		"a pin that is not registered": {func() error {
			return begin(eventtest.NewPerson(5).Pin.ID().String(), key)
		}, codes.FailedPrecondition, "UNKNOWN_PIN", "not registered"},
		"a background that is not held": {func() error {
			_, err := w.API.ChooseBackground(t.Context(), gatewayv1.ChooseBackgroundRequest_builder{
				Wearer: alice.Wearer.String(), Background: "judo",
			}.Build())
			return err
		}, codes.FailedPrecondition, "NOT_UNLOCKED", `"judo"`},
		"a page of 501": {func() error {
			_, err := w.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: alice.Wearer.String(), PageSize: 501}.Build())
			return err
		}, codes.InvalidArgument, "MALFORMED", "page_size: 501: want 1 to 500"},
		"a made up page": {func() error {
			_, err := w.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: alice.Wearer.String(), PageToken: "next"}.Build())
			return err
		}, codes.InvalidArgument, "MALFORMED", `page_token: "next"`},
		"no such friendship": {func() error {
			_, err := w.API.GetFriendship(t.Context(), tapv1.GetFriendshipRequest_builder{Friendship: 1}.Build())
			return err
		}, codes.NotFound, "NOT_FRIENDS", "friendship 1"},
	} {
		t.Run(name, func(t *testing.T) {
			err := tt.call()
			if status.Code(err) != tt.code || serve.Reason(err) != tt.reason || !strings.Contains(err.Error(), tt.detail) {
				t.Errorf("got %v with reason %q, want %v with %q and %q", err, serve.Reason(err), tt.code, tt.reason, tt.detail)
			}
		})
	}
	if after, halves := w.LogEnd(t); after != before || halves != 0 {
		t.Errorf("the log went from %d to %d and holds %d halves: nothing was to be stored", before, after, halves)
	}
}
