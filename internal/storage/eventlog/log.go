// Package eventlog stores the log of one Games: an append-only sequence of facts in one total order.
//
// The [Log] interface has two implementations. [JetStream] stores the log in one NATS JetStream stream, and is returned by [Create] and
// [Open]. [Memory] is for tests and simulations, and can inject faults. Package natsd runs a NATS server inside the process.
//
// [Encode] and [Decode] convert facts to and from their stored bytes. See docs/reference/formats/log.md for the stream's names and formats.
package eventlog

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"pinfold/internal/domain/fact"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// MaxBatch is the largest number of facts in one batch: JetStream's limit for an atomic batch (error 10199).
const MaxBatch = 1000

// Log is one epoch of the log of one Games. All methods may be called by any number of goroutines.
type Log interface {
	// Head returns the epoch and the last sequence of the log.
	Head(ctx context.Context) (Head, error)

	// Append stores the batch whole or not at all, and returns the sequence of its last fact; the facts of a batch
	// have consecutive sequences. Once it returns without error, the batch is stored durably. A crash or power cut
	// during the call leaves all of the batch or none of it: the server completes a partly written batch when it restarts.
	// Callers rely on this, for example to pair a new pin and retire the old ones together. The errors:
	//
	//   - ErrConflict: a fence does not hold, nothing is stored.
	//   - ErrFull: the log has no room, nothing is stored.
	//   - ErrNotStored: something else kept the batch from being stored; the same batch can be tried again.
	//   - ErrRefused: the server will never take it; nothing is stored. The error names the limit. ErrBatchTooLarge is
	//     one of these.
	//   - ErrUnanswered: a request timed out, after 2 s in a cluster and 10 s within the process, or the sequence of an acknowledged
	//     batch could not be found. The batch may have been stored, or be stored later. Look before trying again.
	//   - ErrReplaced: the stream is no longer this epoch's; nothing is stored.
	Append(ctx context.Context, b Batch) (fact.Seq, error)

	// LastOf returns the last fact of the family, and whether there is one. The answer may be stale, but it never
	// names a fact that is not in the log. A message that cannot be understood is a *DecodeError.
	LastOf(ctx context.Context, f fact.Family) (Message, bool, error)

	// At returns the fact at the given sequence, and whether the log holds it. A message that cannot be understood is a
	// *DecodeError.
	At(ctx context.Context, seq fact.Seq) (Message, bool, error)

	// Read returns a reader of all facts behind the position, in log order. It first compares the fact at the position
	// with the one that the log holds there: a *RewrittenError says that the log is not the one that was read up to
	// the position, and is final. Of Position{}, the beginning, there is nothing to compare. ErrReplaced says that the
	// stream is no longer this epoch's; ErrUnreachable passes.
	Read(ctx context.Context, after Position) (Reader, error)
}

// Reader reads the log in order, without a gap. It is used by one goroutine.
type Reader interface {
	// Next waits for the next fact and returns it with those that have arrived behind it, at most max in all. A
	// message that cannot be understood is a *DecodeError, a log that lacks the next fact ErrGap. A reader that has
	// lost its place at the server ends with ErrUnreachable: whoever reads begins again from its position, and so
	// compares again. After any error but the context's, Next has no more facts.
	Next(ctx context.Context, max int) ([]Message, error)
	// Err returns at once why the reader has lost its place, or nil while it has not; facts that arrived before may
	// still be waiting for Next.
	Err() error
	// Close ends the reading, once. A Next that waits in another goroutine returns an error.
	Close()
}

// Head is where the log ends.
type Head struct {
	Epoch uint32
	Last  fact.Seq
	Kept  fact.Seq // the last one that a restore took over from the epoch before; 0 = the log is no restored one
	// LegacySteps means that the stream has no format marker: the first version created the log, or the log it was restored from.
	// Steps then count at any time under its first rules. This never changes during a log's life.
	LegacySteps bool
}

// Position is a place in the log, and what stands there. The zero Position is the beginning of any log.
type Position struct {
	Epoch uint32 // 0 = not known
	Seq   fact.Seq
	Hash  [sha256.Size]byte // of the payload at Seq, and of when it was stored
}

// Batch is what is appended at once, at most MaxBatch records. Fences holds, for each family that is to be fenced, the
// last sequence of that family as the writer knows it (0 = none yet): if the log has another, the batch is refused.
type Batch struct {
	Records []fact.Record
	Fences  map[fact.Family]fact.Seq
	// Traces say to which span each record belongs, as trace.Header does; nil = to none. The log keeps them beside the facts: they are
	// in no hash and in no archive.
	Traces []string
}

// Message is a fact in its place in the log, its bytes not yet decoded.
type Message struct {
	Seq     fact.Seq
	Stored  fact.UnixMilli // when the log stored it; of a restored message, when it was stored first
	Family  fact.Family
	Payload []byte
	Trace   string // see Batch; "" = it belongs to none

	decoding *decoding // nil = nobody else has the message
}

// Decode returns the fact that the message holds. An unknown fact, field or enum value is an error: a reader that does
// not know everything must not go on as if it did. Others may have the same fact: what it holds must not be changed.
func (m Message) Decode() (fact.Entry, error) {
	r, err := m.record()
	if err != nil {
		return fact.Entry{}, &DecodeError{Seq: m.Seq, Family: m.Family, Err: err}
	}
	return fact.Entry{Seq: m.Seq, Stored: m.Stored, Record: r}, nil
}

