package client

import (
	"context"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// WornPicture returns the picture for the wearer's hardware pin. The response has no picture if its id equals knownID, which may be nil.
// minSeq is the sequence of the last update that the caller has received, or 0.
func (s *Session) WornPicture(ctx context.Context, knownID []byte, minSeq uint64) (*gatewayv1.GetWornPictureResponse, error) {
	req := gatewayv1.GetWornPictureRequest_builder{KnownId: knownID, MinSeq: minSeq}
	picture, err := gatewayv1.NewParticipantServiceClient(s).GetWornPicture(ctx, req.Build())
	return picture, callError(err)
}
