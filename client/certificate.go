package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// CopyCertificate returns a JSON file that proves that the wearer received a copy of a certified edition. Anyone can verify it at a
// gateway's /check page, or with "pinfold audit check". The reason of the error is NOT_AWARDED if the wearer does not own the copy, or
// received it before the edition was certified.
func (s *Session) CopyCertificate(ctx context.Context, own *logv1.Copy) ([]byte, error) {
	r, err := gatewayv1.NewAuditServiceClient(s).GetCertificate(ctx, gatewayv1.GetCertificateRequest_builder{Copy: own}.Build())
	return r.GetCertificate(), callError(err)
}

// CopyCertificate is like [Session.CopyCertificate], with retries.
func (a *Attendee) CopyCertificate(ctx context.Context, own *logv1.Copy) ([]byte, error) {
	return trade(ctx, a, "get certificate", func(ctx context.Context, s *Session) ([]byte, error) { return s.CopyCertificate(ctx, own) })
}
