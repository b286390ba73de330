// Package audit serves checkpoints, Merkle proofs, award certificates and the raw log.
package audit

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/proof/witness"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/logindex"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Options holds the dependencies of a Handler.
type Options struct {
	Games  string
	Log    eventlog.Log
	Notary *notary.Notary
	// Cosigner is nil if the gateway has no witnesses.
	Cosigner *witness.Cosigner
	Awards   func(context.Context, *rewardsv1.GetAwardsRequest) (*rewardsv1.GetAwardsResponse, error)
	Editions *editions.Source
	Brand    *brand.Source
}

// Handler implements AuditService.
type Handler struct {
	gatewayv1.UnimplementedAuditServiceServer
	Options
	index *logindex.Index
}

// New returns a Handler.
func New(o Options) *Handler {
	return &Handler{Options: o, index: logindex.New(o.Notary, o.Log)}
}

// GetCheckpoint implements AuditService.
func (h *Handler) GetCheckpoint(ctx context.Context, req *gatewayv1.GetCheckpointRequest) (*gatewayv1.GetCheckpointResponse, error) {
	size := req.GetSize()
	if size == 0 {
		if err := h.index.CatchUp(ctx, req.GetMinSeq()); err != nil {
			return nil, err
		}
		size = uint64(h.Notary.Size())
	} else if err := h.index.Wait(ctx, "size", size); err != nil {
		return nil, err
	}
	text, err := h.Notary.Checkpoint(ctx, fact.Seq(size))
	if err != nil {
		return nil, logindex.Error(err)
	}
	if cosigned, ok := h.Cosigner.Covering(ctx, fact.Seq(size)); ok && (req.GetSize() == 0 || uint64(cosigned.Size) == size) {
		text = cosigned.Note
	}
	return gatewayv1.GetCheckpointResponse_builder{Checkpoint: text, PublicKey: h.Notary.PublicKey()}.Build(), nil
}

// ListCheckpoints implements AuditService. A page token is the size behind which the page begins.
func (h *Handler) ListCheckpoints(_ context.Context, req *gatewayv1.ListCheckpointsRequest) (*gatewayv1.ListCheckpointsResponse, error) {
	limit, err := serve.PageSize(req.GetPageSize())
	if err != nil {
		return nil, err
	}
	var after uint64
	if token := req.GetPageToken(); token != "" {
		if after, err = strconv.ParseUint(token, 10, 63); err != nil {
			return nil, serve.BadToken(token)
		}
	}
	list, err := h.Notary.Unasked(fact.Seq(after), limit+1)
	if err != nil {
		return nil, err
	}
	var b gatewayv1.ListCheckpointsResponse_builder
	page, more := serve.Page(list, limit)
	for _, c := range page {
		b.Checkpoints = append(b.Checkpoints, c.Note)
	}
	if more {
		b.NextPageToken = page[limit-1].Size.String()
	}
	return b.Build(), nil
}

// ListCheckpointKeys implements AuditService.
func (h *Handler) ListCheckpointKeys(context.Context, *gatewayv1.ListCheckpointKeysRequest) (*gatewayv1.ListCheckpointKeysResponse, error) {
	var b gatewayv1.ListCheckpointKeysResponse_builder
	for _, l := range h.Notary.Listed() {
		name, err := l.Name()
		if err != nil {
			return nil, err
		}
		b.Keys = append(b.Keys, gatewayv1.CheckpointKey_builder{
			Name: name, PublicKey: l.Public, NewestCheckpoint: l.Newest, Removed: l.Removed,
		}.Build())
	}
	return b.Build(), nil
}

// ProveInclusion implements AuditService.
func (h *Handler) ProveInclusion(ctx context.Context, req *gatewayv1.ProveInclusionRequest) (*gatewayv1.ProveInclusionResponse, error) {
	seq, size := fact.Seq(req.GetSeq()), fact.Seq(req.GetSize())
	if seq == 0 || seq > size {
		return nil, serve.Malformed("seq", fmt.Errorf("%d: want a value from 1 to size (%d)", seq, size))
	}
	if err := h.index.Wait(ctx, "size", req.GetSize()); err != nil {
		return nil, err
	}
	var leaf merkle.Hash
	var proof []merkle.Hash
	if err := h.index.View(func(r kv.Reader) (err error) {
		if leaf, err = merkle.LeafAt(r, seq); err == nil {
			proof, err = merkle.Inclusion(r, size, seq)
		}
		return err
	}); err != nil {
		return nil, err
	}
	return gatewayv1.ProveInclusionResponse_builder{LeafHash: leaf[:], Hashes: hashes(proof)}.Build(), nil
}

