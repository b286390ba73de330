package eventlog

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
)

// Restoring is the log of a new epoch while it takes over the facts of the one before. Nobody else can open it until there
// is a fact behind these. It is used by one goroutine.
type Restoring struct {
	log  *JetStream
	kept fact.Seq
	last fact.Seq // that was taken over
	sent uint64   // messages up to there
}

// Restore makes the stream of that epoch, which takes over so many facts and is kept by that many servers. The Games must
// have no log. ErrUnreachable is as in Create.
func Restore(ctx context.Context, nc *nats.Conn, games string, epoch uint32, kept fact.Seq, replicas int, options ...Option) (*Restoring, error) {
	return restore(ctx, nc, games, epoch, layout{kept: kept}, replicas, options)
}

// RestoreLegacy is Restore for a log with Head.LegacySteps. The new log has them too, so its facts fold the same way.
func RestoreLegacy(ctx context.Context, nc *nats.Conn, games string, epoch uint32, kept fact.Seq, replicas int, options ...Option) (*Restoring, error) {
	return restore(ctx, nc, games, epoch, layout{kept: kept, legacySteps: true}, replicas, options)
}

func restore(ctx context.Context, nc *nats.Conn, games string, epoch uint32, y layout, replicas int, options []Option) (*Restoring, error) {
	o, err := resolve(nc, options)
	if err != nil {
		return nil, err
	}
	y.format = o.format
	if epoch < 2 || y.kept == 0 {
		return nil, fmt.Errorf("log: restore: %d facts as epoch %d: want at least one fact, and epoch 2 or later", y.kept, epoch)
	}
	if err := makeStream(ctx, nc, games, epoch, replicas, o.maxBytes, y); err != nil {
		return nil, err
	}
	l, err := open(ctx, nc, games)
	if err != nil {
		return nil, err
	}
	last, err := l.lastAtOpen(ctx)
	if err != nil {
		return nil, err
	}
	if l.epoch != epoch || l.layout != y || last > 0 {
		return nil, fmt.Errorf("log: restore: %s already exists with %d facts", l.Name(), last)
	}
	return &Restoring{log: l, kept: y.kept}, nil
}

// maxBatchBytes bounds what is on its way to the server in one batch.
const maxBatchBytes = 8 << 20

// takeTries is how often a batch is sent of which nobody knows whether it is stored, and takePause how long a server that is away is left
// in peace before each further try: a restore that gives up has to begin again, as a newer epoch.
const (
	takeTries = 10
	takePause = 2 * time.Second
)

// Take stores the facts that come next, at most MaxBatch, as they stood in the log before: with the time at which each was
// stored first.
func (r *Restoring) Take(ctx context.Context, messages []Message) error {
	for len(messages) > 0 {
		n, size := 0, 0
		for n < len(messages) && (n == 0 || size+len(messages[n].Payload) <= maxBatchBytes) {
			size += len(messages[n].Payload)
			n++
		}
		if err := r.take(ctx, messages[:n]); err != nil {
			return err
		}
		messages = messages[n:]
	}
	return nil
}

func (r *Restoring) take(ctx context.Context, messages []Message) error {
	end := r.last + fact.Seq(len(messages))
	if messages[0].Seq != r.last+1 || end > r.kept {
		return fmt.Errorf("log: restore: sequences %d to %d: want sequences after %d, up to %d", messages[0].Seq, end, r.last, r.kept)
	}
	runs := r.log.runs(messages)
	sent := r.sent + uint64(len(runs))
	var err error
	for try := range takeTries {
		if try > 0 {
			if !retry.Sleep(ctx, takePause) {
				return ctx.Err()
			}
		}
		if err = r.send(ctx, runs); err == nil {
			r.last, r.sent = end, sent
			return nil
		}
		head, unknown := r.log.Head(ctx)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case unknown != nil: // try again: what is stored already is not stored twice
		case head.Last == end:
			r.last, r.sent = end, sent
			return nil
		case head.Last != r.last:
			return fmt.Errorf("log: restore: %s ends at %d, but the restore stored %d facts: another process is writing to it", r.log.Name(), head.Last, r.last)
		case errors.Is(err, ErrRefused), errors.Is(err, ErrFull):
			return err
		}
	}
	return err
}

func (r *Restoring) send(ctx context.Context, runs []run) error {
	batch := make([]*nats.Msg, len(runs))
	for i, facts := range runs {
		msg := r.log.message(facts)
		msg.Header.Set(headerStored, strconv.FormatInt(int64(facts[0].Stored), 10))
		if r.log.format == Packed {
			msg.Header.Set(headerLast, facts[len(facts)-1].Seq.String())
		}
		batch[i] = msg
	}
	batch[0].Header.Set(jetstream.ExpectedStreamHeader, r.log.Name())
	batch[0].Header.Set(jetstream.ExpectedLastSeqHeader, strconv.FormatUint(r.sent, 10))
	ctx, cancel := context.WithTimeout(ctx, embeddedTimeout) // nobody waits for the answer but who restores
	defer cancel()
	_, err := jetstreamext.PublishMsgBatch(ctx, r.log.js, batch, jetstreamext.BatchFlowControl{AckFirst: false})
	if err != nil {
		err = appendError(r.log.js.Conn(), err)
	}
	return err
}

// Log returns the log once it has taken over all facts. Others can open it when one more is appended.
func (r *Restoring) Log() (*JetStream, error) {
	if r.last != r.kept {
		return nil, fmt.Errorf("log: restore: %s has only %d of %d facts", r.log.Name(), r.last, r.kept)
	}
	return r.log, nil
}

// Found is a log that is there.
type Found struct {
	Epoch uint32 // 0 = there is none
	Last  fact.Seq
	Kept  fact.Seq // as in Head. Where Last is not larger, the log is being restored, or a restore did not come to its end
}

// Find returns what there is of a log of the Games.
func Find(ctx context.Context, nc *nats.Conn, games string) (Found, error) {
	l, err := open(ctx, nc, games)
	if errors.Is(err, ErrNoLog) {
		return Found{}, nil
	}
	if err != nil {
		return Found{}, err
	}
	last, err := l.lastAtOpen(ctx)
	if err != nil {
		return Found{}, err
	}
	return Found{Epoch: l.epoch, Last: last, Kept: l.kept}, nil
}

// Remove removes the log of that epoch with all that is in it.
func Remove(ctx context.Context, nc *nats.Conn, games string, epoch uint32) error {
	js, err := jetstream.New(nc)
	if err != nil {
		return fmt.Errorf("log: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	err = js.DeleteStream(ctx, streamName(games, epoch))
	if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return unreachable(nc, err, "remove %s", streamName(games, epoch))
	}
	return nil
}
