// Package admincmd implements the commands that operators run: admin, status, rules, certs, vault and checkpoint-keys.
package admincmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"pinfold/client"
	"pinfold/internal/access"
	"pinfold/internal/cli/auditcmd"
	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/cli/servecmd"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/vault"
)

// Command is "pinfold admin".
type Command struct {
	Secrets  adminSecretsCommand  `cmd:"" group:"Secrets and operator tokens:" help:"Create the secrets directory that all gateways share, or rotate the keys in that directory."`
	Token    adminTokenCommand    `cmd:"" group:"Secrets and operator tokens:" help:"Create an operator token. Requires the private key that signs operator tokens (--key)."`
	Deny     adminDenyCommand     `cmd:"" group:"Secrets and operator tokens:" help:"Revoke an operator token."`
	Register adminRegisterCommand `cmd:"" group:"Pins and wearers:" help:"Register the pins listed in a file. Pins that are already registered are skipped. Requires the 'register' role."`
	Code     adminCodeCommand     `cmd:"" group:"Pins and wearers:" help:"Issue a one-time code that lets an attendee join with a phone or recover an account. A code for joining requires the 'register' role. A code for recovery requires the 'support' role."`

	Retire      adminRetireCommand      `cmd:"" group:"Pins and wearers:" help:"Permanently disable a pin, and sign out the apps that logged in with that pin. Requires the 'support' role."`
	Replace     adminReplaceCommand     `cmd:"" group:"Pins and wearers:" help:"Permanently disable a wearer's pin, and issue a one-time code for pairing a new pin. Requires the 'support' role."`
	EndSessions adminEndSessionsCommand `cmd:"" group:"Pins and wearers:" help:"Sign a wearer out of every app. Requires the 'support' role."`
	Erase       adminEraseCommand       `cmd:"" group:"Pins and wearers:" help:"Erase a wearer's account at their request. Use this command if the wearer cannot erase the account in an app. Requires the 'direct' role."`
	Revoke      adminRevokeCommand      `cmd:"" group:"Pins and wearers:" help:"Permanently revoke a friendship or an award. Requires the 'direct' role."`
	Rules       adminRulesCommand       `cmd:"" group:"Rules and schedule:" help:"Show or replace the current rules. Showing them requires the 'support', 'audit' or 'direct' role. Replacing them requires the 'direct' role."`
	CorrectTime adminCorrectTimeCommand `cmd:"" group:"Rules and schedule:" help:"Correct the current time that the log records. Use this command if a server's clock was wrong and the gateway wrote that time to the log. Requires the 'direct' role."`
	WindDown    adminWindDownCommand    `cmd:"" group:"Rules and schedule:" help:"Close the Games now. Later, run this command with --finish to end all sessions and destroy all contact cards. Requires the 'direct' role."`
	Outcomes    adminOutcomesCommand    `cmd:"" group:"Reports and lookups:" help:"Count the uploaded tap records (halves) by outcome, such as matched or expired. Requires an operator token with any role."`
	Leaderboard adminLeaderboardCommand `cmd:"" group:"Reports and lookups:" help:"Rank wearers by number of friends, or by steps taken on one day. Requires the 'support' or 'audit' role."`
	Consents    adminConsentsCommand    `cmd:"" group:"Reports and lookups:" help:"Export the list of wearers who agreed to have their names shown on the wall. 'pinfold wall film' reads this list. Requires the 'audit' role."`
	Find        adminFindCommand        `cmd:"" group:"Reports and lookups:" help:"Look up a pin or wearer, and show the wearer's pins, sessions and friend count. Requires the 'support' or 'audit' role."`
	Timeline    adminTimelineCommand    `cmd:"" group:"Reports and lookups:" help:"Show a wearer's history of taps, awards, steps and pins. Requires the 'support' or 'audit' role."`
}

type adminSecretsCommand struct {
	Folder string `arg:"" help:"Secrets directory. Missing files are created." type:"path" placeholder:"DIR"`
	Turn   bool   `help:"Also rotate the keys that protect wearers' login challenges and access tokens. Existing challenges and tokens stay valid until they expire. A later rotation then removes the old keys."`
	cmdutil.EveryFlag
}

func (c *adminSecretsCommand) Run(s *cmdutil.Env) error {
	return c.Repeat(s, func() error { return c.make(s) })
}

func (c *adminSecretsCommand) make(s *cmdutil.Env) error {
	err := errors.Join(access.MakeFolder(c.Folder, time.Now()), vault.MakeKey(c.Folder))
	if err == nil && c.Turn {
		err = access.TurnFolder(c.Folder, time.Now())
	}
	if err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]string{"secrets": c.Folder})
	}
	fmt.Fprintf(s.Stderr, "Pass this directory to gateways and services with --secrets. Move %s, the operator private key, out of it to a safe place.\n", access.OperatorKeyFile)
	return nil
}

// role is one of an operator.
type role access.Role

// UnmarshalText reads its name.
func (r *role) UnmarshalText(text []byte) error {
	known, err := access.ParseRole(string(text))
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
	id, err := access.ParseTokenID(c.Token)
	if whole, wrong := access.IDOf(c.Token); wrong == nil { // before it is taken for a file, whose name an error would say
		id, err = whole, nil
	}
	if err != nil {
		text, readErr := os.ReadFile(c.Token)
		if readErr != nil {
			return fmt.Errorf("%w; reading it as a token file also failed: %w", err, readErr)
		}
		if id, err = access.IDOf(string(text)); err != nil {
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

// operatorFlags are those of a command that an operator gives a gateway.
type operatorFlags struct {
	cmdutil.TokenFlag
	Gateway string `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	cmdutil.CAFlag
}

// call makes calls in the operator's name.
func (f operatorFlags) call(s *cmdutil.Env, calls func(context.Context, *client.Operator) error) error {
	g, err := f.Dial(f.Gateway)
	if err != nil {
		return err
	}
	defer g.Close()
	if err := calls(s.Ctx, f.Operator(g)); err != nil {
		return fmt.Errorf("gateway at %s: %w", f.Gateway, err)
	}
	return nil
}

type adminRegisterCommand struct {
	File string `arg:"" help:"File of pins to register. Each line has a pin ID and a public key, in hex and separated by a comma." type:"existingfile" placeholder:"FILE"`
	operatorFlags
}

func (c *adminRegisterCommand) Run(s *cmdutil.Env) error {
	made, err := auditcmd.ReadRoster(c.File)
	if err != nil {
		return err
	}
	keys := make([]client.PublicKey, 0, len(made))
	for _, key := range made {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, func(a, b client.PublicKey) int { return strings.Compare(string(a[:]), string(b[:])) })
	waits, bar, registered := &cmdutil.RetryNotice{Out: s.Stderr, Gateway: c.Gateway}, s.ProgressBar("pins"), 0
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		registered, err = o.RegisterAll(ctx, keys, func(n int) {
			if bar != nil {
				bar(n, len(keys))
			}
		}, waits.Report)
		return err
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]int{"pins": len(keys), "registered": registered})
	}
	_, err = fmt.Fprintf(s.Stdout, "%d pins, of which %d were not there before\n", len(keys), registered)
	return err
}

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
	_, err := client.ParseWearerID(c.Wearer)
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
	wearer, err := client.ParseWearerID(c.Wearer)
	if err != nil {
		return "", err
	}
	return o.PairingCode(ctx, wearer, c.For)
}
