package link

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

const (
	// answerTimeout is how long a pin may take for the next part of an answer. It does so within a few rounds of 10 ms.
	answerTimeout = 5 * time.Second
	// pressTimeout is longer than a pin waits for its button (firmware/core/phone.h).
	pressTimeout = 70 * time.Second
	// MaxFetch is the maximum number of statements that one call to [Phone.Fetch], [Phone.Acknowledge] or [Phone.MayDrop] can handle.
	MaxFetch = 32
)

// ErrClosed means that the connection to the pin is closed.
var ErrClosed = errors.New("the connection to the pin is closed")

// ErrTooLarge means that a request was not sent because it exceeds [MaxMessage] bytes. The connection remains usable.
var ErrTooLarge = errors.New("pin: the message is too large")

// FaultError is an error response from a pin. Its Fault field holds the pin's error code.
type FaultError struct{ Fault pinv1.Fault }

// Error returns a description of the pin's error code.
func (e *FaultError) Error() string {
	if e.Fault == pinv1.Fault_FAULT_NOT_PRESSED {
		return "pin: the button was not pressed within a minute"
	}
	return "pin: " + e.Fault.String()
}

// IsFault reports whether err is or wraps a [*FaultError] with the given error code.
func IsFault(err error, fault pinv1.Fault) bool {
	f, ok := errors.AsType[*FaultError](err)
	return ok && f.Fault == fault
}

// Phone is the phone's end of a connection to a pin. It is safe for concurrent use. However, only one [Phone.Fetch] may run at a time,
// because the pin abandons a Fetch when it receives another.
//
// A request fails with a [*FaultError] if the pin rejects it. If the connection is closed, the request fails with an error that wraps
// [ErrClosed]. If the pin does not respond within 5 s, the request fails with an error that wraps [context.DeadlineExceeded]. The timeout
// for a button press is 70 s.
type Phone struct {
	conn      net.Conn
	announced chan *pinv1.Info
	ended     chan struct{}
	writing   chan struct{} // holds one while a request is written; not mu, for a pin may take none before its answers are taken

	mu      sync.Mutex
	last    uint32 // request
	waiting map[uint32]chan *pinv1.FromPin

	deliveries int           // Fetch and Acknowledge requests in flight, guarded by mu
	delivered  chan struct{} // closed when deliveries drops to 0
}

// NewPhone returns a Phone that takes ownership of conn and starts reading from it. Call [Phone.Close] to close the connection.
//
// The Phone matches responses to requests by number. The pin may still send responses that were meant for a previous connection. The
// numbers start at a random value, so that such a response does not match a new request.
func NewPhone(conn net.Conn) *Phone {
	p := &Phone{
		conn: conn, announced: make(chan *pinv1.Info, 1), ended: make(chan struct{}), last: rand.Uint32(),
		writing: make(chan struct{}, 1), waiting: map[uint32]chan *pinv1.FromPin{},
	}
	go p.read()
	return p
}

// Close closes the connection and waits for the goroutine that reads from it to exit.
func (p *Phone) Close() error {
	err := p.conn.Close()
	<-p.ended
	return err
}

// Ended returns a channel that is closed when the connection to the pin has ended.
func (p *Phone) Ended() <-chan struct{} { return p.ended }

// Announced returns a channel that receives the pin's unsolicited status messages. The pin sends one when it starts, stores a new statement
// or approves a phone. The channel buffers only the latest message.
func (p *Phone) Announced() <-chan *pinv1.Info { return p.announced }

func (p *Phone) read() {
	defer close(p.ended)
	in := NewReader(p.conn, MaxMessage)
	for {
		payload, err := in.Next()
		if err != nil {
			return
		}
		m := &pinv1.FromPin{}
		if proto.Unmarshal(payload, m) != nil {
			continue // the request that it was for times out
		}
		p.dispatch(m)
	}
}

func (p *Phone) dispatch(m *pinv1.FromPin) {
	if m.GetRequest() == 0 {
		if !m.HasInfo() {
			return
		}
		select {
		case <-p.announced:
		default:
		}
		p.announced <- m.GetInfo() // only this goroutine sends
		return
	}
	p.mu.Lock()
	answers := p.waiting[m.GetRequest()]
	p.mu.Unlock()
	if answers == nil {
		return // nobody waits any more
	}
	select {
	case answers <- m:
	default: // more than any answer has
	}
}

// call is one request and its answers.
type call struct {
	phone   *Phone
	request uint32
	answers chan *pinv1.FromPin
}

// ask sends a request.
func (p *Phone) ask(ctx context.Context, b pinv1.ToPin_builder) (*call, error) {
	c := p.begin()
	b.Request = c.request
	raw, err := proto.Marshal(b.Build())
	if err == nil && len(raw) > MaxMessage {
		err = fmt.Errorf("%w: %d bytes: want %d at most", ErrTooLarge, len(raw), MaxMessage)
	}
	if err == nil {
		err = p.write(ctx, AppendFrame(nil, raw))
	}
	if err != nil {
		c.end()
		return nil, err
	}
	return c, nil
}

