package server

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/tap"
)

// requests serves RequestService.
type requests struct {
	tapv1.UnimplementedRequestServiceServer
	runner *fold.Runner
}

// ListRequests implements RequestService.
func (s *requests) ListRequests(ctx context.Context, req *tapv1.ListRequestsRequest) (*tapv1.ListRequestsResponse, error) {
	pin, err := fact.ParsePinID(req.GetPin())
	if err != nil {
		return nil, serve.Malformed("pin", err)
	}
	size, err := serve.PageSize(req.GetPageSize())
	if err != nil {
		return nil, err
	}
	after, err := pageToken(req.GetPageToken())
	if err != nil {
		return nil, err
	}
	if err := serve.WaitSeq(ctx, s.runner, req.GetMinSeq()); err != nil {
		return nil, err
	}
	var b tapv1.ListRequestsResponse_builder
	err = s.runner.Query(func(seq fact.Seq, r view.Reader) error {
		b.Seq = uint64(seq)
		list, next := tap.Requests(r, pin, after, size)
		if next != 0 {
			b.NextPageToken = next.String()
		}
		for _, one := range list {
			b.Requests = append(b.Requests, tapv1.Request_builder{
				Seq: uint64(one.Seq), Pin: one.Pin.String(), Wearer: one.Wearer.String(),
				Nonce: one.Nonce[:], PeerNonce: one.PeerNonce[:], FormerFriend: one.FormerFriend,
			}.Build())
		}
		return nil
	})
	return b.Build(), err
}

// GetRelation implements RequestService.
func (s *requests) GetRelation(ctx context.Context, req *tapv1.GetRelationRequest) (*tapv1.GetRelationResponse, error) {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	other, err := serve.Wearer("other", req.GetOther())
	if err != nil {
		return nil, err
	}
	if err := serve.WaitSeq(ctx, s.runner, req.GetMinSeq()); err != nil {
		return nil, err
	}
	var b tapv1.GetRelationResponse_builder
	err = s.runner.Query(func(seq fact.Seq, r view.Reader) error {
		relation := tap.RelationOf(r, wearer, other)
		b.Seq, b.Friends, b.EverFriends, b.Blocked = uint64(seq), relation.Friends, relation.EverFriends, relation.Blocked
		return nil
	})
	return b.Build(), err
}
