// Package linktest provides a fake hardware pin for testing code that uses the phone link.
//
// [NewPin] starts a [Pin], and [Pin.Dial] connects to it. The package also has two general test helpers. [Seen] is a lock that lets a test
// wait for a condition on shared state. [Said] is a writer that lets a test wait for output.
package linktest

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/client/link"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// Pin is a fake pin that serves the protocol in proto/pinfold/pin/v1/pin.proto, except for the Wipe and ChooseBackground requests. Like a
// real pin, it serves one connection at a time.
//
// The embedded [Seen] is a lock that guards the pin's fields. To hold the lock, pass a callback to [Seen.Look] or [Seen.Change]. Access the
// fields only while holding it. A method's comment states if the caller must hold the lock. The pin calls the functions in its Bend and
// Passes fields with the lock already held.
type Pin struct {
	Seen
	Path string // path of the Unix socket on which the pin listens

	Key     *client.Pin        // software pin that supplies the id and signs proofs
	Held    []*pinv1.Statement // stored statements that no phone has acknowledged yet
	Clock   bool               // whether a phone has set the clock since the pin last started
	Presses int                // number of upcoming button prompts to confirm automatically; -1 confirms all
	// Old, if true, simulates older firmware. The pin then sends no confirmation digits and rejects MayDrop and Retire requests. It also
	// shows a new button prompt for every Prove request, even for a repeated challenge.
	Old bool
	// Bend, if not nil, can override the pin's response to each request.
	Bend Bend
	// Passes, if not nil, is a filter that simulates a broken connection. It is called for each message in either direction. If it returns
	// false, the pin discards the message and closes the connection. A discarded request has no effect, and a discarded response never
	// reaches the phone.
	Passes func(proto.Message) bool

	Waits   client.Challenge // challenge that is waiting for a button press; zero if there is none
	MayDrop []uint32         // record numbers of the stored statements that a phone marked as droppable
	Retired bool             // whether the pin has received Retire, and no SetFace since then

	Links   int              // number of connections accepted
	Hellos  int              // number of Hello requests received
	Asked   int              // number of button prompts shown
	Fetches []*pinv1.Fetch   // Fetch requests received, in order
	Acked   []uint32         // record numbers from all Acknowledge requests received
	Times   []*pinv1.SetTime // SetTime requests received, in order
	Faces   []*pinv1.SetFace // SetFace requests received, in order

	Picture      []byte // stored picture, or nil; see [WithPictures]
	PictureBytes int    // total length of the data in all PutPicture requests received

	pictureFormat uint32
	transfer      transfer

	memory *bufconn.Listener // replaces the socket if not nil

	conn    net.Conn // nil = no phone is there
	last    uint32   // record
	request uint32   // that waits for the button
	proved  client.Challenge
	proof   *pinv1.Proof // of that challenge
}

// Bend is a hook that overrides how a fake [Pin] responds to a request. The hook returns true if it has handled the request, or false to
// let the pin respond normally. It runs with the pin's lock held, so it can access the pin's fields and call methods such as [Pin.Say].
type Bend func(*Pin, *pinv1.ToPin) bool

// NewPin starts a fake pin that signs with key and listens on a Unix socket until the test ends. By default, the pin confirms every button
// prompt automatically. The prepare functions, such as [InMemory] and [Holding], configure the pin before it starts.
func NewPin(t testing.TB, key *client.Pin, prepare ...func(*Pin)) *Pin {
	t.Helper()
	dir, err := os.MkdirTemp("", "pin") // the path of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	pin := &Pin{Path: filepath.Join(dir, "phone"), Key: key, Presses: -1}
	for _, f := range prepare {
		f(pin)
	}
	var listener net.Listener = pin.memory
	if pin.memory == nil {
		if listener, err = net.Listen("unix", pin.Path); err != nil {
			t.Fatal(err)
		}
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			pin.Change(func() { pin.conn = conn; pin.Links++ })
			pin.serve(conn)
			pin.Change(func() { pin.conn = nil })
		}
	}()
	t.Cleanup(func() {
		_ = listener.Close()
		pin.HangUp()
		<-done
		_ = os.RemoveAll(dir)
	})
	return pin
}

