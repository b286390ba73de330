package audit

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"

	"pinfold/internal/proof/evidence"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// requestedAward returns the medal, background or copy that a request names.
func requestedAward(req *gatewayv1.GetCertificateRequest) (evidence.Award, error) {
	if !req.HasCopy() {
		return ParseAward(req)
	}
	c := eventlog.CopyFromProto(req.GetCopy())
	if c.Edition == 0 || c.Number == 0 {
		return evidence.Award{}, serve.Malformed("copy", fmt.Errorf("%v: want an edition and a number from GetHoldings", c))
	}
	return evidence.Award{Copy: c}, nil
}

// noReceipt returns the gRPC error for [evidence.ErrNoReceipt].
func noReceipt(what evidence.Award) error {
	return serve.ErrorTelling(map[string]string{"unrecorded": "true"}, codes.NotFound, gatewayv1.Reason_REASON_NOT_AWARDED,
		"copy %v: %v", what, evidence.ErrNoReceipt)
}

// illustrate adds the edition's name and artwork to the evidence of a copy.
func (h *Handler) illustrate(ctx context.Context, found *evidence.Evidence) error {
	c, err := h.Editions.Latest(ctx) // an outdated label would look like a correction
	if err != nil {
		return err
	}
	id := found.What.Copy.Edition
	found.Illustrate(c.Label(id).GetName(), c.Design(id), h.Brand.Event().EditionPictures[uint32(id)])
	return nil
}
