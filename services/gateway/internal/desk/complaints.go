package desk

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/complaintstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// ListComplaints implements ModerationService.
func (h *Handler) ListComplaints(ctx context.Context, req *gatewayv1.ListComplaintsRequest) (*gatewayv1.ListComplaintsResponse, error) {
	if req.GetCountOnly() {
		if err := h.Vault.Ready(); err != nil {
			return nil, rpcerr.FromVault(err)
		}
		return gatewayv1.ListComplaintsResponse_builder{Total: uint32(complaintstore.Count(h.Vault))}.Build(), nil
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	stored, err := complaintstore.All(h.Vault)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	b := gatewayv1.ListComplaintsResponse_builder{Total: uint32(len(stored))}
	for _, c := range profile.OldestFirst(stored)[:min(len(stored), maxListed)] {
		account, err := h.account(c.Subject)
		if err != nil {
			return nil, err
		}
		c.SetAccount(account)
		if proto.Equal(c.GetStoredCard(), c.GetCard()) {
			c.ClearStoredCard()
		}
		b.Complaints = append(b.Complaints, c.Complaint)
	}
	return b.Build(), nil
}

// CloseComplaint implements ModerationService.
func (h *Handler) CloseComplaint(ctx context.Context, req *gatewayv1.CloseComplaintRequest) (*gatewayv1.CloseComplaintResponse, error) {
	var id vault.ComplaintID
	idText, versionText, _ := strings.Cut(strings.TrimSpace(req.GetId()), "-")
	version, err := strconv.ParseUint(versionText, 10, 64)
	if err != nil || id.UnmarshalText([]byte(idText)) != nil {
		return nil, serve.Malformed("id", fmt.Errorf("%.80q: want a whole id from the list of complaints", req.GetId()))
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	switch err := complaintstore.Close(ctx, h.Vault, id, version, h.Now()); {
	case errors.Is(err, vault.ErrNone):
		return nil, serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_STALE, "complaint %v: not found: list the complaints again", id)
	case errors.As(err, new(*vault.StaleError)):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
			"complaint %v: the reporter has changed it: list the complaints again", id)
	case err != nil:
		return nil, rpcerr.FromVault(err)
	}
	h.Logger.Info("closed a complaint", "operator", gate.CallerOf(ctx).Operator.Name)
	return &gatewayv1.CloseComplaintResponse{}, nil
}
