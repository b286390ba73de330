package settingstore

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	chunkPrefix = "chunk."
	chunkSize   = 48 << 10
	// orphanAge is the age at which a chunk that no setting names can no longer belong to a write in flight.
	orphanAge = time.Hour
)

// ChunkKind describes the parts of large values to the vault. A tombstone is permanent, so each chunk has a new key:
// chunk.<time of writing>-<random text>.
var ChunkKind = &vault.Kind{Name: "setting chunks", Prefix: chunkPrefix, Clear: vault.ClearRules{Keep: true}}

func newChunkKey(at fact.UnixMilli) string {
	return fmt.Sprintf("%s%d-%s", chunkPrefix, int64(at), rand.Text())
}

func putChunks(ctx context.Context, v *vault.Vault, value []byte, at fact.UnixMilli) (keys []string, err error) {
	for part := range slices.Chunk(value, chunkSize) {
		key := newChunkKey(at)
		if _, err := v.Put(ctx, key, part, 0); err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// removeUnused removes the given chunks, and those that interrupted writes have left behind. After an error, a later call removes the rest.
func removeUnused(ctx context.Context, v *vault.Vault, keys []string, now fact.UnixMilli) {
	v.Read(func(view vault.View) { keys = slices.Concat(keys, orphans(view, now.Add(-orphanAge))) })
	for _, key := range keys {
		if _, err := v.Remove(ctx, key); err != nil {
			return
		}
	}
}

func orphans(view vault.View, before fact.UnixMilli) (keys []string) {
	used := map[string]bool{}
	for _, e := range view.All(prefix) {
		r := &vaultv1.Setting{}
		if proto.Unmarshal(e.Value, r) != nil {
			return nil // any chunk may be its own
		}
		for _, key := range r.GetChunks() {
			used[key] = true
		}
	}
	for key := range view.All(chunkPrefix) {
		var written int64
		if _, err := fmt.Sscanf(key, chunkPrefix+"%d-", &written); err == nil && !used[key] && written < int64(before) {
			keys = append(keys, key)
		}
	}
	return keys
}
