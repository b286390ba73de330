package admincmd

import (
	"context"
	"fmt"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// CodeLink returns the link that opens a one-time code, or "" if the gateway has no public URL. It also returns "" if the call fails,
// because the code exists by then and must still be printed.
func CodeLink(ctx context.Context, o *client.Operator, code string) string {
	games, err := gatewayv1.NewGatewayServiceClient(o).GetGames(ctx, &gatewayv1.GetGamesRequest{})
	if err != nil || games.GetPublicUrl() == "" {
		return ""
	}
	return games.GetPublicUrl() + "/#pin=" + code
}

// issuedCode is a one-time code as the admin commands report it.
type issuedCode struct {
	Code   string `json:"code"`
	Link   string `json:"link,omitempty"`
	Wearer string `json:"wearer,omitempty"`
}

// printCode prints the code. In text output the link goes to stderr, because scripts read the bare code from stdout.
func printCode(s *cmdutil.Env, c issuedCode) error {
	if s.Output == "json" {
		return s.PrintJSON(c)
	}
	_, err := fmt.Fprintln(s.Stdout, c.Code)
	if c.Link != "" {
		fmt.Fprintln(s.Stderr, "Link:", c.Link)
	}
	return err
}
