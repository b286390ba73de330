package vault

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/platform/retry"
)

const (
	// callTimeout bounds every question to the server: a gateway whose write takes longer is soon not fresh anyway.
	callTimeout = 2 * time.Second
	// createTimeout bounds the making of the stream, for which a cluster agrees on its places.
	createTimeout = 5 * time.Second
	// tries is how often what went wrong is tried before the caller is told to.
	Tries = 5
)

// ConflictBackoff spaces the retries of a writer that lost a race. A cluster refuses updates until the winner's write is stored.
var ConflictBackoff = retry.Backoff{First: 10 * time.Millisecond, Max: 40 * time.Millisecond}

// The server's error codes that writes tell apart (nats-server 2.15, server/errors.json).
const (
	codeMessageTooLarge = 10054
	codeStreamNotMatch  = 10060
	codeHeaderTooLarge  = 10097
	codeSealed          = 10109
)

// ErrConflict says that the record has another revision than the writer named; nothing is stored.
var ErrConflict = errors.New("write conflict")

// Entry is a record as it stands at a revision.
type Entry struct {
	Revision uint64 // 0 = there is none
	Gone     bool   // a tombstone, for ever
	Value    []byte
}

func (e Entry) Exists() bool { return e.Revision != 0 && !e.Gone }

func entryOf(revision uint64, h nats.Header, value []byte) Entry {
	if h.Get(headerOperation) != "" {
		return Entry{Revision: revision, Gone: true}
	}
	return Entry{Revision: revision, Value: value}
}

// Put writes the record if it has the revision, 0 = if there never was one, and returns its new revision. errConflict: it
// has another. ErrRetry: nobody knows whether it was written, or will be.
func (v *Vault) Put(ctx context.Context, key string, value []byte, revision uint64) (uint64, error) {
	if len(value) > maxRecord {
		return 0, fmt.Errorf("vault: %s: %d bytes: want at most %d", key, len(value), maxRecord)
	}
	m := nats.NewMsg(v.subjects + key)
	m.Data = value
	m.Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(revision, 10))
	return v.publish(ctx, key, m)
}

// Remove permanently replaces a record with a tombstone, and returns the tombstone's revision. The write has no condition, so Remove
// retries it. It may still fail with ErrRetry.
func (v *Vault) Remove(ctx context.Context, key string) (revision uint64, err error) {
	for range Tries {
		m := nats.NewMsg(v.subjects + key)
		m.Header.Set(headerOperation, removed)
		if revision, err = v.publish(ctx, key, m); !errors.Is(err, ErrRetry) {
			break
		}
	}
	return revision, err
}

// removeAll is Remove for as many records as go to the server at once.
func (v *Vault) removeAll(ctx context.Context, keys []string) (revision uint64, err error) {
	messages := make([]*nats.Msg, len(keys))
	for i, key := range keys {
		messages[i] = nats.NewMsg(v.subjects + key)
		messages[i].Header.Set(headerOperation, removed)
		messages[i].Header.Set(jetstream.ExpectedStreamHeader, streamPrefix+v.bucket)
	}
	batch, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if revision, err = v.sendAll(batch, messages); err == nil {
		return revision, nil
	}
	for _, key := range keys { // one by one shows what is wrong, if anything is
		if revision, err = v.Remove(ctx, key); err != nil {
			return 0, err
		}
	}
	return revision, nil
}

// write writes the record whatever it was, and returns its revision.
func (v *Vault) write(ctx context.Context, key string, value []byte) (revision uint64, err error) {
	for range Tries {
		m := nats.NewMsg(v.subjects + key)
		m.Data = value
		if revision, err = v.publish(ctx, key, m); !errors.Is(err, ErrRetry) {
			break
		}
	}
	return revision, err
}

// Write is a record that is to be written over the one of that revision.
type Write struct {
	Key      string
	Value    []byte
	Revision uint64
}

// batchSize is how many updates go to the server at once: it writes them to its disk together, which one by one takes twenty times
// as long.
const batchSize = 500

