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

// MyCard returns the wearer's own card, including who may see each field. If the wearer has no card, the result is empty and has version 0.
func (s *Session) MyCard(ctx context.Context) (*gatewayv1.MyCard, error) {
	card, err := s.calls.GetMyCard(ctx, &gatewayv1.GetMyCardRequest{})
	return card, callError(err)
}

// SetCard replaces the wearer's whole card and returns the card as stored. The "replaces" argument guards against overwriting another app's
// change. Set it to the version that [Session.MyCard] returned, or to 0 if the wearer has no card yet.
//
// SetCard fails with reason MALFORMED if a field is invalid; the error names the field and the rule. It fails with reason STALE if another
// app changed the card first. [Session.ChangeCard] retries in that case.
func (s *Session) SetCard(ctx context.Context, card *cardv1.Card, replaces uint64) (*gatewayv1.MyCard, error) {
	kept, err := s.calls.SetCard(ctx, gatewayv1.SetCardRequest_builder{Card: card, Replaces: replaces}.Build())
	return kept, callError(err)
}

// changeTimes is how often a card is changed at most: another app of the wearer that is always first does not let it be.
const changeTimes = 5

// ChangeCard reads the wearer's card, lets the change callback edit it in place, and stores the result. It returns the card as stored. If
// another app changes the card concurrently, ChangeCard retries with the newer card, so the callback may run more than once. After five
// conflicts, ChangeCard fails with reason STALE.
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

// Card returns the card fields that a friend currently shares with the wearer, or nil if the friend shares nothing. It fails with reason
// NOT_FRIENDS if that person is a stranger, is a former friend or does not exist.
//
// A non-zero minSeq makes the call wait until the result reflects the log up to that sequence. To read the card of a new friend, pass the
// seq that [Session.Deliver] returned for the half that completed the tap.
func (s *Session) Card(ctx context.Context, friend WearerID, minSeq uint64) (*cardv1.Shown, error) {
	r, err := s.calls.GetCard(ctx, gatewayv1.GetCardRequest_builder{Wearer: friend.String(), MinSeq: minSeq}.Build())
	return r.GetCard(), callError(err)
}

// VCard returns a friend's card in vCard 4.0 format (RFC 6350), for import into an address book. The result contains only the fields that
// the friend shares. VCard fails with reason NOT_FRIENDS if that person is not a friend of the wearer.
func (s *Session) VCard(ctx context.Context, friend WearerID) (string, error) {
	r, err := s.calls.GetCard(ctx, gatewayv1.GetCardRequest_builder{Wearer: friend.String(), Vcard: true}.Build())
	return r.GetVcard(), callError(err)
}

// VCard3 is like [Session.VCard] but returns version 3.0 (RFC 2426), which more address books import.
func (s *Session) VCard3(ctx context.Context, friend WearerID) (string, error) {
	r, err := s.calls.GetCard(ctx, gatewayv1.GetCardRequest_builder{Wearer: friend.String(), Vcard: true, Vcard3: true}.Build())
	return r.GetVcard(), callError(err)
}

// ExportFriends writes the contact details of all the wearer's friends to the given writer, as one file. The format argument selects a file
// for an address book or for a spreadsheet. The file includes only the card fields that each friend currently shares. After an error, the
// output may be incomplete.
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

// ExportMe returns a JSON file with the data that Pinfold stores about the wearer. docs/security/privacy.md lists the contents. In a young
// session, ExportMe fails with reason YOUNG_SESSION: call again at the time that [WaitOf] returns.
func (s *Session) ExportMe(ctx context.Context) (file []byte, err error) {
	err = s.consent(access.ExportMe, s.kept.Wearer.String(), func(consent string) error {
		r, err := s.calls.ExportMe(ctx, gatewayv1.ExportMeRequest_builder{Consent: consent}.Build())
		file = r.GetFile()
		return err
	})
	return file, err
}

// EraseMe permanently erases the wearer. It deletes the wearer's card and ends all of the wearer's sessions, including this one. The
// wearer's pins stop working. Repeating the call after it has succeeded fails with reason SESSION_ENDED.
//
// In a young session, EraseMe fails with reason YOUNG_SESSION and schedules the erasure for the time that [WaitOf] returns. The erasure
// then runs automatically, unless an older session cancels it.
func (s *Session) EraseMe(ctx context.Context) error {
	return s.consent(access.EraseMe, s.kept.Wearer.String(), func(consent string) error {
		_, err := s.calls.EraseMe(ctx, gatewayv1.EraseMeRequest_builder{Consent: consent}.Build())
		return err
	})
}
