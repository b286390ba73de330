package social

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// What wearers do to their friendships. The log's order decides what a command does; it is answered once the tap service has folded it,
// and every gateway knows from then on that a card may have been withdrawn.

const (
	// blockTimesTimeout limits how long one page of blocked people waits for the log.
	blockTimesTimeout = 500 * time.Millisecond
	blockTimesCached  = 1 << 14
)

var (
	errSelf    = errors.New("want a wearer other than the caller")
	errNoBlock = errors.New("want the sequence of the Block to undo")
)

// GetPair implements GatewayService.
func (h *Handler) GetPair(ctx context.Context, req *gatewayv1.GetPairRequest) (*gatewayv1.Pair, error) {
	other, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	p, err := h.pairOf(ctx, other, req.GetMinSeq())
	return ownPair(p), err
}

// pairOf returns what the other is to the wearer who calls.
func (h *Handler) pairOf(ctx context.Context, other fact.WearerID, minSeq uint64) (*tapv1.Pair, error) {
	return h.Services.Tap.GetPair(ctx, tapv1.GetPairRequest_builder{
		Wearer: gate.CallerOf(ctx).Token.Wearer.String(), Other: other.String(), MinSeq: minSeq,
	}.Build())
}

func ownPair(p *tapv1.Pair) *gatewayv1.Pair {
	return gatewayv1.Pair_builder{
		Seq: p.GetSeq(), Wearer: p.GetOther(), Friendship: p.GetFriendship(), LastBlock: p.GetLastBlock(), Blocked: p.GetBlocked(),
	}.Build()
}

// ListBlocked implements GatewayService.
func (h *Handler) ListBlocked(ctx context.Context, req *gatewayv1.ListBlockedRequest) (*gatewayv1.ListBlockedResponse, error) {
	list, err := h.Services.Tap.ListBlocked(ctx, tapv1.ListBlockedRequest_builder{
		Wearer: gate.CallerOf(ctx).Token.Wearer.String(), MinSeq: req.GetMinSeq(), PageSize: req.GetPageSize(), PageToken: req.GetPageToken(),
	}.Build())
	if err != nil {
		return nil, err
	}
	b := gatewayv1.ListBlockedResponse_builder{Seq: list.GetSeq(), NextPageToken: list.GetNextPageToken()}
	for _, p := range list.GetBlocked() {
		b.Blocked = append(b.Blocked, ownPair(p))
	}
	if err := h.addBlockTimes(ctx, b.Blocked); err != nil {
		h.Logger.Debug("some block times could not be read", "error", err)
	}
	return b.Build(), nil
}

// addBlockTimes sets blocked_ms from the log. After the first failed lookup it only uses the cache.
func (h *Handler) addBlockTimes(ctx context.Context, blocked []*gatewayv1.Pair) (err error) {
	ctx, cancel := context.WithTimeout(ctx, blockTimesTimeout)
	defer cancel()
	for _, p := range blocked {
		at, cached := h.blockTimes.Get(p.GetLastBlock())
		if !cached && err == nil {
			if at, err = h.storedAt(ctx, fact.Seq(p.GetLastBlock())); err == nil {
				h.blockTimes.Put(p.GetLastBlock(), at)
			}
		}
		p.SetBlockedMs(int64(at))
	}
	return err
}

// storedAt returns when the log stored the fact at seq.
func (h *Handler) storedAt(ctx context.Context, seq fact.Seq) (fact.UnixMilli, error) {
	message, found, err := h.Log.At(ctx, seq)
	if err != nil || !found {
		return 0, cmp.Or(err, fmt.Errorf("the log has no fact at sequence %d", seq))
	}
	entry, err := message.Decode()
	return entry.Stored, err
}

// Unfriend implements GatewayService.
func (h *Handler) Unfriend(ctx context.Context, req *gatewayv1.UnfriendRequest) (*gatewayv1.UnfriendResponse, error) {
	head, err := h.Log.Head(ctx)
	if err != nil {
		return nil, rpcerr.Unavailable(err)
	}
	f, err := h.GetFriendship(ctx, tapv1.GetFriendshipRequest_builder{
		Friendship: req.GetFriendship(), MinSeq: min(req.GetFriendship(), uint64(head.Last)), // another replica may have named it
	}.Build())
	if err != nil {
		return nil, err
	}
	t := gate.CallerOf(ctx).Token
	other, err := fact.ParseWearerID(otherOf(f, t.Wearer))
	if err != nil {
		return nil, err
	}
	if f.GetEnding() != logv1.Ending_ENDING_UNSPECIFIED {
		return h.endedBefore(ctx, other, f)
	}
	order := fact.Unfriended{
		Wearer: t.Wearer, Pin: t.Pin, Counter: fact.Counter(req.GetCounter()), Friendship: fact.Seq(req.GetFriendship()),
		Order: fact.Order{Session: t.Session},
	}
	seq, err := h.withdraw(ctx, order, vault.Withdrawal{
		Kind: vault.Unfriended, Wearer: t.Wearer, Other: other, Pin: t.Pin, Counter: order.Counter, After: order.Friendship,
	})
	if err == nil {
		_, err = h.pairOf(ctx, other, uint64(seq))
	}
	if err == nil {
		err = h.withdrawn(ctx, seq, actstore.ActUnfriend, other)
	}
	return gatewayv1.UnfriendResponse_builder{Seq: uint64(seq)}.Build(), err
}

func otherOf(f *tapv1.GetFriendshipResponse, w fact.WearerID) string {
	if f.GetLo() == w.String() {
		return f.GetHi()
	}
	return f.GetLo()
}

