package vault

import (
	"context"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/security/permit"
)

// maxAtomic is the largest atomic batch that a NATS server accepts by default.
const maxAtomic = 1000

// Removal is a conditional removal of one record.
type Removal struct {
	// Key is the record key.
	Key string
	// Revision is the revision that the stored record must have.
	Revision uint64
}

// RemoveAtomically removes records and performs writes in one atomic batch, and waits until this gateway's copy shows the result. It
// also removes as many of the records' children as fit in the batch, and leaves the others stranded (see [View.Stranded]). The children
// must have no owner of their own.
//
// It fails with ErrConflict if the batch was not confirmed, for example because a record has another revision. This gateway's copy is
// then up to date, and may show that the batch was stored.
func (v *Vault) RemoveAtomically(ctx context.Context, removals []Removal, writes []Write) error {
	var messages []*nats.Msg
	add := func(key string, value []byte) nats.Header {
		m := nats.NewMsg(v.subjects + key)
		if m.Data = value; value == nil {
			m.Header.Set(headerOperation, removed)
		}
		m.Header.Set(jetstream.ExpectedStreamHeader, streamPrefix+v.bucket)
		messages = append(messages, m)
		return m.Header
	}
	for _, w := range writes {
		if err := v.checkUnfinished(w.Key); err != nil {
			return err
		}
		add(w.Key, w.Value).Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(w.Revision, 10))
	}
	room := maxAtomic - len(writes) - len(removals)
	v.Read(func(view View) {
		for _, r := range removals {
			children := view.Children(r.Key, "")
			for _, child := range children[:min(len(children), max(room, 0))] { // first, or other gateways would remove them too
				add(child, nil)
			}
			room -= len(children)
			add(r.Key, nil).Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(r.Revision, 10))
		}
	})
	revision, err := v.publishAll(ctx, messages)
	if err == nil {
		return v.Await(ctx, revision)
	}
	if err := permit.Check(ctx); err != nil {
		return err
	}
	return Again(v.Sync(ctx))
}
