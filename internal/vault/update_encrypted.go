package vault

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
)

// UpdateEncrypted changes the content of encrypted records, whose record keys must be distinct. It passes change the index of a key and
// the record's content, which is empty if the record was never written. It skips removed records, and those whose content stays the same.
// It returns once the writes are visible on this gateway and cannot be lost in a key rotation.
//
// The function change must be idempotent, because it runs again if another writer has changed the record. It sees this gateway's
// in-memory copy, so call [Vault.CatchUp] first. UpdateEncrypted may fail with ErrRetry, and some of the writes may then be stored.
func (v *Vault) UpdateEncrypted(ctx context.Context, keys []string, change func(n int, content []byte) ([]byte, error)) error {
	indexes := make([]int, len(keys))
	for n := range indexes {
		indexes[n] = n
	}
	for batch := range slices.Chunk(indexes, batchSize) {
		if err := v.updateBatch(ctx, keys, batch, change); err != nil {
			return err
		}
	}
	return nil
}

func (v *Vault) updateBatch(ctx context.Context, keys []string, pending []int, change func(int, []byte) ([]byte, error)) error {
	written := map[int][]byte{}
	return Retry{Attempts: 2 * Tries, Immediate: 2}.Do(ctx, keys[pending[0]], func() error {
		if err := v.Ready(); err != nil {
			return err
		}
		var writes []Write
		var next []int
		for _, n := range pending {
			w, err := v.planUpdate(keys[n], written[n], func(content []byte) ([]byte, error) { return change(n, content) })
			if err != nil {
				return err
			}
			if w.Value != nil {
				writes, next, written[n] = append(writes, w), append(next, n), w.Value
			}
		}
		if pending = next; len(writes) == 0 {
			return nil
		}
		return Again(v.PutAllAndAwait(ctx, writes))
	})
}

// planUpdate returns the next write of one record, or the zero Write if it needs none. written is the value of the previous attempt.
func (v *Vault) planUpdate(key string, written []byte, change func([]byte) ([]byte, error)) (Write, error) {
	e := v.Get(key) // before the content, so that a write based on newer content fails
	r, err := DecodeEncrypted(e.Value)
	if err != nil {
		return Write{}, err
	}
	state, err := v.KeyState(r)
	if err != nil || state == KeyCurrent && bytes.Equal(e.Value, written) {
		return Write{}, err
	}
	stored, err := v.Decrypt(key)
	if errors.Is(err, ErrEnded) {
		return Write{}, nil
	} else if err != nil {
		return Write{}, err
	}
	content, err := change(stored.Content)
	switch {
	case err != nil, bytes.Equal(content, stored.Content) && state != KeyOutdated:
		return Write{}, err
	case len(content) > MaxContent:
		return Write{}, fmt.Errorf("vault: %s: %d bytes: want at most %d", key, len(content), MaxContent)
	}
	if err := v.Encrypt(key, r, content); err != nil {
		return Write{}, err
	}
	value, err := proto.Marshal(r)
	return Write{Key: key, Value: value, Revision: e.Revision}, err
}
