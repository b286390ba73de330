package client

import (
	"context"

	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Parts lists the ids of the shapes, metals, palettes and other parts from which an enamel pin can be designed.
func (g *Gateway) Parts(ctx context.Context) (*gatewayv1.ListPartsResponse, error) {
	parts, err := gatewayv1.NewCollectionServiceClient(g.conn).ListParts(ctx, &gatewayv1.ListPartsRequest{})
	return parts, callError(err)
}

// Design returns the design of the wearer's enamel pin. [Session.FriendsWithDetails] returns the friends' designs and teams.
func (s *Session) Design(ctx context.Context) (*gatewayv1.MyDesign, error) {
	own, err := gatewayv1.NewCollectionServiceClient(s).GetDesign(ctx, &gatewayv1.GetDesignRequest{})
	return own, callError(err)
}

// SetDesign replaces the design of the wearer's enamel pin and returns the design as stored. Empty fields are filled from the wearer's
// default design.
//
// SetDesign fails with reason MALFORMED if the design names a shape, metal or other part that does not exist (see [Gateway.Parts]). It
// fails with reason NOT_EARNED if the design uses a background or a medal ribbon that the wearer has not earned.
func (s *Session) SetDesign(ctx context.Context, design *cardv1.Design) (*gatewayv1.MyDesign, error) {
	own, err := gatewayv1.NewCollectionServiceClient(s).SetDesign(ctx, gatewayv1.SetDesignRequest_builder{Design: design}.Build())
	return own, callError(err)
}

// Album returns the event's teams, each with the number of the wearer's friends in that team. The result is empty if the event has no
// teams. A non-zero minSeq makes the call wait until the result reflects the log up to that sequence.
func (s *Session) Album(ctx context.Context, minSeq uint64) ([]*gatewayv1.AlbumTeam, error) {
	r, err := gatewayv1.NewCollectionServiceClient(s).GetAlbum(ctx, gatewayv1.GetAlbumRequest_builder{MinSeq: minSeq}.Build())
	return r.GetTeams(), callError(err)
}

// DrawPin returns an SVG image of an enamel pin with the given design. Any part that the design omits comes from the given wearer's default
// design. Pass a nil design to draw that default design.
func (s *Session) DrawPin(ctx context.Context, wearer WearerID, design *cardv1.Design) (svg string, err error) {
	return s.draw(ctx, gatewayv1.DrawPinRequest_builder{Wearer: wearer.String(), Design: design})
}

// DrawTeamPin renders a team's enamel pin as SVG. [Session.Album] lists the teams.
func (s *Session) DrawTeamPin(ctx context.Context, team string) (svg string, err error) {
	return s.draw(ctx, gatewayv1.DrawPinRequest_builder{Team: team})
}

func (s *Session) draw(ctx context.Context, b gatewayv1.DrawPinRequest_builder) (string, error) {
	r, err := gatewayv1.NewCollectionServiceClient(s).DrawPin(ctx, b.Build())
	return r.GetSvg(), callError(err)
}
