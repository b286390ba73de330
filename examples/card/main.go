// Command card shows when a wearer's card is visible to another wearer. Alice fills in her card, befriends Bob, edits and hides the card,
// unfriends and blocks Bob, and finally erases her account. After each step, the command prints what Bob can see of her card. It needs a
// running gateway, which "pinfold up" provides.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"time"

	"pinfold/client"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func main() {
	address := flag.String("gateway", "127.0.0.1:7400", "address of the gateway, `HOST:PORT`")
	token := flag.String("token", "pinfold-data/keys/operator.token", "`file` of an operator's token that registers pins")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	if err := run(ctx, *address, *token); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, address, token string) error {
	gateway, err := client.Dial(address)
	if err != nil {
		return err
	}
	defer gateway.Close()
	pins := [2]*client.Pin{client.NewPin(), client.NewPin()}
	if err := gateway.Operator(client.TokenFile(token)).Register(ctx, pins[0].Key(), pins[1].Key()); err != nil {
		return err
	}
	l := life{pins: pins}
	for i, pin := range pins {
		press := func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) }
		if l.sessions[i], err = gateway.Enter(ctx, client.NewApp(), pin.ID(), press, nil); err != nil {
			return err
		}
	}
	return l.live(ctx)
}

// life is that of the card of the first of two people.
type life struct {
	pins     [2]*client.Pin
	sessions [2]*client.Session
	friends  uint64 // where the log has their last tap, which is the name of the friendship
}

func (l *life) live(ctx context.Context) error {
	alice, bob := l.sessions[0], l.sessions[1]
	change := func(how func(*cardv1.Card)) error {
		_, err := alice.ChangeCard(ctx, how)
		return err
	}
	named := func(text string) func(*cardv1.Card) {
		name := cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()
		return func(c *cardv1.Card) { c.SetName(name) }
	}
	tap := func() error { return l.tap(ctx) }
	// With the counter of her pin, a tap from before that is delivered later changes nothing.
	unfriend := func() error {
		_, err := alice.Unfriend(ctx, l.friends, l.pins[0].Counter())
		return err
	}
	block := func() error {
		_, err := alice.Block(ctx, bob.Wearer(), 0, l.pins[0].Counter())
		return err
	}
	unblock := func() error {
		with, err := alice.Pair(ctx, bob.Wearer(), 0)
		if err != nil {
			return err
		}
		_, err = alice.Unblock(ctx, bob.Wearer(), with.GetLastBlock())
		return err
	}
	for _, step := range []struct {
		what string
		do   func() error
	}{
		{"set", func() error { return change(named("Alice")) }},
		{"friends", tap},
		{"changed", func() error { return change(named("Alice L.")) }},
		{"ghost mode", func() error { return change(func(c *cardv1.Card) { c.SetGhost(true) }) }},
		{"no ghost", func() error { return change(func(c *cardv1.Card) { c.SetGhost(false) }) }},
		{"unfriended", unfriend},
		{"friends again", tap},
		{"blocked", block},
		{"unblocked", unblock},
		{"friends again", tap},
		{"erased", func() error { return alice.EraseMe(ctx) }},
	} {
		if err := step.do(); err != nil {
			return fmt.Errorf("%s: %w", step.what, err)
		}
		sees, err := l.look(ctx)
		if err != nil {
			return err
		}
		fmt.Printf("%s: Bob sees %s\n", step.what, sees)
	}
	return nil
}

// look returns what he sees of her card.
func (l *life) look(ctx context.Context) (string, error) {
	card, err := l.sessions[1].Card(ctx, l.sessions[0].Wearer(), l.friends)
	switch {
	case client.ReasonOf(err) == gatewayv1.Reason_REASON_NOT_FRIENDS:
		return "no friend", nil
	case card == nil:
		return "nothing", err
	}
	return card.GetName(), err
}

// tap has the pins tap, and her phone deliver both halves.
func (l *life) tap(ctx context.Context) error {
	hers, his, err := client.Tap(l.pins[0].Approach(), l.pins[1].Approach(), client.Now(), client.Now())
	if err != nil {
		return err
	}
	delivered, err := l.sessions[0].Deliver(ctx, hers, his)
	if err != nil {
		return err
	}
	for _, answer := range delivered.GetAnswers() {
		if err := client.Refusal(answer); err != nil {
			return err
		}
	}
	l.friends = delivered.GetSeq()
	return nil
}
