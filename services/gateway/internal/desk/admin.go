package desk

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/reflect/protoreflect"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/retry"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/core/rpcerr"
	"pinfold/services/gateway/internal/core/schedule"
	"pinfold/services/gateway/internal/desk/audit"
)

// What operators do to the Games, and to what wearers have. Each fact bears the name of their desk.

// reasonOf returns the reason that is given for an act, if this gateway knows it.
func reasonOf[R ~uint8, P interface {
	~int32
	Descriptor() protoreflect.EnumDescriptor
}](given P) (R, error) {
	known := given.Descriptor().Values()
	if given == 0 || known.ByNumber(protoreflect.EnumNumber(given)) == nil {
		return 0, serve.Malformed("reason", fmt.Errorf("%d: want 1 to %d", given, known.Len()-1))
	}
	return R(given), nil
}

// RetirePin implements OperatorService.
func (h *Handler) RetirePin(ctx context.Context, req *gatewayv1.RetirePinRequest) (*gatewayv1.ActResponse, error) {
	f := fact.PinRetired{Order: core.OrderOf(ctx)}
	var err error
	if f.Pin, err = access.ParseSupportID(req.GetPin()); err != nil {
		return nil, serve.Malformed("pin", err)
	}
	if f.Reason, err = reasonOf[fact.Retirement](req.GetReason()); err != nil {
		return nil, err
	}
	seq, already, err := h.Withdrawals.Retire(ctx, f)
	if err != nil {
		return nil, err
	}
	return gatewayv1.ActResponse_builder{Seq: uint64(seq), Already: already}.Build(), nil
}

// EndSessions implements OperatorService.
func (h *Handler) EndSessions(ctx context.Context, req *gatewayv1.EndSessionsRequest) (*gatewayv1.EndSessionsResponse, error) {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, wearer) }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	v := h.Vault
	if err := v.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	ended := map[fact.SessionID]bool{}
	for before := -1; before < len(ended); { // ending one brings those that were opened elsewhere just now
		before = len(ended)
		for _, s := range sessionstore.Of(v, wearer) {
			if ended[s.ID] {
				continue
			}
			if err := sessionstore.End(ctx, v, s.ID, h.Now()); err != nil {
				return nil, rpcerr.FromVault(err)
			}
			ended[s.ID] = true
		}
	}
	// The vault keeps nothing of a session that was ended but that it was.
	h.Logger.Info("an operator ended all sessions of a wearer", "operator", core.OrderOf(ctx).Operator, "sessions", len(ended))
	return gatewayv1.EndSessionsResponse_builder{Ended: uint32(len(ended))}.Build(), nil
}

// EraseWearer implements OperatorService.
func (h *Handler) EraseWearer(ctx context.Context, req *gatewayv1.EraseWearerRequest) (*gatewayv1.ActResponse, error) {
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	already := h.Vault.Roster.Erased(w)
	seq, err := h.Withdrawals.Erase(ctx, w, core.OrderOf(ctx))
	return gatewayv1.ActResponse_builder{Seq: uint64(seq), Already: already}.Build(), err
}

// finishTime is how long it may take to finish the Games, where other calls have half a minute: the turn of the keys alone waits as long for
// a gateway that is gone, and a server that takes no batch is told of each session by itself.
const finishTime = 15 * time.Minute

