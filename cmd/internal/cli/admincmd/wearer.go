package admincmd

import (
	"context"
	"fmt"
	"strings"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// pinArg is a pin that a command is about.
type pinArg client.PinID

// UnmarshalText reads its id.
func (p *pinArg) UnmarshalText(text []byte) (err error) {
	*(*client.PinID)(p), err = client.ParseSupportID(string(text))
	return err
}

// wearerArg is a wearer whom a command is about.
type wearerArg client.WearerID

// UnmarshalText reads their id.
func (w *wearerArg) UnmarshalText(text []byte) (err error) {
	*(*client.WearerID)(w), err = cmdutil.ParseWearerID(string(text))
	return err
}

// printAct prints what became of an act.
func printAct(s *cmdutil.Env, done *gatewayv1.ActResponse) error {
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"seq": done.GetSeq(), "already": done.GetAlready()})
	}
	text := "done"
	if done.GetAlready() {
		text = "already done"
	}
	_, err := fmt.Fprintf(s.Stdout, "%s, as of sequence %d\n", text, done.GetSeq())
	return err
}

func retirement(reason string) logv1.Retirement {
	return logv1.Retirement(logv1.Retirement_value["RETIREMENT_"+strings.ToUpper(reason)])
}

type adminRetireCommand struct {
	Pin    pinArg `arg:"" help:"ID of the pin to retire (16 hex digits). The support ID shown in the wearer's app also works."`
	Reason string `help:"Reason for retiring the pin: ${enum}." enum:"lost,returned,faulty,compromised" required:"" env:"-"`
	operatorFlags
	cmdutil.YesFlag
}

func (c *adminRetireCommand) Run(s *cmdutil.Env) error {
	pin := client.PinID(c.Pin)
	if err := c.Confirm(s, fmt.Sprintf("Pin %v will be retired permanently.", pin), pin.String()); err != nil {
		return err
	}
	var done *gatewayv1.ActResponse
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		done, err = o.Retire(ctx, pin, retirement(c.Reason))
		return err
	}); err != nil {
		return err
	}
	return printAct(s, done)
}

type adminReplaceCommand struct {
	Pin    pinArg `arg:"" help:"ID of the pin to replace (16 hex digits). The support ID shown in the wearer's app also works."`
	Reason string `help:"Reason for retiring the pin: ${enum}." enum:"lost,faulty" default:"faulty" env:"-"`
	operatorFlags
	cmdutil.YesFlag
}

func (c *adminReplaceCommand) Run(s *cmdutil.Env) error {
	pin := client.PinID(c.Pin)
	if err := c.Confirm(s, fmt.Sprintf("Pin %v will be retired permanently.", pin), pin.String()); err != nil {
		return err
	}
	var issued issuedCode
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		wearer, code, err := replacePin(ctx, o, pin, retirement(c.Reason))
		if err == nil {
			issued = issuedCode{Code: code, Link: CodeLink(ctx, o, code), Wearer: wearer.String()}
		}
		return err
	}); err != nil {
		return err
	}
	if s.Output != "json" {
		fmt.Fprintf(s.Stderr, "This code pairs a new pin with wearer %s and is valid for one hour:\n", issued.Wearer)
	}
	return printCode(s, issued)
}

// replacePin retires a pin, and returns who wears it, and the code with which they get another one.
func replacePin(ctx context.Context, o *client.Operator, pin client.PinID, reason logv1.Retirement) (wearer client.WearerID, code string, err error) {
	found, err := gatewayv1.NewOperatorServiceClient(o).FindWearer(ctx, gatewayv1.FindWearerRequest_builder{Pin: pin.String()}.Build())
	if err != nil {
		return wearer, "", err
	}
	if found.GetWearer() == "" {
		return wearer, "", fmt.Errorf("cannot replace pin %v because it is not paired: retire it with pinfold admin retire, and hand out another pin", pin)
	}
	if wearer, err = client.ParseWearerID(found.GetWearer()); err != nil {
		return wearer, "", err
	}
	if _, err = o.Retire(ctx, pin, reason); err == nil {
		code, err = o.PairingCode(ctx, wearer, 0)
	}
	return wearer, code, err
}

type adminEndSessionsCommand struct {
	Wearer wearerArg `arg:"" help:"Wearer ID (26 base32 characters)."`
	operatorFlags
}

func (c *adminEndSessionsCommand) Run(s *cmdutil.Env) error {
	ended := 0
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		ended, err = o.EndSessions(ctx, client.WearerID(c.Wearer))
		return err
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]int{"ended": ended})
	}
	_, err := fmt.Fprintf(s.Stdout, "%d sessions ended\n", ended)
	return err
}

type adminEraseCommand struct {
	Wearer wearerArg `arg:"" help:"Wearer ID (26 base32 characters)."`
	operatorFlags
	cmdutil.YesFlag
}

func (c *adminEraseCommand) Run(s *cmdutil.Env) error {
	wearer := client.WearerID(c.Wearer)
	if err := c.Confirm(s, fmt.Sprintf("Wearer %v will be erased, including their card, invitation, sessions and pins.", wearer), wearer.String()); err != nil {
		return err
	}
	var done *gatewayv1.ActResponse
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		done, err = o.Erase(ctx, wearer)
		return err
	}); err != nil {
		return err
	}
	return printAct(s, done)
}
