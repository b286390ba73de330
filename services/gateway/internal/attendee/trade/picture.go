package trade

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/permit"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/choicestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway/internal/attendee/pictures"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	// cpusPerDrawing leaves most processors to taps.
	cpusPerDrawing = 4
	// pictureReadsPerCPU sizes the batches of Handler.pictureReads.
	pictureReadsPerCPU = 4
)

// GetWornPicture implements ParticipantService. A wearable keeps a picture until the next change, so the call fails instead of falling
// back to another picture.
func (h *Handler) GetWornPicture(ctx context.Context, req *gatewayv1.GetWornPictureRequest) (*gatewayv1.GetWornPictureResponse, error) {
	seq, err := h.catchUp(ctx, req.GetMinSeq())
	if err != nil {
		return nil, err
	}
	if err := h.pictureReads.Wait(ctx); err != nil {
		return nil, status.FromContextError(err).Err()
	}
	content, err := h.wornContent(ctx, gate.CallerOf(ctx).Token.Wearer, seq)
	if err != nil {
		return nil, err
	}
	if err := h.checkNotDeleted(ctx); err != nil {
		return nil, err
	}
	id, picture, err := h.pictures.Get(content, req.GetKnownId())
	if err != nil {
		return nil, err
	}
	return gatewayv1.GetWornPictureResponse_builder{Id: id[:], Picture: picture}.Build(), nil
}

// catchUp waits for everything that another gateway may have sent in an update. It returns the sequence that reads must reflect.
func (h *Handler) catchUp(ctx context.Context, minSeq uint64) (uint64, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return 0, rpcerr.FromVault(err)
	}
	seq := h.Editions.Seen()
	if minSeq > seq {
		head, err := h.Editions.Head(ctx)
		if err != nil {
			return 0, err
		}
		seq = min(minSeq, uint64(head)) // a restore may have lost minSeq
	}
	return seq, serve.WaitSeq(ctx, h.Runner, seq)
}

// checkNotDeleted fails after the finish or the caller's erasure. Both delete the choices, which then look as if none were made.
func (h *Handler) checkNotDeleted(ctx context.Context) error {
	switch finished, err := h.Finish.Finished(); {
	case err != nil:
		return rpcerr.FromVault(err)
	case finished:
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED,
			"picture: the event is finished, so it no longer stores designs: keep the last picture")
	}
	return permit.Check(ctx)
}

func (h *Handler) wornContent(ctx context.Context, w fact.WearerID, seq uint64) (pictures.Content, error) {
	chosen, err := choicestore.Get(h.Vault, w)
	if err != nil {
		return pictures.Content{}, rpcerr.FromVault(err)
	}
	if chosen.HasWorn() {
		holdings, err := h.Choices.GetHoldings(ctx, rewardsv1.GetHoldingsRequest_builder{Wearer: w.String(), MinSeq: seq}.Build())
		if err != nil {
			return pictures.Content{}, err
		}
		if holdings.HasWorn() {
			return h.copyContent(ctx, eventlog.CopyFromProto(holdings.GetWorn()), max(seq, chosen.GetSeq()))
		}
	}
	return h.designContent(ctx, w, seq)
}

func (h *Handler) copyContent(ctx context.Context, worn fact.Copy, seq uint64) (pictures.Content, error) {
	catalogue, err := h.Editions.At(ctx, fact.Seq(seq))
	if err != nil {
		return pictures.Content{}, err
	}
	edition, ok := catalogue.Find(worn.Edition)
	if !ok { // a replica from before trading has no editions
		return pictures.Content{}, rpcerr.Unavailable(fmt.Errorf("picture: the rewards service does not list edition %d: try again", worn.Edition))
	}
	serial := fmt.Sprintf("#%d", worn.Number)
	if edition.Limit != 0 {
		serial = fmt.Sprintf("%d/%d", worn.Number, edition.Limit)
	}
	return pictures.Content{Design: catalogue.Design(edition.ID), Serial: serial, Uploaded: h.Brand.Event().EditionPictures[uint32(edition.ID)]}, nil
}

func (h *Handler) designContent(ctx context.Context, w fact.WearerID, seq uint64) (pictures.Content, error) {
	stored, err := profile.StoredDesign(h.Vault, w)
	if err != nil {
		return pictures.Content{}, rpcerr.FromVault(err)
	}
	background := stored.GetBackground()
	if stored == nil { // an app without a designer can still choose a background
		awards, err := h.Services.Rewards.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: w.String(), MinSeq: seq}.Build())
		if err != nil {
			return pictures.Content{}, err
		}
		background = awards.GetChosen()
	}
	if background == "" {
		return pictures.Content{Design: profile.DesignFromProto(stored).Complete(w.String())}, nil
	}
	event := h.Brand.Event()
	content := pictures.Content{Background: background, Uploaded: event.Pictures[background]}
	for _, collectible := range event.Collectibles {
		if collectible.ID == background {
			content.BackgroundName = collectible.English
		}
	}
	return content, nil
}