// begin makes a call with a request number of its own.
func (p *Phone) begin() *call {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last++
	if p.last == 0 {
		p.last = 1 // 0 is what the pin says unasked
	}
	c := &call{phone: p, request: p.last, answers: make(chan *pinv1.FromPin, MaxFetch+2)}
	p.waiting[c.request] = c.answers
	return c
}

// write sends a frame. Where the pin takes only a part of it, it drops that when the next begins.
func (p *Phone) write(ctx context.Context, frame []byte) error {
	select {
	case p.writing <- struct{}{}:
		defer func() { <-p.writing }()
	case <-ctx.Done():
		return fmt.Errorf("pin: send request: %w", ctx.Err())
	}
	deadline := time.Now().Add(answerTimeout)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}
	_ = p.conn.SetWriteDeadline(deadline) // a closed connection says so when it is written to
	_, err := p.conn.Write(frame)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("pin: send request: %w", context.DeadlineExceeded)
	case err != nil:
		return fmt.Errorf("%w: %w", ErrClosed, err)
	}
	return nil
}

func (c *call) end() {
	c.phone.mu.Lock()
	defer c.phone.mu.Unlock()
	delete(c.phone.waiting, c.request)
}

// next returns the next part of the answer.
func (c *call) next(ctx context.Context, within time.Duration) (*pinv1.FromPin, error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	select {
	case m := <-c.answers:
		return answered(m)
	case <-c.phone.ended:
		select {
		case m := <-c.answers: // it came before the end
			return answered(m)
		default:
			return nil, ErrClosed
		}
	case <-ctx.Done():
		return nil, fmt.Errorf("pin: no response: %w", ctx.Err())
	}
}

func answered(m *pinv1.FromPin) (*pinv1.FromPin, error) {
	if m.HasError() {
		return nil, &FaultError{m.GetError().GetFault()}
	}
	return m, nil
}

// info asks what is answered with Info.
func (p *Phone) info(ctx context.Context, b pinv1.ToPin_builder) (*pinv1.Info, error) {
	c, err := p.ask(ctx, b)
	if err != nil {
		return nil, err
	}
	defer c.end()
	m, err := c.next(ctx, answerTimeout)
	if err != nil {
		return nil, err
	}
	if !m.HasInfo() {
		return nil, unexpected(m, "Info")
	}
	return m.GetInfo(), nil
}

func unexpected(m *pinv1.FromPin, want string) error {
	return fmt.Errorf("pin: unexpected response %v, want %s", m.WhichMessage(), want)
}

// Hello requests the pin's status, which includes its id, its public key and the number of statements that it stores.
func (p *Phone) Hello(ctx context.Context) (*pinv1.Info, error) {
	return p.info(ctx, pinv1.ToPin_builder{Hello: &pinv1.Hello{}})
}

// SetTime sets the pin's clock and time zone, and returns the pin's status.
func (p *Phone) SetTime(ctx context.Context, t *pinv1.SetTime) (*pinv1.Info, error) {
	return p.info(ctx, pinv1.ToPin_builder{SetTime: t})
}

// TimeOf converts t into a request for [Phone.SetTime]. The request contains the time and its UTC offset. It does not tell the pin about
// the next change of offset, such as the start of daylight saving time.
func TimeOf(t time.Time) *pinv1.SetTime {
	_, seconds := t.Zone()
	return pinv1.SetTime_builder{TimeMs: t.UnixMilli(), OffsetQuarters: int32(seconds / (15 * 60))}.Build()
}

// Fetch returns statements that are stored on the pin, oldest first. The pin gives each statement a record number. Fetch returns only
// statements whose number is greater than the "after" argument. Pass 0 to start at the oldest statement, or the last number received to get
// the next batch.
//
// Fetch returns at most max statements, and never more than [MaxFetch]. The pin treats a max of 0 as 1. An empty result is not an error.
func (p *Phone) Fetch(ctx context.Context, max, after uint32) ([]*pinv1.Statement, error) {
	defer p.pausePicture()()
	c, err := p.ask(ctx, pinv1.ToPin_builder{Fetch: pinv1.Fetch_builder{Max: max, After: after}.Build()})
	if err != nil {
		return nil, err
	}
	defer c.end()
	var list []*pinv1.Statement
	for {
		m, err := c.next(ctx, answerTimeout)
		switch {
		case err != nil:
			return nil, err
		case m.HasEmpty():
			return list, nil
		case !m.HasStatement():
			return nil, unexpected(m, "Statement")
		case len(list) == MaxFetch:
			return nil, fmt.Errorf("pin: more than %d statements in one response", MaxFetch)
		}
		list = append(list, m.GetStatement())
		if !m.GetStatement().GetMore() {
			return list, nil
		}
	}
}

