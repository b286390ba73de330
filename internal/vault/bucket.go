package vault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	// callTimeout bounds every question to the server: a gateway whose write takes longer is soon not fresh anyway.
	callTimeout = 2 * time.Second
	// createTimeout bounds the making of the stream, for which a cluster agrees on its places.
	createTimeout = 5 * time.Second
)

// The server's error codes that writes tell apart (nats-server 2.15, server/errors.json).
const (
	codeMessageTooLarge = 10054
	codeStreamNotMatch  = 10060
	codeHeaderTooLarge  = 10097
	codeSealed          = 10109
)

// ErrConflict means that a conditional write was not stored, because the record does not have the revision that the writer expected.
var ErrConflict = errors.New("write conflict")

// Entry is what the vault holds under one record key: a record or a tombstone. The zero value means that the record key was never written.
type Entry struct {
	// Revision is the number that the bucket gave to the latest write or removal of the record. It is 0 if the record was never written.
	Revision uint64
	// Gone is true if the record was removed and only its tombstone remains. A removal is permanent.
	Gone bool
	// Value is the stored value of the record. It is nil for a tombstone.
	Value []byte
}

// Exists reports whether the entry holds a record that was written and has not been removed.
func (e Entry) Exists() bool { return e.Revision != 0 && !e.Gone }

func entryOf(revision uint64, h nats.Header, value []byte) Entry {
	if h.Get(headerOperation) != "" {
		return Entry{Revision: revision, Gone: true}
	}
	return Entry{Revision: revision, Value: value}
}

// Put writes a record on the condition that the stored record has the given revision. It returns the new revision. To create a record that
// was never written, pass revision 0.
//
// Put fails with ErrConflict if the record has another revision. After ErrRetry, the write may have been stored or may still be stored
// later. A value larger than 63 KiB is an error. Once the event is finished, Put fails with ErrFinished for the kinds that [Vault.Clear]
// destroys.
func (v *Vault) Put(ctx context.Context, key string, value []byte, revision uint64) (uint64, error) {
	if err := v.checkUnfinished(key); err != nil {
		return 0, err
	}
	return v.put(ctx, key, value, revision)
}

func (v *Vault) put(ctx context.Context, key string, value []byte, revision uint64) (uint64, error) {
	if len(value) > maxRecord {
		return 0, fmt.Errorf("vault: %s: %d bytes: want at most %d", key, len(value), maxRecord)
	}
	m := nats.NewMsg(v.subjects + key)
	m.Data = value
	m.Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(revision, 10))
	return v.publish(ctx, key, m)
}

// Remove permanently replaces a record with a tombstone, and returns the tombstone's revision. A removal is safe to repeat, so Remove
// retries after transient errors. It may still fail with ErrRetry.
func (v *Vault) Remove(ctx context.Context, key string) (revision uint64, err error) {
	return v.write(ctx, key, nil, nats.Header{headerOperation: {removed}})
}

// removeAll is Remove for as many records as go to the server at once.
func (v *Vault) removeAll(ctx context.Context, keys []string) (revision uint64, err error) {
	messages := make([]*nats.Msg, len(keys))
	for i, key := range keys {
		messages[i] = nats.NewMsg(v.subjects + key)
		messages[i].Header.Set(headerOperation, removed)
		messages[i].Header.Set(jetstream.ExpectedStreamHeader, streamPrefix+v.bucket)
	}
	if revision, err = v.publishAll(ctx, messages); err == nil {
		return revision, nil
	}
	for _, key := range keys { // one by one shows what is wrong, if anything is
		if revision, err = v.Remove(ctx, key); err != nil {
			return 0, err
		}
	}
	return revision, nil
}

// write writes the record unconditionally, retries after transient errors, and returns the revision.
func (v *Vault) write(ctx context.Context, key string, value []byte, header nats.Header) (revision uint64, err error) {
	for range Tries {
		m := nats.NewMsg(v.subjects + key)
		m.Data = value
		maps.Copy(m.Header, header)
		if revision, err = v.publish(ctx, key, m); !errors.Is(err, ErrRetry) {
			break
		}
	}
	return revision, err
}

