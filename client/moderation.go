package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// FileComplaint reports a person to the help desk. The help desk sees the card and the comment that req contains. The reported person is
// not notified.
func (s *Session) FileComplaint(ctx context.Context, req *gatewayv1.FileComplaintRequest) error {
	_, err := gatewayv1.NewModerationServiceClient(s).FileComplaint(ctx, req)
	return callError(err)
}

// FindAccounts searches the names and organisations that wearers show to everyone. If restricted is set, it returns only hidden and
// suspended accounts, and the query may be empty. It requires the support role.
func (o *Operator) FindAccounts(ctx context.Context, query string, restricted bool) (*gatewayv1.FindAccountsResponse, error) {
	req := gatewayv1.FindAccountsRequest_builder{Query: query, Restricted: restricted}.Build()
	found, err := gatewayv1.NewModerationServiceClient(o).FindAccounts(ctx, req)
	return found, callError(err)
}

// Moderation returns an account's public name, its restriction and the history of that restriction. It requires the support role.
func (o *Operator) Moderation(ctx context.Context, w WearerID) (*gatewayv1.Moderation, error) {
	m, err := gatewayv1.NewModerationServiceClient(o).GetModeration(ctx, gatewayv1.GetModerationRequest_builder{Wearer: w.String()}.Build())
	return m, callError(err)
}

// Restrict hides or suspends an account, and returns the account's moderation state. Pass RESTRICTION_NONE to lift a restriction. It is
// idempotent and requires the support role.
func (o *Operator) Restrict(ctx context.Context, w WearerID, to gatewayv1.Restriction) (*gatewayv1.Moderation, error) {
	req := gatewayv1.RestrictAccountRequest_builder{Wearer: w.String(), Restriction: to}.Build()
	m, err := gatewayv1.NewModerationServiceClient(o).RestrictAccount(ctx, req)
	return m, callError(err)
}

// Complaints returns the 50 oldest open complaints and the total number of open complaints. It requires the support role.
func (o *Operator) Complaints(ctx context.Context) (*gatewayv1.ListComplaintsResponse, error) {
	list, err := gatewayv1.NewModerationServiceClient(o).ListComplaints(ctx, &gatewayv1.ListComplaintsRequest{})
	return list, callError(err)
}

// CloseComplaint permanently removes a complaint. It fails with reason STALE if the reporter has replaced the complaint since
// [Operator.Complaints] listed it. It is idempotent and requires the support role.
func (o *Operator) CloseComplaint(ctx context.Context, id string) error {
	_, err := gatewayv1.NewModerationServiceClient(o).CloseComplaint(ctx, gatewayv1.CloseComplaintRequest_builder{Id: id}.Build())
	return callError(err)
}
