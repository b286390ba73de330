package admincmd

import (
	"context"
	"errors"
	"fmt"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// restrictFlags name the account of 'admin hide', 'admin suspend' or 'admin lift'.
type restrictFlags struct {
	Who string `arg:"" name:"pin-or-wearer" help:"Wearer ID, pin ID or support ID. To look up the ID of a name, run 'pinfold admin find NAME'." placeholder:"PIN|WEARER"`
	operatorFlags
}

// Validate implements kong.Validatable.
func (f restrictFlags) Validate() error {
	if !isWearerOrPin(f.Who) {
		return fmt.Errorf("%.80q: want a wearer, pin or support ID: to look up the ID of a name, run 'pinfold admin find NAME'", f.Who)
	}
	return nil
}

type (
	adminHideCommand    struct{ restrictFlags }
	adminSuspendCommand struct{ restrictFlags }
	adminLiftCommand    struct{ restrictFlags }
)

func (c *adminHideCommand) Run(s *cmdutil.Env) error {
	return c.restrict(s, gatewayv1.Restriction_RESTRICTION_HIDDEN, "is hidden from every public place. Friends still see the card.")
}

func (c *adminSuspendCommand) Run(s *cmdutil.Env) error {
	return c.restrict(s, gatewayv1.Restriction_RESTRICTION_SUSPENDED, "is suspended: nobody sees the card, and they cannot make new friends.")
}

func (c *adminLiftCommand) Run(s *cmdutil.Env) error {
	return c.restrict(s, gatewayv1.Restriction_RESTRICTION_NONE, "is not restricted.")
}

func (f restrictFlags) restrict(s *cmdutil.Env, to gatewayv1.Restriction, result string) error {
	var account foundAccount
	if err := f.call(s, func(ctx context.Context, o *client.Operator) error {
		w, err := wearerOf(ctx, o, f.Who)
		if err != nil {
			return err
		}
		m, err := o.Restrict(ctx, w, to)
		account = accountOf(m)
		return err
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(account)
	}
	if to != gatewayv1.Restriction_RESTRICTION_NONE {
		result += "\nTo undo this, run: pinfold admin lift " + account.Wearer
	}
	_, err := fmt.Fprintf(s.Stdout, "Wearer %v %s\n", account, result)
	return err
}

// wearerOf returns the wearer that a wearer, pin or support ID names.
func wearerOf(ctx context.Context, o *client.Operator, who string) (client.WearerID, error) {
	if w, err := cmdutil.ParseWearerID(who); err == nil {
		return w, nil
	}
	found, err := o.Find(ctx, who)
	if err != nil {
		return client.WearerID{}, err
	}
	if found.GetWearer() == "" {
		return client.WearerID{}, errors.New("the pin is paired with nobody, so it has no account")
	}
	return client.ParseWearerID(found.GetWearer())
}

type adminRestrictionsCommand struct {
	Words []string `arg:"" optional:"" help:"List only the accounts whose public name or organisation has these words."`
	operatorFlags
}

func (c *adminRestrictionsCommand) Run(s *cmdutil.Env) error {
	var found foundAccounts
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		found, err = findAccounts(ctx, o, c.Words, true)
		return err
	}); err != nil {
		return err
	}
	switch {
	case s.Output == "json":
		return s.PrintJSON(found)
	case len(found.Accounts) == 0:
		_, err := fmt.Fprintln(s.Stdout, "No hidden or suspended account was found.")
		return err
	}
	return found.print(s.Stdout)
}
