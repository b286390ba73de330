package admincmd

import (
	"errors"
	"fmt"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

type adminDeskLinkCommand struct {
	Name string    `arg:"" optional:"" help:"Name of the help desk, which the log records. Never use a person's name. Use 1 to 32 lowercase letters, digits or hyphens." default:"desk"`
	For  tokenLife `help:"Lifetime of the link, at most 12h." default:"12h"`
	signingFlags
}

// Validate implements kong.Validatable.
func (c *adminDeskLinkCommand) Validate() error {
	return errors.Join(fact.CheckOperator(c.Name), c.signingFlags.Validate())
}

func (c *adminDeskLinkCommand) Run(s *cmdutil.Env) error {
	issued, err := c.issue(s, access.Operator{Name: c.Name, Roles: []access.Role{access.Support, access.Register}}, c.For)
	if err != nil {
		return err
	}
	if issued.Link == "" {
		return errNoBoardAddress
	}
	if s.Output == "json" {
		return s.PrintJSON(issued)
	}
	s.ShowQR(issued.Link)
	fmt.Fprintln(s.Stderr, "Open this link on the desk's device. Keep it private: whoever has it can look up attendees and recover their accounts.")
	issued.printExpiry(s)
	_, err = fmt.Fprintln(s.Stdout, issued.Link)
	return err
}