// InMemory is a [NewPin] option that replaces the Unix socket with an in-memory listener, so that the pin can run under testing/synctest.
// Use [Pin.Dial] to connect.
func InMemory(p *Pin) { p.memory = bufconn.Listen(1 << 16) }

// Dial connects to the pin.
func (p *Pin) Dial(ctx context.Context) (net.Conn, error) {
	if p.memory != nil {
		return p.memory.DialContext(ctx)
	}
	return (&net.Dialer{}).DialContext(ctx, "unix", p.Path)
}

// NeverPressed is a [NewPin] option that turns off automatic button presses. The test must call [Pin.Press] itself.
func NeverPressed(p *Pin) { p.Presses = 0 }

// Holding returns a [NewPin] option that stores the statements on the pin before it starts.
func Holding(statements ...client.Signed) func(*Pin) {
	return func(p *Pin) { p.Hold(statements...) }
}

// Bent returns a [NewPin] option that sets the pin's [Bend] hook to b. The hook can override the pin's response to each request.
func Bent(b Bend) func(*Pin) {
	return func(p *Pin) { p.Bend = b }
}

// HangUp closes the current connection to the phone, if there is one. HangUp takes the pin's lock. If the lock is already held, as in a
// [Seen.Change] callback, use [Pin.Cut] instead.
func (p *Pin) HangUp() { p.Change(p.Cut) }

// Cut closes the current connection to the phone, if there is one. The caller must hold the pin's lock (see [Seen.Change]). Without the
// lock, use [Pin.HangUp] instead.
func (p *Pin) Cut() {
	if p.conn != nil {
		_ = p.conn.Close()
		p.conn = nil
	}
}

func (p *Pin) serve(conn net.Conn) {
	defer conn.Close()
	in := link.NewReader(conn, link.MaxMessage)
	for {
		payload, err := in.Next()
		if err != nil {
			return
		}
		m := &pinv1.ToPin{}
		if proto.Unmarshal(payload, m) != nil {
			return
		}
		p.Change(func() { p.receive(m) })
	}
}

// Say sends a message to the connected phone, if there is one. The caller must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Say(b pinv1.FromPin_builder) {
	m := b.Build()
	if p.conn != nil && p.Passes != nil && !p.Passes(m) {
		p.Cut()
	}
	raw, err := proto.Marshal(m)
	if err != nil {
		panic(err)
	}
	p.SayBytes(link.AppendFrame(nil, raw))
}

// SayBytes sends raw bytes to the connected phone, if there is one, without framing them. The caller must hold the pin's lock (see
// [Seen.Change]).
func (p *Pin) SayBytes(raw []byte) {
	if p.conn != nil {
		_, _ = p.conn.Write(raw) // a phone that is gone says so when it is read from
	}
}

// Info returns the pin's current status message. The caller must hold the pin's lock (see [Seen.Look] and [Seen.Change]).
func (p *Pin) Info() *pinv1.Info {
	id, key := p.Key.ID(), p.Key.Key()
	return pinv1.Info_builder{
		Pin: id[:], PublicKey: key[:], ClockSet: p.Clock, Records: uint32(len(p.Held)), MayDrop: uint32(len(p.MayDrop)), Firmware: "soft",
		PictureFormat: p.pictureFormat,
	}.Build()
}

// Announce sends the pin's status to the phone as an unsolicited message. The caller must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Announce() { p.Say(pinv1.FromPin_builder{Info: p.Info()}) }

// Fault sends the error code f in response to the request with the given number. The caller must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Fault(request uint32, f pinv1.Fault) {
	p.Say(pinv1.FromPin_builder{Request: request, Error: pinv1.Error_builder{Fault: f}.Build()})
}

