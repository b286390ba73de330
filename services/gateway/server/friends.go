package server

import (
	"bytes"
	"context"
	"errors"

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
	return list, nil
}

// exportPage is how many friends a part of the file has: some hundred kB at most.
const exportPage = 100

// ExportFriends implements GatewayService.
func (a *api) ExportFriends(ctx context.Context, req *gatewayv1.ExportFriendsRequest) (*gatewayv1.ExportFriendsResponse, error) {
	list, err := a.ListFriends(ctx, tapv1.ListFriendsRequest_builder{
		Wearer: gate.CallerOf(ctx).Token.Wearer.String(), PageSize: exportPage, PageToken: req.GetPageToken(),
	}.Build())
	if err != nil {
		return nil, err
	}
	if list.GetWithoutCards() {
		return nil, vaultError(errors.Join(vault.ErrRetry, a.sessions.vault.Ready()))
	}
	var file bytes.Buffer
	csv := req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_CSV
	if csv && req.GetPageToken() == "" {
		err = card.CSVHeader(&file)
	}
	for _, f := range list.GetFriends() {
		switch {
		case err != nil:
			return nil, err
		case csv:
			err = card.CSVFriend(&file, f.GetCard(), f.GetWearer())
		case f.HasCard():
			err = card.VCard(&file, f.GetCard(), f.GetWearer())
		}
	}
	return gatewayv1.ExportFriendsResponse_builder{File: file.Bytes(), NextPageToken: list.GetNextPageToken()}.Build(), err
}
