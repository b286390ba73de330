package admincmd

import (
	"context"
	"fmt"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
)

type adminCodeCommand struct {
	operatorFlags
	Wearer string        `help:"Issue a code that lets this wearer recover their account by pairing a new pin. Without this flag, the code lets a new attendee join with a phone." placeholder:"ID"`
	For    time.Duration `help:"Lifetime of the code. 0 means one hour with --wearer, and one day otherwise." default:"0"`
}

// Validate implements kong.Validatable.
func (c *adminCodeCommand) Validate() error {
	const longest = 30 * 24 * time.Hour
	if c.For < 0 || c.For != 0 && c.For < time.Second || c.For > longest {
		return fmt.Errorf("--for=%v: want 0, or a duration from 1s to %v", c.For, longest)
	}
	if c.Wearer == "" {
		return nil
	}
	_, err := cmdutil.ParseWearerID(c.Wearer)
	return err
}

func (c *adminCodeCommand) Run(s *cmdutil.Env) error {
	var issued issuedCode
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		if issued.Code, err = c.issue(ctx, o); err == nil {
			issued.Link = CodeLink(ctx, o, issued.Code)
		}
		return err
	}); err != nil {
		return err
	}
	return printCode(s, issued)
}

func (c *adminCodeCommand) issue(ctx context.Context, o *client.Operator) (code string, err error) {
	if c.Wearer == "" {
		return o.PinCode(ctx, c.For)
	}
	wearer, err := cmdutil.ParseWearerID(c.Wearer)
	if err != nil {
		return "", err
	}
	return o.PairingCode(ctx, wearer, c.For)
}
