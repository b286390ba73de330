// Package trade serves trading pins to attendees. It checks what only a gateway knows: the time, friendships, restrictions and the codes of
// places. The rewards service decides everything else.
package trade

import (
	"context"
	"crypto/rand"
	"runtime"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/idle"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/attendee/pictures"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Handler implements TradingService and ParticipantService.
type Handler struct {
	gatewayv1.UnsafeTradingServiceServer
	gatewayv1.UnsafeParticipantServiceServer
	*core.App
	pauses pauses

	pictures     *pictures.Cache
	pictureReads *idle.Queue // lets taps go first when a change of branding makes every phone call
}

// New returns a Handler, which follows the offers that the hub reads.
func New(app *core.App) *Handler {
	h := &Handler{App: app, pauses: newPauses(app.Now)}
	h.pictures = pictures.NewCache(pictures.Draw, max(1, runtime.GOMAXPROCS(0)/cpusPerDrawing))
	h.pictureReads = idle.NewQueue(pictureReadsPerCPU)
	app.Hub.OnFact = h.pauses.observe
	return h
}

// A trader is a caller who may submit a command now.
type trader struct {
	wearer fact.WearerID
	order  fact.Order
	day    fact.Day
}

// checkOpen accepts an action from before closing, until the grace period ends.
func (h *Handler) checkOpen(acted fact.UnixMilli) error {
	return h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		if _, closes := gateway.Schedule(r); closes != 0 && (acted >= closes || h.Now() > gateway.EarliestFinish(r)) {
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "trading: the event closed at %v", closes)
		}
		return nil
	})
}

// early reports whether t is before the opening of a paced event, which issues no limited copy until then.
func (h *Handler) early(ctx context.Context, t fact.UnixMilli) (bool, error) {
	var opens fact.UnixMilli
	if err := h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		opens, _ = gateway.Schedule(r)
		return nil
	}); err != nil || t >= opens {
		return false, err
	}
	c, err := h.Editions.Read(ctx, fact.Seq(h.Editions.Seen()))
	return err == nil && c.Pacing.On(), err
}

func (h *Handler) admit(ctx context.Context, acted fact.UnixMilli) (t trader, err error) {
	token := gate.CallerOf(ctx).Token
	t.wearer, t.order = token.Wearer, fact.Order{Session: token.Session}
	if err := h.checkOpen(acted); err != nil {
		return t, err
	}
	if err := h.Vault.Ready(); err != nil {
		return t, rpcerr.FromVault(err)
	}
	if restrictionstore.IsSuspended(h.Vault, t.wearer) {
		return t, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_SUSPENDED, "trading: the account is suspended: ask the help desk")
	}
	t.day, err = h.Today()
	return t, err
}

// checkPartner returns an error unless the two are friends, and the friend is not suspended.
func (h *Handler) checkPartner(ctx context.Context, wearer, friend fact.WearerID) error {
	if restrictionstore.IsSuspended(h.Vault, friend) {
		return editions.Refused(fact.TradeNotFriends, 0)
	}
	return h.checkFriend(ctx, wearer, friend)
}

func (h *Handler) checkFriend(ctx context.Context, wearer, friend fact.WearerID) error {
	req := tapv1.GetPairRequest_builder{Wearer: wearer.String(), Other: friend.String(), MinSeq: uint64(h.Vault.Answered())}
	pair, err := h.Services.Tap.GetPair(ctx, req.Build())
	if err == nil && pair.GetFriendship() == 0 { // the replica may lag behind what the caller has seen
		var head fact.Seq
		if head, err = h.Editions.Head(ctx); err == nil {
			req.MinSeq = uint64(head)
			pair, err = h.Services.Tap.GetPair(ctx, req.Build())
		}
	}
	if err == nil && pair.GetFriendship() == 0 {
		return editions.Refused(fact.TradeNotFriends, 0)
	}
	return err
}

// OpenPack implements TradingService.
func (h *Handler) OpenPack(ctx context.Context, req *gatewayv1.OpenPackRequest) (*gatewayv1.OpenPackResponse, error) {
	t, err := h.admit(ctx, h.Now())
	if err != nil {
		return nil, err
	}
	command := fact.PackOpened{Wearer: t.wearer, Pack: req.GetPack(), Day: t.day, Order: t.order}
	_, _ = rand.Read(command.Random[:]) // never fails
	if command.Early, err = h.early(ctx, h.Now()); err != nil {
		return nil, err
	}
	outcome, _, err := h.Editions.Submit(ctx, command)
	return gatewayv1.OpenPackResponse_builder{Copies: outcome.GetCopies()}.Build(), err
}

// epochShift is the position of the epoch in an offer's id. A restore reuses the sequences of lost facts, so a sequence alone could name an
// offer that the app has never shown.
const epochShift = 40

// withEpoch turns the sequence in an offer from the rewards service into the id that apps use. They are equal until the first restore.
func (h *Handler) withEpoch(o *rewardsv1.TradeOffer) *rewardsv1.TradeOffer {
	if o != nil {
		o.SetId(uint64(h.Epoch-1)<<epochShift | o.GetId())
	}
	return o
}

// AnswerOffer implements TradingService.
func (h *Handler) AnswerOffer(ctx context.Context, req *gatewayv1.AnswerOfferRequest) (*rewardsv1.TradeOffer, error) {
	t, err := h.admit(ctx, h.Now())
	if err != nil {
		return nil, err
	}
	if req.GetOffer()>>epochShift != uint64(h.Epoch-1) {
		return nil, editions.Refused(fact.TradeOfferEnded, 0)
	}
	command := fact.OfferAnswered{Wearer: t.wearer, Offer: fact.Seq(req.GetOffer() % (1 << epochShift)), Accept: req.GetAccept(), Order: t.order}
	outcome, err := h.Editions.Check(ctx, command)
	if err != nil || outcome.GetDone() {
		return h.withEpoch(outcome.GetOffer()), err
	}
	if command.Accept {
		sender, err := fact.ParseWearerID(outcome.GetOffer().GetSender())
		if err != nil {
			return nil, err
		}
		if err := h.checkPartner(ctx, t.wearer, sender); err != nil {
			return nil, err
		}
		wanted := fact.EditionID(outcome.GetOffer().GetWanted())
		if err := h.checkParting(ctx, parting{wearer: t.wearer, edition: wanted, accepted: req.GetOffer()}); err != nil {
			return nil, err
		}
		if err := h.Choices.Prune(ctx, t.wearer, sender); err != nil {
			return nil, err
		}
	}
	outcome, err = h.Editions.Write(ctx, command)
	return h.withEpoch(outcome.GetOffer()), err
}
