package eventlog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"pinfold/internal/fact"
	"pinfold/internal/trace"
)

// JetStream is a Log in a JetStream stream.
type JetStream struct {
	js     jetstream.JetStream
	stream jetstream.Stream
	games  string
	epoch  uint32
	kept   fact.Seq
	tail   *tail   // lets readers share one consumer
	join   *joiner // lets the writers of an embedded log share batches; nil for other logs

	confirm time.Duration // confirmShorter
	deserts *deserter     // by what became of batches
}

// Open finds the log of the Games by its subjects. ErrNoLog says that there is none yet. One that is being restored is
// ErrUnreachable: whoever wrote to it would stand in the way of the facts that are still to come.
func Open(ctx context.Context, nc *nats.Conn, games string) (*JetStream, error) {
	l, err := open(ctx, nc, games)
	if err != nil {
		return nil, err
	}
	if last := fact.Seq(l.stream.CachedInfo().State.LastSeq); l.kept > 0 && last <= l.kept {
		return nil, fmt.Errorf("%w: %s is being restored and has %d of %d facts. If `pinfold restore` is not running, run it again",
			ErrUnreachable, l.Name(), last, l.kept)
	}
	if err := l.checkFormat(); err != nil {
		return nil, err
	}
	return l, nil
}

// open is Open for who restores the log.
func open(ctx context.Context, nc *nats.Conn, games string) (*JetStream, error) {
	if err := CheckGames(games); err != nil {
		return nil, err
	}
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, fmt.Errorf("log: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(nc))
	defer cancel()
	name, err := js.StreamNameBySubject(ctx, subjects(games))
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, fmt.Errorf("%w: %s%s", ErrNoLog, games, whatElse(ctx, js))
	}
	if err != nil {
		return nil, unreachable(nc, err, "find the stream for %s", games)
	}
	epoch, err := epochOf(games, name)
	if err != nil {
		return nil, err
	}
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return nil, unreachable(nc, err, "stream %s", name)
	}
	if err := checkStream(games, stream.CachedInfo().Config); err != nil {
		return nil, err
	}
	kept, err := keptOf(epoch, stream.CachedInfo().Config.Metadata)
	if err != nil {
		return nil, fmt.Errorf("log: stream %s: %w", name, err)
	}
	l := &JetStream{js: js, stream: stream, games: games, epoch: epoch, kept: kept, confirm: confirmShorter, deserts: &deserter{nc: nc}}
	l.tail = &tail{kept: prefetch}
	if within, ok := nc.Opts.InProcessServer.(*Embedded); ok {
		l.tail = within.tail(name)
		if l.join, err = within.joiner(name); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// Games returns the Games that have a log, in the order of the alphabet.
func Games(ctx context.Context, nc *nats.Conn) ([]string, error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, fmt.Errorf("log: %w", err)
	}
	return gamesOn(ctx, js)
}

func gamesOn(ctx context.Context, js jetstream.JetStream) (games []string, err error) {
	names := js.StreamNames(ctx)
	for name := range names.Name() {
		if g, ok := gamesOf(name); ok {
			games = append(games, g)
		}
	}
	slices.Sort(games)
	return slices.Compact(games), names.Err()
}

// whatElse says which Games have a log, where some do: the id that was asked for may be mistyped.
func whatElse(ctx context.Context, js jetstream.JetStream) string {
	games, err := gamesOn(ctx, js)
	if err != nil || len(games) == 0 { // not everybody may list streams
		return ""
	}
	more := ""
	if n := len(games) - maxNamed; n > 0 {
		games, more = games[:maxNamed], fmt.Sprintf(" and %d more", n)
	}
	return "; available Games: " + strings.Join(games, ", ") + more
}

// maxNamed is how many Games an error names.
const maxNamed = 10

// checkFormat refuses a log of a later version, whose facts the folds might misread.
func (l *JetStream) checkFormat() error {
	if of := l.stream.CachedInfo().Config.Metadata[metadataFormat]; of != format && of != "" {
		return fmt.Errorf("log: stream %s: %s %.20q: this version supports only format %s and the original format", l.Name(), metadataFormat, of, format)
	}
	return nil
}

// createTimeout bounds the making of the stream, for which a cluster agrees on its places.
const createTimeout = 5 * time.Second

