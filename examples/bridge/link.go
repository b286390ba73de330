package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"google.golang.org/protobuf/proto"

	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// fault is what the pin answers to what it does not do.
type fault pinv1.Fault

const (
	malformed  = fault(pinv1.Fault_FAULT_MALFORMED)
	notPressed = fault(pinv1.Fault_FAULT_NOT_PRESSED)
	replaced   = fault(pinv1.Fault_FAULT_REPLACED)
)

func (f fault) Error() string { return fmt.Sprintf("the pin says %v", pinv1.Fault(f)) }

// ask makes a request, and returns the answer or its first part.
func (p *phone) ask(b pinv1.ToPin_builder) (*pinv1.FromPin, error) {
	p.request = max(p.request+1, 1)
	b.Request = p.request
	message, err := proto.Marshal(b.Build())
	if err != nil {
		return nil, err
	}
	if _, err := p.link.Write(frame(message)); err != nil {
		return nil, err
	}
	return p.answer(5 * time.Second)
}

// answer returns the next part of the answer to the last request.
func (p *phone) answer(within time.Duration) (*pinv1.FromPin, error) {
	for late := time.After(within); ; {
		select {
		case m, open := <-p.said:
			if err := p.hear(m, open); err != nil {
				return nil, err
			}
			if m.GetRequest() != p.request {
				continue
			}
			if m.HasError() {
				return nil, fault(m.GetError().GetFault())
			}
			return m, nil
		case <-late:
			return nil, errors.New("the pin does not answer")
		}
	}
}

// hear looks at what the pin says, whether it was asked or not.
func (p *phone) hear(m *pinv1.FromPin, open bool) error {
	switch {
	case !open:
		return errors.New("the link has ended")
	case !m.HasInfo() || p.pin == nil:
	case !bytes.Equal(m.GetInfo().GetPin(), p.pin.GetPin()):
		return errors.New("the pin was wiped: it is another one")
	case m.GetRequest() == 0 && p.clock && !m.GetInfo().GetClockSet():
		return errors.New("the pin was started again")
	case m.GetRequest() == 0:
		p.news = true
	}
	return nil
}

// read hands on what the pin says, until the link ends.
func (p *phone) read(ctx context.Context) {
	defer close(p.said)
	frames := bufio.NewScanner(p.link)
	frames.Buffer(nil, 2*(512+4)+1)
	frames.Split(func(data []byte, _ bool) (int, []byte, error) {
		if i := bytes.IndexByte(data, 0x7E); i >= 0 {
			return i + 1, data[:i], nil
		}
		return 0, nil, nil
	})
	for frames.Scan() {
		m := &pinv1.FromPin{}
		if message := unframe(frames.Bytes()); message == nil || proto.Unmarshal(message, m) != nil {
			continue
		}
		select {
		case p.said <- m:
		case <-ctx.Done():
			return
		}
	}
}

// frame returns the frame of a message.
func frame(message []byte) []byte {
	framed := []byte{0x7E}
	for _, c := range binary.BigEndian.AppendUint32(message, crc32.ChecksumIEEE(message)) {
		if c == 0x7E || c == 0x7D {
			framed, c = append(framed, 0x7D), c^0x20
		}
		framed = append(framed, c)
	}
	return append(framed, 0x7E)
}

// unframe returns the message of what stood between two flags, or nil.
func unframe(escaped []byte) []byte {
	var bytes []byte
	flip := byte(0)
	for _, c := range escaped {
		if c == 0x7D && flip == 0 {
			flip = 0x20
			continue
		}
		bytes, flip = append(bytes, c^flip), 0
	}
	size := len(bytes) - 4
	if size <= 0 || flip != 0 || binary.BigEndian.Uint32(bytes[size:]) != crc32.ChecksumIEEE(bytes[:size]) {
		return nil
	}
	return bytes[:size]
}
