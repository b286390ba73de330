package server

import gatewayv1 "pinfold/proto/pinfold/gateway/v1"

// accountService implements AccountService.
type accountService struct {
	gatewayv1.UnimplementedAccountServiceServer
	api *api
}

func newAccountService(a *api) *accountService { return &accountService{api: a} }
