package eventlog

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
)

// This file maps between fact sequences and stream sequences (docs/reference/formats/log.md#find-a-fact). They are equal in an
// unpacked log. In a packed log, a fact's sequence is the number of facts up to it.

// placed is a message whose fact sequences are known. The zero value is the start of the stream.
type placed struct {
	mark
	first fact.Seq
	raw   *jetstream.RawStreamMsg
}

func (p placed) holds(seq fact.Seq) bool { return p.raw != nil && p.first <= seq && seq <= p.last }

// maxWalked limits the marks and hints that one walk keeps.
const maxWalked = 4096

// search is one lookup in the stream. It asks the stream's leader, not any replica.
type search struct {
	*JetStream
	fetched *fetched
}

func (l *JetStream) search() *search { return &search{l, &fetched{}} }

// fetch returns the message with that stream sequence, or nil if there is none.
func (s *search) fetch(ctx context.Context, msg uint64) (*jetstream.RawStreamMsg, error) {
	return s.fetched.get(ctx, s.JetStream, msg)
}

// message returns a message that the stream must have, and its place.
func (s *search) message(ctx context.Context, msg uint64) (placed, error) {
	raw, err := s.mustFetch(ctx, msg)
	if err != nil {
		return placed{}, err
	}
	return s.place(ctx, raw)
}

// mustFetch returns a message that the stream is known to have had.
func (s *search) mustFetch(ctx context.Context, msg uint64) (*jetstream.RawStreamMsg, error) {
	raw, err := s.fetch(ctx, msg)
	if raw != nil || err != nil {
		return raw, err
	}
	info, err := s.info(ctx)
	switch {
	case err != nil:
		return nil, err
	case info.State.NumDeleted > 0 || info.State.FirstSeq > 1:
		return nil, fmt.Errorf("%w: stream %s has no message %d", ErrGap, s.Name(), msg)
	}
	return nil, fmt.Errorf("%w: message %d is now missing", ErrUnreachable, msg) // a new leader may not have caught up
}

// place numbers the facts of a message. It counts backwards from it, until it reaches a message with a known mark or the start of the
// stream. Each message on the way has a hint about one shortly before it, so the walk is short.
func (s *search) place(ctx context.Context, raw *jetstream.RawStreamMsg) (placed, error) {
	if s.format == Unpacked {
		seq := fact.Seq(raw.Sequence)
		return placed{mark{identity{msg: raw.Sequence}, seq}, seq, raw}, nil
	}
	var (
		walked []mark   // until the end is known, last counts the facts after the message
		after  fact.Seq // facts after the current message, up to the end of raw
		hints  = map[identity]fact.Seq{}
	)
	for at := raw; ; {
		id := identify(at)
		if len(walked) < maxWalked {
			walked = append(walked, mark{id, after})
		}
		if last, ok := s.known(at, id, hints); ok {
			after += last
			break
		}
		after += factCount(at)
		if id.msg == 1 {
			break
		}
		if hint, ok := parseHint(at.Header.Get(headerHint)); ok && len(hints) < maxWalked {
			hints[hint.identity] = hint.last
		}
		var err error
		if at, err = s.mustFetch(ctx, id.msg-1); err != nil {
			return placed{}, err
		}
	}
	for _, m := range walked {
		s.tail.index.add(mark{m.identity, after - m.last})
	}
	return placed{mark{walked[0].identity, after}, after - factCount(raw) + 1, raw}, nil
}

// known returns the sequence of a message's last fact, if the index or a hint has it.
func (s *search) known(raw *jetstream.RawStreamMsg, id identity, hints map[identity]fact.Seq) (fact.Seq, bool) {
	if m, ok := s.tail.index.at(id.msg); ok && m.identity == id {
		return m.last, true
	}
	if s.ignoreHints {
		return 0, false
	}
	last, ok := hints[id]
	if text := raw.Header.Get(headerLast); !ok && text != "" {
		n, err := strconv.ParseUint(text, 10, 63)
		last, ok = fact.Seq(n), err == nil && fact.Seq(n) <= s.kept
	}
	return last, ok && mark{id, last}.possible() && last >= factCount(raw)
}

// end returns the mark of the last message in the stream's state.
func (s *search) end(ctx context.Context, state jetstream.StreamState) (mark, error) {
	if s.format == Unpacked || state.LastSeq == 0 {
		return mark{identity{msg: state.LastSeq}, fact.Seq(state.LastSeq)}, nil
	}
	if m, ok := s.tail.index.at(state.LastSeq); ok && m.stored == state.LastTime.UnixNano() {
		return m, nil
	}
	p, err := s.message(ctx, state.LastSeq)
	return p.mark, err
}