// MaxBytes bounds a stream that Create makes, 0 = not at all: so many bytes at each server, which each sets aside. A log that comes to it
// is ErrFull, can be read, and goes on once the bound is raised. Servers that come to the end of their room instead give
// up a stream that several of them keep, and say so to nobody but their own logs.
type MaxBytes int64

// Create makes the stream of the first epoch, kept by that many servers, unless the Games have a log, and opens it.
// The settings are those of docs/reference/formats/log.md: nothing is ever deleted or dropped. While there are not so many servers,
// or they have no room for the bound, the error is ErrUnreachable.
func Create(ctx context.Context, nc *nats.Conn, games string, replicas int, bound ...MaxBytes) (*JetStream, error) {
	log, err := Open(ctx, nc, games)
	if !errors.Is(err, ErrNoLog) {
		return log, err
	}
	var most MaxBytes
	for _, b := range bound {
		most = max(most, b)
	}
	if err := makeStream(ctx, nc, games, 1, replicas, most, nil); err != nil {
		return nil, err
	}
	return Open(ctx, nc, games)
}

// makeStream makes the stream of the epoch, with that metadata beside its format, unless there is one of that name.
func makeStream(ctx context.Context, nc *nats.Conn, games string, epoch uint32, replicas int, most MaxBytes, metadata map[string]string) error {
	js, err := jetstream.New(nc)
	if err != nil {
		return fmt.Errorf("log: %w", err)
	}
	if most <= 0 {
		most = -1
	}
	said := map[string]string{metadataFormat: format}
	maps.Copy(said, metadata)
	maps.DeleteFunc(said, func(_, value string) bool { return value == "" }) // An empty value removes the default.
	making, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	_, err = js.CreateStream(making, jetstream.StreamConfig{
		Name:               streamName(games, epoch),
		Description:        "Pinfold: the log of " + games,
		Subjects:           []string{subjects(games)},
		Storage:            jetstream.FileStorage,
		Replicas:           replicas,
		MaxBytes:           int64(most),
		Retention:          jetstream.LimitsPolicy,
		Discard:            jetstream.DiscardNew,
		DenyDelete:         true,
		DenyPurge:          true,
		AllowAtomicPublish: true,
		Metadata:           said,
	})
	if err != nil && !errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		return createError(nc, games, err)
	}
	return nil
}

// createError tells an answer of the server, which will be the same again, from none, and from that of a server that is
// not ready.
func createError(nc *nats.Conn, games string, err error) error {
	api, answered := errors.AsType[*jetstream.APIError](err)
	if answered && api.Code != http.StatusServiceUnavailable && api.ErrorCode != codeNoPeers {
		return fmt.Errorf("log: create the stream for %s: %w", games, err)
	}
	return unreachable(nc, err, "create the stream for %s", games)
}

// Name returns the name of the stream.
func (l *JetStream) Name() string { return streamName(l.games, l.epoch) }

// Replicas returns how many servers were to keep the log when it was opened.
func (l *JetStream) Replicas() int { return max(1, l.stream.CachedInfo().Config.Replicas) }

// Head implements Log.
func (l *JetStream) Head(ctx context.Context) (Head, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	info, err := l.stream.Info(ctx)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return Head{}, fmt.Errorf("%w: %s no longer exists", ErrReplaced, streamName(l.games, l.epoch))
	}
	if err != nil {
		return Head{}, unreachable(l.js.Conn(), err, "get the last sequence")
	}
	// A member of a group without a leader answers too, with what it has itself.
	if info.Cluster != nil && info.Cluster.Leader == "" {
		return Head{}, fmt.Errorf("%w: get the last sequence: the stream has no leader", ErrUnreachable)
	}
	return Head{Epoch: l.epoch, Last: fact.Seq(info.State.LastSeq), Kept: l.kept, LegacySteps: info.Config.Metadata[metadataFormat] == ""}, nil
}

// Keeping is how the servers keep the log.
type Keeping struct {
	Bytes    uint64         // that it takes at each server
	MaxBytes uint64         // that it may take there; 0 = no bound of its own
	Servers  int            // that are to keep it
	InSync   int            // of these, those that hold all of it
	Last     fact.UnixMilli // when its last fact was stored; 0 = it is empty
}