func (p *Pin) receive(m *pinv1.ToPin) {
	if p.conn == nil { // what was on its way when the link ended
		return
	}
	if p.Passes != nil && !p.Passes(m) {
		p.Cut()
		return
	}
	switch {
	case m.HasHello():
		p.Hellos++
	case m.HasFetch():
		p.Fetches = append(p.Fetches, m.GetFetch())
	case m.HasAcknowledge():
		p.Acked = append(p.Acked, m.GetAcknowledge().GetRecords()...)
	case m.HasSetTime():
		p.Times = append(p.Times, m.GetSetTime())
	case m.HasSetFace():
		p.Faces = append(p.Faces, m.GetSetFace())
	case m.HasPutPicture():
		p.PictureBytes += len(m.GetPutPicture().GetData())
	}
	if p.Bend == nil || !p.Bend(p, m) {
		p.answer(m)
	}
}

func (p *Pin) answer(m *pinv1.ToPin) {
	switch {
	case m.HasFetch():
		p.give(m.GetRequest(), m.GetFetch())
		return
	case m.HasProve():
		p.ask(m.GetRequest(), m.GetProve().GetChallenge())
		return
	case m.HasPutPicture() && p.pictureFormat > 0:
		p.putPicture(m.GetRequest(), m.GetPutPicture())
		return
	case m.HasAcknowledge():
		acknowledged := m.GetAcknowledge().GetRecords()
		p.Held = slices.DeleteFunc(p.Held, func(s *pinv1.Statement) bool { return slices.Contains(acknowledged, s.GetRecord()) })
		p.MayDrop = slices.DeleteFunc(p.MayDrop, func(r uint32) bool { return slices.Contains(acknowledged, r) })
	case m.HasMayDrop() && !p.Old:
		for _, s := range p.Held {
			if r := s.GetRecord(); slices.Contains(m.GetMayDrop().GetRecords(), r) && !slices.Contains(p.MayDrop, r) {
				p.MayDrop = append(p.MayDrop, r)
			}
		}
	case m.HasSetTime():
		p.Clock = true
	case m.HasSetFace():
		p.Retired = false
		if !m.GetSetFace().GetKeepPicture() {
			p.Picture, p.transfer = nil, transfer{}
		}
	case m.HasRetire() && !p.Old:
		p.Retired = true
	case m.HasHello():
	default:
		p.Fault(m.GetRequest(), pinv1.Fault_FAULT_MALFORMED)
		return
	}
	p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Info: p.Info()})
}

// give answers a Fetch.
func (p *Pin) give(request uint32, f *pinv1.Fetch) {
	var list []*pinv1.Statement
	for _, s := range p.Held {
		if s.GetRecord() > f.GetAfter() && len(list) < int(min(max(f.GetMax(), 1), link.MaxFetch)) {
			list = append(list, proto.CloneOf(s))
		}
	}
	for i, s := range list {
		s.SetMore(i < len(list)-1)
		p.Say(pinv1.FromPin_builder{Request: request, Statement: s})
	}
	if len(list) == 0 {
		p.Say(pinv1.FromPin_builder{Request: request, Empty: &pinv1.Empty{}})
	}
}

// ask answers a Prove: it shows a prompt, takes over the one that waits with the same challenge, or gives the proof again for
// which the button was pressed last.
func (p *Pin) ask(request uint32, raw []byte) {
	if len(raw) != len(p.Waits) || client.Challenge(raw) == (client.Challenge{}) {
		p.Fault(request, pinv1.Fault_FAULT_MALFORMED)
		return
	}
	challenge := client.Challenge(raw)
	if challenge == p.proved && !p.Old {
		p.Say(pinv1.FromPin_builder{Request: request, Proof: p.proof})
		return
	}
	again := challenge == p.Waits && !p.Old
	if p.Waits != (client.Challenge{}) && !again {
		p.Fault(p.request, pinv1.Fault_FAULT_REPLACED)
	}
	if !again {
		p.Asked++
	}
	p.Waits, p.request = challenge, request
	digits := client.Digits(challenge)
	if p.Old {
		digits = ""
	}
	p.Say(pinv1.FromPin_builder{Request: request, PressButton: pinv1.PressButton_builder{Digits: digits}.Build()})
	if p.Presses != 0 {
		p.Presses--
		p.Press()
	}
}

