package client

import (
	"context"
	"iter"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// SetNote replaces the wearer's private note about a friend, and returns the text as stored. Empty text deletes the note, also about a
// former friend. It fails with NOT_FRIENDS, or with MALFORMED if the text is invalid or the wearer's notes are full.
func (s *Session) SetNote(ctx context.Context, friend WearerID, text string) (string, error) {
	r, err := gatewayv1.NewNoteServiceClient(s).SetNote(ctx, gatewayv1.SetNoteRequest_builder{Wearer: friend.String(), Text: text}.Build())
	return r.GetText(), callError(err)
}

// FriendsWithDetails is like [Session.Friends], and adds the meeting time, private note, design and team to each friend. A time that is
// unavailable is 0. If the gateway cannot read notes at the moment, it yields a transient error instead of friends without their notes.
func (s *Session) FriendsWithDetails(ctx context.Context, minSeq uint64) iter.Seq2[*tapv1.Friend, error] {
	return s.friends(ctx, minSeq, true)
}
