package admincmd

import (
	"errors"
	"fmt"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/security/access"
	"pinfold/internal/vault/keydir"
)

type adminSecretsCommand struct {
	Folder string `arg:"" help:"Secrets directory. Missing files are created." type:"path" placeholder:"DIR"`
	Turn   bool   `help:"Also rotate the keys that protect wearers' login challenges and access tokens. Existing challenges and tokens stay valid until they expire. A later rotation then removes the old keys."`
	cmdutil.EveryFlag
}

func (c *adminSecretsCommand) Run(s *cmdutil.Env) error {
	return c.Repeat(s, func() error { return c.make(s) })
}

func (c *adminSecretsCommand) make(s *cmdutil.Env) error {
	err := errors.Join(access.MakeFolder(c.Folder, time.Now()), keydir.Init(c.Folder))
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
