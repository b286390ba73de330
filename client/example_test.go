package client_test

import (
	"context"
	"fmt"
	"log"

	"pinfold/client"
)

// This example taps two software pins. Each pin signs its own half and verifies the other's. Anyone who has the public keys can verify the
// halves again.
func ExampleTap() {
	alice, bob := client.NewPin(), client.NewPin()
	alices, bobs, err := client.Tap(alice.Approach(), bob.Approach(), client.Now(), client.Now())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(len(alices.Statement), alices.Verify(alice.Key()))
	fmt.Println(len(bobs.Statement), bobs.Verify(bob.Key()))
	// Output:
	// 72 <nil>
	// 72 <nil>
}

// This example saves a pin's secret and counter, and restores the pin as a restarted program would. The counter continues from its saved
// value.
func ExampleRestorePin() {
	pin := client.NewPin()
	pin.Count(client.SlotAt(client.Now()), []uint16{120})
	secret, counter := pin.Secret(), pin.Counter()

	again := client.RestorePin(secret, counter)
	fmt.Println(again.ID() == pin.ID(), again.Counter())
	// Output: true 1
}

func ExampleParseWearerID() {
	wearer, err := client.ParseWearerID("ceirceirceirceirceirceirce")
	fmt.Println(wearer, err)
	// Output: ceirceirceirceirceirceirce <nil>
}

// This example opens a session in two steps. The person presses the pin's button if the pin and the app show the same six digits. The pin's
// proof then authenticates the app, which saves the session so that it can resume after a restart.
func ExampleGateway_Begin() {
	gateway, err := client.Dial("127.0.0.1:7400")
	if err != nil {
		log.Fatal(err)
	}
	defer gateway.Close()
	ctx, app, pin := context.Background(), client.NewApp(), client.NewPin()

	begun, err := gateway.Begin(ctx, app, pin.ID())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("Press the button of pin %v, if it shows %s.\n", pin.ID(), client.Digits(begun.Challenge))
	proof := pin.Prove(begun.Challenge, client.Now())
	session, err := gateway.Open(ctx, app, begun, proof)
	if err != nil {
		log.Fatal(err)
	}

	secret, kept := app.Secret(), session.Kept() // to be kept, the secret where nobody else reads it
	session = gateway.Resume(client.RestoreApp(secret), kept)
	fmt.Println("It is the pin of", session.Wearer())
}

// This example opens a session for a software pin, which needs no button press, and then watches the wearer's face. Enter retries while the
// gateway is unavailable.
func ExampleGateway_Enter() {
	gateway, err := client.Dial("127.0.0.1:7400")
	if err != nil {
		log.Fatal(err)
	}
	defer gateway.Close()
	pin := client.NewPin()

	prove := func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) }
	session, err := gateway.Enter(context.Background(), client.NewApp(), pin.ID(), prove, func(err error) { log.Print(err) })
	if err != nil {
		log.Fatal(err)
	}
	for face, err := range session.Watch(context.Background(), 0) {
		if err != nil {
			log.Print(err) // it goes on when the gateway is back
			continue
		}
		fmt.Println("friends:", face.GetFriends())
	}
}

// This example delivers statements and checks the result for each. A statement is either accepted, refused permanently or refused
// temporarily.
func ExampleSession_Deliver() {
	var session *client.Session // of the wearer of this phone
	var outbox []client.Signed  // what it holds

	delivered, err := session.Deliver(context.Background(), outbox...)
	if err != nil {
		log.Print(err) // the outbox stays as it is
		return
	}
	for i, answer := range delivered.GetAnswers() {
		if err := client.Refusal(answer); client.Passes(err) {
			log.Printf("statement %d is to come again later: %v", i, err)
		}
	}
}

// This example registers two pins. An operator must register a pin before it can be paired with a wearer.
func ExampleOperator_Register() {
	gateway, err := client.Dial("127.0.0.1:7400")
	if err != nil {
		log.Fatal(err)
	}
	defer gateway.Close()
	operator := gateway.Operator(client.TokenFile("pinfold-data/keys/operator.token"))

	pins := []client.PublicKey{client.NewPin().Key(), client.NewPin().Key()}
	if err := operator.Register(context.Background(), pins...); err != nil {
		log.Fatal(err)
	}
}

// This example opens a pack, and offers its first pin as a gift to a friend.
func ExampleAttendee_OpenPack() {
	var attendee *client.Attendee // from client.Join
	var friend client.WearerID
	ctx := context.Background()

	holdings, err := attendee.Holdings(ctx)
	if err != nil {
		log.Fatal(err)
	}
	pins, err := attendee.OpenPack(ctx, holdings.GetNextPack())
	if refusal := client.TradeRefusalOf(err); refusal != 0 {
		fmt.Println("No pack now:", refusal)
		return
	} else if err != nil {
		log.Fatal(err)
	}
	if _, err := attendee.MakeOffer(ctx, friend, pins[0], 0); err != nil {
		log.Fatal(err)
	}
}
