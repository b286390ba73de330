package server

import gatewayv1 "pinfold/proto/pinfold/gateway/v1"

// qrService implements QRService.
type qrService struct {
	gatewayv1.UnimplementedQRServiceServer
	api *api
}

func newQRService(a *api) *qrService { return &qrService{api: a} }
