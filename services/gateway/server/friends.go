package server

import (
	"bytes"
	"context"
	"errors"
	"time"

	"pinfold/internal/access/gate"
	"pinfold/internal/card"
	"pinfold/internal/fact"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// ListFriends implements GatewayService.
func (a *api) ListFriends(ctx context.Context, req *tapv1.ListFriendsRequest) (*tapv1.ListFriendsResponse, error) {
	may := a.sessions.vault.Ready() == nil
	if may { // what was withdrawn anywhere is not shown
		req.SetMinSeq(max(req.GetMinSeq(), uint64(a.sessions.vault.Answered())))
	}
	list, err := a.services.tap.ListFriends(ctx, req)
	if err != nil {
		return nil, err
	}
	for _, f := range list.GetFriends() {
		if !may {
			break
		}
		w, err := fact.ParseWearerID(f.GetWearer())
		if err != nil {
			return nil, err
		}
		s, err := a.shown(w, card.ForFriends)
		if may = err == nil; s != nil {
			f.SetCard(s)
		}
	}
	list.SetWithoutCards(!may)
	if req.GetWithDetails() {
		a.addDetails(ctx, list)
	}
	return list, nil
}

// addDetails adds meeting times and private notes to the caller's own friends list. Operators get neither. If the notes cannot be read,
// it sets without_cards, so that an app does not conclude that they were deleted.
func (a *api) addDetails(ctx context.Context, list *tapv1.ListFriendsResponse) {
	token := gate.CallerOf(ctx).Token // the gate only lets a session list its own friends
	if token == nil {
		return
	}
	if !list.GetWithoutCards() && a.addNotes(token.Wearer, list.GetFriends()) != nil {
		list.SetWithoutCards(true)
	}
	a.addMeetingTimes(ctx, list.GetFriends())
}

// exportPage is how many friends a part of the file has: some hundred kB at most.
const exportPage = 100

// ExportFriends implements GatewayService.
func (a *api) ExportFriends(ctx context.Context, req *gatewayv1.ExportFriendsRequest) (*gatewayv1.ExportFriendsResponse, error) {
	withNotes := req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_CSV_WITH_NOTES
	csv := req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_CSV
	list, err := a.ListFriends(ctx, tapv1.ListFriendsRequest_builder{
		Wearer: gate.CallerOf(ctx).Token.Wearer.String(), PageSize: exportPage, PageToken: req.GetPageToken(), WithDetails: withNotes,
	}.Build())
	if err != nil {
		return nil, err
	}
	if list.GetWithoutCards() {
		return nil, vaultError(errors.Join(vault.ErrRetry, a.sessions.vault.Ready()))
	}
	var file bytes.Buffer
	switch {
	case req.GetPageToken() != "":
	case withNotes:
		err = card.CSVHeader(&file, "met", "private_note")
	case csv:
		err = card.CSVHeader(&file)
	}
	for _, f := range list.GetFriends() {
		switch {
		case err != nil:
			return nil, err
		case csv:
			err = card.CSVFriend(&file, f.GetCard(), f.GetWearer())
		case withNotes:
			err = card.CSVFriend(&file, f.GetCard(), f.GetWearer(), csvTime(f.GetMetMs()), f.GetPrivateNote())
		case !f.HasCard():
		case req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_VCARD3:
			err = card.VCard3(&file, f.GetCard(), f.GetWearer())
		default:
			err = card.VCard(&file, f.GetCard(), f.GetWearer())
		}
	}
	return gatewayv1.ExportFriendsResponse_builder{File: file.Bytes(), NextPageToken: list.GetNextPageToken()}.Build(), err
}

// csvTime formats milliseconds since the Unix epoch as RFC 3339 in UTC. An unknown time is empty.
func csvTime(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format(time.RFC3339)
}
