package simcmd

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/file"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TryCommand is "pinfold try".
type TryCommand struct {
	cmdutil.EventFlag
	cmdutil.TokenFlag
	Gateway string `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	Keep    string `help:"Save the access token of one of the two test wearers to this file, for manual API calls. The token is valid for 15 minutes." type:"path" placeholder:"FILE"`
	cmdutil.CAFlag
}

func (c *TryCommand) Run(s *cmdutil.Env) error {
	gateway, err := c.Dial(c.Gateway)
	if err != nil {
		return err
	}
	defer gateway.Close()
	ctx, cancel := context.WithTimeout(s.Ctx, tryTimeout)
	defer cancel()
	faces, first, err := TapOnce(ctx, gateway, c.Operator(gateway))
	if err != nil {
		return fmt.Errorf("gateway at %s: %w", c.Gateway, err)
	}
	if c.Keep != "" {
		if err := keepToken(ctx, first, c.Keep); err != nil {
			return err
		}
	}
	return printFaces(s, faces)
}

// keepToken writes the session's access token into a file that only its owner can read.
func keepToken(ctx context.Context, session *client.Session, path string) error {
	token, err := session.AccessToken(ctx)
	if err != nil {
		return err
	}
	return file.Replace(path, 0o600, func(w io.Writer) error {
		_, err := fmt.Fprintln(w, token)
		return err
	})
}

// tryTimeout bounds all that two pins do.
const tryTimeout = 15 * time.Second

// triedSteps are those that each pin has counted.
const triedSteps = 1200

// triedNames stand on their wearers' cards, for friends.
var triedNames = [2]string{"Alice", "Bob"}

// TapOnce creates two pins, each with a wearer who has steps and a card. It taps them, delivers their statements, and returns both faces
// and the first wearer's session.
func TapOnce(ctx context.Context, gateway *client.Gateway, operator *client.Operator) (faces [2]*gatewayv1.Face, first *client.Session, err error) {
	games, err := gateway.Games(ctx)
	if err != nil {
		return faces, nil, err
	}
	now := client.UnixMilli(games.GetTimeMs()) // this machine's clock may be wrong
	pins := [2]*client.Pin{client.NewPin(), client.NewPin()}
	if err := operator.Register(ctx, pins[0].Key(), pins[1].Key()); err != nil {
		return faces, nil, err
	}
	var sessions [2]*client.Session
	var steps []client.Signed
	for i, pin := range pins {
		press := func(c client.Challenge) client.Signed { return pin.Prove(c, now) }
		if sessions[i], err = gateway.Enter(ctx, client.NewApp(), pin.ID(), press, nil); err != nil {
			return faces, nil, err
		}
		name := cardv1.Field_builder{Text: triedNames[i], Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()
		if _, err := sessions[i].SetCard(ctx, cardv1.Card_builder{Name: name}.Build(), 0); err != nil {
			return faces, nil, err
		}
		steps = append(steps, pin.Count(client.SlotAt(now), []uint16{triedSteps}))
	}
	one, other, err := client.Tap(pins[0].Approach(), pins[1].Approach(), now, now)
	if err != nil {
		return faces, nil, err
	}
	// Separate uploads put the steps before the tap in every run. Within one upload, the log may store either first.
	if _, err := deliverAll(ctx, sessions[0], steps...); err != nil {
		return faces, nil, err
	}
	seq, err := deliverAll(ctx, sessions[0], one, other)
	if err != nil {
		return faces, nil, err
	}
	for i, session := range sessions {
		if faces[i], err = session.Face(ctx, seq); err != nil {
			return faces, nil, err
		}
	}
	return faces, sessions[0], nil
}

// deliverAll uploads the statements and returns their highest log sequence. It fails if the gateway refuses any of them.
func deliverAll(ctx context.Context, session *client.Session, statements ...client.Signed) (uint64, error) {
	delivered, err := session.Deliver(ctx, statements...)
	if err != nil {
		return 0, err
	}
	for _, answer := range delivered.GetAnswers() {
		if err := client.Refusal(answer); err != nil {
			return 0, err
		}
	}
	return delivered.GetSeq(), nil
}

func printFaces(s *cmdutil.Env, faces [2]*gatewayv1.Face) error {
	type line struct {
		Wearer         string `json:"wearer"`
		Seq            uint64 `json:"seq"`
		Friends        uint32 `json:"friends"`
		NextBackground string `json:"next_background"`
		FriendsMore    uint32 `json:"friends_more"`
	}
	var lines []line
	var names []string
	for _, f := range faces {
		next := f.GetNextBackground()
		lines = append(lines, line{f.GetWearer(), f.GetSeq(), f.GetFriends(), next.GetBackground(), next.GetFriendsMore()})
		names = append(names, nameOf(next))
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string][]line{"faces": lines})
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "wearer\tseq\tfriends\tnext background")
	for i, l := range lines {
		fmt.Fprintf(w, "%s\t%d\t%d\t%s, with %d more\n", l.Wearer, l.Seq, l.Friends, names[i], l.FriendsMore)
	}
	return w.Flush()
}
