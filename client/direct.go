package client

import (
	"context"
	"errors"
	"io"
	"iter"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// What operators do to the Games, and to what wearers have. Each act can be asked for again without harm: the answer says whether it
// was so before.

// Retire permanently takes a pin out of service and ends the sessions that were opened with that pin. It is idempotent and requires the
// "support" role.
func (o *Operator) Retire(ctx context.Context, pin PinID, reason logv1.Retirement) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.RetirePin(ctx, gatewayv1.RetirePinRequest_builder{Pin: pin.String(), Reason: reason}.Build())
	return r, callError(err)
}

// EndSessions ends all sessions of a wearer and returns how many it ended. The call requires the "support" role.
func (o *Operator) EndSessions(ctx context.Context, wearer WearerID) (ended int, err error) {
	r, err := o.calls.EndSessions(ctx, gatewayv1.EndSessionsRequest_builder{Wearer: wearer.String()}.Build())
	return int(r.GetEnded()), callError(err)
}

// RevokeFriendship ends the friendship with the given id and permanently prevents the two wearers from becoming friends again. A
// friendship's id is the log sequence of the later of the two halves that formed it.
//
// The call is idempotent and requires the "direct" role. It fails with reason STALE if one of the wearers has already ended the friendship.
func (o *Operator) RevokeFriendship(ctx context.Context, friendship uint64, reason logv1.Revocation) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.RevokeFriendship(ctx, gatewayv1.RevokeFriendshipRequest_builder{Friendship: friendship, Reason: reason}.Build())
	return r, callError(err)
}

// RevokeMedal permanently removes a medal from a wearer, who cannot earn it again. It is idempotent and requires the "direct" role.
func (o *Operator) RevokeMedal(ctx context.Context, wearer WearerID, medal logv1.Medal, reason logv1.Revocation) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.RevokeAward(ctx, gatewayv1.RevokeAwardRequest_builder{Wearer: wearer.String(), Medal: &medal, Reason: reason}.Build())
	return r, callError(err)
}

// RevokeBackground permanently removes a background from a wearer. The wearer cannot earn that background again. The sport argument is the
// background's id, as listed under "sports" in the rules. The call is idempotent and requires the "direct" role.
func (o *Operator) RevokeBackground(ctx context.Context, wearer WearerID, sport string, reason logv1.Revocation) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.RevokeAward(ctx, gatewayv1.RevokeAwardRequest_builder{Wearer: wearer.String(), Background: &sport, Reason: reason}.Build())
	return r, callError(err)
}

// Erase permanently erases a wearer, as [Session.EraseMe] does. Use it for a wearer who requests erasure and has no app. The call requires
// the "direct" role.
func (o *Operator) Erase(ctx context.Context, wearer WearerID) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.EraseWearer(ctx, gatewayv1.EraseWearerRequest_builder{Wearer: wearer.String()}.Build())
	return r, callError(err)
}

// Rules returns the current rules and the log sequence at which they were adopted. The response also contains the current time by the log's
// clock and by the gateway's clock. The call requires the "direct", "support" or "audit" role.
func (o *Operator) Rules(ctx context.Context) (*gatewayv1.GetRulesResponse, error) {
	r, err := o.calls.GetRules(ctx, &gatewayv1.GetRulesRequest{})
	return r, callError(err)
}

// AdoptRules replaces the rules of the Games. The "after" argument guards against overwriting another operator's change. Set it to the seq
// field of the response from [Operator.Rules]. AdoptRules fails with reason STALE if the rules have changed since that response. The call
// requires the "direct" role.
func (o *Operator) AdoptRules(ctx context.Context, rules *logv1.RulesAdopted, after uint64) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.AdoptRules(ctx, gatewayv1.AdoptRulesRequest_builder{Rules: rules, After: after}.Build())
	return r, callError(err)
}

// AdoptRulesKeepingSchedule is like [Operator.AdoptRules], but scheduled announcements, series and places do not move with the opening.
func (o *Operator) AdoptRulesKeepingSchedule(ctx context.Context, rules *logv1.RulesAdopted, after uint64) (*gatewayv1.ActResponse, error) {
	r, err := o.calls.AdoptRules(ctx, gatewayv1.AdoptRulesRequest_builder{Rules: rules, After: after, KeepSchedule: true}.Build())
	return r, callError(err)
}

// CorrectTime sets the log's clock to the given time, and returns the clock's previous and new values. The log's clock is the time that
// gateways record in the log and that the services use as the current time. Correct it if, for example, a gateway's system clock was wrong.
// The new time must not be ahead of the system clock of the servers that store the log. The call requires the "direct" role.
func (o *Operator) CorrectTime(ctx context.Context, to UnixMilli) (before, now UnixMilli, err error) {
	r, err := o.calls.CorrectTime(ctx, gatewayv1.CorrectTimeRequest_builder{TimeMs: int64(to)}.Build())
	return UnixMilli(r.GetBeforeMs()), UnixMilli(r.GetNowMs()), callError(err)
}

// Finish performs the wind-down of the Games. It ends all sessions, and destroys all cards, notes and invitations and their encryption
// keys. It returns the number of sessions ended and the number of cards destroyed.
//
// The call is allowed only after the Games have closed and the grace period for late uploads (upload_grace in the rules) is over. The call
// requires the "direct" role.
func (o *Operator) Finish(ctx context.Context) (sessions, cards int, err error) {
	r, err := o.calls.FinishGames(ctx, &gatewayv1.FinishGamesRequest{})
	return int(r.GetSessions()), int(r.GetCards()), callError(err)
}

// Export yields the log's facts in batches. The "from" argument is the sequence of the first fact to export. Facts that are appended after
// the call starts are not included. An error ends the iteration. To resume, call Export again, starting at the sequence after the last fact
// received. The call requires the "audit" role.
func (o *Operator) Export(ctx context.Context, from uint64) iter.Seq2[*gatewayv1.ExportResponse, error] {
	return func(yield func(*gatewayv1.ExportResponse, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stream, err := gatewayv1.NewAuditServiceClient(o).Export(ctx, gatewayv1.ExportRequest_builder{From: from}.Build())
		for err == nil {
			var piece *gatewayv1.ExportResponse
			if piece, err = stream.Recv(); err == nil && !yield(piece, nil) {
				return
			}
		}
		if !errors.Is(err, io.EOF) {
			yield(nil, callError(err))
		}
	}
}
