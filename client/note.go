package client

import (
	"context"
	"iter"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// SetNote replaces the wearer's private note about a friend and returns the text as stored. Empty text deletes the note.
//
// Storing a note fails with reason NOT_FRIENDS if the two are not friends, but deleting one works even after the friendship has ended.
// SetNote fails with reason MALFORMED if the text is invalid or the wearer has no space left for notes.
func (s *Session) SetNote(ctx context.Context, friend WearerID, text string) (string, error) {
	r, err := gatewayv1.NewNoteServiceClient(s).SetNote(ctx, gatewayv1.SetNoteRequest_builder{Wearer: friend.String(), Text: text}.Build())
	return r.GetText(), callError(err)
}

// FriendsWithDetails is like [Session.Friends], but also returns each friend's design and team, the time when the two met, and the wearer's
// private note about the friend. The time is 0 if it is unavailable. If the notes are unavailable, FriendsWithDetails yields a transient
// error instead of omitting them.
func (s *Session) FriendsWithDetails(ctx context.Context, minSeq uint64) iter.Seq2[*tapv1.Friend, error] {
	return s.friends(ctx, minSeq, true)
}
