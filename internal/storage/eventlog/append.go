package eventlog

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"pinfold/internal/domain/fact"
)

// tailTimeout limits how long a writer waits for the shared reader to number its facts. After that it asks the stream's leader.
const tailTimeout = 100 * time.Millisecond

// Append implements Log.
func (l *JetStream) Append(ctx context.Context, b Batch) (fact.Seq, error) {
	facts, err := b.encode()
	if err != nil {
		return 0, err
	}
	if err := ctx.Err(); err != nil {
		return 0, fmt.Errorf("%w: %w", ErrUnanswered, err)
	}
	msgs, err := l.messages(ctx, facts, b.Fences)
	if err != nil {
		return 0, err
	}
	newest := l.tail.index.newest()
	if l.format == Packed && newest.msg > 0 {
		msgs[0].Header.Set(headerHint, newest.hint())
	}
	acked, err := l.store(ctx, b, msgs)
	if err != nil || l.format == Unpacked {
		return fact.Seq(acked), err
	}
	if acked-uint64(len(msgs)) < newest.msg { // the log has lost its end
		l.tail.index.drop()
	}
	last, err := l.lastFact(ctx, acked, xxhash.Sum64(msgs[len(msgs)-1].Data))
	if err != nil {
		return 0, fmt.Errorf("%w: find the sequence of acknowledged message %d: %v", ErrUnanswered, acked, err) //nolint:errorlint // only ErrUnanswered applies
	}
	return last, nil
}

// encode returns the batch's facts without sequences and stored times.
func (b Batch) encode() ([]Message, error) {
	if err := b.check(); err != nil {
		return nil, err
	}
	facts := make([]Message, len(b.Records))
	for i, r := range b.Records {
		payload, err := Encode(r)
		if err != nil {
			return nil, fmt.Errorf("log: record %d of the batch: %w", i, err)
		}
		facts[i] = Message{Family: r.Fact.Family(), Payload: payload}
		if b.Traces != nil {
			facts[i].Trace = b.Traces[i]
		}
	}
	return facts, nil
}

// messages returns the NATS messages of a batch.
func (l *JetStream) messages(ctx context.Context, facts []Message, fences map[fact.Family]fact.Seq) ([]*nats.Msg, error) {
	runs := l.runs(facts)
	msgs := make([]*nats.Msg, len(runs))
	fenced := make(map[fact.Family]bool, len(fences))
	for i, r := range runs {
		msgs[i] = l.message(r)
		// The server accepts a fence only on the batch's first message with that subject.
		family := r[0].Family
		if seq, ok := fences[family]; ok && !fenced[family] {
			fence, err := l.fence(ctx, seq)
			if err != nil {
				return nil, err
			}
			msgs[i].Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(fence, 10))
			fenced[family] = true
		}
	}
	// One message is enough: the server rejects the whole batch, and every header is stored and parsed by each reader.
	msgs[0].Header.Set(jetstream.ExpectedStreamHeader, l.Name())
	return msgs, nil
}

// fence returns the stream sequence of the message that ends with a fact. If there is none, the fact is not the last of its family.
//
// A stale mark would let the fence pass if a message with other facts has taken the place of a lost one. So only a mark of the live shared
// reader is used without a search.
func (l *JetStream) fence(ctx context.Context, seq fact.Seq) (uint64, error) {
	if l.format == Unpacked || seq == 0 {
		return uint64(seq), nil
	}
	first, next := l.tail.followed()
	if _, m := l.tail.index.around(seq); m.last == seq && first <= m.msg && m.msg < next {
		return m.msg, nil
	}
	began := time.Now()
	p, err := l.search().find(ctx, seq)
	if silent(err) {
		l.deserts.note(began, false)
	}
	switch {
	case errors.Is(err, ErrReplaced):
		return 0, err
	case err != nil:
		return 0, fmt.Errorf("%w: find the fence at sequence %d: %v", ErrNotStored, seq, err) //nolint:errorlint // only ErrNotStored applies
	case p.last != seq:
		return 0, fmt.Errorf("%w: no message ends at sequence %d", ErrConflict, seq)
	}
	return p.msg, nil
}

// lastFact returns the sequence of the last fact in an acknowledged packed message, whose payload has that hash.
func (l *JetStream) lastFact(ctx context.Context, msg, sum uint64) (fact.Seq, error) {
	if m, ok := l.tail.await(ctx, msg, tailTimeout); ok && m.sum == sum {
		return m.last, nil
	}
	p, err := l.search().message(ctx, msg)
	if err == nil && p.sum != sum {
		err = errors.New("the stream now has another message there")
	}
	return p.last, err
}

// store publishes the batch's messages, and returns the stream sequence of the last one.
func (l *JetStream) store(ctx context.Context, b Batch, msgs []*nats.Msg) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	before, began := l.js.Conn().LastError(), time.Now()
	last, err := l.publish(ctx, msgs)
	if err != nil {
		if forbidden := l.forbidden(b, before); forbidden != nil {
			return 0, forbidden
		}
		if silent(err) {
			l.deserts.note(began, false)
		}
		return 0, appendError(l.js.Conn(), err)
	}
	l.deserts.note(began, true)
	return uint64(last), nil
}

// publish stores the messages atomically. A single message is atomic anyway, and a stream with one replica would stage it on disk if it
// were sent as a batch.
func (l *JetStream) publish(ctx context.Context, msgs []*nats.Msg) (fact.Seq, error) {
	switch {
	case l.js.Conn().IsClosed(): // others of this process may still append
		return 0, nats.ErrConnectionClosed
	case l.join != nil:
		return l.join.append(ctx, msgs)
	case len(msgs) == 1 && l.Replicas() == 1:
		return publishAlone(ctx, l.js, msgs[0])
	}
	return publishBatch(ctx, l.js, msgs)
}

func publishAlone(ctx context.Context, js jetstream.JetStream, m *nats.Msg) (fact.Seq, error) {
	ack, err := js.PublishMsg(ctx, m, jetstream.WithRetryAttempts(0))
	if err != nil {
		return 0, err
	}
	return fact.Seq(ack.Sequence), nil
}

func publishBatch(ctx context.Context, js jetstream.JetStream, msgs []*nats.Msg) (fact.Seq, error) {
	// Without an answer to the first message, for which the library would wait whatever the context says.
	ack, err := jetstreamext.PublishMsgBatch(ctx, js, msgs, jetstreamext.BatchFlowControl{AckFirst: false})
	if err != nil {
		return 0, err
	}
	return fact.Seq(ack.Sequence), nil
}
