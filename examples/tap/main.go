// Command tap creates two software pins, makes them tap, and prints each wearer's friend count and next background. It needs a running
// gateway, which "pinfold up" provides.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"pinfold/client"
)

func main() {
	address := flag.String("gateway", "127.0.0.1:7400", "address of the gateway, `HOST:PORT`")
	token := flag.String("token", "pinfold-data/keys/operator.token", "`file` of an operator's token that registers pins")
	keep := flag.String("keep", "", "`file` to keep the first wearer's session in, for examples/watch")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	if err := run(ctx, *address, *token, *keep); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, address, token, keep string) error {
	gateway, err := client.Dial(address)
	if err != nil {
		return err
	}
	defer gateway.Close()

	// A pin's key never leaves the pin; these pins are software. The operators register them, by their public keys.
	alicesPin, bobsPin := client.NewPin(), client.NewPin()
	if err := gateway.Operator(client.TokenFile(token)).Register(ctx, alicesPin.Key(), bobsPin.Key()); err != nil {
		return err
	}

	// An app has a key of its own. With a press of the pin's button it may speak for who wears it.
	app := client.NewApp()
	alice, err := enter(ctx, gateway, app, alicesPin)
	if err != nil {
		return err
	}
	bob, err := enter(ctx, gateway, client.NewApp(), bobsPin)
	if err != nil {
		return err
	}

	// The pins tap: each says hello, and signs its half once the other's hello is there.
	alicesHalf, bobsHalf, err := client.Tap(alicesPin.Approach(), bobsPin.Approach(), client.Now(), client.Now())
	if err != nil {
		return err
	}
	// Each phone delivers its own pin's half; each may carry the other's too.
	if _, err := deliver(ctx, alice, alicesHalf); err != nil {
		return err
	}
	seq, err := deliver(ctx, bob, bobsHalf)
	if err != nil {
		return err
	}

	// With the sequence of the last half, the answers reflect all that followed from it.
	for _, session := range []*client.Session{alice, bob} {
		face, err := session.Face(ctx, seq)
		if err != nil {
			return err
		}
		next := face.GetNextBackground()
		fmt.Printf("%v: friends %d, next background %s with %d more\n",
			session.Wearer(), face.GetFriends(), next.GetBackground(), next.GetFriendsMore())
	}
	if keep == "" {
		return nil
	}
	text, err := json.Marshal(kept{app.Secret(), alice.Kept()})
	if err != nil {
		return err
	}
	return os.WriteFile(keep, text, 0o600)
}

// kept is what an app keeps to go on when it is started again.
type kept struct {
	App     [32]byte
	Session client.Kept
}

// enter asks the gateway for a challenge, which the pin signs after a press of its button.
func enter(ctx context.Context, gateway *client.Gateway, app *client.App, pin *client.Pin) (*client.Session, error) {
	begun, err := gateway.Begin(ctx, app, pin.ID())
	if err != nil {
		return nil, err
	}
	return gateway.Open(ctx, app, begun, pin.Prove(begun.Challenge, client.Now()))
}

// deliver hands in one statement and returns where the log holds it, durably. While the gateway is away, or asks to come
// later, it is tried again, for as long as the context lasts.
func deliver(ctx context.Context, session *client.Session, statement client.Signed) (seq uint64, err error) {
	err = client.Persist(ctx, func(ctx context.Context) error {
		delivered, err := session.Deliver(ctx, statement)
		if err != nil {
			return err
		}
		answer := delivered.GetAnswers()[0]
		seq = answer.GetSeq()
		return client.Refusal(answer)
	}, nil)
	return seq, err
}
