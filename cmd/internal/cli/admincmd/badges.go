package admincmd

import (
	"context"
	"fmt"

	"pinfold/client"
	"pinfold/cmd/internal/cli/badgecmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/social/badge"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type adminBadgesCommand struct {
	badgecmd.Flags
	operatorFlags
}

func (c *adminBadgesCommand) Run(s *cmdutil.Env) error {
	waits := &cmdutil.RetryNotice{Out: s.Stderr, Gateway: c.Gateway}
	return c.Print(s, invitecmd.Gateway{Call: c.call, Retrying: waits.Report})
}

type adminRevokeBadgeCommand struct {
	Badge string `arg:"" help:"The badge's link, in quotes, or its ID."`
	operatorFlags
	cmdutil.YesFlag
}

// Validate implements kong.Validatable.
func (c *adminRevokeBadgeCommand) Validate() error {
	_, err := badge.ParseID(c.Badge)
	return err
}

func (c *adminRevokeBadgeCommand) Run(s *cmdutil.Env) error {
	id, err := badge.ParseID(c.Badge)
	if err != nil {
		return err
	}
	if err := c.Confirm(s, fmt.Sprintf("Badge %s will stop working permanently.", id), "yes"); err != nil {
		return err
	}
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		_, err := gatewayv1.NewBadgeServiceClient(o).DisableBadge(ctx, gatewayv1.DisableBadgeRequest_builder{Id: id.String()}.Build())
		return badgecmd.CallError(err)
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]string{"id": id.String()})
	}
	_, err = fmt.Fprintf(s.Stdout, "Badge %s is disabled. The help desk can print a new one.\n", id)
	return err
}