// Acknowledge deletes statements from the pin and returns the pin's status. It takes at most [MaxFetch] record numbers, which come from the
// results of [Phone.Fetch]. Acknowledge a statement only after a gateway has stored or permanently refused it. The pin cannot check this,
// so a statement that is acknowledged too early is lost.
func (p *Phone) Acknowledge(ctx context.Context, records ...uint32) (*pinv1.Info, error) {
	defer p.pausePicture()()
	return p.info(ctx, pinv1.ToPin_builder{Acknowledge: pinv1.Acknowledge_builder{Records: records}.Build()})
}

// MayDrop tells the pin which statements to delete first if its storage fills up, and returns the pin's status. It takes at most [MaxFetch]
// record numbers, which come from the results of [Phone.Fetch]. Use it for statements that the gateway has refused but may still accept on
// a retry.
func (p *Phone) MayDrop(ctx context.Context, records ...uint32) (*pinv1.Info, error) {
	return p.info(ctx, pinv1.ToPin_builder{MayDrop: pinv1.MayDrop_builder{Records: records}.Build()})
}

// pressed sends what needs a press of the button, calls waiting when the pin waits for it, and returns what follows. Where
// the button was pressed before, that follows at once.
func (p *Phone) pressed(ctx context.Context, b pinv1.ToPin_builder, waiting func(*pinv1.PressButton) error) (*pinv1.FromPin, error) {
	c, err := p.ask(ctx, b)
	if err != nil {
		return nil, err
	}
	defer c.end()
	m, err := c.next(ctx, answerTimeout)
	if err != nil {
		return nil, err
	}
	if m.HasProof() {
		return m, nil
	}
	if !m.HasPressButton() {
		return nil, unexpected(m, "PressButton")
	}
	if waiting != nil {
		if err := waiting(m.GetPressButton()); err != nil {
			return nil, err
		}
	}
	return c.next(ctx, pressTimeout)
}

// Prove asks the pin to sign a challenge, waits for the wearer to press the button, and returns the signed proof.
//
// The optional callback "waiting" runs when the pin prompts the wearer to press the button. If the callback returns an error, Prove returns
// that error, but the pin continues to wait for the press.
//
// The pin remembers the last challenge that the wearer confirmed. If Prove repeats that challenge, the pin returns the same proof without
// another button press.
func (p *Phone) Prove(ctx context.Context, challenge fact.Challenge, waiting func(*pinv1.PressButton) error) (*pinv1.Proof, error) {
	m, err := p.pressed(ctx, pinv1.ToPin_builder{Prove: pinv1.Prove_builder{Challenge: challenge[:]}.Build()}, waiting)
	if err != nil {
		return nil, err
	}
	if !m.HasProof() {
		return nil, unexpected(m, "Proof")
	}
	return m.GetProof(), nil
}

// Wipe resets the pin after the wearer presses its button. The pin erases its key and data, and generates a new key and id. Wipe returns
// the pin's new status. The optional callback "waiting" runs when the pin prompts the wearer to press the button.
func (p *Phone) Wipe(ctx context.Context, waiting func()) (*pinv1.Info, error) {
	m, err := p.pressed(ctx, pinv1.ToPin_builder{Wipe: &pinv1.Wipe{}}, func(*pinv1.PressButton) error {
		if waiting != nil {
			waiting()
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !m.HasInfo() {
		return nil, unexpected(m, "Info")
	}
	return m.GetInfo(), nil
}

// SetFace sends the pin the face to display, and returns the pin's status.
func (p *Phone) SetFace(ctx context.Context, face *pinv1.SetFace) (*pinv1.Info, error) {
	return p.info(ctx, pinv1.ToPin_builder{SetFace: face})
}

// Retire tells the pin that it is out of service, and returns the pin's status. Call it when the gateway has retired the pin or erased the
// wearer. The pin displays a retirement notice until the next [Phone.SetFace].
func (p *Phone) Retire(ctx context.Context) (*pinv1.Info, error) {
	return p.info(ctx, pinv1.ToPin_builder{Retire: &pinv1.Retire{}})
}

// ChooseBackground sets the background that the pin displays, and returns the background now in effect. The sport argument is the
// background's id, as listed under "sports" in the rules. The empty string means no background.
func (p *Phone) ChooseBackground(ctx context.Context, sport string) (string, error) {
	c, err := p.ask(ctx, pinv1.ToPin_builder{ChooseBackground: pinv1.ChooseBackground_builder{Background: sport}.Build()})
	if err != nil {
		return "", err
	}
	defer c.end()
	m, err := c.next(ctx, answerTimeout)
	if err != nil {
		return "", err
	}
	if !m.HasBackgroundChosen() {
		return "", unexpected(m, "BackgroundChosen")
	}
	return m.GetBackgroundChosen().GetBackground(), nil
}
