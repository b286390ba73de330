// Package brandapi implements the services for the event's look and teams: BrandService, BrandingService and TeamService.
package brandapi

import (
	"context"
	"log/slog"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

// NewSource returns the look of a gateway, which follows a branding directory and the rules in the runner's view.
func NewSource(dir string, runner *fold.Runner, logger *slog.Logger) *brand.Source {
	var (
		mu      sync.Mutex
		adopted fact.Seq
		inForce fact.Rules // cached, because every open page polls for the look
	)
	return brand.NewSource(dir, func() (fact.Rules, error) {
		mu.Lock()
		defer mu.Unlock()
		err := runner.Query(func(_ fact.Seq, r view.Reader) error {
			if seq := gateway.LastAdoption(r); seq != adopted {
				adopted = seq
				inForce, _ = gateway.RulesInForce(r)
			}
			return nil
		})
		return inForce, err
	}, logger)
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