// find returns the message that holds a fact. If the log ends before the fact, it returns the last message of a packed log.
func (s *search) find(ctx context.Context, seq fact.Seq) (placed, error) {
	if s.format == Unpacked {
		raw, err := s.fetch(ctx, uint64(seq))
		if raw == nil {
			return placed{}, err
		}
		return s.place(ctx, raw)
	}
	// The fact is in a message after low and before high. The index only guides the probes, because its marks may be stale.
	low, high := uint64(0), uint64(math.MaxUint64)
	for probes := 1; low+1 < high; probes++ {
		before, after := s.tail.index.around(seq)
		next := low + (high-low)/2
		if after.msg != 0 {
			next = interpolate(before, after, seq)
			if probes%4 == 0 { // in case message sizes are skewed
				next = after.msg - (after.msg-before.msg)/2
			}
			next = min(max(next, low+1), high-1)
		}
		p, err := s.probe(ctx, next, after.msg == 0 && high == math.MaxUint64)
		switch {
		case err != nil, p.holds(seq):
			return p, err
		case p.last < seq && p.msg < next: // the stream ends there
			return p, nil
		case p.last < seq:
			low = p.msg
		default:
			high = min(p.msg, next)
		}
	}
	// Either the log changed during the search or a hint was false.
	s.tail.index.drop()
	return placed{}, fmt.Errorf("%w: messages %d and %d do not have consecutive facts", ErrUnreachable, low, high)
}

// probe returns the message with that stream sequence. It returns the last message instead if asked to, or if the stream is shorter.
func (s *search) probe(ctx context.Context, msg uint64, last bool) (placed, error) {
	if !last {
		raw, err := s.fetch(ctx, msg)
		if err != nil {
			return placed{}, err
		}
		if raw != nil {
			return s.place(ctx, raw)
		}
	}
	info, err := s.info(ctx)
	if err != nil || info.State.LastSeq == 0 {
		return placed{}, err
	}
	return s.message(ctx, min(msg, info.State.LastSeq))
}

// interpolate estimates which message holds a fact between two marks.
func interpolate(before, after mark, seq fact.Seq) uint64 {
	share := float64(seq-before.last) / float64(after.last-before.last)
	return before.msg + uint64(math.Ceil(share*float64(after.msg-before.msg)))
}

// fact returns the fact at a sequence, which the message must hold.
func (l *JetStream) fact(p placed, seq fact.Seq) (Message, bool, error) {
	var found Message
	if err := l.eachFact(p.raw, p.first, func(m Message) {
		if m.Seq == seq {
			found = m
		}
	}); err != nil {
		return Message{}, false, err
	}
	return found, true, nil
}

// LastOf implements Log.
func (l *JetStream) LastOf(ctx context.Context, f fact.Family) (Message, bool, error) {
	raw, err := l.get(ctx, getRequest{LastOf: subject(l.games, f)})
	if raw == nil {
		return Message{}, false, err
	}
	p, err := l.search().place(ctx, raw)
	if err != nil {
		return Message{}, false, err
	}
	return l.fact(p, p.last)
}

// At implements Log.
func (l *JetStream) At(ctx context.Context, seq fact.Seq) (Message, bool, error) {
	if seq == 0 {
		return Message{}, false, nil
	}
	s := l.search()
	if shared, ok := ctx.Value(fetchedKey{}).(*fetched); ok {
		s.fetched = shared
	}
	p, err := s.find(ctx, seq)
	if err != nil || !p.holds(seq) {
		return Message{}, false, err
	}
	return l.fact(p, seq)
}

// Recount returns a handle of the same log that ignores hints, which any writer could forge. It reads a packed log from its start to
// number the facts.
func (l *JetStream) Recount(ctx context.Context) (*JetStream, error) {
	if l.format == Unpacked {
		return l, nil
	}
	counted := *l
	counted.tail, counted.ignoreHints = newTail(), true
	for at := (Position{}); ; {
		before := at.Seq
		err := counted.readToEnd(ctx, &at)
		if _, unreadable := errors.AsType[*DecodeError](err); err == nil || unreadable { // its readers will report that error
			return &counted, nil
		}
		if !errors.Is(err, ErrUnreachable) || at.Seq == before {
			return nil, err
		}
	}
}

// readToEnd reads and discards the facts after a position, and advances the position.
func (l *JetStream) readToEnd(ctx context.Context, at *Position) error {
	info, err := l.info(ctx)
	if err != nil {
		return err
	}
	r, err := l.read(ctx, *at)
	if err != nil {
		return err
	}
	defer r.Close()
	for l.tail.index.newest().msg < info.State.LastSeq {
		facts, err := r.Next(ctx, prefetch)
		if err != nil {
			return err
		}
		*at = facts[len(facts)-1].Position(l.epoch)
	}
	return nil
}
