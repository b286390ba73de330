package main

import (
	"context"
	"fmt"
	"net"
	"strings"

	"pinfold/client"
	"pinfold/client/phone"
	"pinfold/firmware/host"
)

type bridgeCommand struct {
	tokenFlag
	Pin      string `help:"Socket of the pin's phone link, as printed by 'pinfold pin run'." required:"" placeholder:"unix:PATH"`
	Gateway  string `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	Register bool   `help:"Also register the pin, using the operator token. Intended for tests and demos."`
	Memory   string `help:"Directory in which the phone stores each pin's session and state, so that it does not ask for a button press again." default:"pinfold-phone" type:"path" placeholder:"DIR"`
	caFlag
}

// Validate implements kong.Validatable.
func (c *bridgeCommand) Validate() error {
	if !strings.HasPrefix(c.Pin, "unix:") || c.Pin == "unix:" {
		return fmt.Errorf("--pin=%s: want unix:PATH", c.Pin)
	}
	if path := strings.TrimPrefix(c.Pin, "unix:"); len(path) > host.MaxSocketPath {
		return fmt.Errorf("--pin=%s: the path has %d bytes: want at most %d", c.Pin, len(path), host.MaxSocketPath)
	}
	return nil
}

func (c *bridgeCommand) Run(s *session) error {
	config, err := c.phone(s)
	if err != nil {
		return err
	}
	defer config.Gateway.Close()
	if !c.verifies(c.Gateway) {
		s.logger.Warn("the gateway is not authenticated: a local process that impersonates it can make the pin discard its statements; use TLS and --ca",
			"gateway", c.Gateway)
	}
	return phone.Run(s.ctx, config)
}

// phone returns the phone that the command runs. Its gateway is to be closed.
func (c *bridgeCommand) phone(s *session) (phone.Config, error) {
	gateway, err := c.dial(c.Gateway)
	if err != nil {
		return phone.Config{}, err
	}
	var operator *client.Operator
	if c.Register {
		operator = c.operator(gateway)
	}
	return phone.Config{
		Gateway: gateway, Operator: operator, Memory: c.Memory, Logger: s.logger,
		Connect: func(ctx context.Context) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", strings.TrimPrefix(c.Pin, "unix:"))
		},
		Press: func(pin client.PinID, digits string) {
			fmt.Fprintf(s.stderr, "Press the button of pin %v, if it shows %s %s.\n", pin, digits[:3], digits[3:])
		},
	}, nil
}
