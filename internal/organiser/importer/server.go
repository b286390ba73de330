package importer

import (
	"context"

	"google.golang.org/grpc"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Server has the calls that an import makes. A gateway passes its own handlers, and a command passes [Remote].
type Server interface {
	CreateInvitations(context.Context, *gatewayv1.CreateInvitationsRequest) (*gatewayv1.CreateInvitationsResponse, error)
	MatchInvitations(context.Context, *gatewayv1.MatchInvitationsRequest) (*gatewayv1.MatchInvitationsResponse, error)
	CheckInvitations(context.Context, *gatewayv1.CheckInvitationsRequest) (*gatewayv1.CheckInvitationsResponse, error)
	UpdateInvitations(context.Context, *gatewayv1.UpdateInvitationsRequest) (*gatewayv1.UpdateInvitationsResponse, error)
	FindList(context.Context, *gatewayv1.FindListRequest) (*gatewayv1.FindListResponse, error)
	SaveList(context.Context, *gatewayv1.SaveListRequest) (*gatewayv1.SaveListResponse, error)
	CheckLinks(context.Context, *gatewayv1.CheckLinksRequest) (*gatewayv1.CheckLinksResponse, error)
	ExportLinks(context.Context, *gatewayv1.ExportLinksRequest) (*gatewayv1.ExportLinksResponse, error)
	StoreLinks(context.Context, *gatewayv1.StoreLinksRequest) (*gatewayv1.StoreLinksResponse, error)
}

// Remote returns the Server behind a connection.
func Remote(conn grpc.ClientConnInterface) Server { return connection{conn} }

type connection struct{ conn grpc.ClientConnInterface }

func (r connection) CreateInvitations(ctx context.Context, req *gatewayv1.CreateInvitationsRequest) (*gatewayv1.CreateInvitationsResponse, error) {
	return gatewayv1.NewInvitationServiceClient(r.conn).CreateInvitations(ctx, req)
}

func (r connection) MatchInvitations(ctx context.Context, req *gatewayv1.MatchInvitationsRequest) (*gatewayv1.MatchInvitationsResponse, error) {
	return gatewayv1.NewImportServiceClient(r.conn).MatchInvitations(ctx, req)
}

func (r connection) CheckInvitations(ctx context.Context, req *gatewayv1.CheckInvitationsRequest) (*gatewayv1.CheckInvitationsResponse, error) {
	return gatewayv1.NewImportServiceClient(r.conn).CheckInvitations(ctx, req)
}

func (r connection) UpdateInvitations(ctx context.Context, req *gatewayv1.UpdateInvitationsRequest) (*gatewayv1.UpdateInvitationsResponse, error) {
	return gatewayv1.NewImportServiceClient(r.conn).UpdateInvitations(ctx, req)
}

func (r connection) FindList(ctx context.Context, req *gatewayv1.FindListRequest) (*gatewayv1.FindListResponse, error) {
	return gatewayv1.NewDirectoryServiceClient(r.conn).FindList(ctx, req)
}

func (r connection) SaveList(ctx context.Context, req *gatewayv1.SaveListRequest) (*gatewayv1.SaveListResponse, error) {
	return gatewayv1.NewDirectoryServiceClient(r.conn).SaveList(ctx, req)
}

func (r connection) CheckLinks(ctx context.Context, req *gatewayv1.CheckLinksRequest) (*gatewayv1.CheckLinksResponse, error) {
	return gatewayv1.NewDirectoryServiceClient(r.conn).CheckLinks(ctx, req)
}

func (r connection) ExportLinks(ctx context.Context, req *gatewayv1.ExportLinksRequest) (*gatewayv1.ExportLinksResponse, error) {
	return gatewayv1.NewDirectoryServiceClient(r.conn).ExportLinks(ctx, req)
}

func (r connection) StoreLinks(ctx context.Context, req *gatewayv1.StoreLinksRequest) (*gatewayv1.StoreLinksResponse, error) {
	return gatewayv1.NewDirectoryServiceClient(r.conn).StoreLinks(ctx, req)
}
