package desk_test

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	"pinfold/services/gateway/internal/apitest"
)

// TestTimelineOfCopy goes from a wearer's gift to the owners of its copy.
func TestTimelineOfCopy(t *testing.T) {
	t.Parallel()
	e, ctx := apitest.Start(t), t.Context()
	organiser := gatewayv1.NewOrganiserServiceClient(e.Organiser(t))
	setup, err := organiser.GetTrading(ctx, gatewayv1.GetTradingRequest_builder{Attendees: 400}.Build())
	e.Must(err)
	setup.GetEditions().SetOn(true)
	_, err = organiser.SaveTrading(ctx, gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions()}.Build())
	e.Must(err)
	ana, ben := e.RedeemInApp(e.JoinCode()), e.RedeemInApp(e.JoinCode())
	ana.Meet(ben)
	pack, err := gatewayv1.NewTradingServiceClient(ana.Session).OpenPack(ctx, gatewayv1.OpenPackRequest_builder{Pack: 1}.Build())
	e.Must(err)
	gift := pack.GetCopies()[0]
	offer, err := gatewayv1.NewTradingServiceClient(ana.Session).MakeOffer(ctx, gatewayv1.MakeOfferRequest_builder{Friend: ben.ID(), Copy: gift}.Build())
	e.Must(err)
	_, err = gatewayv1.NewTradingServiceClient(ben.Session).AnswerOffer(ctx, gatewayv1.AnswerOfferRequest_builder{Offer: offer.GetId(), Accept: true}.Build())
	e.Must(err)

	desk := gatewayv1.NewOperatorServiceClient(e.OperatorWith(t, "support"))
	page, err := desk.GetTimeline(ctx, gatewayv1.GetTimelineRequest_builder{Wearer: ben.ID()}.Build())
	e.Must(err)
	if last := page.GetEvents()[0]; last.GetKind() != gatewayv1.EventKind_EVENT_KIND_TRADING || !proto.Equal(last.GetDetail().GetCopy(), gift) {
		t.Errorf("got %v, want the gift of %v", last, gift)
	}
	page, err = desk.GetTimeline(ctx, gatewayv1.GetTimelineRequest_builder{Copy: gift}.Build())
	e.Must(err)
	if owners := page.GetEvents(); len(owners) != 2 || owners[0].GetOther() != ben.ID() || owners[1].GetOther() != ana.ID() {
		t.Errorf("got %v, want Ben and then Ana", owners)
	}
	for _, bad := range []gatewayv1.GetTimelineRequest_builder{{Copy: &logv1.Copy{}}, {Copy: gift, Wearer: ana.ID()}} {
		if _, err := desk.GetTimeline(ctx, bad.Build()); status.Code(err) != codes.InvalidArgument {
			t.Errorf("%v: got %v, want an invalid argument", bad.Build(), err)
		}
	}
}
