//go:build firmware

// Package e2e contains end-to-end tests of the pin firmware, run both natively and under QEMU. The tests use the real pinfold program:
// `pinfold up` as the server, and one `pinfold bridge` for each phone. If the firmware has not been built, the tests fail and print the
// command that builds it.
package e2e

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"image"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/firmware/host"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// program is the binary of cmd/pinfold.
var program string

// firmware is what each board runs.
var firmware = map[host.Board]string{host.Native: "../build/native/pin", host.QEMU: "../build/m4/pin.elf"}

func TestMain(m *testing.M) { os.Exit(testMain(m)) }

func testMain(m *testing.M) int {
	dir, err := os.MkdirTemp("", "pinfold-e2e-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	program = filepath.Join(dir, "pinfold")
	if out, err := exec.Command("go", "build", "-o", program, "../../cmd/pinfold").CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "build pinfold: %v\n%s", err, out)
		return 1
	}
	return m.Run()
}

// patience bounds every wait, so that a test that fails ends: nothing here should take a tenth of it, but on a machine that others use.
const patience = 3 * time.Minute

// eachBoard runs a test natively and under QEMU.
func eachBoard(t *testing.T, test func(t *testing.T, board host.Board)) {
	for _, board := range []host.Board{host.Native, host.QEMU} {
		t.Run(string(board), func(t *testing.T) { test(t, board) })
	}
}

// eventually asks again and again until it is so.
func eventually(t *testing.T, what string, so func() (bool, string)) {
	t.Helper()
	deadline := time.After(patience)
	for {
		ok, seen := so()
		if ok {
			return
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-deadline:
			t.Fatalf("after %v still not: %s; %s", patience, what, seen)
		}
	}
}

// output gathers what a process says.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// games is a running `pinfold up`.
type games struct {
	*client.Gateway
	address string
	http    string // of the pages, if there are any
	token   string // file of an operator's
}

func startGames(t *testing.T, flags ...string) *games {
	t.Helper()
	cmd := exec.Command(program, append([]string{
		"up", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--http", "", "--tap-listen", "127.0.0.1:0",
		"--rewards-listen", "127.0.0.1:0", "--steps-listen", "127.0.0.1:0", "--admin", "", "--output", "json", "--log-level", "warn",
	}, flags...)...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	said := &output{}
	cmd.Stderr = said
	start(t, cmd, said)
	line, err := bufio.NewReader(out).ReadBytes('\n')
	if err != nil {
		t.Fatalf("up: %v: %s", err, said)
	}
	var at struct{ Gateway, HTTP, Token string }
	if err := json.Unmarshal(line, &at); err != nil {
		t.Fatal(err)
	}
	gateway, err := client.Dial(at.Gateway)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = gateway.Close() })
	return &games{Gateway: gateway, address: at.Gateway, http: at.HTTP, token: at.Token}
}

// register does the operator's part for pins with these keys.
func (g *games) register(t *testing.T, keys ...client.PublicKey) {
	t.Helper()
	if err := g.Operator(client.TokenFile(g.token)).Register(t.Context(), keys...); err != nil {
		t.Fatal(err)
	}
}

// start starts a process that ends with the test, or earlier with the function that it returns.
func start(t *testing.T, cmd *exec.Cmd, said *output) (stop func()) {
	t.Helper()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have ended already, which Wait says
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v: %s", strings.Join(cmd.Args[1:], " "), err, said)
		}
	})
	t.Cleanup(stop)
	return stop
}

// awaitFriendship waits until there is one friendship.
func (g *games) awaitFriendship(t *testing.T) {
	t.Helper()
	eventually(t, "there is one friendship", func() (bool, string) {
		n := g.friendships(t)
		return n == 1, fmt.Sprint("there are ", n)
	})
}

func (g *games) friendships(t *testing.T) uint64 {
	t.Helper()
	o, err := gatewayv1.NewGatewayServiceClient(g.Conn()).GetOutcomes(t.Context(), &tapv1.GetOutcomesRequest{})
	if err != nil {
		t.Fatal(err)
	}
	return o.GetFriendships()
}

// person is a wearer with a pin that runs, and a phone.
type person struct {
	*host.Pin
	memory  string  // of the phone
	log     *output // of the firmware
	station *host.Station
}

func newPerson(t *testing.T, board host.Board) *person {
	t.Helper()
	p := &person{memory: filepath.Join(t.TempDir(), "phone"), log: &output{}}
	p.Pin = startPin(t, board, shortFolder(t), p.log)
	return p
}

// shortFolder returns a temporary folder whose path leaves room for the name of a socket.
func shortFolder(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "pin")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func startPin(t *testing.T, board host.Board, folder string, log io.Writer) *host.Pin {
	t.Helper()
	pin, err := host.Start(context.WithoutCancel(t.Context()), host.Config{Board: board, Firmware: firmware[board], Folder: folder, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := pin.Stop(); err != nil { // a sanitizer's finding comes out here
			t.Error(err)
		}
	})
	return pin
}

// phone connects to the pin in place of a bridge.
func (p *person) phone(t *testing.T) *link.Phone {
	t.Helper()
	phone, err := p.Phone(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = phone.Close() })
	return phone
}

