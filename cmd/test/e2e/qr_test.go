package e2e

import (
	"context"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// qrApp is a wearer's app, connected to one gateway.
type qrApp struct {
	*client.Session
	t   *testing.T
	pin *client.Pin
}

// send delivers a newly signed half and returns its sequence.
func (a qrApp) send(half client.Signed, err error) uint64 {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
	r, err := a.Deliver(a.t.Context(), half)
	if err == nil {
		err = client.Refusal(r.GetAnswers()[0])
	}
	if err != nil {
		a.t.Fatal(err)
	}
	return r.GetSeq()
}

func (a qrApp) scan(o client.Offer) uint64 { return a.send(a.pin.Connect(o, client.Now())) }

func (a qrApp) accept(r *gatewayv1.TapRequest) uint64 { return a.send(a.pin.Accept(r, client.Now())) }

// requests returns the app's requests, of which there must be n.
func (a qrApp) requests(minSeq uint64, n int) (list []*gatewayv1.TapRequest) {
	a.t.Helper()
	for r, err := range a.TapRequests(a.t.Context(), minSeq) {
		if err != nil {
			a.t.Fatal(err)
		}
		list = append(list, r)
	}
	if len(list) != n {
		a.t.Fatalf("got the requests %v, want %d", list, n)
	}
	return list
}

// preview checks the relation and name, and returns the response without its sequence.
func (a qrApp) preview(o client.Offer, minSeq uint64, relation gatewayv1.Relation, name string) *gatewayv1.PreviewTapResponse {
	a.t.Helper()
	var p *gatewayv1.PreviewTapResponse
	var err error
	harness.Await(a.t, "a name, which needs an up-to-date vault", func() bool {
		p, err = a.PreviewTap(a.t.Context(), o, minSeq)
		return err != nil || name == "" || p.GetName() != ""
	})
	if err != nil || p.GetRelation() != relation || p.GetName() != name {
		a.t.Fatalf("got the preview %v, %v, want %v and name %q", p, err, relation, name)
	}
	p.SetSeq(0)
	return p
}

func (a qrApp) changeCard(change func(*cardv1.Card)) {
	a.t.Helper()
	if _, err := a.ChangeCard(a.t.Context(), change); err != nil {
		a.t.Fatal(err)
	}
}

// watch opens a stream and returns a function that waits for a face that meets a condition.
func (a qrApp) watch() func(func(*gatewayv1.Face) bool) *gatewayv1.Face {
	ctx, cancel := context.WithTimeout(a.t.Context(), time.Minute)
	next, stop := iter.Pull2(a.Watch(ctx, 0))
	a.t.Cleanup(func() { cancel(); stop() })
	until := func(wanted func(*gatewayv1.Face) bool) *gatewayv1.Face {
		a.t.Helper()
		for {
			face, err, open := next()
			if err != nil || !open {
				a.t.Fatalf("the watch ended: %v", err)
			}
			if wanted(face) {
				return face
			}
		}
	}
	until(func(*gatewayv1.Face) bool { return true })
	return until
}

// setQRTaps adopts the rules in force with QR taps on or off and a closing time, and returns the sequence.
func setQRTaps(t *testing.T, direct *client.Operator, on bool, closes client.UnixMilli) uint64 {
	t.Helper()
	now, err := direct.Rules(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r, err := eventlog.RulesFromProto(now.GetRules())
	if err != nil {
		t.Fatal(err)
	}
	r.QRTaps, r.Closes, r.Medals = on, closes, fact.Thresholds{Bronze: 1, Silver: 2, Gold: 3}
	done, err := direct.AdoptRules(t.Context(), eventlog.RulesToProto(r), now.GetSeq())
	if err != nil {
		t.Fatal(err)
	}
	return done.GetSeq()
}

// TestQRTapAcrossGateways follows an event from before it enables QR taps to its audit. Ana uses one gateway, Ben and
// Carol the other.
func TestQRTapAcrossGateways(t *testing.T) {
	t.Parallel()
	l, ctx := startLives(t), t.Context()
	app := func(p *harness.Person, gateway int) qrApp { return qrApp{l.sessions[p][gateway], t, p.Pin} }
	ana, ben, carol := app(l.alice, 0), app(l.bob, 1), app(l.carol, 1)
	ana.changeCard(func(c *cardv1.Card) { c.SetName(field("Ana", cardv1.Audience_AUDIENCE_EVERYONE)) })
	ben.changeCard(func(c *cardv1.Card) { c.SetName(field("Ben", cardv1.Audience_AUDIENCE_FRIENDS)) })
	offer, err := client.ParseOffer(ana.pin.Offer(client.Now().Add(-6 * time.Hour)).Link("https://pins.example.org"))
	if err != nil {
		t.Fatal(err)
	}

	// Ben scanned hours ago. While the rule is off, his phone is told to keep the half.
	half, err := ben.pin.Connect(offer, client.Now().Add(-6*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	r, err := ben.Deliver(ctx, half)
	if err != nil || r.GetAnswers()[0].GetReason() != gatewayv1.Reason_REASON_QR_TAPS_OFF || !r.GetAnswers()[0].GetRetry() {
		t.Fatalf("got %v, %v, want a retryable QR_TAPS_OFF", r, err)
	}
	_, err = ben.PreviewTap(ctx, offer, 0)
	harness.WantRefused(t, "a preview while QR taps are off", err, codes.FailedPrecondition, "QR_TAPS_OFF")
	ana.requests(0, 0)
	l.at[0].At.Token = harness.TokenOf(t) // desk finds the operator key next to it
	direct := l.at[0].OperatorWith(t, "direct")
	closes := client.Now().Add(24 * time.Hour)
	seq := setQRTaps(t, direct, true, closes)
	ben.preview(offer, seq, gatewayv1.Relation_RELATION_NONE, "Ana")
	if games, err := l.at[1].Games(ctx); err != nil || !games.GetQrTaps() || games.GetOpensMs() != 0 || games.GetClosesMs() != int64(closes) {
		t.Errorf("got %v, %v, want QR taps and the closing time %d", games, err, closes)
	}
	bens := ben.pin.Offer(client.Now())
	ana.preview(offer, seq, gatewayv1.Relation_RELATION_SELF, "Ana")
	ana.preview(bens, seq, gatewayv1.Relation_RELATION_NONE, "")
	_, err = ben.PreviewTap(ctx, client.NewPin().Offer(0), seq)
	harness.WantRefused(t, "an offer from another event", err, codes.FailedPrecondition, "UNKNOWN_PEER")

	// The request reaches Ana's open stream, and the friendship reaches both.
	anaSees, benSees := ana.watch(), ben.watch()
	seq = ben.send(half, nil)
	anaSees(func(f *gatewayv1.Face) bool { return f.GetTapRequestSeq() == seq })
	carol.requests(seq, 0)
	var request *gatewayv1.TapRequest
	harness.Await(t, "a request with a name", func() bool { request = ana.requests(seq, 1)[0]; return request.GetName() != "" })
	if request.GetName() != "Ben" || request.GetWearer() != ben.Wearer().String() || request.GetFormerFriend() {
		t.Errorf("got %v, want a first request from Ben", request)
	}
	friendship := ana.accept(request)
	seq = ana.accept(request) // as after a reload
	anaSees(func(f *gatewayv1.Face) bool { return f.GetFriends() == 1 })
	benSees(func(f *gatewayv1.Face) bool { return f.GetFriends() == 1 })
	ana.requests(seq, 0)
	ben.requests(seq, 0)
	ana.preview(bens, seq, gatewayv1.Relation_RELATION_FRIEND, "Ben")

	// After an unfriending, only a new scan is a request. A ghost's request has no name.
	seq = ben.scan(offer)
	ana.requests(seq, 0)
	if seq, err = ana.Unfriend(ctx, friendship, ana.pin.Counter()); err != nil {
		t.Fatal(err)
	}
	ana.requests(seq, 0)
	ben.preview(offer, seq, gatewayv1.Relation_RELATION_FORMER_FRIEND, "Ana")
	app(l.bob, 0).changeCard(func(c *cardv1.Card) { c.SetGhost(true) })
	if request = ana.requests(ben.scan(offer), 1)[0]; !request.GetFormerFriend() || request.GetName() != "" {
		t.Errorf("got %v, want a former friend without a name", request)
	}
	ana.accept(request)

	// Carol gets the same responses whether Ana ignores her or blocks her.
	seq = carol.scan(offer)
	ana.requests(seq, 1)
	observe := func() []proto.Message {
		outcomes, err := gatewayv1.NewGatewayServiceClient(carol).GetOutcomes(ctx, tapv1.GetOutcomesRequest_builder{MinSeq: seq}.Build())
		if err != nil {
			t.Fatal(err)
		}
		outcomes.SetSeq(0)
		return []proto.Message{outcomes, carol.preview(offer, seq, gatewayv1.Relation_RELATION_NONE, "Ana")}
	}
	ignored := observe()
	pair, err := ana.Block(ctx, carol.Wearer(), 0, ana.pin.Counter())
	if err != nil {
		t.Fatal(err)
	}
	seq = pair.GetSeq()
	if blocked := observe(); !slices.EqualFunc(ignored, blocked, proto.Equal) {
		t.Errorf("Carol got %v while ignored and %v while blocked", ignored, blocked)
	}
	ana.requests(carol.scan(offer), 0)
	ana.preview(carol.pin.Offer(0), seq, gatewayv1.Relation_RELATION_BLOCKED, "")

	// Turning the rule off again hides the requests that remain.
	ben.requests(carol.scan(bens), 1)
	seq = setQRTaps(t, direct, false, closes)
	ben.requests(seq, 0)

	l.settled(seq)
	if code, stdout, stderr := harness.Run(t, "audit", "verify", "--nats", l.nats); code != cmdutil.ExitOK || !strings.Contains(stdout, "clean") {
		t.Errorf("audit verify exits with code %d:\n%s%s", code, stdout, stderr)
	}
	code, stdout, stderr := harness.Run(t, "audit", "explain", "--nats", l.nats, "--wearer", ana.Wearer().String(), "--medal", "bronze")
	if code != cmdutil.ExitOK || !strings.Contains(stdout, "proves consent, not proximity") {
		t.Errorf("audit explain exits with code %d:\n%s%s", code, stdout, stderr)
	}
}

// TestUpEnablesQRTapsOnce checks that up turns QR taps on for a new log only.
func TestUpEnablesQRTapsOnce(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	for _, want := range []bool{true, false} {
		w := harness.StartUp(t, data)
		if games, err := w.Games(t.Context()); err != nil || games.GetQrTaps() != want {
			t.Errorf("got %v, %v, want qr_taps %t", games, err, want)
		}
		setQRTaps(t, w.OperatorWith(t, "direct"), false, 0)
		w.Stop()
	}
}