// Press simulates a button press: the pin signs the pending challenge and sends the proof. Press does nothing if no challenge is pending.
// The caller must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Press() {
	if p.Waits == (client.Challenge{}) {
		return
	}
	proof := p.Key.Prove(p.Waits, client.Now())
	p.proved, p.Waits = p.Waits, client.Challenge{}
	p.proof = pinv1.Proof_builder{Statement: proof.Statement, Signature: proof.Signature[:]}.Build()
	p.Say(pinv1.FromPin_builder{Request: p.request, Proof: p.proof})
}

// NotPressed simulates a button prompt that times out: the pending Prove request fails with FAULT_NOT_PRESSED. The caller must hold the
// pin's lock (see [Seen.Change]).
func (p *Pin) NotPressed() {
	p.Waits = client.Challenge{}
	p.Fault(p.request, pinv1.Fault_FAULT_NOT_PRESSED)
}

// Replace simulates a Prove request from a second phone. The given challenge replaces the one that is waiting for a button press. The
// pending Prove request fails with FAULT_REPLACED. The caller must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Replace(challenge client.Challenge) {
	p.Waits = challenge
	p.Fault(p.request, pinv1.Fault_FAULT_REPLACED)
}

// Restart simulates a reboot during which the connection stays open. The pin keeps its key, statements and picture. It clears its clock,
// its MayDrop list, any pending challenge or partial picture, and its last proof. The pin then sends its status to the phone. The caller
// must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Restart() {
	p.transfer = transfer{}
	p.Clock, p.MayDrop, p.Waits, p.proved = false, nil, client.Challenge{}, client.Challenge{}
	p.Announce()
}

// Exchange simulates swapping the pin for a different one. The new pin signs with key and has no stored statements. The phone is not
// notified. The caller must hold the pin's lock (see [Seen.Change]).
func (p *Pin) Exchange(key *client.Pin) {
	p.Picture, p.transfer = nil, transfer{}
	p.Key, p.Held, p.last, p.MayDrop, p.Waits, p.proved = key, nil, 0, nil, client.Challenge{}, client.Challenge{}
}

// Prove responds to the Prove request m with a proof that consists of the given statement and signature, which need not be valid. It sends
// a button prompt first, but does not wait for a press. The caller must hold the pin's lock, which is already held in a [Bend] hook.
func (p *Pin) Prove(m *pinv1.ToPin, statement, signature []byte) {
	p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), PressButton: &pinv1.PressButton{}})
	p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Proof: pinv1.Proof_builder{Statement: statement, Signature: signature}.Build()})
}

// Hold stores statements on the pin until a phone acknowledges them. Unlike [Pin.Take], it does not notify the phone. The caller must hold
// the pin's lock (see [Seen.Change]).
func (p *Pin) Hold(statements ...client.Signed) {
	for _, s := range statements {
		p.last++
		p.Held = append(p.Held, pinv1.Statement_builder{Record: p.last, Statement: s.Statement, Signature: s.Signature[:]}.Build())
	}
}

// Take stores statements on the pin and notifies the phone with an unsolicited status message. Take acquires the pin's lock, so calling it
// from a [Seen.Change] callback deadlocks.
func (p *Pin) Take(statements ...client.Signed) {
	p.Change(func() {
		p.Hold(statements...)
		p.Announce()
	})
}

// Check marks the test as failed unless p.Asked equals asked and p.Links equals links. These fields count the button prompts shown and the
// connections accepted. Check takes the pin's lock, so calling it from a [Seen.Change] callback deadlocks.
func (p *Pin) Check(t testing.TB, asked, links int) {
	t.Helper()
	p.Look(func() {
		if p.Asked != asked || p.Links != links {
			t.Errorf("%d presses were asked for over %d links, want %d and %d", p.Asked, p.Links, asked, links)
		}
	})
}

// AwaitEmpty waits until a phone has acknowledged every statement stored on the pin. It fails the test if that takes more than two minutes
// ([Patience]). AwaitEmpty takes the pin's lock, so calling it from a [Seen.Change] callback deadlocks.
func (p *Pin) AwaitEmpty(t testing.TB) {
	t.Helper()
	p.Await(t, "every record is acknowledged", func() bool { return len(p.Held) == 0 })
}
