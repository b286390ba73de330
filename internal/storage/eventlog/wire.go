package eventlog

import (
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/trace"
)

// This file converts between facts and the messages of a stream.

const (
	// maxPackBytes limits the payload of a packed message, unless it holds a single fact. A full batch of halves needs 160 KB.
	maxPackBytes = 512 << 10
	// headerRoom is the part of the server's max_payload that is left for headers.
	headerRoom = 512
)

// run is consecutive facts that share one message.
type run []Message

// runs splits facts into messages. A message has one family and one stored time.
func (l *JetStream) runs(facts []Message) (runs []run) {
	limit := 0
	if l.format == Packed {
		limit = maxPackBytes
		if server := int(l.js.Conn().MaxPayload()); server > 0 { // it is 0 until the first connection
			limit = min(limit, server-headerRoom)
		}
	}
	for len(facts) > 0 {
		n, size := 0, 0
		for _, f := range facts {
			size += framed(len(f.Payload)) + framed(len(f.Trace))
			if n > 0 && (size > limit || n == MaxBatch || f.Family != facts[0].Family || f.Stored != facts[0].Stored) {
				break
			}
			n++
		}
		runs, facts = append(runs, facts[:n]), facts[n:]
	}
	return runs
}

// message returns the NATS message for a run.
func (l *JetStream) message(r run) *nats.Msg {
	msg := nats.NewMsg(subject(l.games, r[0].Family))
	if l.format == Unpacked {
		msg.Data = r[0].Payload
		if r[0].Trace != "" {
			msg.Header.Set(trace.Header, r[0].Trace)
		}
		return msg
	}
	payloads := make([][]byte, len(r))
	var traces []string
	for i, f := range r {
		payloads[i] = f.Payload
		if f.Trace != "" {
			if traces == nil {
				traces = make([]string, len(r))
			}
			traces[i] = f.Trace
		}
	}
	msg.Data = pack(payloads, traces)
	return msg
}

// factCount returns how many sequences a packed message occupies. A malformed one occupies one, so that its error has a position
// and the facts after it can still be found.
func factCount(msg *jetstream.RawStreamMsg) fact.Seq {
	n, _ := countFacts(msg.Data)
	return fact.Seq(max(n, 1))
}

// eachFact calls visit for the facts of a message, numbered from first. If the message is malformed, it visits none and returns a
// *DecodeError.
func (l *JetStream) eachFact(msg *jetstream.RawStreamMsg, first fact.Seq, visit func(Message)) error {
	family, err := familyOf(l.games, msg.Subject)
	if err != nil {
		return &DecodeError{Seq: first, Err: err}
	}
	m := Message{Seq: first, Stored: fact.UnixMilli(msg.Time.UnixMilli()), Family: family}
	// Only the restore could write up to kept. After that, any writer could forge the header.
	if text := msg.Header.Get(headerStored); text != "" && first <= l.kept {
		ms, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return &DecodeError{Seq: first, Family: family, Err: fmt.Errorf("header %s: %w", headerStored, err)}
		}
		m.Stored = fact.UnixMilli(ms)
	}
	if l.format == Unpacked {
		m.Payload, m.Trace = msg.Data, msg.Header.Get(trace.Header)
		visit(m)
		return nil
	}
	payloads, traces, err := Unpack(msg.Data)
	if err != nil {
		return &DecodeError{Seq: first, Family: family, Err: fmt.Errorf("message %d of stream %s is malformed: %w", msg.Sequence, l.Name(), err)}
	}
	for i, payload := range payloads {
		m.Seq, m.Payload = first+fact.Seq(i), payload
		if traces != nil {
			m.Trace = traces[i]
		}
		visit(m)
	}
	return nil
}
