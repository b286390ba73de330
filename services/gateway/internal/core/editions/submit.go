package editions

import (
	"context"
	"strconv"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Outcome is what the rewards service says of a command.
type Outcome = rewardsv1.GetOutcomeResponse

// Check returns the outcome of a command that is not in the log yet, or the error of its refusal. It keeps commands that cannot succeed
// out of the log. The fold still decides those that race.
func (s *Source) Check(ctx context.Context, command fact.Fact) (*Outcome, error) {
	o, err := s.outcome(ctx, command, 0, 0)
	if err == nil && (o.GetDone() || o.GetRefusal() != 0) { // the replica may lag behind what the caller has seen
		var head fact.Seq
		if head, err = s.Head(ctx); err == nil {
			o, err = s.outcome(ctx, command, 0, head)
		}
	}
	return orRefusal(o, err)
}

// Write appends a command that has passed [Source.Check]. It returns the outcome once that is in the log, or the error of a refusal.
func (s *Source) Write(ctx context.Context, command fact.Fact) (*Outcome, error) {
	seq, err := s.Committer.Write(ctx, command)
	if err != nil {
		return nil, err
	}
	for last := s.written.Load(); last < seq && !s.written.CompareAndSwap(last, seq); {
		last = s.written.Load()
	}
	return orRefusal(s.outcome(ctx, command, seq, 0))
}

// Seen returns the sequence that a read must reflect. It includes every command that this gateway has confirmed.
func (s *Source) Seen() uint64 { return max(s.written.Load(), uint64(s.Hub.Position())) }

// Submit checks a command, and writes it unless an equal one has taken effect.
func (s *Source) Submit(ctx context.Context, command fact.Fact) (o *Outcome, repeated bool, err error) {
	if o, err = s.Check(ctx, command); err != nil || o.GetDone() {
		return o, true, err
	}
	o, err = s.Write(ctx, command)
	return o, false, err
}

// Head returns the sequence of the log's last fact.
func (s *Source) Head(ctx context.Context) (fact.Seq, error) {
	head, err := s.Log.Head(ctx)
	if err != nil {
		return 0, rpcerr.Unavailable(err)
	}
	return head.Last, nil
}

func (s *Source) outcome(ctx context.Context, command fact.Fact, seq uint64, minSeq fact.Seq) (*Outcome, error) {
	encoded, err := eventlog.Encode(fact.Record{Fact: command})
	if err != nil {
		return nil, serve.Malformed("editions", err)
	}
	o, err := s.Services.Ownership.GetOutcome(ctx, rewardsv1.GetOutcomeRequest_builder{Command: encoded, Seq: seq, MinSeq: uint64(minSeq)}.Build())
	if status.Code(err) == codes.Unimplemented {
		err = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_CONFIGURED,
			"trading: the rewards service is too old: upgrade every service first")
	}
	return o, err
}

func orRefusal(o *Outcome, err error) (*Outcome, error) {
	if err == nil && o.GetRefusal() != 0 {
		return nil, Refused(fact.TradeRefusal(o.GetRefusal()), o.GetEdition())
	}
	return o, err
}

var explanations = map[fact.TradeRefusal]string{
	fact.TradeOff:            "trading is off: an organiser can turn it on from the board",
	fact.TradeErased:         "the wearer was erased",
	fact.TradeRepeated:       "that pack is already open: read the holdings again",
	fact.TradeNoPack:         "no such pack is waiting: make a new friend, and use next_pack from the holdings",
	fact.TradeDailyLimit:     "today's packs are open: try again tomorrow",
	fact.TradeNoEditions:     "no series is in packs today: try again on another day",
	fact.TradeUnknownEdition: "no such edition or place: the sign may have been replaced",
	fact.TradeWrongDay:       "the place gives no pin today: visit it on one of its days",
	fact.TradeNotFriends:     "the other wearer is not a friend, or cannot trade now",
	fact.TradeNotOwner:       "the sender no longer owns the offered pin",
	fact.TradeOfferPending:   "another offer to this friend is open: withdraw it first",
	fact.TradeTooManyOffers:  "too many offers are open: withdraw one, or wait for an answer",
	fact.TradeOfferEnded:     "the offer has ended, or its id is from before a restore: read the holdings again",
	fact.TradeLacksWanted:    "the recipient does not have the wanted pin",
	fact.TradeStale:          "someone else has changed the editions: review them and try again",
	fact.TradeHasCopies:      "the edition has copies: keep it in its series, with a limit between the issued copies and its current limit",
}

// Refused returns the error for a refusal. edition is 0 unless one caused it.
func Refused(r fact.TradeRefusal, edition uint32) error {
	metadata, reason, subject := map[string]string{"refusal": r.String()}, gatewayv1.Reason_REASON_TRADE_REFUSED, "trading"
	if edition != 0 {
		metadata["edition"] = strconv.FormatUint(uint64(edition), 10)
		subject = "edition " + metadata["edition"]
	}
	if r == fact.TradeStale {
		reason = gatewayv1.Reason_REASON_STALE
	}
	return serve.ErrorTelling(metadata, codes.FailedPrecondition, reason, "%s: %s", subject, explanations[r])
}
