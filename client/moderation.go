package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// FileComplaint reports a person to the help desk. The reported person is not notified. The request can include a comment and a copy of
// that person's card, and the help desk sees both.
func (s *Session) FileComplaint(ctx context.Context, req *gatewayv1.FileComplaintRequest) error {
	_, err := gatewayv1.NewModerationServiceClient(s).FileComplaint(ctx, req)
	return callError(err)
}

// FindAccounts returns up to 50 accounts whose public name or organisation contains the words in query. If restricted is true, FindAccounts
// returns only hidden and suspended accounts, and query may be empty. The call requires the "support" role.
func (o *Operator) FindAccounts(ctx context.Context, query string, restricted bool) (*gatewayv1.FindAccountsResponse, error) {
	req := gatewayv1.FindAccountsRequest_builder{Query: query, Restricted: restricted}.Build()
	found, err := gatewayv1.NewModerationServiceClient(o).FindAccounts(ctx, req)
	return found, callError(err)
}

// Moderation returns the moderation state of a wearer's account: the public name, the current restriction (hidden, suspended or none) and
// the history of restrictions. The call requires the "support" role.
func (o *Operator) Moderation(ctx context.Context, w WearerID) (*gatewayv1.Moderation, error) {
	m, err := gatewayv1.NewModerationServiceClient(o).GetModeration(ctx, gatewayv1.GetModerationRequest_builder{Wearer: w.String()}.Build())
	return m, callError(err)
}

// Restrict hides or suspends a wearer's account. The "to" argument is the new restriction, or RESTRICTION_NONE to lift the current one.
// Restrict returns the account's updated state, as [Operator.Moderation] does. The call is idempotent and requires the "support" role.
func (o *Operator) Restrict(ctx context.Context, w WearerID, to gatewayv1.Restriction) (*gatewayv1.Moderation, error) {
	req := gatewayv1.RestrictAccountRequest_builder{Wearer: w.String(), Restriction: to}.Build()
	m, err := gatewayv1.NewModerationServiceClient(o).RestrictAccount(ctx, req)
	return m, callError(err)
}

// Complaints returns the 50 oldest complaints that have not been closed, and the total number of such complaints. The call requires the
// "support" role.
func (o *Operator) Complaints(ctx context.Context) (*gatewayv1.ListComplaintsResponse, error) {
	list, err := gatewayv1.NewModerationServiceClient(o).ListComplaints(ctx, &gatewayv1.ListComplaintsRequest{})
	return list, callError(err)
}

// CloseComplaint permanently removes a complaint. It fails with reason STALE if the reporter has replaced the complaint since
// [Operator.Complaints] listed it. The call is idempotent and requires the "support" role.
func (o *Operator) CloseComplaint(ctx context.Context, id string) error {
	_, err := gatewayv1.NewModerationServiceClient(o).CloseComplaint(ctx, gatewayv1.CloseComplaintRequest_builder{Id: id}.Build())
	return callError(err)
}
