package client

import (
	"context"
	"io"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/security/access"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// What wearers tell of themselves, and how they take it with them, or back.

// MyCard returns the wearer's own card, with whom each field is shown to. Without one it is empty, of version 0.
func (s *Session) MyCard(ctx context.Context) (*gatewayv1.MyCard, error) {
	card, err := s.calls.GetMyCard(ctx, &gatewayv1.GetMyCardRequest{})
	return card, callError(err)
}

// SetCard replaces the wearer's card of that version, 0 = there is none yet, as a whole, and returns it as it is kept. MALFORMED names
// the field and its rule. STALE says that another app was first: see [Session.ChangeCard].
func (s *Session) SetCard(ctx context.Context, card *cardv1.Card, replaces uint64) (*gatewayv1.MyCard, error) {
	kept, err := s.calls.SetCard(ctx, gatewayv1.SetCardRequest_builder{Card: card, Replaces: replaces}.Build())
	return kept, callError(err)
}

// changeTimes is how often a card is changed at most: another app of the wearer that is always first does not let it be.
const changeTimes = 5

// ChangeCard changes the wearer's card, and returns it as it is kept. Where another app is first, change is called again, with what
// that one has left.
func (s *Session) ChangeCard(ctx context.Context, change func(*cardv1.Card)) (*gatewayv1.MyCard, error) {
	for times := 1; ; times++ {
		own, err := s.MyCard(ctx)
		if err != nil {
			return nil, err
		}
		card := &cardv1.Card{}
		proto.Merge(card, own.GetCard())
		change(card)
		kept, err := s.SetCard(ctx, card, own.GetVersion())
		if ReasonOf(err) != gatewayv1.Reason_REASON_STALE || times == changeTimes {
			return kept, err
		}
	}
}

// Card returns what a friend shows of their card now, nil = nothing. NOT_FRIENDS says that they are no friend, or no longer, or nobody.
// With the seq of a tap as minSeq it waits for the friendship.
func (s *Session) Card(ctx context.Context, friend WearerID, minSeq uint64) (*cardv1.Shown, error) {
	r, err := s.calls.GetCard(ctx, gatewayv1.GetCardRequest_builder{Wearer: friend.String(), MinSeq: minSeq}.Build())
	return r.GetCard(), callError(err)
}

// VCard returns the same for an address book, as vCard 4 (RFC 6350).
func (s *Session) VCard(ctx context.Context, friend WearerID) (string, error) {
	r, err := s.calls.GetCard(ctx, gatewayv1.GetCardRequest_builder{Wearer: friend.String(), Vcard: true}.Build())
	return r.GetVcard(), callError(err)
}

// VCard3 is like [Session.VCard] but returns version 3.0 (RFC 2426), which more address books import.
func (s *Session) VCard3(ctx context.Context, friend WearerID) (string, error) {
	r, err := s.calls.GetCard(ctx, gatewayv1.GetCardRequest_builder{Wearer: friend.String(), Vcard: true, Vcard3: true}.Build())
	return r.GetVcard(), callError(err)
}

// ExportFriends writes what all friends show now, as one file for address books or spreadsheets.
func (s *Session) ExportFriends(ctx context.Context, to io.Writer, format gatewayv1.ExportFormat) error {
	b := gatewayv1.ExportFriendsRequest_builder{Format: format}
	for {
		r, err := s.calls.ExportFriends(ctx, b.Build())
		if err != nil {
			return callError(err)
		}
		if _, err := to.Write(r.GetFile()); err != nil {
			return err
		}
		if b.PageToken = r.GetNextPageToken(); b.PageToken == "" {
			return nil
		}
	}
}

// ExportMe returns what the Games know of the wearer, as JSON: docs/security/erasure.md says what stands in it. A young session has to ask again
// when its time has come: see [WaitOf].
func (s *Session) ExportMe(ctx context.Context) (file []byte, err error) {
	err = s.consent(access.ExportMe, s.kept.Wearer.String(), func(consent string) error {
		r, err := s.calls.ExportMe(ctx, gatewayv1.ExportMeRequest_builder{Consent: consent}.Build())
		file = r.GetFile()
		return err
	})
	return file, err
}

// EraseMe ends the wearer's part in the Games, for ever: their card and sessions, this one too, and the service of their pins. Tried
// again after it was done it fails with SESSION_ENDED. What a young session asks for is done by itself when its time has come: see
// [WaitOf].
func (s *Session) EraseMe(ctx context.Context) error {
	return s.consent(access.EraseMe, s.kept.Wearer.String(), func(consent string) error {
		_, err := s.calls.EraseMe(ctx, gatewayv1.EraseMeRequest_builder{Consent: consent}.Build())
		return err
	})
}
