package simcmd

import (
	"cmp"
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
The organiser's console (this link signs in one browser; keep it private):
  %[4]s

`

const showcaseLinks = `
Start here. %[4]s has %[5]d friends and is about to meet someone.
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
	base := cmp.Or(at.URL, "http://"+at.HTTP)
	console, err := at.OrganiserLink(base, c.Games)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Stderr, demoLinks, base, codes[0], codes[1], console)
	for _, origin := range c.WebOrigin {
		if at.URL != "" || !strings.HasPrefix(string(origin), "https://") {
			continue
		}
		if console, err = at.OrganiserLink(string(origin), c.Games); err != nil {
			return err
		}
		fmt.Fprintf(s.Stderr, "For phones, open the console through your HTTPS proxy, and press \"Walk-in\" on its Help desk page:\n  %s\n\n", console)
	}
	return nil
}

// boardToken signs an operator token with which the demo sets up its attendees.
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
