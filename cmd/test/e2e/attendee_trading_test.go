package e2e

import (
	"context"
	"iter"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// TestAttendeeTrading plays every trading call with two attendees. One of them loses the first response to each command.
func TestAttendeeTrading(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := &attendeeEvent{CodeEvent: harness.CodeEvent{T: t}, web: harness.FreeAddress(t)}
	e.Start(t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.Trading = e.web, "400" })
	var lost sync.Map
	var whileLost func()
	ana, ben := e.join("Ana", intercept(func(method string, call func() error) error {
		err, name := call(), path.Base(method)
		if _, again := lost.LoadOrStore(name, true); again || !strings.Contains("OpenPack VisitPlace MakeOffer AnswerOffer", name) {
			return err
		}
		if name == "MakeOffer" {
			whileLost()
		}
		return status.Error(codes.Unavailable, "the response was lost")
	})), e.join("Ben")
	e.befriend(ana, ben)
	next, stop := iter.Pull2(ben.UpdatesWithTrading(ctx))
	defer stop()
	ben.next = next
	state := ben.await("two packs", func(s client.State) bool {
		return s.Editions.GetOn() && s.Holdings.GetPacks() == 2 && len(s.Friends) == 1
	})
	wearerOf := func(a *testAttendee) (id client.WearerID) {
		e.Must(a.Do(ctx, func(_ context.Context, s *client.Session) error { id = s.Wearer(); return nil }))
		return id
	}
	anaID := wearerOf(ana)

	anas, err := ana.OpenPack(ctx, 1)
	e.Must(err)
	if h, err := ana.Holdings(ctx); err != nil || len(anas) != 3 || len(h.GetCopies()) != 3 || h.GetNextPack() != 2 {
		t.Fatalf("got the pins %v and the holdings %v, %v, want one opened pack", anas, h, err)
	}
	bens, err := ben.OpenPack(ctx, state.Holdings.GetNextPack())
	e.Must(err)
	wantRefusal := func(err error, want logv1.TradeRefusal) {
		t.Helper()
		if got := client.TradeRefusalOf(err); err == nil || got != want {
			t.Errorf("got %v from %v, want %v", got, err, want)
		}
	}
	_, err = ben.OpenPack(ctx, 9)
	wantRefusal(err, logv1.TradeRefusal_TRADE_REFUSAL_NO_PACK)

	// Ben withdraws one offer, and Ana declines the next.
	for _, a := range []*testAttendee{ben, ana} {
		offer, err := ben.MakeOffer(ctx, anaID, bens[0], 0)
		e.Must(err)
		e.Must(a.EndOffer(ctx, offer.GetId()))
		_, err = ana.AcceptOffer(ctx, offer.GetId())
		wantRefusal(err, logv1.TradeRefusal_TRADE_REFUSAL_OFFER_ENDED)
	}

	// Ben accepts a swap before Ana learns that she has offered it.
	whileLost = func() {
		s := ben.await("Ana's offer", func(s client.State) bool {
			return len(s.Holdings.GetOffers()) == 1 && s.Holdings.GetOffers()[0].GetSender() == anaID.String()
		})
		_, err := ben.AcceptOffer(ctx, s.Holdings.GetOffers()[0].GetId())
		e.Must(err)
	}
	swap, err := ana.MakeOffer(ctx, wearerOf(ben), anas[0], bens[0].GetEdition())
	if err != nil || swap.GetReturned().GetEdition() != bens[0].GetEdition() {
		t.Fatalf("got %v, %v, want the accepted swap", swap, err)
	}
	ben.await("the swap", func(s client.State) bool {
		return len(s.Holdings.GetTrades()) == 1 && proto.Equal(s.Holdings.GetTrades()[0], swap)
	})

	token := harness.MustRun(t, "admin", "token", "--role", "register", "--organiser", "--name", "test", "--key", filepath.Join(e.Data, "keys", access.OperatorKeyFile))
	board := gatewayv1.NewOrganiserServiceClient(client.New(e.GRPC).Operator(func() (string, error) { return strings.TrimSpace(token), nil }))
	setup, err := board.GetTrading(ctx, &gatewayv1.GetTradingRequest{})
	e.Must(err)
	setup.GetEditions().SetPlaces([]*gatewayv1.Edition{gatewayv1.Edition_builder{Name: "Harbour"}.Build()})
	setup, err = board.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build())
	e.Must(err)
	sign := setup.GetSigns()[0]
	if visit, err := ana.VisitPlace(ctx, "Scan https://pins.example.org/%23place="+sign.GetCode()+"."); err != nil || visit.GetNumber() != 1 {
		t.Errorf("by link: got %v, %v, want copy 1", visit, err)
	}
	if visit, err := ben.VisitPlace(ctx, " "+strings.ToUpper(sign.GetCode())); err != nil || visit.GetNumber() != 2 {
		t.Errorf("by code: got %v, %v, want copy 2", visit, err)
	}
	_, err = ben.VisitPlace(ctx, e.invitation())
	wantErrorWith(t, err, "not from a place's sign")
	wantRefusal(err, logv1.TradeRefusal_TRADE_REFUSAL_UNSPECIFIED)

	// Ben's gift leaves Ana with a spare that he lacks.
	gift, err := ben.MakeOffer(ctx, anaID, logv1.Copy_builder{Edition: sign.GetEdition(), Number: 2}.Build(), 0)
	e.Must(err)
	_, err = ana.AcceptOffer(ctx, gift.GetId())
	e.Must(err)
	harness.Await(t, "Ana's spare", func() bool {
		spares, err := ben.Spares(ctx)
		e.Must(err)
		return len(spares) == 1 && slices.Contains(spares[0].GetHas(), sign.GetEdition())
	})
	e.Must(ben.Do(ctx, func(ctx context.Context, s *client.Session) error {
		spares, err := s.SparesWith(ctx, anaID, 0)
		if !slices.Contains(spares.GetHas(), sign.GetEdition()) {
			t.Errorf("got %v, want Ana's spare", spares)
		}
		return err
	}))
	if editions, err := ana.Editions(ctx); err != nil || editions.GetPlaces()[0].GetIssued() != 2 {
		t.Errorf("got %v, %v, want two copies of the place pin", editions, err)
	}
	if svg, err := ana.DrawEdition(ctx, sign.GetEdition()); err != nil || !strings.Contains(svg, "<svg") {
		t.Errorf("got %.80q, %v, want an SVG", svg, err)
	}
	e.wantCleanAudit()
}