// endedBefore answers who ends what has ended. Where the two are friends again, the one who asks may not know.
func (h *Handler) endedBefore(ctx context.Context, other fact.WearerID, f *tapv1.GetFriendshipResponse) (*gatewayv1.UnfriendResponse, error) {
	p, err := h.pairOf(ctx, other, f.GetSeq())
	if err == nil && p.GetFriendship() != 0 {
		err = serve.ErrorTelling(map[string]string{"friendship": strconv.FormatUint(p.GetFriendship(), 10)},
			codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
			"friendship %d: already ended; the two wearers are friends again in friendship %d", f.GetFriendship(), p.GetFriendship())
	}
	if err == nil { // whoever ended it may have died before the others heard of it
		err = rpcerr.FromVault(h.Vault.Report(ctx, fact.Seq(p.GetSeq())))
	}
	if err != nil {
		return nil, err
	}
	return gatewayv1.UnfriendResponse_builder{Seq: p.GetSeq()}.Build(), nil
}

// Block implements GatewayService.
func (h *Handler) Block(ctx context.Context, req *gatewayv1.BlockRequest) (*gatewayv1.Pair, error) {
	t := gate.CallerOf(ctx).Token
	return h.orderPair(ctx, req.GetWearer(), req.GetAfter(), func(other fact.WearerID) (fact.Fact, vault.Withdrawal) {
		f := fact.Blocked{
			Wearer: t.Wearer, Pin: t.Pin, Counter: fact.Counter(req.GetCounter()), Other: other, After: fact.Seq(req.GetAfter()),
			Order: fact.Order{Session: t.Session},
		}
		return f, vault.Withdrawal{Kind: vault.Blocked, Wearer: t.Wearer, Other: other, Pin: t.Pin, Counter: f.Counter, After: f.After}
	}, actstore.ActBlock)
}

// Unblock implements GatewayService.
func (h *Handler) Unblock(ctx context.Context, req *gatewayv1.UnblockRequest) (*gatewayv1.Pair, error) {
	if req.GetAfter() == 0 {
		return nil, serve.Malformed("after", errNoBlock)
	}
	t := gate.CallerOf(ctx).Token
	return h.orderPair(ctx, req.GetWearer(), req.GetAfter(), func(other fact.WearerID) (fact.Fact, vault.Withdrawal) {
		f := fact.Unblocked{Wearer: t.Wearer, Other: other, After: fact.Seq(req.GetAfter()), Order: fact.Order{Session: t.Session}}
		return f, vault.Withdrawal{Kind: vault.Unblocked, Wearer: t.Wearer, Other: other, After: f.After}
	}, actstore.ActUnblock)
}

// orderPair writes a Blocked or Unblocked that follows the last one of the wearer's side, and returns what the two are then. One that
// took no effect, since there is nobody to be blocked, is answered as any other.
func (h *Handler) orderPair(
	ctx context.Context, other string, after uint64, order func(other fact.WearerID) (fact.Fact, vault.Withdrawal), kind actstore.ActKind,
) (*gatewayv1.Pair, error) {
	w, err := serve.Wearer("wearer", other)
	if err != nil {
		return nil, err
	}
	if w == gate.CallerOf(ctx).Token.Wearer {
		return nil, serve.Malformed("wearer", errSelf)
	}
	f, withdrawal := order(w)
	p, err := h.pairOf(ctx, w, after)
	if err != nil {
		return nil, err
	}
	if p.GetLastBlock() != after {
		if err := h.sameOrder(ctx, f, p); err != nil {
			return nil, err
		}
		return ownPair(p), rpcerr.FromVault(h.Vault.Report(ctx, fact.Seq(p.GetSeq())))
	}
	seq, err := h.withdraw(ctx, f, withdrawal)
	if err != nil {
		return nil, err
	}
	if p, err = h.pairOf(ctx, w, uint64(seq)); err != nil {
		return nil, err
	}
	if last := p.GetLastBlock(); last != uint64(seq) && last != after {
		if err := h.sameOrder(ctx, f, p); err != nil {
			return nil, err
		}
	}
	return ownPair(p), h.withdrawn(ctx, seq, kind, w)
}

// sameOrder returns an error unless the last command of the wearer's side is this one: from an earlier try, whose answer was lost.
func (h *Handler) sameOrder(ctx context.Context, f fact.Fact, p *tapv1.Pair) error {
	last := p.GetLastBlock()
	m, found, err := h.Log.At(ctx, fact.Seq(last))
	if err != nil {
		return rpcerr.Unavailable(err)
	}
	if found {
		if e, err := m.Decode(); err == nil && e.Fact == f {
			return nil
		}
	}
	return serve.ErrorTelling(map[string]string{"last_block": strconv.FormatUint(last, 10)},
		codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
		"after: the wearer's last Block or Unblock of the other wearer is at sequence %d: call GetPair and try again", last)
}

// withdraw writes a command down in the list of withdrawals, and then in the log.
func (h *Handler) withdraw(ctx context.Context, f fact.Fact, w vault.Withdrawal) (fact.Seq, error) {
	if err := h.Vault.Ready(); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	seq, err := h.Committer.WriteAfter(ctx, f, func() error { return h.Withdrawals.Record(ctx, w) })
	return fact.Seq(seq), err
}

// withdrawn has all gateways know of it before it is answered, and older sessions too.
func (h *Handler) withdrawn(ctx context.Context, seq fact.Seq, kind actstore.ActKind, other fact.WearerID) error {
	if err := h.Vault.Report(ctx, seq); err != nil {
		return rpcerr.FromVault(err)
	}
	return h.Auth.NotifyOlder(ctx, kind, other[:])
}
