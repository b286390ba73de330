package admincmd

import (
	"errors"
	"fmt"
	"text/tabwriter"

	"golang.org/x/mod/sumdb/note"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
)

// CheckpointKeysCommand is "pinfold checkpoint-keys".
type CheckpointKeysCommand struct {
	List    checkpointKeysListCommand    `cmd:"" group:"Commands:" help:"List the keys that gateways use to sign checkpoints. For each key, show the length of the log at its newest checkpoint."`
	Remove  checkpointKeysRemoveCommand  `cmd:"" group:"Commands:" help:"Remove a checkpoint key. The gateway that uses the key stops signing and exits. Other gateways stop comparing their checkpoints with that gateway's checkpoints."`
	Witness checkpointKeysWitnessCommand `cmd:"" group:"Commands:" help:"Print the log's origin and the gateways' public keys, which a witness's operator needs before the witness cosigns. A restore changes them."`
}

// checkpointKey is a key in the list, for people.
type checkpointKey struct {
	Name      string `json:"name"`
	PublicKey string `json:"public_key"`
	Facts     uint64 `json:"facts"` // that its newest checkpoint covers; 0 = it signed none
	Newest    string `json:"newest_checkpoint,omitempty"`
	Removed   bool   `json:"removed,omitempty"`
}

type checkpointKeysListCommand struct{ cmdutil.LogFlags }

func (c *checkpointKeysListCommand) Run(s *cmdutil.Env) error {
	list, closeList, err := c.OpenKeyList(s)
	if err != nil {
		return err
	}
	defer closeList()
	all, err := list.All(s.Ctx)
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	keys := make([]checkpointKey, len(all))
	for i, l := range all {
		if keys[i], err = describeKey(l, c.Games); err != nil {
			return err
		}
	}
	return printKeys(s, keys)
}

func describeKey(l notary.Listed, games string) (k checkpointKey, err error) {
	k = checkpointKey{PublicKey: l.Public, Newest: l.Newest, Removed: l.Removed}
	if k.Name, err = l.Name(); err != nil || l.Newest == "" {
		return k, err
	}
	verifier, err := merkle.NewVerifier(l.Public, games)
	if err != nil {
		return k, err
	}
	c, err := merkle.OpenCheckpoint(l.Newest, games, note.VerifierList(verifier))
	if err != nil {
		return k, fmt.Errorf("checkpoint key %s: %w", k.Name, err)
	}
	k.Facts = uint64(c.Size)
	return k, nil
}

func printKeys(s *cmdutil.Env, keys []checkpointKey) error {
	if s.Output == "json" {
		return s.PrintJSON(map[string][]checkpointKey{"keys": keys})
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "name\tfacts\tremoved\tpublic key")
	for _, k := range keys {
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\n", k.Name, k.Facts, cmdutil.YesNo(k.Removed), k.PublicKey)
	}
	return w.Flush()
}

type checkpointKeysRemoveCommand struct {
	cmdutil.LogFlags
	Name string `arg:"" help:"Name of the key: the 8 hex digits shown by 'pinfold checkpoint-keys list'."`
}

func (c *checkpointKeysRemoveCommand) Run(s *cmdutil.Env) error {
	list, closeList, err := c.OpenKeyList(s)
	if err != nil {
		return err
	}
	defer closeList()
	err = notary.Remove(s.Ctx, list, c.Name)
	if errors.Is(err, notary.ErrListChanged) { // its gateway was writing its newest checkpoint
		err = notary.Remove(s.Ctx, list, c.Name)
	}
	return cmdutil.Interrupted(err)
}
