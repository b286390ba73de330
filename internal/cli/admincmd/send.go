package admincmd

import (
	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/cli/invitecmd"
	"pinfold/internal/cli/sendcmd"
)

type adminSendCommand struct {
	sendcmd.Flags
	operatorFlags
}

func (c *adminSendCommand) Run(s *cmdutil.Env) error {
	waits := &cmdutil.RetryNotice{Out: s.Stderr, Gateway: c.Gateway}
	return c.Send(s, invitecmd.Gateway{Call: c.call, Retrying: waits.Report})
}