// Keeping returns what the servers said when Head last had an answer.
func (l *JetStream) Keeping() Keeping {
	info := l.stream.CachedInfo()
	k := Keeping{Bytes: info.State.Bytes, MaxBytes: uint64(max(0, info.Config.MaxBytes)), Servers: max(1, info.Config.Replicas), InSync: 1}
	if info.State.LastSeq > 0 {
		k.Last = fact.UnixMilli(info.State.LastTime.UnixMilli())
	}
	if info.Cluster != nil {
		for _, follower := range info.Cluster.Replicas {
			if follower.Current && !follower.Offline {
				k.InSync++
			}
		}
	}
	return k
}

// Append implements Log.
func (l *JetStream) Append(ctx context.Context, b Batch) (fact.Seq, error) {
	msgs, err := l.messages(b)
	if err != nil {
		return 0, err
	}
	if err := ctx.Err(); err != nil {
		return 0, fmt.Errorf("%w: %w", ErrUnanswered, err)
	}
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
	return last, nil
}

// publish sends what is to be stored whole. One fact alone always is: it is sent as no batch to a server that keeps the log by itself, which
// would write it twice.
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

func (l *JetStream) messages(b Batch) ([]*nats.Msg, error) {
	if err := b.check(); err != nil {
		return nil, err
	}
	fenced := make(map[fact.Family]bool, len(b.Fences))
	msgs := make([]*nats.Msg, len(b.Records))
	for i, r := range b.Records {
		payload, err := Encode(r)
		if err != nil {
			return nil, fmt.Errorf("log: record %d of the batch: %w", i, err)
		}
		family := r.Fact.Family()
		m := nats.NewMsg(subject(l.games, family))
		m.Data = payload
		if i == 0 { // a batch is refused whole; and each header is stored, and parsed by each reader
			m.Header.Set(jetstream.ExpectedStreamHeader, l.Name())
		}
		// The server takes an expectation only before the batch's own first message on that subject.
		if want, ok := b.Fences[family]; ok && !fenced[family] {
			m.Header.Set(jetstream.ExpectedLastSubjSeqHeader, want.String())
			fenced[family] = true
		}
		if b.Traces != nil && b.Traces[i] != "" {
			m.Header.Set(trace.Header, b.Traces[i])
		}
		msgs[i] = m
	}
	return msgs, nil
}

// LastOf implements Log. It asks the stream's leader, not any replica.
func (l *JetStream) LastOf(ctx context.Context, f fact.Family) (Message, bool, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	raw, err := l.stream.GetLastMsgForSubject(ctx, subject(l.games, f))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return Message{}, false, nil
	}
	if err != nil {
		return Message{}, false, unreachable(l.js.Conn(), err, "get the last fact of family %s", f)
	}
	m, err := message(l.games, l.kept, raw.Subject, fact.Seq(raw.Sequence), raw.Time, raw.Header, raw.Data)
	return m, err == nil, err
}

// At implements Log. It asks the stream's leader, not any replica.
func (l *JetStream) At(ctx context.Context, seq fact.Seq) (Message, bool, error) {
	if seq == 0 {
		return Message{}, false, nil // the server would take it for a question about the last one
	}
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	raw, err := l.stream.GetMsg(ctx, uint64(seq))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return Message{}, false, nil
	}
	if err != nil {
		return Message{}, false, unreachable(l.js.Conn(), err, "get the fact at sequence %d", seq)
	}
	m, err := message(l.games, l.kept, raw.Subject, fact.Seq(raw.Sequence), raw.Time, raw.Header, raw.Data)
	return m, err == nil, err
}

// message reads one message of the stream. Only up to kept was it a restore that wrote the header: behind it anybody who
// may append could make up a stored time.
func message(games string, kept fact.Seq, subj string, seq fact.Seq, stored time.Time, h nats.Header, data []byte) (Message, error) {
	family, err := familyOf(games, subj)
	if err != nil {
		return Message{}, &DecodeError{Seq: seq, Err: err}
	}
	at := fact.UnixMilli(stored.UnixMilli())
	if first := h.Get(headerStored); first != "" && seq <= kept {
		ms, err := strconv.ParseInt(first, 10, 64)
		if err != nil {
			return Message{}, &DecodeError{Seq: seq, Family: family, Err: fmt.Errorf("header %s: %w", headerStored, err)}
		}
		at = fact.UnixMilli(ms)
	}
	return Message{Seq: seq, Stored: at, Family: family, Payload: data, Trace: h.Get(trace.Header)}, nil
}
