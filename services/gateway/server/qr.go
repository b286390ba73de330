package server

import (
	"context"

	"pinfold/internal/access/gate"
	"pinfold/internal/card"
	"pinfold/internal/fact"
	"pinfold/internal/kv"
	"pinfold/internal/serve"
	"pinfold/internal/view"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
)

// qrService implements QRService.
type qrService struct {
	gatewayv1.UnimplementedQRServiceServer
	api *api
}

func newQRService(a *api) *qrService { return &qrService{api: a} }

// PreviewTap implements QRService.
func (q *qrService) PreviewTap(ctx context.Context, req *gatewayv1.PreviewTapRequest) (*gatewayv1.PreviewTapResponse, error) {
	pin, err := fact.ParsePinID(req.GetPin())
	if err != nil {
		return nil, serve.Malformed("pin", err)
	}
	minSeq, cards, err := q.catchUp(ctx, req.GetMinSeq())
	if err != nil {
		return nil, err
	}
	var other fact.WearerID
	if err := q.api.check(ctx, func(r kv.Reader) (err error) {
		other, err = gateway.OfferingWearer(r, pin)
		return err
	}); err != nil {
		return nil, refusalError(err)
	}
	caller := gate.CallerOf(ctx).Token.Wearer
	relation, err := q.api.services.qr.GetRelation(ctx, tapv1.GetRelationRequest_builder{
		Wearer: caller.String(), Other: other.String(), MinSeq: minSeq,
	}.Build())
	if err != nil {
		return nil, err
	}
	b := gatewayv1.PreviewTapResponse_builder{Seq: relation.GetSeq(), Wearer: other.String(), Relation: gatewayv1.Relation_RELATION_NONE}
	audience := card.ForEveryone
	switch {
	case other == caller:
		b.Relation = gatewayv1.Relation_RELATION_SELF
	case relation.GetBlocked():
		b.Relation = gatewayv1.Relation_RELATION_BLOCKED
	case relation.GetFriends():
		b.Relation, audience = gatewayv1.Relation_RELATION_FRIEND, card.ForFriends
	case relation.GetEverFriends():
		b.Relation = gatewayv1.Relation_RELATION_FORMER_FRIEND
	}
	if cards {
		b.Name, b.Organisation = q.name(other, audience)
	}
	return b.Build(), nil
}

// ListTapRequests implements QRService.
func (q *qrService) ListTapRequests(ctx context.Context, req *gatewayv1.ListTapRequestsRequest) (*gatewayv1.ListTapRequestsResponse, error) {
	// A watch signals only the halves after the hub's position, so the list must include all halves up to there.
	minSeq, cards, err := q.catchUp(ctx, max(req.GetMinSeq(), uint64(q.api.hub.position())))
	if err != nil {
		return nil, err
	}
	var b gatewayv1.ListTapRequestsResponse_builder
	enabled := false
	if err := q.api.runner.Query(func(seq fact.Seq, r view.Reader) error {
		b.Seq, enabled = uint64(seq), gateway.CheckQRTaps(r) == nil
		return nil
	}); err != nil {
		return nil, err
	}
	if !enabled { // during an upgrade the tap service may not have RequestService yet
		return b.Build(), nil
	}
	list, err := q.api.services.qr.ListRequests(ctx, tapv1.ListRequestsRequest_builder{
		Pin: gate.CallerOf(ctx).Token.Pin.String(), MinSeq: minSeq, PageSize: req.GetPageSize(), PageToken: req.GetPageToken(),
	}.Build())
	if err != nil {
		return nil, err
	}
	b.Seq, b.NextPageToken = list.GetSeq(), list.GetNextPageToken()
	for _, r := range list.GetRequests() {
		author, err := fact.ParseWearerID(r.GetWearer())
		if err != nil {
			return nil, err
		}
		one := gatewayv1.TapRequest_builder{
			Seq: r.GetSeq(), Pin: r.GetPin(), Wearer: r.GetWearer(), Nonce: r.GetNonce(), PeerNonce: r.GetPeerNonce(), FormerFriend: r.GetFormerFriend(),
		}
		if cards {
			one.Name, one.Organisation = q.name(author, card.ForFriends)
		}
		b.Requests = append(b.Requests, one.Build())
	}
	return b.Build(), nil
}

// catchUp waits until this gateway has folded minSeq and every withdrawal that any gateway has confirmed, and returns
// that sequence. cards is false if the vault is unavailable: QR taps then work without names.
func (q *qrService) catchUp(ctx context.Context, minSeq uint64) (seq uint64, cards bool, err error) {
	s := q.api.sessions // nil in a simulation
	if cards = s != nil && s.vault.Ready() == nil; cards {
		minSeq = max(minSeq, uint64(s.vault.Answered()))
	}
	return minSeq, cards, serve.WaitSeq(ctx, q.api.runner, minSeq)
}

// name returns the name and organisation that the wearer shows to the audience. Both are empty if the card is unreadable.
func (q *qrService) name(w fact.WearerID, audience func(*cardv1.Card) *cardv1.Shown) (name, organisation string) {
	shown, err := q.api.shown(w, audience)
	if err != nil {
		return "", ""
	}
	return shown.GetName(), shown.GetOrganisation()
}
