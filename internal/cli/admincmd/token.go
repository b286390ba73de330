package admincmd

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"pinfold/client"
	"pinfold/internal/access"
	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/cli/servecmd"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/typed"
)

// role is one of an operator.
type role access.Role

// UnmarshalText reads its name.
func (r *role) UnmarshalText(text []byte) error {
	known, err := access.ParseRole(strings.ToLower(strings.TrimSpace(string(text))))
	*r = role(known)
	return err
}

// tokenLife is for how long an operator's token is good.
type tokenLife time.Duration

// Validate implements kong.Validatable.
func (d tokenLife) Validate() error {
	if d <= 0 || time.Duration(d) > access.MaxOperatorLife {
		return fmt.Errorf("%v: want more than 0, and at most %v", time.Duration(d), access.MaxOperatorLife)
	}
	return nil
}

// UnmarshalText reads a duration as Go writes them.
func (d *tokenLife) UnmarshalText(text []byte) error {
	return (*servecmd.Tolerance)(d).UnmarshalText(text)
}

// String implements fmt.Stringer.
func (d tokenLife) String() string { return time.Duration(d).String() }

type adminTokenCommand struct {
	Role  []role    `help:"Roles to grant, separated by commas: register, support, audit or direct." required:"" placeholder:"ROLE"`
	Name  string    `help:"Name of the help desk or workstation that will use the token, such as desk-3. Never use a person's name. Use 1 to 32 lowercase letters, digits or hyphens." required:""`
	For   tokenLife `help:"Lifetime of the token, at most 12h." default:"8h"`
	Key   string    `help:"File containing the private key that signs operator tokens." default:"pinfold-data/keys/operator.key" type:"path" placeholder:"FILE"`
	Games string    `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
}

// Validate implements kong.Validatable.
func (c *adminTokenCommand) Validate() error {
	return errors.Join(fact.CheckOperator(c.Name), eventlog.CheckGames(c.Games))
}

func (c *adminTokenCommand) Run(s *cmdutil.Env) error {
	key, err := access.ReadSuppliedOperatorKey(c.Key)
	if err != nil {
		return err
	}
	now := time.Now()
	o := access.Operator{ID: access.NewTokenID(), Name: c.Name, Ends: now.Add(time.Duration(c.For)).Truncate(time.Second)}
	for _, r := range c.Role {
		o.Roles = append(o.Roles, access.Role(r))
	}
	token, err := key.Sign(o, c.Games, now)
	if err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"token": token, "id": o.ID.String(), "ends": o.Ends.UTC()})
	}
	fmt.Fprintf(s.Stderr, "The token is valid until %s. To revoke it, run: pinfold admin deny %s\n", o.Ends.UTC().Format(time.RFC3339), o.ID)
	_, err = fmt.Fprintln(s.Stdout, token)
	return err
}

type adminDenyCommand struct {
	Token   string `arg:"" help:"Token to revoke: its ID, the token itself, or a file containing it."`
	Secrets string `help:"Secrets directory that the gateways share." default:"pinfold-data/keys" type:"path" placeholder:"DIR"`
}

func (c *adminDenyCommand) Run(s *cmdutil.Env) error {
	id, err := access.ParseTokenID(typed.ID(c.Token))
	if whole, wrong := access.IDOf(c.Token); wrong == nil { // before it is taken for a file, whose name an error would say
		id, err = whole, nil
	}
	if err != nil {
		token, readErr := client.TokenFile(c.Token)()
		if readErr != nil {
			return fmt.Errorf("%w; reading it as a token file also failed: %w", err, readErr)
		}
		if id, err = access.IDOf(token); err != nil {
			return fmt.Errorf("%s: %w", c.Token, err)
		}
	}
	if err := access.Deny(c.Secrets, id); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]string{"denied": id.String()})
	}
	_, err = fmt.Fprintln(s.Stdout, id)
	return err
}
