package admincmd

import (
	"errors"
	"fmt"
	"text/tabwriter"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
)

type checkpointKeysWitnessCommand struct{ cmdutil.LogFlags }

// registration is the data that a witness's operator needs to accept a log's checkpoints.
type registration struct {
	Origin string   `json:"origin"`
	Keys   []string `json:"keys"`
}

func (c *checkpointKeysWitnessCommand) Run(s *cmdutil.Env) error {
	r, err := c.read(s)
	if errors.Is(err, notary.ErrNoList) || err == nil && len(r.Keys) == 0 {
		return errors.New("no checkpoint key is listed yet: start each gateway, then run this command again")
	}
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	if s.Output == "json" {
		return s.PrintJSON(r)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "origin\t%s\n", r.Origin)
	for _, key := range r.Keys {
		fmt.Fprintf(w, "key\t%s\n", key)
	}
	return w.Flush()
}

func (c *checkpointKeysWitnessCommand) read(s *cmdutil.Env) (r registration, err error) {
	nc, disconnect, err := c.Connect(s)
	if err != nil {
		return r, err
	}
	defer disconnect()
	log, err := eventlog.Open(s.Ctx, nc, c.Games)
	if err != nil {
		return r, err
	}
	list, err := notary.OpenBucket(s.Ctx, nc, c.Games)
	if err != nil {
		return r, err
	}
	all, err := list.All(s.Ctx)
	if err != nil {
		return r, err
	}
	identity, err := merkle.Identify(s.Ctx, c.Games, log)
	if err != nil {
		return r, err
	}
	r.Origin = identity.Origin()
	for _, listed := range all {
		if listed.Removed {
			continue
		}
		key, err := identity.Key(listed.Public)
		if err != nil {
			return r, err
		}
		r.Keys = append(r.Keys, key)
	}
	return r, nil
}
