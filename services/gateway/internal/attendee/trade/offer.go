package trade

import (
	"context"
	"crypto/sha256"
	"fmt"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/restrictionstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const maxRequestID = 64

// MakeOffer implements TradingService.
func (h *Handler) MakeOffer(ctx context.Context, req *gatewayv1.MakeOfferRequest) (*rewardsv1.TradeOffer, error) {
	friend, err := serve.Wearer("friend", req.GetFriend())
	if err != nil {
		return nil, err
	}
	if n := len(req.GetRequestId()); n > maxRequestID {
		return nil, serve.Malformed("request_id", fmt.Errorf("%d bytes: want at most %d", n, maxRequestID))
	}
	token := gate.CallerOf(ctx).Token
	command := fact.CopyOffered{
		Wearer: token.Wearer, Friend: friend, Copy: eventlog.CopyFromProto(req.GetCopy()), Wanted: fact.EditionID(req.GetWanted()),
		Order: fact.Order{Session: token.Session},
	}
	head, err := h.Editions.Head(ctx)
	if err != nil {
		return nil, err
	}
	open, refusal := h.checkOffer(ctx, command, head)
	if req.GetRequestId() != "" { // the first result stands, even if the offer would be refused now
		from := head + 1
		if open != nil {
			from = fact.Seq(open.GetId())
		}
		if first, err := h.firstResult(ctx, req.GetRequestId(), command, from); err != nil || first != nil {
			return h.withEpoch(first), err
		}
	}
	if refusal != nil || open != nil {
		return h.withEpoch(open), refusal
	}
	outcome, err := h.Editions.Write(ctx, command)
	return h.withEpoch(outcome.GetOffer()), err
}

// checkOffer returns why an offer cannot be made, or an equal offer that is open, or neither.
func (h *Handler) checkOffer(ctx context.Context, f fact.CopyOffered, head fact.Seq) (open *rewardsv1.TradeOffer, err error) {
	if _, err := h.admit(ctx, h.Now()); err != nil {
		return nil, err
	}
	if err := h.checkPartner(ctx, f.Wearer, f.Friend); err != nil {
		return nil, err
	}
	outcome, err := h.Editions.Check(ctx, f)
	if editions.IsRefused(err, fact.TradeTooManyOffers) {
		if err = h.withdrawSuspended(ctx, head, f.Wearer, f.Friend); err == nil {
			outcome, err = h.Editions.Check(ctx, f)
		}
	}
	if err != nil || outcome.GetDone() {
		return outcome.GetOffer(), err
	}
	if err := h.checkParting(ctx, parting{wearer: f.Wearer, edition: f.Copy.Edition, offered: f.Copy.Number}); err != nil {
		return nil, err
	}
	return nil, h.checkPause(ctx, f, head)
}

// firstResult returns the offer that an earlier call with the request id has made, or nil. The log has no request ids, so the session
// records where in the log to look for the offer, before that is written.
func (h *Handler) firstResult(ctx context.Context, id string, f fact.CopyOffered, from fact.Seq) (*rewardsv1.TradeOffer, error) {
	request := sha256.Sum256(fmt.Appendf(nil, "%d %v %v %d %s", h.Epoch, f.Friend, f.Copy, f.Wanted, id))
	earlier, err := sessionstore.RememberOffer(ctx, h.Vault, f.Session, request[:16], from)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	if earlier == 0 {
		return nil, nil
	}
	return h.Editions.FirstOffer(ctx, f, earlier)
}

// withdrawSuspended ends the wearers' offers from and to suspended people. The fold knows no suspensions, and counts those offers.
func (h *Handler) withdrawSuspended(ctx context.Context, head fact.Seq, wearers ...fact.WearerID) error {
	var offers []*rewardsv1.TradeOffer
	for _, w := range wearers {
		holdings, err := h.Services.Ownership.GetHoldings(ctx, rewardsv1.GetHoldingsRequest_builder{Wearer: w.String(), MinSeq: uint64(head)}.Build())
		if err != nil {
			return err
		}
		offers = append(offers, holdings.GetOffers()...)
	}
	var writes errgroup.Group
	for _, o := range offers {
		sender, _ := fact.ParseWearerID(o.GetSender())
		recipient, _ := fact.ParseWearerID(o.GetRecipient())
		if !restrictionstore.IsSuspended(h.Vault, sender) && !restrictionstore.IsSuspended(h.Vault, recipient) {
			continue
		}
		writes.Go(func() error {
			_, err := h.Committer.Write(ctx, fact.OfferAnswered{Wearer: sender, Offer: fact.Seq(o.GetId()), Order: fact.Order{Operator: "gateway"}})
			return err
		})
	}
	return writes.Wait()
}
