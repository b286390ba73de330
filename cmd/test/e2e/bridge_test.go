package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/client/link/linktest"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// checkStored checks that the gateway knows these statements as stored.
func checkStored(t *testing.T, w *harness.Fixture, carrier *client.Pin, statements ...client.Signed) {
	t.Helper()
	r, err := w.Deliver(t.Context(), carrier, statements...)
	if err != nil {
		t.Fatal(err)
	}
	for i, a := range r.GetAnswers() {
		if a.GetStatus() != gatewayv1.Status_STATUS_ALREADY_ACCEPTED {
			t.Errorf("statement %d: %v, want that it is stored already", i, a)
		}
	}
}

// TestBridgePairs: a press pairs the pin. The phone remembers it, so that the next bridge asks for none.
func TestBridgePairs(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, bob)
	pin, memory := linktest.NewPin(t, alice.Pin, linktest.NeverPressed), filepath.Join(t.TempDir(), "a", "phone")
	b := harness.StartBridge(t, pin, w.At.Gateway, memory, "--register", "--token", w.At.Token)
	b.Said.Await(t, 1, "Press the button of pin "+alice.Pin.ID().String())
	pin.Await(t, "the pin waits for its button", func() bool { return pin.Waits != (fact.Challenge{}) && len(pin.Fetches) == 0 })
	pin.Change(pin.Press)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	b.Stop(t)

	half, _ := harness.TapPins(t, alice, bob)
	harness.StartBridge(t, pin, w.At.Gateway, memory)
	pin.Take(half)
	pin.AwaitEmpty(t)
	checkStored(t, w, alice.Pin, half)
	pin.Check(t, 1, 2)
}

// TestBridgeDelivers: what the gateway takes or refuses for good is acknowledged, and what it wants later is kept until
// it takes that too. None holds up another, and more are held than one Fetch gives.
func TestBridgeDelivers(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	alice, bob, late := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, alice, bob)
	early, _ := harness.TapPins(t, alice, late)
	own, peers := harness.TapPins(t, alice, bob)
	forged := own
	forged.Signature[0] ^= 1
	steps := alice.Pin.Count(1, []uint16{100})
	good := []client.Signed{own, peers, steps}
	for range 40 {
		a, b := harness.TapPins(t, alice, bob)
		good = append(good, a, b)
	}
	bad := []client.Signed{forged, {}, alice.Pin.SignRaw(own.Statement[:71])}
	pin := linktest.NewPin(t, alice.Pin, linktest.Holding(early), linktest.Holding(bad...), linktest.Holding(good...))
	harness.StartBridge(t, pin, w.At.Gateway, harness.PrivateDir(t))

	pin.Await(t, "all but the half with a stranger is acknowledged", func() bool { return len(pin.Held) == 1 })
	pin.Await(t, "that half is tried again", func() bool { return len(pin.Fetches) > 5 })
	checkStored(t, w, alice.Pin, good...)
	w.Register(t, late)
	pin.AwaitEmpty(t)
	checkStored(t, w, alice.Pin, early)
	pin.Look(func() {
		var want []uint32 // each once, the stranger's half last
		for r := range uint32(len(bad) + len(good)) {
			want = append(want, r+2)
		}
		if want = append(want, 1); !slices.Equal(pin.Acked, want) {
			t.Errorf("acknowledged %d, want %d", pin.Acked, want)
		}
	})
}

// TestBridgeClockAhead: a half of a pin whose clock was ahead is delivered like any other, and the bridge says so.
func TestBridgeClockAhead(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	own, peers := harness.TapPins(t, alice, bob)
	own = alice.Pin.SignRaw(eventtest.WithTime(own.Statement, fact.UnixMilli(time.Now().Add(60*24*time.Hour).UnixMilli())))
	pin := linktest.NewPin(t, alice.Pin, linktest.Holding(own, peers))
	b := harness.StartBridge(t, pin, w.At.Gateway, harness.PrivateDir(t))
	pin.AwaitEmpty(t)
	checkStored(t, w, alice.Pin, own, peers)
	b.Said.Await(t, 1, "the pin's clock was ahead of the gateway's")
	b.Stop(t)
}

