// Command watch prints a wearer's face (the data that their pin displays), and prints it again after each change. It runs until it is
// interrupted. It resumes the session that examples/tap saved with --keep.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"

	"pinfold/client"
)

func main() {
	address := flag.String("gateway", "127.0.0.1:7400", "address of the gateway, `HOST:PORT`")
	file := flag.String("session", "", "`file` that examples/tap wrote with --keep")
	flag.Parse()
	text, err := os.ReadFile(*file)
	if err != nil {
		log.Fatal(err)
	}
	var kept struct {
		App     [32]byte
		Session client.Kept
	}
	if err := json.Unmarshal(text, &kept); err != nil {
		log.Fatal(err)
	}
	gateway, err := client.Dial(*address)
	if err != nil {
		log.Fatal(err)
	}
	defer gateway.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	for face, err := range gateway.Resume(client.RestoreApp(kept.App), kept.Session).Watch(ctx, 0) {
		if err != nil { // it goes on when the gateway is back
			log.Print(err)
			continue
		}
		fmt.Printf("friends %d, backgrounds %d, steps today %d\n", face.GetFriends(), face.GetBackgrounds(), face.GetToday().GetSteps())
	}
}
