package attendee_test

import (
	"context"
	"iter"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// watchFace opens a stream and returns a function that waits for a face that meets a condition.
func watchFace(a eventtest.App) func(func(*gatewayv1.Face) bool) *gatewayv1.Face {
	ctx, cancel := context.WithTimeout(a.T.Context(), time.Minute)
	next, stop := iter.Pull2(a.Watch(ctx, 0))
	a.T.Cleanup(func() { cancel(); stop() })
	until := func(wanted func(*gatewayv1.Face) bool) *gatewayv1.Face {
		a.T.Helper()
		for {
			face, err, open := next()
			if err != nil || !open {
				a.T.Fatalf("the watch ended: %v", err)
			}
			if wanted(face) {
				return face
			}
		}
	}
	until(func(*gatewayv1.Face) bool { return true })
	return until
}

// TestQRTapAcrossGateways follows an event from before it enables QR taps to its audit. Ana uses one gateway, Ben and
// Carol the other.
func TestQRTapAcrossGateways(t *testing.T) {
	t.Parallel()
	l, ctx := startLives(t), t.Context()
	app := func(p *eventtest.Person, gateway int) eventtest.App {
		return eventtest.App{Session: l.sessions[p][gateway], T: t, Device: p.Pin}
	}
	ana, ben, carol := app(l.alice, 0), app(l.bob, 1), app(l.carol, 1)
	ana.EditCard(func(c *cardv1.Card) { c.SetName(eventtest.Field("Ana", cardv1.Audience_AUDIENCE_EVERYONE)) })
	ben.EditCard(func(c *cardv1.Card) { c.SetName(eventtest.Field("Ben", cardv1.Audience_AUDIENCE_FRIENDS)) })
	offer, err := client.ParseOffer(ana.Device.Offer(client.Now().Add(-6 * time.Hour)).Link("https://pins.example.org"))
	if err != nil {
		t.Fatal(err)
	}

	// Ben scanned hours ago. While the rule is off, his phone is told to keep the half.
	half, err := ben.Device.Connect(offer, client.Now().Add(-6*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	r, err := ben.Deliver(ctx, half)
	if err != nil || r.GetAnswers()[0].GetReason() != gatewayv1.Reason_REASON_QR_TAPS_OFF || !r.GetAnswers()[0].GetRetry() {
		t.Fatalf("got %v, %v, want a retryable QR_TAPS_OFF", r, err)
	}
	_, err = ben.PreviewTap(ctx, offer, 0)
	eventtest.WantRefused(t, "a preview while QR taps are off", err, codes.FailedPrecondition, "QR_TAPS_OFF")
	ana.WantRequests(0, 0)
	direct := l.at[0].OperatorWith(t, "direct")
	closes := client.Now().Add(24 * time.Hour)
	seq := eventtest.SetQRTaps(t, direct, true, closes)
	ben.WantPreview(offer, seq, gatewayv1.Relation_RELATION_NONE, "Ana")
	if games, err := l.at[1].Games(ctx); err != nil || !games.GetQrTaps() || games.GetOpensMs() != 0 || games.GetClosesMs() != int64(closes) {
		t.Errorf("got %v, %v, want QR taps and the closing time %d", games, err, closes)
	}
	bens := ben.Device.Offer(client.Now())
	ana.WantPreview(offer, seq, gatewayv1.Relation_RELATION_SELF, "Ana")
	ana.WantPreview(bens, seq, gatewayv1.Relation_RELATION_NONE, "")
	_, err = ben.PreviewTap(ctx, client.NewPin().Offer(0), seq)
	eventtest.WantRefused(t, "an offer from another event", err, codes.FailedPrecondition, "UNKNOWN_PEER")

	// The request reaches Ana's open stream, and the friendship reaches both.
	anaSees, benSees := watchFace(ana), watchFace(ben)
	seq = ben.Send(half, nil)
	anaSees(func(f *gatewayv1.Face) bool { return f.GetTapRequestSeq() == seq })
	carol.WantRequests(seq, 0)
	var request *gatewayv1.TapRequest
	eventtest.Await(t, "a request with a name", func() bool { request = ana.WantRequests(seq, 1)[0]; return request.GetName() != "" })
	if request.GetName() != "Ben" || request.GetWearer() != ben.Wearer().String() || request.GetFormerFriend() {
		t.Errorf("got %v, want a first request from Ben", request)
	}
	friendship := ana.Accept(request)
	seq = ana.Accept(request) // as after a reload
	anaSees(func(f *gatewayv1.Face) bool { return f.GetFriends() == 1 })
	benSees(func(f *gatewayv1.Face) bool { return f.GetFriends() == 1 })
	ana.WantRequests(seq, 0)
	ben.WantRequests(seq, 0)
	ana.WantPreview(bens, seq, gatewayv1.Relation_RELATION_FRIEND, "Ben")

	// After an unfriending, only a new scan is a request. A ghost's request has no name.
	seq = ben.Scan(offer)
	ana.WantRequests(seq, 0)
	if seq, err = ana.Unfriend(ctx, friendship, ana.Device.Counter()); err != nil {
		t.Fatal(err)
	}
	ana.WantRequests(seq, 0)
	ben.WantPreview(offer, seq, gatewayv1.Relation_RELATION_FORMER_FRIEND, "Ana")
	app(l.bob, 0).EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	if request = ana.WantRequests(ben.Scan(offer), 1)[0]; !request.GetFormerFriend() || request.GetName() != "" {
		t.Errorf("got %v, want a former friend without a name", request)
	}
	ana.Accept(request)

	// Carol gets the same responses whether Ana ignores her or blocks her.
	seq = carol.Scan(offer)
	ana.WantRequests(seq, 1)
	observe := func() []proto.Message {
		outcomes, err := gatewayv1.NewGatewayServiceClient(carol).GetOutcomes(ctx, tapv1.GetOutcomesRequest_builder{MinSeq: seq}.Build())
		if err != nil {
			t.Fatal(err)
		}
		outcomes.SetSeq(0)
		return []proto.Message{outcomes, carol.WantPreview(offer, seq, gatewayv1.Relation_RELATION_NONE, "Ana")}
	}
	ignored := observe()
	pair, err := ana.Block(ctx, carol.Wearer(), 0, ana.Device.Counter())
	if err != nil {
		t.Fatal(err)
	}
	seq = pair.GetSeq()
	if blocked := observe(); !slices.EqualFunc(ignored, blocked, proto.Equal) {
		t.Errorf("Carol got %v while ignored and %v while blocked", ignored, blocked)
	}
	ana.WantRequests(carol.Scan(offer), 0)
	ana.WantPreview(carol.Device.Offer(0), seq, gatewayv1.Relation_RELATION_BLOCKED, "")

	// Turning the rule off again hides the requests that remain.
	ben.WantRequests(carol.Scan(bens), 1)
	seq = eventtest.SetQRTaps(t, direct, false, closes)
	ben.WantRequests(seq, 0)

	l.settled(seq)
	wantCleanAudit(l.at[0])
}
