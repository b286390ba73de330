package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// LatestImport returns the import that [Operator.UndoImport] can undo, or nil. The call requires the organiser permission.
func (o *Operator) LatestImport(ctx context.Context) (*gatewayv1.LatestImport, error) {
	r, err := gatewayv1.NewGuestServiceClient(o).ListGuestLists(ctx, &gatewayv1.ListGuestListsRequest{})
	return r.GetLatestImport(), callError(err)
}

// UndoImport deletes the guests that the latest import created, and restores what it changed. It is safe to repeat. It fails with the
// reason STALE if another import has begun since. The call requires the organiser permission.
func (o *Operator) UndoImport(ctx context.Context, req *gatewayv1.UndoImportRequest) (*gatewayv1.UndoImportResponse, error) {
	r, err := gatewayv1.NewOrganiserServiceClient(o).UndoImport(ctx, req)
	return r, callError(err)
}

// DeleteGuests erases the selected guests who have not joined. A later import can invite them again, with new links. The call requires the
// organiser permission.
func (o *Operator) DeleteGuests(ctx context.Context, req *gatewayv1.DeleteGuestsRequest) (*gatewayv1.DeleteGuestsResponse, error) {
	r, err := gatewayv1.NewOrganiserServiceClient(o).DeleteGuests(ctx, req)
	return r, callError(err)
}
