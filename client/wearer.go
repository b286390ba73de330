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

// Deliver uploads at most [MaxUpload] halves and step reports to the gateway. The statements may come from any pins. The response has one
// result per statement, in the same order. A nil error does not mean that every statement was accepted: check each result with [Refusal].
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

// Face returns everything that the wearer's pin displays: the friend count, medal, backgrounds, next unlocks and today's steps. A non-zero
// minSeq makes the call wait until the result reflects the log up to that sequence.
func (s *Session) Face(ctx context.Context, minSeq uint64) (*gatewayv1.Face, error) {
	face, err := s.calls.GetFace(ctx, gatewayv1.GetFaceRequest_builder{MinSeq: minSeq}.Build())
	return face, callError(err)
}

// Watch yields the wearer's current face, and then the new face after each change, until the caller stops or ctx is done. The first face
// reflects the log at least up to the sequence minSeq.
//
// An error means that the stream was interrupted. If the caller keeps iterating, Watch waits for a backoff of up to 1 s and reconnects as
// soon as the gateway is available. Watch reconnects even after a permanent error such as SESSION_ENDED, so the caller should stop
// iterating in that case. An expired access token is renewed without an error.
//
// Watch never yields a face older than the previous one, unless the log was restored from a backup. A restored log can be shorter, so the
// gateway may fail with SEQ_NOT_REACHED. After three such errors with no face in between, Watch assumes a restore and continues from the
// gateway's current state.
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

// Friends yields the wearer's friends, newest first. An error ends the iteration. A non-zero minSeq makes the call wait until the list
// reflects the log up to that sequence.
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

// Awards returns the medals and backgrounds that the wearer has earned, and the next ones to unlock. A non-zero minSeq makes the call wait
// until the result reflects the log up to that sequence.
func (s *Session) Awards(ctx context.Context, minSeq uint64) (*rewardsv1.GetAwardsResponse, error) {
	awards, err := s.calls.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{MinSeq: minSeq}.Build())
	return awards, callError(err)
}