// TestBridgeGatewayAway: while the gateway is away nothing is acknowledged; when it is back all is, and the face changes.
func TestBridgeGatewayAway(t *testing.T) {
	t.Parallel()
	address, start := harness.Restartable(t)
	w := start()
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	pin := linktest.NewPin(t, alice.Pin)
	b := harness.StartBridge(t, pin, address, harness.PrivateDir(t))
	pin.Await(t, "the pin shows that there is no friend", func() bool { return len(pin.Faces) > 0 })
	w.Stop()
	own, peers := harness.TapPins(t, alice, bob)
	pin.Take(own)
	b.Said.Await(t, 2, "the gateway is unavailable")
	pin.Take(peers)
	b.Said.Await(t, 3, "the gateway is unavailable")
	pin.Look(func() {
		if len(pin.Acked) != 0 {
			t.Errorf("records %d were acknowledged while the gateway was away", pin.Acked)
		}
	})
	w = start()
	pin.AwaitEmpty(t)
	checkStored(t, w, alice.Pin, own, peers)
	pin.Await(t, "the pin shows the friend", func() bool { return pin.Faces[len(pin.Faces)-1].GetFriends() == 1 })
	pin.Check(t, 1, 1)
	b.Stop(t)
}

// TestBridgeAsksAgain: the button was not pressed, and is asked for anew; and then a gateway that was started again takes what was
// pressed for one before it.
func TestBridgeAsksAgain(t *testing.T) {
	t.Parallel()
	address, start := harness.Restartable(t)
	w := start()
	alice := harness.NewPerson(1)
	w.Register(t, alice)
	pin := linktest.NewPin(t, alice.Pin, linktest.NeverPressed)
	b := harness.StartBridge(t, pin, address, t.TempDir())
	pin.Await(t, "the first press is asked for", func() bool { return pin.Asked == 1 && pin.Waits != (fact.Challenge{}) })
	pin.Change(pin.NotPressed)
	pin.Await(t, "the second press is asked for", func() bool { return pin.Asked == 2 && pin.Waits != (fact.Challenge{}) })
	w.Stop()
	start()
	pin.Change(pin.Press)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	b.Said.Await(t, 2, "Press the button")
	pin.Check(t, 2, 1)
	b.Stop(t)
}

// TestBridgeExchanged: while what a pin held waits for the gateway, another comes in its place, whose records have the
// same numbers. None of them is acknowledged before it was delivered.
func TestBridgeExchanged(t *testing.T) {
	t.Parallel()
	address, start := harness.Restartable(t)
	w := start()
	alice, again, bob := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, alice, bob)
	pin, memory := linktest.NewPin(t, alice.Pin), harness.PrivateDir(t)
	b := harness.StartBridge(t, pin, address, memory, "--register", "--token", w.At.Token)
	pin.Await(t, "the bridge is ready", func() bool { return len(pin.Faces) > 0 })
	w.Stop()
	old, _ := harness.TapPins(t, alice, bob)
	pin.Take(old)
	b.Said.Await(t, 1, "the gateway is unavailable")
	other, _ := harness.TapPins(t, again, bob)
	pin.Change(func() {
		pin.Exchange(again.Pin)
		pin.Hold(other)
		pin.Announce()
	})
	b.Said.Await(t, 1, "was wiped and has a new id")
	w = start()
	pin.AwaitEmpty(t)
	checkStored(t, w, again.Pin, other)
	pin.Check(t, 2, 2)
	names, err := os.ReadDir(memory)
	if err != nil || len(names) != 2 {
		t.Errorf("the phone remembers %v, %v; want two pins", names, err)
	}
	b.Stop(t)
}

// TestBridgeFace: a friendship changes what the pin shows. A pin that does not take it still gets its records delivered.
func TestBridgeFace(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	pin := linktest.NewPin(t, alice.Pin)
	b := harness.StartBridge(t, pin, w.At.Gateway, harness.PrivateDir(t))
	pin.Await(t, "the pin shows no friend, and the goal of the day", func() bool {
		return len(pin.Faces) > 0 && pin.Faces[0].GetFriends() == 0 && pin.Faces[0].GetStepGoal() == 10_000
	})
	own, peers := harness.TapPins(t, alice, bob)
	if _, err := w.Deliver(t.Context(), bob.Pin, own, peers); err != nil { // by the other phone
		t.Fatal(err)
	}
	pin.Await(t, "the pin shows a friend", func() bool {
		f := pin.Faces[len(pin.Faces)-1]
		return f.GetFriends() == 1 && f.GetNextBackgroundFriends() == 4 && f.GetNextMedal() == pinv1.Medal_MEDAL_BRONZE
	})

	pin.Change(func() {
		pin.Bend = func(p *linktest.Pin, m *pinv1.ToPin) bool {
			if m.HasSetFace() {
				p.Fault(m.GetRequest(), pinv1.Fault_FAULT_MALFORMED)
			}
			return m.HasSetFace()
		}
	})
	now := harness.SlotOfToday()
	pin.Take(alice.Pin.Count(now, []uint16{4000}))
	b.Said.Await(t, 1, "rejected the face")
	pin.Take(alice.Pin.Count(now, []uint16{4001}))
	b.Said.Await(t, 2, "rejected the face")
	pin.AwaitEmpty(t)
	pin.Look(func() {
		last := pin.Faces[len(pin.Faces)-1]
		if ago := time.Since(time.Unix(int64(last.GetDay())*24*60*60, 0)); last.GetSteps() != 4001 || ago.Abs() > 48*time.Hour {
			t.Errorf("the last face is %v, want 4001 steps of today", last)
		}
	})
	pin.Check(t, 1, 1)
}

