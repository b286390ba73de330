package simcmd

import (
	"context"
	"fmt"
	"net"
	"strings"

	"pinfold/client"
	"pinfold/client/phone"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/firmware/host"
)

// BridgeCommand is "pinfold bridge".
type BridgeCommand struct {
	cmdutil.EventFlag
	cmdutil.TokenFlag
	Pin      string `help:"Socket on which the pin accepts a phone's connection. 'pinfold pin run' prints this value." required:"" placeholder:"unix:PATH"`
	Gateway  string `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	Register bool   `help:"Register the pin before pairing it, using the operator token in --token. Intended for tests and demos."`
	Memory   string `help:"Directory in which the simulated phone saves each pin's session and state. With a saved session, you need not press the pin's button again." default:"pinfold-phone" type:"path" placeholder:"DIR"`
	cmdutil.CAFlag
}

// Validate implements kong.Validatable.
func (c *BridgeCommand) Validate() error {
	if !strings.HasPrefix(c.Pin, "unix:") || c.Pin == "unix:" {
		return fmt.Errorf("--pin=%s: want unix:PATH", c.Pin)
	}
	if path := strings.TrimPrefix(c.Pin, "unix:"); len(path) > host.MaxSocketPath {
		return fmt.Errorf("--pin=%s: the path has %d bytes: want at most %d", c.Pin, len(path), host.MaxSocketPath)
	}
	return nil
}

func (c *BridgeCommand) Run(s *cmdutil.Env) error {
	config, err := c.phone(s)
	if err != nil {
		return err
	}
	defer config.Gateway.Close()
	if !c.UsesTLS(c.Gateway) {
		s.Logger.Warn("the gateway is not authenticated: a local process that impersonates it can make the pin discard its statements; use TLS and --ca",
			"gateway", c.Gateway)
	}
	return phone.Run(s.Ctx, config)
}

// phone returns the phone that the command runs. Its gateway is to be closed.
func (c *BridgeCommand) phone(s *cmdutil.Env) (phone.Config, error) {
	gateway, err := c.Dial(c.Gateway)
	if err != nil {
		return phone.Config{}, err
	}
	var operator *client.Operator
	if c.Register {
		operator = c.Operator(gateway)
	}
	return phone.Config{
		Gateway: gateway, Operator: operator, Memory: c.Memory, Logger: s.Logger,
		Connect: func(ctx context.Context) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", strings.TrimPrefix(c.Pin, "unix:"))
		},
		Press: func(pin client.PinID, digits string) {
			fmt.Fprintf(s.Stderr, "Press the button of pin %v, if it shows %s %s.\n", pin, digits[:3], digits[3:])
		},
		PressTwice: func(pin client.PinID, digits string) {
			fmt.Fprintf(s.Stderr, "Press the button of pin %v, if it shows %s %s. Wait two seconds, then press it again.\n",
				pin, digits[:3], digits[3:])
		},
	}, nil
}