// FinishGames implements OperatorService. A wrong clock is not to end them: that of the log and this gateway's must agree.
func (h *Handler) FinishGames(ctx context.Context, _ *gatewayv1.FinishGamesRequest) (*gatewayv1.FinishGamesResponse, error) {
	now := h.Now()
	if err := h.Runner.Query(func(_ fact.Seq, r view.Reader) error { return gateway.MayFinish(r, now) }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	// What has begun goes on, whether the caller waits for it or not.
	ctx, end := context.WithTimeout(context.WithoutCancel(ctx), finishTime)
	defer end()
	defer context.AfterFunc(h.Hub.Context(), end)()
	removed, err := lifecycle.Finish(ctx, h.Vault, core.OrderOf(ctx).Operator, now)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	sessions, cards := removed[sessionstore.Prefix], removed[cardstore.Prefix]
	h.Logger.Info("an operator finished the Games", "operator", core.OrderOf(ctx).Operator, "sessions", sessions, "cards", cards)
	return gatewayv1.FinishGamesResponse_builder{Sessions: uint32(sessions), Cards: uint32(cards)}.Build(), nil
}

// folded is how far this gateway has folded: what an operator decides on is to be no older.
func (h *Handler) folded() uint64 { return uint64(h.Runner.Progress().Seq) }

// RevokeFriendship implements OperatorService.
func (h *Handler) RevokeFriendship(ctx context.Context, req *gatewayv1.RevokeFriendshipRequest) (*gatewayv1.ActResponse, error) {
	reason, err := reasonOf[fact.Revocation](req.GetReason())
	if err != nil {
		return nil, err
	}
	ask := tapv1.GetFriendshipRequest_builder{Friendship: req.GetFriendship(), MinSeq: h.folded()}.Build()
	f, err := h.Services.Tap.GetFriendship(ctx, ask)
	if err != nil {
		return nil, err
	}
	already := f.GetEnding() == logv1.Ending_ENDING_REVOKED
	if f.GetEnding() == logv1.Ending_ENDING_UNSPECIFIED {
		seq, err := h.Committer.Write(ctx, fact.FriendshipRevoked{Friendship: fact.Seq(req.GetFriendship()), Reason: reason, Order: core.OrderOf(ctx)})
		if err != nil {
			return nil, err
		}
		ask.SetMinSeq(seq)
		if f, err = h.Services.Tap.GetFriendship(ctx, ask); err != nil {
			return nil, err
		}
	}
	if err := h.Vault.Report(ctx, fact.Seq(f.GetSeq())); err != nil { // the two do not see each other's cards any more
		return nil, rpcerr.FromVault(err)
	}
	if f.GetEnding() != logv1.Ending_ENDING_REVOKED {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
			"friendship %d: already ended by one of the wearers: only a current friendship can be revoked", req.GetFriendship())
	}
	return gatewayv1.ActResponse_builder{Seq: f.GetSeq(), Already: already}.Build(), nil
}

// RevokeAward implements OperatorService.
func (h *Handler) RevokeAward(ctx context.Context, req *gatewayv1.RevokeAwardRequest) (*gatewayv1.ActResponse, error) {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	what, err := audit.ParseAward(req)
	if err != nil {
		return nil, err
	}
	reason, err := reasonOf[fact.Revocation](req.GetReason())
	if err != nil {
		return nil, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { return gateway.Known(r, wearer) }); err != nil {
		return nil, rpcerr.FromRefusal(err)
	}
	ask := rewardsv1.GetAwardsRequest_builder{Wearer: req.GetWearer(), MinSeq: h.folded()}.Build()
	awards, err := h.Awards(ctx, ask)
	if err != nil {
		return nil, err
	}
	name, given := nameOfAward(awards, what)
	switch {
	case !given:
		return nil, audit.NotAwarded(what)
	case name == nil:
		h.dropRevoked(ctx, wearer, awards)
		return gatewayv1.ActResponse_builder{Seq: awards.GetSeq(), Already: true}.Build(), nil
	}
	seq, err := h.Committer.Write(ctx, fact.AwardRevoked{Cause: fact.Seq(name.GetCause()), Index: name.GetIndex(), Reason: reason, Order: core.OrderOf(ctx)})
	if err != nil {
		return nil, err
	}
	ask.SetMinSeq(seq)
	if awards, err = h.Services.Rewards.GetAwards(ctx, ask); err != nil {
		return nil, err
	}
	h.dropRevoked(ctx, wearer, awards)
	return gatewayv1.ActResponse_builder{Seq: awards.GetSeq()}.Build(), nil
}

// dropRevoked removes a revoked award from the wearer's design. The revocation is already in the log, so a failure does not fail the
// call. The gateway retries in the background instead, for up to an hour.
func (h *Handler) dropRevoked(ctx context.Context, wearer fact.WearerID, awards *rewardsv1.GetAwardsResponse) {
	err := h.DropRevoked(ctx, h.Vault, wearer, awards)
	if err == nil {
		return
	}
	h.Logger.Warn("a revoked award may still appear on an enamel pin; retrying. If this gateway stops first, revoke the award again", "error", err)
	request := rewardsv1.GetAwardsRequest_builder{Wearer: wearer.String(), MinSeq: awards.GetSeq()}.Build()
	//nolint:contextcheck // it outlives the call
	serve.Detach(h.Hub.Context(), h.Logger, gatewayv1.OperatorService_RevokeAward_FullMethodName, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, time.Hour)
		defer cancel()
		for failures := 0; (retry.Backoff{First: time.Second, Max: time.Minute}).Wait(ctx, failures); failures++ {
			// The wearer may have earned and chosen another award since.
			if current, err := h.Services.Rewards.GetAwards(ctx, request); err == nil && h.DropRevoked(ctx, h.Vault, wearer, current) == nil {
				return
			}
		}
	})
}

