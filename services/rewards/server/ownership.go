package server

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/rewards/trading"
)

// ownership serves OwnershipService.
type ownership struct {
	rewardsv1.UnimplementedOwnershipServiceServer
	runner *fold.Runner
}

func (o *ownership) query(ctx context.Context, minSeq uint64, read func(seq uint64, r view.Reader)) error {
	if err := serve.WaitSeq(ctx, o.runner, minSeq); err != nil {
		return err
	}
	return o.runner.Query(func(seq fact.Seq, r view.Reader) error {
		read(uint64(seq), r)
		return nil
	})
}

// GetEditions implements OwnershipService.
func (o *ownership) GetEditions(ctx context.Context, req *rewardsv1.GetEditionsRequest) (*rewardsv1.GetEditionsResponse, error) {
	b := rewardsv1.GetEditionsResponse_builder{Issued: map[uint32]uint32{}, Visits: map[uint32]uint32{}}
	err := o.query(ctx, req.GetMinSeq(), func(seq uint64, r view.Reader) {
		editions, adopted := trading.InForce(r)
		if b.Seq = seq; adopted != 0 {
			b.Editions = eventlog.EditionsToProto(editions, adopted)
		}
		for _, e := range editions.List {
			if count := trading.CountOf(r, e.ID); count.Issued > 0 {
				b.Issued[uint32(e.ID)], b.Visits[uint32(e.ID)] = count.Issued, count.Visits
			}
		}
	})
	return b.Build(), err
}

// GetHoldings implements OwnershipService.
func (o *ownership) GetHoldings(ctx context.Context, req *rewardsv1.GetHoldingsRequest) (*rewardsv1.Holdings, error) {
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	day := fact.Day(req.GetDay())
	b := rewardsv1.Holdings_builder{Day: day.String()}
	err = o.query(ctx, req.GetMinSeq(), func(seq uint64, r view.Reader) {
		b.Seq, b.Visited = seq, each(trading.VisitsOf(r, w), editionNumber)
		b.Packs, b.PacksLeftToday, b.NextPack = trading.PacksOf(r, w, day)
		b.Copies = each(trading.CopiesOf(r, w), eventlog.CopyToProto)
		b.Offers, b.Trades = each(trading.OffersOf(r, w), offerToProto), each(trading.TradesOf(r, w), offerToProto)
	})
	return b.Build(), err
}

// CompareHoldings implements OwnershipService.
func (o *ownership) CompareHoldings(ctx context.Context, req *rewardsv1.CompareHoldingsRequest) (*rewardsv1.CompareHoldingsResponse, error) {
	if len(req.GetVerify()) > 0 {
		owned, err := o.verify(ctx, req.GetVerify(), req.GetMinSeq())
		return rewardsv1.CompareHoldingsResponse_builder{Owned: owned}.Build(), err
	}
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	others := make([]fact.WearerID, len(req.GetOthers()))
	for i, text := range req.GetOthers() {
		if others[i], err = serve.Wearer("others", text); err != nil {
			return nil, err
		}
	}
	b := rewardsv1.CompareHoldingsResponse_builder{Issued: map[uint32]uint32{}, Pool: map[uint32]uint32{}}
	err = o.query(ctx, req.GetMinSeq(), func(_ uint64, r view.Reader) {
		editions, _ := trading.InForce(r)
		for _, e := range editions.List {
			if e.Limit != 0 {
				b.Issued[uint32(e.ID)] = trading.CountOf(r, e.ID).Issued
			}
		}
		for _, share := range trading.Pool(r, editions.List, fact.Day(req.GetDay())) {
			b.Pool[uint32(share.Edition.ID)] = share.Copies
		}
		marked := marksOf(req.GetForTrade())
		own := marked.double(req.GetWearer(), trading.CopiesOf(r, w))
		var theirs []fact.Copy
		for i, other := range others {
			theirs = marked.double(req.GetOthers()[i], trading.ReadCopies(r, other, theirs))
			b.Spares = append(b.Spares, rewardsv1.Spares_builder{
				Wearer: req.GetOthers()[i], Has: each(trading.Spares(theirs, own), editionNumber), Lacks: each(trading.Spares(own, theirs), editionNumber),
			}.Build())
		}
	})
	return b.Build(), err
}

// GetOutcome implements OwnershipService.
func (o *ownership) GetOutcome(ctx context.Context, req *rewardsv1.GetOutcomeRequest) (*rewardsv1.GetOutcomeResponse, error) {
	command, err := eventlog.Decode(fact.Wearer, req.GetCommand())
	if err != nil {
		return nil, serve.Malformed("command", err)
	}
	var outcome trading.Outcome
	err = o.query(ctx, max(req.GetMinSeq(), req.GetSeq()), func(_ uint64, r view.Reader) {
		outcome = trading.OutcomeOf(r, command.Fact, fact.Seq(req.GetSeq()))
		if offered, ok := command.Fact.(fact.CopyOffered); ok && req.GetOfferedFrom() != 0 {
			if first, found := trading.FirstOffer(r, offered, fact.Seq(req.GetOfferedFrom())); found {
				outcome = trading.Outcome{Done: true, Offer: first}
			}
		}
	})
	return rewardsv1.GetOutcomeResponse_builder{
		Done: outcome.Done, Refusal: logv1.TradeRefusal(outcome.Refusal), Edition: uint32(outcome.Edition),
		Copies: each(outcome.Copies, eventlog.CopyToProto), Offer: offerToProto(outcome.Offer),
	}.Build(), err
}

func offerToProto(o trading.Offer) *rewardsv1.TradeOffer {
	if o.ID == 0 {
		return nil
	}
	return rewardsv1.TradeOffer_builder{
		Id: uint64(o.ID), Sender: o.From.String(), Recipient: o.To.String(), Copy: eventlog.CopyToProto(o.Copy), Wanted: uint32(o.Wanted),
		Returned: eventlog.CopyToProto(o.Returned),
	}.Build()
}

func editionNumber(id fact.EditionID) uint32 { return uint32(id) }

func each[T, U any](list []T, convert func(T) U) []U {
	converted := make([]U, len(list))
	for i, v := range list {
		converted[i] = convert(v)
	}
	return converted
}
