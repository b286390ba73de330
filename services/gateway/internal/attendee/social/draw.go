package social

import (
	"context"
	"fmt"
	"slices"

	"pinfold/art"
	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/profile"
)

// ListParts implements CollectionService.
func (*Handler) ListParts(context.Context, *gatewayv1.ListPartsRequest) (*gatewayv1.ListPartsResponse, error) {
	return gatewayv1.ListPartsResponse_builder{
		Shapes: enamel.Shapes(), Metals: enamel.Metals(), Palettes: enamel.Palettes(), Patterns: enamel.Patterns(), Motifs: enamel.Motifs(),
	}.Build(), nil
}

// DrawPin implements CollectionService.
func (h *Handler) DrawPin(ctx context.Context, req *gatewayv1.DrawPinRequest) (*gatewayv1.DrawPinResponse, error) {
	event := h.Brand.Event()
	if id := fact.EditionID(req.GetEdition()); id != 0 {
		c, err := h.Editions.Current(ctx)
		if err != nil {
			return nil, err
		}
		if !c.Has(id) {
			return nil, serve.Malformed("edition", fmt.Errorf("%d: no such edition: use an id from ListEditions", id))
		}
		return gatewayv1.DrawPinResponse_builder{Svg: string(c.Design(id).SVG(event.EditionPictures[uint32(id)]))}.Build(), nil
	}
	if id := req.GetTeam(); id != "" {
		i := slices.IndexFunc(event.Teams, func(t brand.Team) bool { return t.ID == id })
		if i < 0 {
			return nil, serve.Malformed("team", fmt.Errorf("%.80q: no such team: use an id from GetAlbum", id))
		}
		team := event.Teams[i]
		return gatewayv1.DrawPinResponse_builder{Svg: string(enamel.TeamSVG(team.ID, team.Name, team.Picture))}.Build(), nil
	}
	if req.GetWearer() != "" {
		if _, err := serve.Wearer("wearer", req.GetWearer()); err != nil {
			return nil, err
		}
	}
	design := profile.DesignFromProto(req.GetDesign()).CompleteEdition(req.GetWearer())
	picture := event.Pictures[design.Background]
	if picture == nil {
		picture, _ = art.BackgroundPNG(design.Background) // without a picture, the motif is drawn
	}
	return gatewayv1.DrawPinResponse_builder{Svg: string(design.SVG(picture))}.Build(), nil
}
