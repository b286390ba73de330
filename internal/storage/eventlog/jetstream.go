package eventlog

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
)

// JetStream is a Log in a JetStream stream.
type JetStream struct {
	js     jetstream.JetStream
	stream jetstream.Stream
	games  string
	epoch  uint32
	layout
	tail *tail   // lets readers share one consumer
	join *joiner // lets the writers of an unpacked embedded log share batches; nil for other logs

	ignoreHints bool // see Recount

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
	if l.kept == 0 {
		return l, nil
	}
	last, err := l.lastAtOpen(ctx)
	if err != nil {
		return nil, err
	}
	if last <= l.kept {
		return nil, fmt.Errorf("%w: %s is being restored and has %d of %d facts. If `pinfold restore` is not running, run it again",
			ErrUnreachable, l.Name(), last, l.kept)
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
	y, err := parseLayout(epoch, stream.CachedInfo().Config.Metadata)
	if err != nil {
		return nil, fmt.Errorf("log: stream %s: %w", name, err)
	}
	l := &JetStream{js: js, stream: stream, games: games, epoch: epoch, layout: y, confirm: confirmShorter, deserts: &deserter{nc: nc}}
	within, embedded := nc.Opts.InProcessServer.(*InProcess)
	if !embedded {
		l.tail = newTail()
		return l, nil
	}
	l.tail = within.tail(name)
	if l.format == Unpacked {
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

// createTimeout bounds the making of the stream, for which a cluster agrees on its places.
const createTimeout = 5 * time.Second

// MaxBytes bounds a stream that Create makes, 0 = not at all: so many bytes at each server, which each sets aside. A log that comes to it
// is ErrFull, can be read, and goes on once the bound is raised. Servers that come to the end of their room instead give
// up a stream that several of them keep, and say so to nobody but their own logs.
type MaxBytes int64

// Create makes the stream of the first epoch, kept by that many servers, unless the Games have a log, and opens it.
// The settings are those of docs/reference/formats/log.md: nothing is ever deleted or dropped. While there are not so many servers,
// or they have no room for the bound, the error is ErrUnreachable.
func Create(ctx context.Context, nc *nats.Conn, games string, replicas int, options ...Option) (*JetStream, error) {
	log, err := Open(ctx, nc, games)
	if !errors.Is(err, ErrNoLog) {
		return log, err
	}
	o, err := resolve(nc, options)
	if err != nil {
		return nil, err
	}
	if err := makeStream(ctx, nc, games, 1, replicas, o.maxBytes, layout{format: o.format}); err != nil {
		return nil, err
	}
	return Open(ctx, nc, games)
}

// makeStream makes the stream of the epoch, with that layout, unless there is one of that name.
func makeStream(ctx context.Context, nc *nats.Conn, games string, epoch uint32, replicas int, most MaxBytes, y layout) error {
	js, err := jetstream.New(nc)
	if err != nil {
		return fmt.Errorf("log: %w", err)
	}
	if most <= 0 {
		most = -1
	}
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
		Metadata:           y.metadata(),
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

// Format returns how the stream stores facts.
func (l *JetStream) Format() Format { return l.format }

// Replicas returns how many servers were to keep the log when it was opened.
func (l *JetStream) Replicas() int { return max(1, l.stream.CachedInfo().Config.Replicas) }

// Head implements Log.
func (l *JetStream) Head(ctx context.Context) (Head, error) {
	info, err := l.info(ctx)
	if err != nil {
		return Head{}, err
	}
	end, err := l.search().end(ctx, info.State)
	if err != nil {
		return Head{}, err
	}
	return Head{Epoch: l.epoch, Last: end.last, Kept: l.kept, LegacySteps: l.legacySteps}, nil
}

// lastAtOpen returns the sequence of the last fact when the log was opened.
func (l *JetStream) lastAtOpen(ctx context.Context) (fact.Seq, error) {
	end, err := l.search().end(ctx, l.stream.CachedInfo().State)
	return end.last, err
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
