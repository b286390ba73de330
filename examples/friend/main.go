// Command friend is a minimal attendee app. It joins an event with an invitation link, shares the attendee's name and prints their QR link.
// It sends a friend request to the owner of each QR link on its command line. Until it is interrupted, it then accepts incoming requests
// and prints each new or changed friend. docs/guides/apps.md explains each step.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"pinfold/client"
)

func main() {
	if len(os.Args) < 4 {
		log.Fatal("usage: friend DIRECTORY INVITATION NAME [QR-LINK...]")
	}
	ctx := context.Background()
	me, err := client.Join(ctx, os.Args[1], os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	if err := me.ShareName(ctx, os.Args[3]); err != nil {
		log.Fatal(err)
	}
	fmt.Println("My link:", me.QRLink())
	for _, link := range os.Args[4:] {
		if err := me.Connect(ctx, link); err != nil {
			log.Fatal(err)
		}
	}
	for state, err := range me.Updates(ctx) {
		if err != nil {
			log.Fatal(err)
		}
		if err := me.AcceptAll(ctx, state); err != nil {
			log.Fatal(err)
		}
		for _, friend := range state.ChangedFriends() {
			fmt.Println("Friend:", friend.GetCard().GetName())
		}
	}
}