// PutAll writes updates of different records, and returns a revision behind which all of them are: but for those records that somebody
// else has written since, which it leaves alone.
func (v *Vault) PutAll(ctx context.Context, updates []Write) (revision uint64, err error) {
	messages := make([]*nats.Msg, len(updates))
	for i, u := range updates {
		messages[i] = nats.NewMsg(v.subjects + u.Key)
		messages[i].Data = u.Value
		messages[i].Header.Set(jetstream.ExpectedStreamHeader, streamPrefix+v.bucket)
		messages[i].Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(u.Revision, 10))
	}
	batch, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if revision, err = v.sendAll(batch, messages); err == nil {
		return revision, nil
	}
	// One that was overwritten, or an answer that did not come: one by one it shows what stands.
	for _, u := range updates {
		one, err := v.Put(ctx, u.Key, u.Value, u.Revision)
		if errors.Is(err, ErrConflict) {
			var e Entry
			e, err = v.Fetch(ctx, u.Key)
			one = e.Revision
		}
		if err != nil {
			return 0, err
		}
		revision = max(revision, one)
	}
	return revision, nil
}

func (v *Vault) publish(ctx context.Context, key string, m *nats.Msg) (uint64, error) {
	m.Header.Set(jetstream.ExpectedStreamHeader, streamPrefix+v.bucket)
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	ack, err := v.send(ctx, m)
	if err == nil {
		return ack.Sequence, nil
	}
	if api, answered := errors.AsType[*jetstream.APIError](err); answered {
		switch api.ErrorCode {
		case jetstream.JSErrCodeStreamWrongLastSequence, jetstream.JSErrCodeStreamWrongLastSequenceConstant:
			return 0, fmt.Errorf("vault: %s: %w", key, ErrConflict)
		case codeStreamNotMatch:
			return 0, fmt.Errorf("%w: %s: %w", ErrReplaced, key, err)
		case codeMessageTooLarge, codeHeaderTooLarge, codeSealed:
			return 0, fmt.Errorf("vault: %s: permanently rejected by the server: %w", key, err)
		}
	}
	return 0, fmt.Errorf("%w: %s: the write may or may not be stored: %w", ErrRetry, key, err)
}

// Fetch asks the leader for the record. Its answer may be one revision old, where it leads nobody any more: only a write
// that names the revision decides. A tombstone is final whoever shows it.
func (v *Vault) Fetch(ctx context.Context, key string) (Entry, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	raw, err := v.last(ctx, v.subjects+key)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return Entry{}, nil
	}
	if err != nil {
		return Entry{}, fmt.Errorf("%w: read %s: %w", ErrRetry, key, err)
	}
	return entryOf(raw.Sequence, raw.Header, raw.Data), nil
}

// Update updates the record by what f makes of it, naming the revision that f saw; f may see it several times. Where f
// returns nil there is nothing to change. The errors are those of f; ErrEnded where the record is a tombstone; ErrRetry
// where it is not there, which is never final, or where nobody knows whether it was written.
func (v *Vault) Update(ctx context.Context, key string, f func(value []byte) ([]byte, error)) (revision uint64, err error) {
	for try := range Tries {
		if ctx.Err() != nil || try > 0 && !ConflictBackoff.Wait(ctx, try-1) {
			return 0, fmt.Errorf("%w: %s: %w", ErrRetry, key, ctx.Err())
		}
		e, err := v.Fetch(ctx, key)
		switch {
		case err != nil:
			return 0, err
		case e.Gone:
			return 0, fmt.Errorf("vault: %s: %w", key, ErrEnded)
		case e.Revision == 0:
			return 0, fmt.Errorf("%w: %s", ErrNotThere, key)
		}
		value, err := f(e.Value)
		if err != nil {
			return 0, fmt.Errorf("vault: %s: %w", key, err)
		}
		if value == nil {
			return e.Revision, nil
		}
		if revision, err = v.Put(ctx, key, value, e.Revision); !errors.Is(err, ErrConflict) {
			return revision, err
		}
	}
	return 0, fmt.Errorf("%w: %s: too many write conflicts", ErrRetry, key)
}