func (m Message) record() (fact.Record, error) {
	if d := m.decoding; d != nil {
		d.once.Do(func() {
			r, err := Decode(m.Family, m.Payload)
			d.record, d.done = r, err == nil
		})
		if d.done {
			return d.record, nil
		}
	}
	return Decode(m.Family, m.Payload)
}

// Half reports whether the message holds a HalfReported. It reads no more of it than that: of a reported fact, the first field is its kind.
func (m Message) Half() bool {
	kind, _, n := protowire.ConsumeTag(m.Payload)
	return n > 0 && kind == protowire.Number(logv1.Fact_HalfReported_case)
}

// Hash returns the SHA-256 of the stored payload.
func (m Message) Hash() [sha256.Size]byte { return sha256.Sum256(m.Payload) }

// Position returns the place of the message in a log of that epoch. A view recognises by it the log that it was folded from. The payload is
// not enough for that: a log that lost its end can grow anew so that a derived fact comes to stand where it stood before, behind others.
func (m Message) Position(epoch uint32) Position {
	hash := sha256.New()
	hash.Write(binary.BigEndian.AppendUint64(nil, uint64(m.Stored)))
	hash.Write(m.Payload)
	return Position{Epoch: epoch, Seq: m.Seq, Hash: [sha256.Size]byte(hash.Sum(nil))}
}

// End returns the position of the last fact of the log.
func End(ctx context.Context, log Log) (Position, error) {
	head, err := log.Head(ctx)
	if err != nil || head.Last == 0 {
		return Position{Epoch: head.Epoch}, err
	}
	m, found, err := log.At(ctx, head.Last)
	if err != nil {
		return Position{}, err
	}
	if !found {
		return Position{}, fmt.Errorf("%w: the last fact, sequence %d, is now missing", ErrUnreachable, head.Last)
	}
	return m.Position(head.Epoch), nil
}

// RewrittenError says that the log is not the one that was read: it lost its end, as one that came back from an older
// copy has, and may have grown anew since.
type RewrittenError struct {
	After    Position // up to which it was read
	Reason   string
	Restored bool // it is of a later epoch: whatever was made of it before is to be made anew
}

func (e *RewrittenError) Error() string { return "log: rewritten: " + e.Reason }

// rewritten compares the fact at the position with what the log holds there; nil = they are the same.
func (p Position) rewritten(m Message) error {
	found := m.Position(p.Epoch).Hash
	if found == p.Hash || m.Hash() == p.Hash { // as the first version kept it
		return nil
	}
	return &RewrittenError{After: p, Reason: fmt.Sprintf("sequence %d now has the fact with hash %.4x, but had %.4x when it was read", p.Seq, found, p.Hash)}
}

// shorter says that the log ends before the position.
func (p Position) shorter(last fact.Seq) error {
	return &RewrittenError{After: p, Reason: fmt.Sprintf("previously read up to sequence %d, but the log now ends at %d", p.Seq, last)}
}

// otherEpoch compares the epochs; nil = they are the same, or that of the position is not known.
func (p Position) otherEpoch(epoch uint32) error {
	if p.Epoch == 0 || p.Epoch == epoch {
		return nil
	}
	return &RewrittenError{After: p, Reason: fmt.Sprintf("previously read epoch %d, but the log is now epoch %d", p.Epoch, epoch), Restored: epoch > p.Epoch}
}

// Final reports whether who reads gets this error again, however often the reading begins again.
func Final(err error) bool {
	_, unreadable := errors.AsType[*DecodeError](err)
	_, rewritten := errors.AsType[*RewrittenError](err)
	return unreadable || rewritten || errors.Is(err, ErrReplaced) || errors.Is(err, ErrGap)
}

// Noteworthy reports whether a failure that comes behind so many others in a row is worth a line in a log: the first is,
// the second, the fourth, and each one by which their number has doubled again.
func Noteworthy(failures int) bool { return failures&(failures+1) == 0 }

// DecodeError says which message of the log could not be understood, and why.
type DecodeError struct {
	Seq    fact.Seq
	Family fact.Family // "" = of none that is known
	Err    error
}

func (e *DecodeError) Error() string {
	if e.Family == "" {
		return "log: sequence " + e.Seq.String() + ": " + e.Err.Error()
	}
	return "log: sequence " + e.Seq.String() + ", family " + string(e.Family) + ": " + e.Err.Error()
}

func (e *DecodeError) Unwrap() error { return e.Err }

// The errors of Append, and the last one of Head and Read too; see Log.
var (
	ErrConflict   = errors.New("log: write conflict: another writer appended to the family first")
	ErrFull       = errors.New("log: full")
	ErrNotStored  = errors.New("log: not stored")
	ErrRefused    = errors.New("log: permanently rejected by the server")
	ErrUnanswered = errors.New("log: no response: the batch may or may not be stored")
	ErrReplaced   = errors.New("log: the stream was replaced by another epoch")
)

// ErrBatchTooLarge is an ErrRefused: fewer facts at once may be taken.
var ErrBatchTooLarge = fmt.Errorf("%w: too many facts in one batch", ErrRefused)

// ErrNoLog says that there is no stream for the Games yet.
var ErrNoLog = errors.New("log: no stream for these Games")

// ErrGap says that the log does not hold a fact that it must hold.
var ErrGap = errors.New("log: sequence gap")

// ErrUnreachable says that the log could not be asked: the server is away, starts, or has no leader. It passes.
var ErrUnreachable = errors.New("log: unreachable")

// errClosed is what Next returns behind Close.
var errClosed = errors.New("log: the reader is closed")
