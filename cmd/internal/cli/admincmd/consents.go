package admincmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"pinfold/audit/film"
	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type adminConsentsCommand struct {
	cmdutil.NewFile
	operatorFlags
}

// Run writes who allows to be shown on the wall now, for a film.
func (c *adminConsentsCommand) Run(s *cmdutil.Env) error {
	if err := c.CheckFree(); err != nil {
		return err
	}
	all := film.Consents{People: []film.Consent{}}
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		games, err := gatewayv1.NewGatewayServiceClient(o).GetGames(ctx, &gatewayv1.GetGamesRequest{})
		all.Games, all.Made = games.GetGames(), fact.UnixMilli(games.GetTimeMs())
		for token, more := "", err == nil; more; more = token != "" && err == nil {
			var r *gatewayv1.ListConsentsResponse
			r, err = gatewayv1.NewWallServiceClient(o).ListConsents(ctx, gatewayv1.ListConsentsRequest_builder{PageSize: boardPage, PageToken: token}.Build())
			for _, one := range r.GetConsents() {
				wearer, bad := fact.ParseWearerID(one.GetWearer())
				if bad != nil {
					return bad
				}
				d := one.GetDesign()
				design := film.Design{Shape: d.GetShape(), Metal: d.GetMetal(), Palette: d.GetPalette(), Pattern: d.GetPattern(), Motif: d.GetMotif(), Background: d.GetBackground()}
				all.People = append(all.People, film.Consent{Wearer: wearer, Name: one.GetName(), Organisation: one.GetOrganisation(), Design: design, Team: one.GetTeam()})
			}
			token = r.GetNextPageToken()
		}
		return err
	}); err != nil {
		return err
	}
	if err := c.Create(func(w io.Writer) error { return json.NewEncoder(w).Encode(all) }); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"file": c.Out, "people": len(all.People)})
	}
	_, err := fmt.Fprintf(s.Stdout, "%d people have consented. Combined with the log, this file reveals who met whom: delete it once the film is made.\n", len(all.People))
	return err
}
