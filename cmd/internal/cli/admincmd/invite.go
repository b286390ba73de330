package admincmd

import (
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
)

type adminInviteCommand struct {
	invitecmd.Flags
	operatorFlags
}

func (c *adminInviteCommand) Run(s *cmdutil.Env) error {
	waits := &cmdutil.RetryNotice{Out: s.Stderr, Gateway: c.Gateway}
	return c.Import(s, invitecmd.Gateway{Call: c.call, Retrying: waits.Report})
}