// ProveConsistency implements AuditService.
func (h *Handler) ProveConsistency(ctx context.Context, req *gatewayv1.ProveConsistencyRequest) (*gatewayv1.ProveConsistencyResponse, error) {
	from, to := fact.Seq(req.GetFromSize()), fact.Seq(req.GetToSize())
	if from == 0 || from > to {
		return nil, serve.Malformed("from_size", fmt.Errorf("%d: want a value from 1 to to_size (%d)", from, to))
	}
	if err := h.index.Wait(ctx, "to_size", req.GetToSize()); err != nil {
		return nil, err
	}
	proof, err := h.Notary.Consistency(from, to)
	if err != nil {
		return nil, logindex.Error(err)
	}
	return gatewayv1.ProveConsistencyResponse_builder{Hashes: hashes(proof)}.Build(), nil
}

func hashes(list []merkle.Hash) [][]byte {
	out := make([][]byte, len(list))
	for i := range list {
		out[i] = list[i][:]
	}
	return out
}

// GetCertificate implements AuditService.
func (h *Handler) GetCertificate(ctx context.Context, req *gatewayv1.GetCertificateRequest) (*gatewayv1.GetCertificateResponse, error) {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	what, err := requestedAward(req)
	if err != nil {
		return nil, err
	}
	if err := h.awaitAward(ctx, req, what); err != nil {
		return nil, err
	}
	found, err := evidence.Collect(ctx, h.index.View, h.Log, wearer, what)
	if errors.Is(err, evidence.ErrNotAwarded) {
		return nil, NotAwarded(what)
	}
	if errors.Is(err, evidence.ErrNoReceipt) {
		return nil, noReceipt(what)
	}
	if ctx.Err() != nil {
		return nil, status.FromContextError(ctx.Err()).Err()
	}
	if errors.Is(err, eventlog.ErrUnreachable) {
		return nil, rpcerr.Unavailable(err)
	}
	if err == nil && what.IsCopy() {
		err = h.illustrate(ctx, found)
	}
	if err != nil {
		return nil, err
	}
	certificate, err := h.issue(ctx, found, req.GetShortForm())
	if errors.Is(err, evidence.ErrTooLarge) {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE, "%v: request the short form instead", err)
	}
	if err != nil {
		return nil, err
	}
	return gatewayv1.GetCertificateResponse_builder{Certificate: certificate}.Build(), nil
}

// ParseAward returns the medal or background that a request names.
func ParseAward(req interface {
	GetMedal() logv1.Medal
	GetBackground() string
},
) (what evidence.Award, err error) {
	text := req.GetBackground()
	if m := req.GetMedal(); m > 0 && int(m) <= len(fact.Medals()) {
		text = fact.Medal(m).String()
	}
	if what, err = evidence.ParseAward(text); err != nil {
		return what, serve.Malformed("award", err)
	}
	return what, nil
}

// awaitAward returns once the tree and the index hold the award, or an error if the wearer does not hold it.
func (h *Handler) awaitAward(ctx context.Context, req *gatewayv1.GetCertificateRequest, what evidence.Award) error {
	awards, err := h.Awards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: req.GetWearer(), MinSeq: req.GetMinSeq()}.Build())
	if err != nil {
		return err
	}
	if !what.IsCopy() && !awarded(awards, what) { // the index knows who owns a copy
		return NotAwarded(what)
	}
	return h.index.CatchUp(ctx, 0) // what the rewards service shows is in the log, but only the log knows where
}

func awarded(awards *rewardsv1.GetAwardsResponse, what evidence.Award) bool {
	for _, m := range awards.GetMedals() {
		if what.Medal != 0 && fact.Medal(m.GetMedal()) == what.Medal {
			return true
		}
	}
	return what.Background != "" && backend.HasBackground(awards, what.Background)
}

// NotAwarded returns the gRPC error for an award that the wearer does not hold.
func NotAwarded(what evidence.Award) error {
	if what.IsCopy() {
		return serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_AWARDED, "copy %v: the wearer does not own it: ask its current owner", what)
	}
	return serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_AWARDED, "award %v: the wearer has not earned it", what)
}

// issue issues a certificate under the checkpoint with the most cosignatures that covers the award, or else under the newest one.
func (h *Handler) issue(ctx context.Context, found *evidence.Evidence, short bool) (certificate []byte, err error) {
	size := h.Notary.Size()
	text, err := h.Notary.Checkpoint(ctx, size)
	if err != nil {
		return nil, logindex.Error(err)
	}
	if cosigned, ok := h.Cosigner.Covering(ctx, found.Award.Seq); ok {
		size, text = cosigned.Size, cosigned.Note
	}
	err = h.index.View(func(r kv.Reader) error {
		root, err := merkle.Root(r, size)
		if err != nil {
			return err
		}
		certificate, err = evidence.Issue(found, short, merkle.Checkpoint{Games: h.Games, Size: size, Root: root}, text, r)
		return err
	})
	return certificate, err
}
