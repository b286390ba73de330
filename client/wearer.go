package client

import (
	"context"
	"fmt"
	"iter"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// What a session does for its wearer. A minSeq that is not 0 lets a read wait until what it returns reflects the log up to there
// and all that followed from it: it is the seq of an earlier answer.

// restoredAfter is how often a gateway says that the log does not reach what was seen before that log is taken for a restored
// one. A gateway waits 10 s each time.
const restoredAfter = 3

// Deliver hands in what pins signed, at most [MaxUpload] halves and step reports of any pins. There is one answer for each
// statement, in their order; see [Refusal].
func (s *Session) Deliver(ctx context.Context, statements ...Signed) (*gatewayv1.DeliverResponse, error) {
	var b gatewayv1.DeliverRequest_builder
	for _, one := range statements {
		b.Statements = append(b.Statements, gatewayv1.SignedStatement_builder{Statement: one.Statement, Signature: one.Signature[:]}.Build())
	}
	r, err := s.calls.Deliver(ctx, b.Build())
	if err != nil {
		return nil, callError(err)
	}
	if len(r.GetAnswers()) != len(statements) {
		return nil, &Error{Detail: fmt.Sprintf("received %d results for %d statements", len(r.GetAnswers()), len(statements))}
	}
	return r, nil
}

// Face returns all that the wearer's pin shows: friends, medal, backgrounds, what comes next, and the steps of today.
func (s *Session) Face(ctx context.Context, minSeq uint64) (*gatewayv1.Face, error) {
	face, err := s.calls.GetFace(ctx, gatewayv1.GetFaceRequest_builder{MinSeq: minSeq}.Build())
	return face, callError(err)
}

// Watch yields the wearer's face as it is, and again each time it has changed, until the caller has enough or the context ends.
// An error says that the watch was interrupted: if the caller goes on, it is begun again after a backoff of up to 1 s, as soon
// as the gateway is there. That an access token has ended is none: the watch goes on with the next one. What it yields does not
// go back, unless the log was restored: where the gateway says three times in a row that the log does not reach what was seen,
// it begins with what there is.
func (s *Session) Watch(ctx context.Context, minSeq uint64) iter.Seq2[*gatewayv1.Face, error] {
	return func(yield func(*gatewayv1.Face, error) bool) {
		failures, unreached := 0, 0
		var renewed time.Time // when it last went on with another token
		from := gatewayv1.GetFaceRequest_builder{MinSeq: minSeq}.Build()
		for again := false; ; again = true {
			began := time.Now()
			err := s.watch(ctx, from, again, func(face *gatewayv1.Face) bool {
				unreached = 0
				from.SetMinSeq(max(from.GetMinSeq(), face.GetSeq()))
				from.SetSeen(proto.CloneOf(face.GetReflected())) // the face is the caller's
				return yield(face, nil)
			})
			if noToken(err) && time.Since(renewed) > callTimeout { // sooner, it is not that the token has ended
				renewed = time.Now()
				continue
			}
			if time.Since(began) > callBackoff.Max {
				failures = 0
			}
			if err == nil || over(ctx) || !yield(nil, err) || !callBackoff.Wait(ctx, failures) {
				return
			}
			if ReasonOf(err) == gatewayv1.Reason_REASON_SEQ_NOT_REACHED {
				if unreached++; unreached >= restoredAfter {
					from.SetMinSeq(0)
					from.ClearSeen()
				}
			}
			failures++
		}
	}
}

// over reports whether the context has ended, or is about to: the gateway keeps to the same deadline, and may be first to see it pass.
func over(ctx context.Context) bool {
	deadline, has := ctx.Deadline()
	return ctx.Err() != nil || has && !time.Now().Before(deadline)
}

// watch yields what one stream brings, and returns nil if the caller has enough. It may await a gateway that is away.
func (s *Session) watch(ctx context.Context, from *gatewayv1.GetFaceRequest, await bool, yield func(*gatewayv1.Face) bool) error {
	ctx, cancel := context.WithCancel(ctx) // ends the stream, which nobody else does
	defer cancel()
	stream, err := s.calls.WatchFace(ctx, from, grpc.WaitForReady(await))
	for err == nil {
		var face *gatewayv1.Face
		if face, err = stream.Recv(); err == nil && !yield(face) {
			return nil
		}
	}
	return callError(err)
}

// Friends yields the wearer's friends, the newest first, until the first error.
func (s *Session) Friends(ctx context.Context, minSeq uint64) iter.Seq2[*tapv1.Friend, error] {
	return s.friends(ctx, minSeq, false)
}

func (s *Session) friends(ctx context.Context, minSeq uint64, details bool) iter.Seq2[*tapv1.Friend, error] {
	return func(yield func(*tapv1.Friend, error) bool) {
		b := tapv1.ListFriendsRequest_builder{MinSeq: minSeq, PageSize: 500, WithDetails: details}
		for {
			r, err := s.calls.ListFriends(ctx, b.Build())
			if details && r.GetWithoutCards() {
				err = status.Error(codes.Unavailable, "the gateway cannot read notes at the moment: try again")
			}
			if err != nil {
				yield(nil, callError(err))
				return
			}
			for _, f := range r.GetFriends() {
				if !yield(f, nil) {
					return
				}
			}
			b.MinSeq = max(b.MinSeq, r.GetSeq()) // no page is of an older state than the one before it
			if b.PageToken = r.GetNextPageToken(); b.PageToken == "" {
				return
			}
		}
	}
}

// Awards returns what the wearer has earned, medals and backgrounds, and what comes next.
func (s *Session) Awards(ctx context.Context, minSeq uint64) (*rewardsv1.GetAwardsResponse, error) {
	awards, err := s.calls.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{MinSeq: minSeq}.Build())
	return awards, callError(err)
}
