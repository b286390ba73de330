package admincmd

import (
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/cmd/internal/cli/sendcmd"
)

type adminSendCommand struct {
	sendcmd.Flags
	operatorFlags
}

func (c *adminSendCommand) Run(s *cmdutil.Env) error {
	waits := &cmdutil.RetryNotice{Out: s.Stderr, Gateway: c.Gateway}
	return c.Send(s, invitecmd.Gateway{Call: c.call, Retrying: waits.Report})
}
