//go:build firmware

package e2e

import (
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"pinfold/client/link"
	"pinfold/firmware/host"
	"pinfold/internal/domain/fact"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// ownPhone is the identity of the wearer's phone.
var ownPhone = [16]byte{1}

// evict approves four other phones so that ownPhone loses its bond. ownPhone must be disconnected.
func (p *person) evict(t *testing.T) {
	t.Helper()
	for id := byte(2); id <= 5; id++ {
		p.identify(t, [16]byte{id})
		phone := p.phone(t)
		if _, err := phone.Prove(t.Context(), fact.Challenge{id}, func(prompt *pinv1.PressButton) error {
			p.confirm(t, prompt.GetTwice())
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		_ = phone.Close()
	}
	p.identify(t, ownPhone)
	phone := p.phone(t)
	defer phone.Close()
	if _, err := phone.Fetch(t.Context(), 1, 0); !link.IsFault(err, pinv1.Fault_FAULT_NOT_PRESSED) {
		t.Fatalf("Fetch after the eviction: error %v, want FAULT_NOT_PRESSED", err)
	}
}

// TestBridgesBond checks that each bridge needs one prompt on first contact, and one after its bond was evicted. Both times it
// sets the clock and delivers.
func TestBridgesBond(t *testing.T) {
	for name, command := range map[string][]string{"pinfold": {program, "bridge"}, "example": {buildExample(t)}} {
		t.Run(name, func(t *testing.T) {
			g := startGames(t)
			folder := shortFolder(t)
			alice, bob := &person{Pin: startPin(t, host.Native, folder, &output{}), memory: shortFolder(t)}, newPerson(t, host.Native)
			bob.bridge(t, g)()
			phone := alice.phone(t)
			g.register(t, keyOf(t, phone))
			_ = phone.Close()
			socket := alice.PhoneSocket()
			if name == "pinfold" {
				socket = "unix:" + socket
			}
			// bond runs the bridge and confirms its prompt. It stops the bridge when the gateway has this many friendships.
			bond := func(friendships uint64, afterPress func()) {
				t.Helper()
				said := &output{}
				cmd := exec.Command(command[0], append(command[1:], "--pin", socket, "--gateway", g.address, "--memory", alice.memory)...)
				cmd.Stderr = said
				if err := cmd.Start(); err != nil {
					t.Fatal(err)
				}
				kill := sync.OnceFunc(func() {
					_ = cmd.Process.Kill()
					_ = cmd.Wait()
				})
				defer kill()
				prompts := func() int { return strings.Count(said.String(), "if it shows") }
				eventually(t, "the bridge asks for a press", func() (bool, string) { return prompts() > 0, said.String() })
				alice.confirm(t, strings.Contains(said.String(), "press it again"))
				if name == "pinfold" {
					awaitUpToDate(t, said)
				}
				afterPress()
				eventually(t, fmt.Sprint(friendships, " friendships"), func() (bool, string) { return g.friendships(t) == friendships, said.String() })
				kill()
				phone := alice.phone(t)
				defer phone.Close()
				if info, err := phone.Hello(t.Context()); err != nil || !info.GetClockSet() || prompts() != 1 {
					t.Fatalf("Hello = %v, %v after %d prompts, want a set clock after one\n%s", info, err, prompts(), said)
				}
			}
			meet := func(other *person) {
				air := newAir(t, host.AirConfig{}, alice, other)
				defer air.Close()
				tap(t, air, alice, other)
			}

			alice.identify(t, ownPhone)
			bond(1, func() { meet(bob) })

			carol := newPerson(t, host.Native)
			carol.bridge(t, g)()
			alice.evict(t)
			meet(carol)
			if err := alice.Stop(); err != nil { // the restart unsets the clock
				t.Fatal(err)
			}
			alice.Pin = startPin(t, host.Native, folder, &output{})
			alice.identify(t, ownPhone)
			bond(2, func() {})
		})
	}
}

// TestPageBondsAgain checks that the companion page asks for a press after its bond was evicted, and then delivers a waiting tap.
func TestPageBondsAgain(t *testing.T) {
	g := startGames(t, "--http", "127.0.0.1:0")
	folder := shortFolder(t)
	alice := &person{Pin: startPin(t, host.Native, folder, &output{})}
	phone := alice.phone(t)
	g.register(t, keyOf(t, phone))
	_ = phone.Close()

	const prompt = "Press your pin’s button if it shows the same"
	alice.identify(t, ownPhone)
	c := openCompanion(t, g.http)
	r := c.radio.add(alice.PhoneSocket())
	c.press(connectPin)
	c.sees(prompt)
	alice.do(t, host.Press())
	c.sees("5 more friends for")
	c.awaitWearable("current")                                            // with a picture, each later prompt needs two presses
	c.run(`window.firstView = document.querySelector("main").firstChild`) // a new sign-in would rebuild the views

	const asks, closed = `/\d{3} \d{3}/.test(document.querySelector("dialog[open]")?.innerText)`, `!document.querySelector("dialog")`
	for i, restart := range []bool{false, true} {
		friend := newPerson(t, host.Native)
		friend.bridge(t, g)()
		r.takeAway(true)
		alice.evict(t)
		air := newAir(t, host.AirConfig{}, alice, friend)
		tap(t, air, alice, friend)
		air.Close()
		if restart { // which unsets the clock
			if err := alice.Stop(); err != nil {
				t.Fatal(err)
			}
			alice.Pin = startPin(t, host.Native, folder, &output{})
			alice.identify(t, ownPhone)
		}

		r.takeAway(false)
		c.await(asks)
		c.sees("wait two seconds, then press it again")
		r.takeAway(true)
		c.await(closed)
		r.takeAway(false)
		c.await(asks)
		alice.confirm(t, true)
		c.closeMeeting()
		c.sees(fmt.Sprintf("%d more friends for", 4-i))
		c.await(closed + ` && firstView.isConnected`)
		c.awaitWearable("current")
	}

	r.takeAway(true)
	if info, err := alice.phone(t).Hello(t.Context()); err != nil || !info.GetClockSet() {
		t.Errorf("Hello = %v, %v, want a set clock", info, err)
	}
}
