// Package linktest has a pin in software at its end of the phone link, for tests of what speaks to one.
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

// Pin is a pin in software, which answers as proto/pinfold/pin/v1/pin.proto says, but that it can neither be wiped nor choose a
// background. It serves one connection at a time, as a real one does. Its fields may be used within Look and Change, and so may
// the methods that say so.
type Pin struct {
	Seen
	Path string // of its socket

	Key     *client.Pin
	Held    []*pinv1.Statement
	Clock   bool // it was set since the pin was started
	Presses int  // the button is pressed so many times as soon as the pin asks for it; -1 = each time
	Old     bool // its firmware names no digits, knows neither MayDrop nor Retire, and begins anew with each Prove
	Bend    Bend
	// Passes is asked of each message, either way. False ends the link in its place: what the phone asked is not done, and
	// what the pin answers does not arrive.
	Passes func(proto.Message) bool

	Waits   client.Challenge // that the pin shows, and waits with for its button; none = it does not
	MayDrop []uint32         // of the records held, those that a phone said may be dropped
	Retired bool             // a phone said so, and has brought no face since

	Links   int // connections that there were
	Hellos  int
	Asked   int // prompts that the pin has shown
	Fetches []*pinv1.Fetch
	Acked   []uint32
	Times   []*pinv1.SetTime
	Faces   []*pinv1.SetFace

	memory *bufconn.Listener // replaces the socket if not nil

	conn    net.Conn // nil = no phone is there
	last    uint32   // record
	request uint32   // that waits for the button
	proved  client.Challenge
	proof   *pinv1.Proof // of that challenge
}

// Bend answers in place of the pin, unless it returns false.
type Bend func(*Pin, *pinv1.ToPin) bool

// NewPin returns a running pin with that key, whose button is pressed whenever it asks for it. It ends with the test.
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

// InMemory prepares a pin that has no socket, so that it can run under testing/synctest. Use [Pin.Dial] to connect.
func InMemory(p *Pin) { p.memory = bufconn.Listen(1 << 16) }

// Dial connects to the pin.
func (p *Pin) Dial(ctx context.Context) (net.Conn, error) {
	if p.memory != nil {
		return p.memory.DialContext(ctx)
	}
	return (&net.Dialer{}).DialContext(ctx, "unix", p.Path)
}

// NeverPressed prepares a pin whose button nobody presses but the test.
func NeverPressed(p *Pin) { p.Presses = 0 }

// Holding prepares a pin that holds statements.
func Holding(statements ...client.Signed) func(*Pin) {
	return func(p *Pin) { p.Hold(statements...) }
}

// Bent prepares a pin that does not answer as a pin does.
func Bent(b Bend) func(*Pin) {
	return func(p *Pin) { p.Bend = b }
}

// HangUp ends the link.
func (p *Pin) HangUp() { p.Change(p.Cut) }

// Cut ends the link, within Change.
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

// Say sends a message. It is called within Change, as is all that follows down to Hold.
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

// SayBytes sends any bytes.
func (p *Pin) SayBytes(raw []byte) {
	if p.conn != nil {
		_, _ = p.conn.Write(raw) // a phone that is gone says so when it is read from
	}
}

// Info returns the state of the pin.
func (p *Pin) Info() *pinv1.Info {
	id, key := p.Key.ID(), p.Key.Key()
	return pinv1.Info_builder{
		Pin: id[:], PublicKey: key[:], ClockSet: p.Clock, Records: uint32(len(p.Held)), MayDrop: uint32(len(p.MayDrop)), Firmware: "soft",
	}.Build()
}

// Announce says the state of the pin unasked.
func (p *Pin) Announce() { p.Say(pinv1.FromPin_builder{Info: p.Info()}) }

// Fault answers a request with a fault.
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

// Press presses the button, and gives the proof that the pin waits with. A pin that shows no prompt takes no notice.
func (p *Pin) Press() {
	if p.Waits == (client.Challenge{}) {
		return
	}
	proof := p.Key.Prove(p.Waits, client.Now())
	p.proved, p.Waits = p.Waits, client.Challenge{}
	p.proof = pinv1.Proof_builder{Statement: proof.Statement, Signature: proof.Signature[:]}.Build()
	p.Say(pinv1.FromPin_builder{Request: p.request, Proof: p.proof})
}

// NotPressed ends the prompt that the pin shows, as a minute without a press does.
func (p *Pin) NotPressed() {
	p.Waits = client.Challenge{}
	p.Fault(p.request, pinv1.Fault_FAULT_NOT_PRESSED)
}

// Replace lets another phone's challenge take the place of the one that the pin waits with.
func (p *Pin) Replace(challenge client.Challenge) {
	p.Waits = challenge
	p.Fault(p.request, pinv1.Fault_FAULT_REPLACED)
}

// Restart starts the pin again behind a link that stays. It forgets all but its key and what it holds.
func (p *Pin) Restart() {
	p.Clock, p.MayDrop, p.Waits, p.proved = false, nil, client.Challenge{}, client.Challenge{}
	p.Announce()
}

// Exchange puts another pin in the place of this one. It holds nothing, and says nothing of it.
func (p *Pin) Exchange(key *client.Pin) {
	p.Key, p.Held, p.last, p.MayDrop, p.Waits, p.proved = key, nil, 0, nil, client.Challenge{}, client.Challenge{}
}

// Prove answers a Prove at once, with any bytes.
func (p *Pin) Prove(m *pinv1.ToPin, statement, signature []byte) {
	p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), PressButton: &pinv1.PressButton{}})
	p.Say(pinv1.FromPin_builder{Request: m.GetRequest(), Proof: pinv1.Proof_builder{Statement: statement, Signature: signature}.Build()})
}

// Hold keeps statements until they are acknowledged, and says nothing of them.
func (p *Pin) Hold(statements ...client.Signed) {
	for _, s := range statements {
		p.last++
		p.Held = append(p.Held, pinv1.Statement_builder{Record: p.last, Statement: s.Statement, Signature: s.Signature[:]}.Build())
	}
}

// Take does so and says it. It is called outside Change, as is what follows.
func (p *Pin) Take(statements ...client.Signed) {
	p.Change(func() {
		p.Hold(statements...)
		p.Announce()
	})
}

// Check checks how many prompts the pin has shown, and the number of links.
func (p *Pin) Check(t testing.TB, asked, links int) {
	t.Helper()
	p.Look(func() {
		if p.Asked != asked || p.Links != links {
			t.Errorf("%d presses were asked for over %d links, want %d and %d", p.Asked, p.Links, asked, links)
		}
	})
}

// AwaitEmpty waits until every record was acknowledged.
func (p *Pin) AwaitEmpty(t testing.TB) {
	t.Helper()
	p.Await(t, "every record is acknowledged", func() bool { return len(p.Held) == 0 })
}
