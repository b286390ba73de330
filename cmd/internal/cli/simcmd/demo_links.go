package simcmd

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/security/access"
)

const demoLinks = `Two attendees. Open the links in two different browsers or browser profiles, and press Join in each:
  %[1]s/#pin=%[2]s
  %[1]s/#pin=%[3]s
Then share one attendee's link, open it as the other attendee, press Connect, and accept the request.
A link to an attendee with a board full of pins follows after the simulation.

Who meets whom: %[1]s/wall
The operators' board, signed in (keep this link private):
  %[1]s/board#token=%[4]s

`

const showcaseLinks = `
Start here. %[4]s has collected %[5]d pins and is about to meet someone.
To be that attendee, open this link and press "Recover my account":
  %[1]s/#pin=%[2]s
Then, in the same browser, open the link on %[6]s's badge:
  %[3]s
`

// printLinks prints links for two attendees, the wall and the board. It prints nothing if the gateway serves no pages.
func (c *DemoCommand) printLinks(ctx context.Context, s *cmdutil.Env, at servecmd.Addresses) error {
	if at.HTTP == "" {
		return nil
	}
	g, err := cmdutil.CAFlag{}.Dial(at.Gateway)
	if err != nil {
		return err
	}
	defer g.Close()
	var codes [2]string
	for i := range codes {
		if codes[i], err = g.Operator(client.TokenFile(at.Token)).PinCode(ctx, 0); err != nil {
			return err
		}
	}
	token, err := c.boardToken(at)
	if err != nil {
		return err
	}
	if at.URL != "" {
		fmt.Fprintf(s.Stderr, demoLinks, at.URL, codes[0], codes[1], token)
		return nil
	}
	fmt.Fprintf(s.Stderr, demoLinks, "http://"+at.HTTP, codes[0], codes[1], token)
	for _, origin := range c.WebOrigin {
		if strings.HasPrefix(string(origin), "https://") {
			fmt.Fprintf(s.Stderr, "For phones, open the board through your HTTPS proxy and press \"Walk-in\":\n  %s/board#token=%s\n\n", origin, token)
		}
	}
	return nil
}

// boardToken signs an operator token with the roles that the board uses.
func (c *DemoCommand) boardToken(at servecmd.Addresses) (string, error) {
	key, err := access.ReadOperatorKey(filepath.Join(filepath.Dir(at.Token), access.OperatorKeyFile))
	if err != nil {
		return "", err
	}
	now := time.Now()
	return key.Sign(access.Operator{
		ID: access.NewTokenID(), Name: "demo", Roles: []access.Role{access.Register, access.Support, access.Direct}, Ends: now.Add(access.MaxOperatorLife).Truncate(time.Second),
	}, c.Games, now)
}
