package main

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
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/vault"
)

type adminCommand struct {
	Secrets  adminSecretsCommand  `cmd:"" help:"Make the folder of secrets that all gateways of the Games share, or turn its keys."`
	Token    adminTokenCommand    `cmd:"" help:"Make an operator's token, where the operators' private key is."`
	Deny     adminDenyCommand     `cmd:"" help:"Have an operator's token taken no more."`
	Register adminRegisterCommand `cmd:"" help:"Admit the pins of a list to the Games. Again is no error."`
	Code     adminCodeCommand     `cmd:"" help:"Give out a one-time code: for a software pin, or for a wearer who has lost every pin and every app."`

	Retire      adminRetireCommand      `cmd:"" help:"End a pin's service, for ever, and the sessions that were opened with it."`
	Replace     adminReplaceCommand     `cmd:"" help:"Retire a wearer's pin, and give out a one-time code that pairs a new one with them."`
	EndSessions adminEndSessionsCommand `cmd:"" help:"End all sessions of a wearer: every app has to be let in anew."`
	Erase       adminEraseCommand       `cmd:"" help:"Erase a wearer who asks for it and has no app."`
	Revoke      adminRevokeCommand      `cmd:"" help:"Take a friendship or an award, for ever."`
	Rules       adminRulesCommand       `cmd:"" help:"Show the rules in force, or put others into force."`
	CorrectTime adminCorrectTimeCommand `cmd:"" help:"Set the time by which the log goes, where a wrong clock has run it ahead, or it lags behind a right one."`
	WindDown    adminWindDownCommand    `cmd:"" help:"Close the Games now; once late deliveries are in, end all sessions and destroy all cards."`
	Outcomes    adminOutcomesCommand    `cmd:"" help:"Show what became of all reported halves."`
	Leaderboard adminLeaderboardCommand `cmd:"" help:"Show who has the most friends, or the most steps of a day."`
	Consents    adminConsentsCommand    `cmd:"" help:"Write a file of who allows to be shown on the wall, for a film."`
	Find        adminFindCommand        `cmd:"" help:"Tell whose a pin is, and what there is of a wearer: pins, sessions, friends."`
	Timeline    adminTimelineCommand    `cmd:"" help:"Tell what happened to a wearer, and why: taps and what became of them, awards, steps, pins."`
}

type adminSecretsCommand struct {
	Folder string `arg:"" help:"Folder of the secrets." type:"path" placeholder:"DIR"`
	Turn   bool   `help:"Also give it new keys for tickets and tokens; the old ones go when nothing needs them any more."`
	everyFlag
}

func (c *adminSecretsCommand) Run(s *session) error {
	return c.repeat(s, func() error { return c.make(s) })
}