// identify selects the phone on the pin's link, and waits until the pin has switched. Under QEMU, Do returns while the command is
// still queued, and the switch would then discard the next request.
func (p *person) identify(t *testing.T, phone [16]byte) {
	t.Helper()
	p.do(t, host.Identify(phone))
	if _, err := p.Look(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// keyOf returns the key of the pin at the other end.
func keyOf(t *testing.T, phone *link.Phone) client.PublicKey {
	t.Helper()
	info, err := phone.Hello(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return client.PublicKey(info.GetPublicKey())
}

// enter registers the person's pin and opens a session for its wearer, by a press of the button, as another phone than the
// bridge's, which must be away.
func (p *person) enter(t *testing.T, g *games) *client.Session {
	t.Helper()
	phone := p.phone(t)
	defer phone.Close()
	key, app := keyOf(t, phone), client.NewApp()
	g.register(t, key)
	begun, err := g.Begin(t.Context(), app, key.PinID())
	if err != nil {
		t.Fatal(err)
	}
	proof, err := phone.Prove(t.Context(), begun.Challenge, func(prompt *pinv1.PressButton) error {
		p.confirm(t, prompt.GetTwice())
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	session, err := g.Open(t.Context(), app, begun, client.Signed{
		Statement: proof.GetStatement(), Signature: client.Signature(proof.GetSignature()),
	})
	if err != nil {
		t.Fatal(err)
	}
	return session
}

// bridge starts the phone of a person, which pairs the pin if it has not, and returns what switches it off.
func (p *person) bridge(t *testing.T, g *games) (off func()) {
	t.Helper()
	_, off = p.bridgeAt(t, g, p.PhoneSocket())
	return off
}

// bridgeAt is like bridge, but reaches the pin through the given socket and also returns the bridge's output.
func (p *person) bridgeAt(t *testing.T, g *games, socket string) (said *output, off func()) {
	t.Helper()
	cmd := exec.Command(program, "bridge", "--pin", "unix:"+socket, "--gateway", g.address, "--register", "--token", g.token,
		"--memory", p.memory)
	said = &output{}
	cmd.Stderr = said
	off = start(t, cmd, said)
	pressed := false
	eventually(t, "the pin is paired", func() (bool, string) {
		if !pressed && strings.Contains(said.String(), "Press the button") {
			pressed = true
			p.confirm(t, strings.Contains(said.String(), "press it again"))
		}
		return strings.Contains(said.String(), "msg=paired"), said.String()
	})
	return said, off
}

// awaitUpToDate waits until a bridge has logged that its pin has the picture.
func awaitUpToDate(t *testing.T, said *output) {
	t.Helper()
	eventually(t, "the pin has its picture", func() (bool, string) {
		return strings.Contains(said.String(), "the wearable is up to date"), said.String()
	})
}

// confirm answers a prompt with one press, or with two if the pin has asked for them.
func (p *person) confirm(t *testing.T, twice bool) {
	t.Helper()
	if !twice {
		p.do(t, host.Press())
		return
	}
	for range 2 {
		p.screenshot(t) // the step must have been visible for a second
		for _, command := range []host.Command{host.Skip(time.Second), host.Skip(time.Second), host.Press()} {
			p.do(t, command)
			if _, err := p.Look(t.Context()); err != nil { // so that each command has its own round of the firmware's loop
				t.Fatal(err)
			}
		}
	}
}

// counters presses the button, which replaces the picture with the counters, and returns the display.
func (p *person) counters(t *testing.T) *image.NRGBA {
	t.Helper()
	p.do(t, host.Press())
	return p.screenshot(t)
}

func (p *person) do(t *testing.T, commands ...host.Command) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := p.Do(ctx, commands...); err != nil {
		t.Fatal(err)
	}
}

func (p *person) screenshot(t *testing.T) *image.NRGBA {
	t.Helper()
	picture, err := p.Screenshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return picture
}

// newAir returns air in which these people's pins are, near nobody.
func newAir(t *testing.T, c host.AirConfig, people ...*person) *host.Air {
	t.Helper()
	air := host.NewAir(c)
	t.Cleanup(air.Close)
	for _, p := range people {
		conn, err := p.Peer(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		p.station = air.Join(conn)
	}
	return air
}

// tap brings two pins together until each holds both halves, and apart again.
func tap(t *testing.T, air *host.Air, a, b *person) {
	t.Helper()
	taps(t, air, [2]*person{a, b})
}

// taps does so with several pairs at once.
func taps(t *testing.T, air *host.Air, pairs ...[2]*person) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	for _, p := range pairs {
		group.Go(func() error { return air.Tap(ctx, p[0].guest(), p[1].guest()) })
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
}

func (p *person) guest() host.Guest { return host.Guest{Pin: p.Folder, Station: p.station} }

// leave takes the other pin away and waits until the person's pin has seen that it is gone.
func (p *person) leave(t *testing.T) {
	t.Helper()
	p.do(t, host.Near(false))
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := p.Await(ctx, func(s host.Seen) bool { return s.Apart }); err != nil {
		t.Fatal(err)
	}
}