// TestBridgePinAway: the pin goes while the bridge waits for the gateway, and comes back.
func TestBridgePinAway(t *testing.T) {
	t.Parallel()
	address, start := harness.Restartable(t)
	w := start() // which makes the operator's token
	w.Stop()
	alice := harness.NewPerson(1)
	pin := linktest.NewPin(t, alice.Pin)
	b := harness.StartBridge(t, pin, address, t.TempDir(), "--register", "--token", w.At.Token)
	b.Said.Await(t, 1, "the gateway is unavailable")
	pin.HangUp()
	pin.Await(t, "the pin is connected to again", func() bool { return pin.Links == 2 })
	start()
	pin.Await(t, "the pin is paired", func() bool { return pin.Asked == 1 && len(pin.Fetches) > 0 })
	b.Stop(t)
}

// TestBridgeRefused: what no trying again helps ends the bridge with a reason, and is no endless asking for the button.
func TestBridgeRefused(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	alice, bob, stranger := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, bob)
	w.Register(t, alice)
	if err := bob.Session.ReportLost(t.Context(), bob.Pin.ID()); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	unreadable := harness.PrivateDir(t)
	if err := os.Mkdir(filepath.Join(unreadable, alice.Pin.ID().String()+".db"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		person *harness.Person
		memory string
		asked  int
		want   string
	}{
		"reported lost":                   {bob, harness.PrivateDir(t), 0, "RETIRED_PIN"},
		"not registered":                  {stranger, harness.PrivateDir(t), 0, "UNKNOWN_PIN"},
		"a memory that is a file":         {alice, file, 0, "not a directory"},
		"a memory that cannot be read":    {alice, unreadable, 0, "a directory: a secret file must be a regular file"},
		"a memory that cannot be written": {alice, "/proc", 0, "/proc"},
		"a memory that cannot be made":    {alice, "/proc/pinfold", 0, "/proc/pinfold"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pin := linktest.NewPin(t, tt.person.Pin)
			b := harness.StartBridge(t, pin, w.At.Gateway, tt.memory)
			if code := b.Wait(t); code != cmdutil.ExitFailed {
				t.Errorf("exit code %d, want %d", code, cmdutil.ExitFailed)
			}
			if text := b.Said.Text(); !strings.Contains(text, "pinfold: ") || !strings.Contains(text, tt.want) {
				t.Errorf("said %q, want %q", text, tt.want)
			}
			pin.Check(t, tt.asked, 1)
			pin.Look(func() {
				if want := tt.want == "RETIRED_PIN"; pin.Retired != want {
					t.Errorf("the pin says that it is retired: %v, want %v", pin.Retired, want)
				}
			})
		})
	}
}

func TestBridgeUsage(t *testing.T) {
	for name, tt := range map[string]struct {
		args []string
		want string
	}{
		"no pin":    {[]string{}, "--pin"},
		"no socket": {[]string{"--pin", "tcp:1"}, "--pin=tcp:1: want unix:PATH"},
		"no path":   {[]string{"--pin", "unix:"}, "--pin=unix:: want unix:PATH"},
		"long path": {[]string{"--pin", "unix:" + strings.Repeat("p", 108)}, "the path has 108 bytes: want at most 107"},
	} {
		t.Run(name, func(t *testing.T) {
			code, _, stderr := harness.Run(t, append([]string{"bridge"}, tt.args...)...)
			if code != cmdutil.ExitUsage || !strings.Contains(stderr, tt.want) {
				t.Errorf("exit code %d and %q, want code %d and %q", code, stderr, cmdutil.ExitUsage, tt.want)
			}
		})
	}
}
