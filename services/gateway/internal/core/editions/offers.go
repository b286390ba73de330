package editions

import (
	"context"
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// FirstOffer returns the first offer with a command's parties and terms at the sequence from or later, or nil. The offer may have ended.
func (s *Source) FirstOffer(ctx context.Context, f fact.CopyOffered, from fact.Seq) (*rewardsv1.TradeOffer, error) {
	encoded, err := eventlog.Encode(fact.Record{Fact: f})
	if err != nil {
		return nil, serve.Malformed("copy", err)
	}
	head, err := s.Head(ctx)
	if err != nil {
		return nil, err
	}
	req := rewardsv1.GetOutcomeRequest_builder{Command: encoded, MinSeq: uint64(head), OfferedFrom: uint64(from)}
	o, err := s.Services.Ownership.GetOutcome(ctx, req.Build())
	return o.GetOffer(), err
}

// IsRefused reports whether err is the error of [Refused] for a refusal without an edition.
func IsRefused(err error, r fact.TradeRefusal) bool {
	return err != nil && errors.Is(err, Refused(r, 0))
}
