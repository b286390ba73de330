package admincmd

import (
	"context"
	"fmt"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
)

// operatorFlags are those of a command that an operator gives a gateway.
type operatorFlags struct {
	cmdutil.TokenFlag
	Gateway string `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	cmdutil.CAFlag
}

// call makes calls in the operator's name.
func (f operatorFlags) call(s *cmdutil.Env, calls func(context.Context, *client.Operator) error) error {
	if s.Stopped != nil {
		return s.Stopped
	}
	g, err := f.Dial(f.Gateway)
	if err != nil {
		return err
	}
	defer g.Close()
	if err := calls(s.Ctx, f.Operator(g)); err != nil {
		return fmt.Errorf("gateway at %s: %w", f.Gateway, err)
	}
	return nil
}
