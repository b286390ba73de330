package social

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/vault/complaintstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const maxComment = 500 // characters

// FileComplaint implements ModerationService.
func (h *Handler) FileComplaint(ctx context.Context, req *gatewayv1.FileComplaintRequest) (*gatewayv1.FileComplaintResponse, error) {
	complaint, err := parseComplaint(req)
	if err != nil {
		return nil, err
	}
	reporter := gate.CallerOf(ctx).Token.Wearer
	subject, err := h.subjectOf(ctx, req)
	if err != nil {
		return nil, err
	}
	if subject == reporter {
		return nil, serve.Malformed("wearer", errors.New("the caller's own account: want another person"))
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	if err := h.addEvidence(ctx, complaint, reporter, subject, fact.Seq(req.GetRequestSeq())); err != nil {
		return nil, err
	}
	complaint.SetFiledMs(int64(h.Now()))
	err = complaintstore.File(ctx, h.Vault, reporter, subject, func(old []byte) []byte { return encode(complaint, old) })
	if errors.Is(err, complaintstore.ErrTooManyComplaints) {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_TOO_MANY_COMPLAINTS, "%v", err)
	}
	if err != nil {
		return nil, rpcerr.FromOtherWearer(err)
	}
	return &gatewayv1.FileComplaintResponse{}, nil
}

// parseComplaint returns the part of a complaint that the reporter supplies.
func parseComplaint(req *gatewayv1.FileComplaintRequest) (*gatewayv1.Complaint, error) {
	if _, known := gatewayv1.ComplaintKind_name[int32(req.GetKind())]; !known || req.GetKind() == gatewayv1.ComplaintKind_COMPLAINT_KIND_UNSPECIFIED {
		return nil, serve.Malformed("kind", fmt.Errorf("%v: want a ComplaintKind, such as COMPLAINT_KIND_OTHER", req.GetKind()))
	}
	comment := strings.TrimSpace(req.GetComment())
	if n := utf8.RuneCountInString(comment); n > maxComment {
		return nil, serve.Malformed("comment", fmt.Errorf("%d characters: want at most %d", n, maxComment))
	}
	seen, err := copyOfCard(req.GetCard())
	if err != nil {
		return nil, serve.Malformed("card", err)
	}
	return gatewayv1.Complaint_builder{Kind: req.GetKind(), Comment: card.TidyText(card.WithoutControls(comment)), Card: seen}.Build(), nil
}

// encode returns the content to store. A complaint that replaces another keeps its place in the queue. It also keeps the earlier
// evidence, because the reported person may have edited or hidden their card since.
func encode(complaint *gatewayv1.Complaint, old []byte) []byte {
	complaint = proto.CloneOf(complaint)
	if earlier := (&gatewayv1.Complaint{}); len(old) > 0 && proto.Unmarshal(old, earlier) == nil {
		complaint.SetFiledMs(earlier.GetFiledMs())
		if !complaint.HasCard() {
			complaint.SetCard(earlier.GetCard())
			complaint.SetCardVerified(earlier.GetCardVerified())
		}
		if earlier.HasStoredCard() && !proto.Equal(earlier.GetStoredCard(), complaint.GetCard()) {
			complaint.SetStoredCard(earlier.GetStoredCard())
		}
	}
	content, _ := proto.Marshal(complaint) // its text was decoded from a request, so it is valid UTF-8
	return content
}

// subjectOf returns the reported wearer. A retired pin still names its wearer, and an erased wearer can still be reported.
func (h *Handler) subjectOf(ctx context.Context, req *gatewayv1.FileComplaintRequest) (w fact.WearerID, err error) {
	var id fact.PinID
	switch {
	case (req.GetWearer() == "") == (req.GetPin() == ""):
		return w, serve.Malformed("wearer", errors.New("want either a wearer or a pin"))
	case req.GetPin() == "":
		if w, err = serve.Wearer("wearer", req.GetWearer()); err != nil {
			return w, err
		}
	default:
		if id, err = fact.ParsePinID(req.GetPin()); err != nil {
			return w, serve.Malformed("pin", err)
		}
	}
	err = h.Barrier.Check(ctx, func(r kv.Reader) error {
		if req.GetPin() == "" {
			_, err := gateway.Find(r, w)
			return err
		}
		pin, _ := roster.PinByID(r, id)
		if w = pin.Wearer; pin.Paired == 0 {
			return gateway.NotOffering(id)
		}
		return nil
	})
	return w, rpcerr.FromRefusal(err)
}

// OwnComplaints returns the open complaints that a wearer filed, for their export. It reveals nothing that they did not send: not the
// reported account's state or stored card, and not whether the card was verified, which would confirm guesses about it.
func (h *Handler) OwnComplaints(ctx context.Context, w fact.WearerID) (own []*gatewayv1.Complaint, err error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	stored, err := complaintstore.By(h.Vault, w)
	for _, c := range profile.OldestFirst(stored) {
		c.SetCardVerified(false)
		c.ClearStoredCard()
		c.SetAccount(gatewayv1.Moderation_builder{Wearer: c.Subject.String()}.Build())
		own = append(own, c.Complaint)
	}
	return own, rpcerr.FromVault(err)
}
