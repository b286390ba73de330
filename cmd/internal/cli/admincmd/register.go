package admincmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinfold/client"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/cmdutil"
)

type adminRegisterCommand struct {
	File string `arg:"" help:"CSV or xlsx file of pins to register. Each row has a public key in hex, and optionally the pin ID." type:"existingfile" placeholder:"FILE"`
	operatorFlags
}

func (c *adminRegisterCommand) Run(s *cmdutil.Env) error {
	made, err := auditcmd.ReadRoster(c.File)
	if err != nil {
		return err
	}
	if len(made) == 0 {
		return fmt.Errorf("%s lists no pins: want a row with a public key for each pin", c.File)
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