// Write is a conditional write of one record, for [Vault.PutAll].
type Write struct {
	// Key is the record key to write to.
	Key string
	// Value is the record's new value.
	Value []byte
	// Revision is the revision that the stored record must have for the write to succeed. It is 0 to create a record that was never
	// written.
	Revision uint64
}

// batchSize is how many updates go to the server at once: it writes them to its disk together, which one by one takes twenty times
// as long.
const batchSize = 500

// PutAll performs a batch of conditional writes, which must have distinct record keys. If a record no longer has the expected revision,
// PutAll skips that write without an error. The returned revision is at least as high as the revision of every write. Pass it to
// [Vault.Await] before reading the records.
//
// PutAll may fail with ErrRetry. Some of the writes may then be stored. Like [Vault.Put], it may also fail with ErrFinished.
func (v *Vault) PutAll(ctx context.Context, updates []Write) (revision uint64, err error) {
	for _, u := range updates {
		if err := v.checkUnfinished(u.Key); err != nil {
			return 0, err
		}
	}
	return v.putAll(ctx, updates)
}

// PutAllAndAwait is like [Vault.PutAll], but also waits until this gateway's copy shows the outcome of every write.
func (v *Vault) PutAllAndAwait(ctx context.Context, updates []Write) error {
	revision, err := v.PutAll(ctx, updates)
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}

// putAll is PutAll for a rotation, which must also re-encrypt records during the finish.
func (v *Vault) putAll(ctx context.Context, updates []Write) (revision uint64, err error) {
	messages := make([]*nats.Msg, len(updates))
	for i, u := range updates {
		messages[i] = nats.NewMsg(v.subjects + u.Key)
		messages[i].Data = u.Value
		messages[i].Header.Set(jetstream.ExpectedStreamHeader, streamPrefix+v.bucket)
		messages[i].Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(u.Revision, 10))
	}
	if len(updates) != 1 { // NATS stages an atomic batch in files of its own, which costs more than one write
		if revision, err = v.publishAll(ctx, messages); err == nil {
			return revision, nil
		}
	}
	// One that was overwritten, or an answer that did not come: one by one it shows what stands.
	for _, u := range updates {
		one, err := v.put(ctx, u.Key, u.Value, u.Revision)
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

// publishAll stores records atomically. They must either all have a kind, or none.
func (v *Vault) publishAll(ctx context.Context, messages []*nats.Msg) (uint64, error) {
	if len(messages) == 0 {
		return 0, nil
	}
	return v.permitted(ctx, strings.TrimPrefix(messages[0].Subject, v.subjects), func() (uint64, error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		return v.sendAll(ctx, messages)
	})
}

func (v *Vault) publish(ctx context.Context, key string, m *nats.Msg) (uint64, error) {
	return v.permitted(ctx, key, func() (uint64, error) { return v.sendRecord(ctx, key, m) })
}

func (v *Vault) sendRecord(ctx context.Context, key string, m *nats.Msg) (uint64, error) {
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

// Fetch reads a record or its tombstone from the leader of the NATS cluster, instead of from the in-memory copy. The result is zero if the
// record was never written. Fetch may fail with ErrRetry.
//
// The result may be out of date if the responding server has just stopped being the leader. To prove that the result was current, make a
// conditional write that expects the returned revision. A tombstone is always reliable, because removals are permanent.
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

// Update reads, modifies and writes one record, and returns the record's resulting revision. It passes the stored value to f and writes the
// value that f returns. If f returns nil, Update writes nothing. If another writer changes the record in between, Update starts again, so f
// may run several times.
//
// Update returns any error from f. It fails with ErrEnded if the record was removed, and with ErrNotThere if the record was not found. It
// may also fail with ErrRetry, and the write may then have been stored or not.
func (v *Vault) Update(ctx context.Context, key string, f func(value []byte) ([]byte, error)) (revision uint64, err error) {
	return v.Modify(ctx, WithBackoff, key, func(e Entry) ([]byte, error) {
		switch {
		case e.Gone:
			return nil, fmt.Errorf("vault: %s: %w", key, ErrEnded)
		case e.Revision == 0:
			return nil, fmt.Errorf("%w: %s", ErrNotThere, key)
		}
		value, err := f(e.Value)
		if err != nil {
			return nil, fmt.Errorf("vault: %s: %w", key, err)
		}
		return value, nil
	})
}
