// Package brandapi implements BrandService.
package brandapi

import (
	"context"

	"pinfold/internal/brand"
	"pinfold/internal/fact"
	"pinfold/internal/fold"
	"pinfold/internal/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// NewSource returns the look of a gateway, which follows the rules in the runner's view.
func NewSource(runner *fold.Runner) *brand.Source {
	return brand.NewSource(func() (inForce fact.Rules, err error) {
		err = runner.Query(func(_ fact.Seq, r view.Reader) error {
			inForce, _ = gateway.RulesInForce(r)
			return nil
		})
		return inForce, err
	})
}

// Handler implements BrandService.
type Handler struct {
	gatewayv1.UnsafeBrandServiceServer
	Source *brand.Source
}

// GetLook implements BrandService.
func (h Handler) GetLook(context.Context, *gatewayv1.GetLookRequest) (*gatewayv1.GetLookResponse, error) {
	look := h.Source.Look()
	return gatewayv1.GetLookResponse_builder{Name: look.Name, Accent: look.Accent, Logo: look.Logo}.Build(), nil
}