// nameOfAward returns by what name the log knows an award of a wearer who was not erased, nil if it was revoked, and whether it
// was ever given.
func nameOfAward(awards *rewardsv1.GetAwardsResponse, what evidence.Award) (name *rewardsv1.AwardName, given bool) {
	for _, b := range awards.GetBackgrounds() {
		switch {
		case b.GetBackground() != what.Background:
		case b.GetRevoked():
			return nil, true
		default:
			return b.GetAward(), true
		}
	}
	if what.Medal == 0 {
		return nil, false
	}
	for _, m := range awards.GetMedals() {
		if fact.Medal(m.GetMedal()) == what.Medal {
			return m.GetAward(), true
		}
	}
	next := awards.GetNextMedal() // revoked ones are not among those held, and count as given
	return nil, next == nil || what.Medal < fact.Medal(next.GetMedal())
}

// GetRules implements OperatorService.
func (h *Handler) GetRules(ctx context.Context, req *gatewayv1.GetRulesRequest) (*gatewayv1.GetRulesResponse, error) {
	b := gatewayv1.GetRulesResponse_builder{TimeMs: int64(h.Now())}
	var inForce fact.Rules
	err := h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		inForce, _ = gateway.RulesInForce(r) // a log begins with some
		b.Rules, b.Seq, b.LogTimeMs = eventlog.RulesToProto(inForce), uint64(gateway.LastAdoption(r)), int64(roster.Now(r))
		return nil
	})
	if err == nil && req.HasPreview() {
		b.Schedule, err = h.preview(ctx, inForce, req.GetPreview())
	}
	return b.Build(), err
}

func (h *Handler) preview(ctx context.Context, inForce fact.Rules, req *gatewayv1.AdoptRulesRequest) ([]*gatewayv1.ScheduledItem, error) {
	if !slices.Contains(gate.CallerOf(ctx).Operator.Roles, access.Direct) {
		return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "preview: needs the role direct: ask an organiser")
	}
	next, err := eventlog.RulesFromProto(req.GetRules())
	if err != nil {
		return nil, serve.Malformed("preview", err)
	}
	return h.Schedule.Review(ctx, schedule.Change{Before: inForce, After: next, Keep: req.GetKeepSchedule()})
}

// AdoptRules implements OperatorService.
func (h *Handler) AdoptRules(ctx context.Context, req *gatewayv1.AdoptRulesRequest) (*gatewayv1.ActResponse, error) {
	return h.Adopt(ctx, req)
}

// CorrectTime implements OperatorService.
func (h *Handler) CorrectTime(ctx context.Context, req *gatewayv1.CorrectTimeRequest) (*gatewayv1.CorrectTimeResponse, error) {
	if req.GetTimeMs() <= 0 {
		return nil, serve.Malformed("time_ms", fmt.Errorf("%d: want milliseconds since the Unix epoch", req.GetTimeMs()))
	}
	f := fact.TimeCorrected{Time: fact.UnixMilli(req.GetTimeMs()), Order: core.OrderOf(ctx)}
	before, err := h.logTime()
	if err != nil {
		return nil, err
	}
	// Written twice, where an answer did not come, it does what it does once.
	seq, _, err := h.Clock.Write(ctx, func(kv.Reader) ([]fact.Fact, error) { return []fact.Fact{f}, nil })
	if err != nil {
		return nil, err
	}
	now, err := h.logTime()
	return gatewayv1.CorrectTimeResponse_builder{Seq: uint64(seq), BeforeMs: int64(before), NowMs: int64(now)}.Build(), err
}

func (h *Handler) logTime() (now fact.UnixMilli, err error) {
	err = h.Runner.Query(func(_ fact.Seq, r view.Reader) error { now = roster.Now(r); return nil })
	return now, err
}