func (c *adminSecretsCommand) make(s *session) error {
	err := errors.Join(access.MakeFolder(c.Folder, time.Now()), vault.MakeKey(c.Folder))
	if err == nil && c.Turn {
		err = access.TurnFolder(c.Folder, time.Now())
	}
	if err != nil {
		return err
	}
	if s.output == "json" {
		return s.answer(map[string]string{"secrets": c.Folder})
	}
	fmt.Fprintf(s.stderr, "Gateways and services take it with --secrets. %s in it is the operators' own: keep it elsewhere.\n", access.OperatorKeyFile)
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
func (d *tokenLife) UnmarshalText(text []byte) error { return (*tolerance)(d).UnmarshalText(text) }

// String implements fmt.Stringer.
func (d tokenLife) String() string { return time.Duration(d).String() }

type adminTokenCommand struct {
	Role  []role    `help:"What the operator may do: register, support, audit, direct; several with commas between." required:"" placeholder:"ROLE,..."`
	Name  string    `help:"Of the desk, never of a person: 1 to 32 of a-z, 0-9 and -." required:""`
	For   tokenLife `help:"How long it is good, at most 12h." default:"8h"`
	Key   string    `help:"File of the operators' private key." default:"pinfold-data/keys/operator.key" type:"path" placeholder:"FILE"`
	Games string    `help:"The Games: 1 to 32 of a-z, 0-9 and -." default:"tokyo2020"`
}

// Validate implements kong.Validatable.
func (c *adminTokenCommand) Validate() error {
	return errors.Join(fact.CheckOperator(c.Name), eventlog.CheckGames(c.Games))
}

func (c *adminTokenCommand) Run(s *session) error {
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
	if s.output == "json" {
		return s.answer(map[string]any{"token": token, "id": o.ID.String(), "ends": o.Ends.UTC()})
	}
	fmt.Fprintf(s.stderr, "Good until %s. To have it taken no more: pinfold admin deny %s\n", o.Ends.UTC().Format(time.RFC3339), o.ID)
	_, err = fmt.Fprintln(s.stdout, token)
	return err
}

type adminDenyCommand struct {
	Token   string `arg:"" help:"Its id, the token itself, or the file that it is in."`
	Secrets string `help:"Folder of the secrets that the gateways share." default:"pinfold-data/keys" type:"path" placeholder:"DIR"`
}

func (c *adminDenyCommand) Run(s *session) error {
	id, err := access.ParseTokenID(c.Token)
	if whole, wrong := access.IDOf(c.Token); wrong == nil { // before it is taken for a file, whose name an error would say
		id, err = whole, nil
	}
	if err != nil {
		text, readErr := os.ReadFile(c.Token)
		if readErr != nil {
			return fmt.Errorf("%w, or a file: %w", err, readErr)
		}
		if id, err = access.IDOf(string(text)); err != nil {
			return fmt.Errorf("%s: %w", c.Token, err)
		}
	}
	if err := access.Deny(c.Secrets, id); err != nil {
		return err
	}
	if s.output == "json" {
		return s.answer(map[string]string{"denied": id.String()})
	}
	_, err = fmt.Fprintln(s.stdout, id)
	return err
}

// operatorFlags are those of a command that an operator gives a gateway.
type operatorFlags struct {
	tokenFlag
	Gateway string `help:"Address of the gateway's gRPC API; of several gateways, with commas between." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	caFlag
}

// call makes calls in the operator's name.
func (f operatorFlags) call(s *session, calls func(context.Context, *client.Operator) error) error {
	g, err := f.dial(f.Gateway)
	if err != nil {
		return err
	}
	defer g.Close()
	if err := calls(s.ctx, f.operator(g)); err != nil {
		return fmt.Errorf("gateway at %s: %w", f.Gateway, err)
	}
	return nil
}

type adminRegisterCommand struct {
	File string `arg:"" help:"List of the pins: lines of pin id and public key, both in hex, with a comma between." type:"existingfile" placeholder:"FILE"`
	operatorFlags
}

func (c *adminRegisterCommand) Run(s *session) error {
	made, err := readFactory(c.File)
	if err != nil {
		return err
	}
	keys := make([]client.PublicKey, 0, len(made))
	for _, key := range made {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, func(a, b client.PublicKey) int { return strings.Compare(string(a[:]), string(b[:])) })
	waits, bar, registered := &waiting{w: s.stderr, gateway: c.Gateway}, s.bar("pins"), 0
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		registered, err = o.RegisterAll(ctx, keys, func(n int) {
			if bar != nil {
				bar(n, len(keys))
			}
		}, waits.say)
		return err
	}); err != nil {
		return err
	}
	if s.output == "json" {
		return s.answer(map[string]int{"pins": len(keys), "registered": registered})
	}
	_, err = fmt.Fprintf(s.stdout, "%d pins, of which %d were not there before\n", len(keys), registered)
	return err
}

type adminCodeCommand struct {
	operatorFlags
	Wearer string        `help:"For whom a new pin is to be paired. Without it, the code is for a software pin." placeholder:"ID"`
	For    time.Duration `help:"How long it is good; 0 = an hour for a wearer, a day for a software pin." default:"0"`
}

// Validate implements kong.Validatable.
func (c *adminCodeCommand) Validate() error {
	const longest = 30 * 24 * time.Hour
	if c.For < 0 || c.For != 0 && c.For < time.Second || c.For > longest {
		return fmt.Errorf("--for=%v: want 0, or a second to %v", c.For, longest)
	}
	if c.Wearer == "" {
		return nil
	}
	_, err := client.ParseWearerID(c.Wearer)
	return err
}

func (c *adminCodeCommand) Run(s *session) error {
	var issued issuedCode
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		if issued.Code, err = c.issue(ctx, o); err == nil {
			issued.Link = codeLink(ctx, o, issued.Code)
		}
		return err
	}); err != nil {
		return err
	}
	return s.printCode(issued)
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
