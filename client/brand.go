package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Look returns the event's branding: its name, accent colour, logo and links.
func (g *Gateway) Look(ctx context.Context) (*gatewayv1.GetLookResponse, error) {
	look, err := gatewayv1.NewBrandServiceClient(g.conn).GetLook(ctx, &gatewayv1.GetLookRequest{})
	return look, callError(err)
}
